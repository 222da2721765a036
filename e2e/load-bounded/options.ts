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
    help: 'Number of links to create. Measurements are taken at 10%, 50% and 100% of this number.',
  },
  'seal-bytes': {
    kind: 'bytes',
    default: 4 * mib,
    min: 64 * 1024,
    max: 1024 * mib,
    help: 'Size at which a generation is sealed.',
  },
  'cut-seconds': { kind: 'int', default: 60, min: 1, max: 3600, help: 'Duration of the object store outage.' },
  'base-port': { kind: 'int', default: 17_400, min: 1024, max: 64_000, help: 'Base port of the nodes.' },
  data: { kind: 'string', default: '.data/load-bounded', help: 'Directory for downloaded npm packages and node data.' },
  keep: { kind: 'bool', default: false, help: 'Keep the data of the nodes after the run.' },
  output: { kind: 'enum', values: ['text', 'json'], default: 'text', help: 'Format of the report.' },
  help: { kind: 'bool', default: false, help: 'Print this help.' },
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
    'Loads links into a three-node cluster and checks that its hot data does not grow with the link count.',
    'The cluster uses small generations and an S3 server. The tool also checks that links remain readable when',
    'one disk is lost during an object store outage, and after the whole cluster is rebuilt from the bucket.',
    '',
    flagsHelp(flags),
  ].join('\n');
}
