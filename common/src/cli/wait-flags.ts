// SPDX-License-Identifier: Apache-2.0
// The flags of commands that start a backup job, in the CLI and the kubectl plugin.

export const waitFlags = {
  wait: { kind: 'bool', default: true, help: 'Wait until the backup job is complete. This is the default.' },
  'no-wait': {
    kind: 'bool',
    default: false,
    help: 'Only queue the job. Exit code 0 then says nothing about its result.',
  },
} as const;

export function waits(flags: { readonly wait: boolean; readonly 'no-wait': boolean }): boolean {
  return flags.wait && !flags['no-wait'];
}
