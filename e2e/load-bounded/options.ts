// SPDX-License-Identifier: Apache-2.0
import { flagsHelp } from '@shortlink/common/cli/help.ts';
import { parseOnlyFlags } from '@shortlink/common/cli/tool-flags.ts';
import type { RawValues } from '@shortlink/common/options.ts';

const mib = 2 ** 20;

const flags = {
  links: {
    kind: 'int',
    default: 2_000_000,
    min: 1000,
    max: 1e9,
    help: 'Number of links. Measurements are taken at 10%, 50% and 100% of it.',
  },
  'seal-bytes': { kind: 'bytes', default: 4 * mib, min: 64 * 1024, max: 1024 * mib, help: 'Size of a generation.' },
  'cut-seconds': { kind: 'int', default: 60, min: 1, max: 3600, help: 'Duration of the object store outage.' },
  'base-port': { kind: 'int', default: 17_400, min: 1024, max: 64_000, help: 'Base port of the nodes.' },
  data: { kind: 'string', default: '.data/load-bounded', help: 'Directory for the packages and the nodes.' },
  keep: { kind: 'bool', default: false, help: 'Keep the data of the nodes after the run.' },
  output: { kind: 'enum', values: ['text', 'json'], default: 'text', help: 'Form of the report.' },
  help: { kind: 'bool', default: false, help: 'Print this.' },
} as const;

export type BoundedFlags = RawValues<typeof flags>;

/** Returns the parsed flags, or an error message. */
export function parseCommandLine(argv: readonly string[]): BoundedFlags | string {
  return parseOnlyFlags(flags, argv);
}

export function usage(): string {
  return [
    'usage: npm run -s load:bounded -- [flags]',
    '',
    'Loads links into three nodes with small generations and an S3 server, and checks that the size of the hot data does not',
    'grow with the link count. Then kills a node and deletes its disk, disconnects the object store, reads every link through every',
    'node, deletes all disks and rebuilds the cluster from the bucket.',
    '',
    flagsHelp(flags),
  ].join('\n');
}
