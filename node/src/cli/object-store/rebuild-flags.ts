// SPDX-License-Identifier: Apache-2.0
// Defines the flags `--cluster`, `--adopt`, `--again` and `--skip-damaged` of `shortlink cluster rebuild`.
import type { OptionTable } from '@shortlink/common/options.ts';

/** Flags of all commands that rebuild a lost cluster. */
export const rebuildFlags = {
  cluster: { kind: 'string', help: 'Id of the lost cluster, where the object store holds several.' },
  adopt: {
    kind: 'bool',
    default: false,
    help: 'Use the chunks where they are instead of copying them. Only for an old cluster that is gone for good: the new one will delete chunks that it no longer needs.',
  },
  again: { kind: 'bool', default: false, help: 'Rebuild the cluster even though it was rebuilt before.' },
  'skip-damaged': {
    kind: 'bool',
    default: false,
    help: 'Leave out chunks and manifests that are missing or damaged, and lose their links. Without this, the command fails.',
  },
} as const satisfies OptionTable;
