// SPDX-License-Identifier: Apache-2.0
// Defines the flags `--cluster`, `--adopt`, `--again` and `--skip-damaged` of `shortlink cluster rebuild`.
import type { OptionTable } from '@shortlink/common/options.ts';

/** Flags of all commands that rebuild a lost cluster. */
export const rebuildFlags = {
  cluster: { kind: 'string', help: 'ID of the lost cluster, if the object store contains more than one.' },
  adopt: {
    kind: 'bool',
    default: false,
    help:
      'Use the chunks in place instead of copying them. Use this only if the old cluster is permanently gone, ' +
      'because the new cluster deletes chunks that it no longer needs.',
  },
  again: { kind: 'bool', default: false, help: 'Rebuild the cluster even if it has been rebuilt before.' },
  'skip-damaged': {
    kind: 'bool',
    default: false,
    help: 'Skip missing or corrupt chunks and manifests instead of failing. Their data is lost.',
  },
} as const satisfies OptionTable;
