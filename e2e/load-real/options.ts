// SPDX-License-Identifier: Apache-2.0
import { flagsHelp } from '@shortlink/common/cli/help.ts';
import { parseOnlyFlags } from '@shortlink/common/cli/tool-flags.ts';
import type { RawValues } from '@shortlink/common/options.ts';

const url = (text: string): string | undefined =>
  /^https?:$/.test(URL.parse(text)?.protocol ?? '') ? undefined : 'not an http or https URL';

const flags = {
  limit: { kind: 'int', min: 1, max: 1e9, help: 'Maximum number of links (default: all, about 1.8 million).' },
  nodes: { kind: 'int', default: 3, min: 1, max: 15, help: 'Number of nodes to start.' },
  'base-port': { kind: 'int', default: 17_400, min: 1024, max: 65_035, help: 'Base port of the nodes.' },
  data: { kind: 'string', default: '.data/load-real', help: 'Directory for downloaded npm packages and node data.' },
  keep: { kind: 'bool', default: false, help: 'Keep the data of the nodes after the run.' },
  api: { kind: 'list', default: [], maxItems: 64, unit: 'URL', help: 'HTTP APIs of a running cluster.', check: url },
  redirect: {
    kind: 'list',
    default: [],
    maxItems: 64,
    unit: 'URL',
    help: 'Redirect listeners of that cluster, in the same order as --api.',
    check: url,
  },
  output: { kind: 'enum', values: ['text', 'json'], default: 'text', help: 'Format of the report.' },
  help: { kind: 'bool', default: false, help: 'Print this help.' },
} as const;

export type LoadFlags = RawValues<typeof flags>;

/** Returns the parsed flags, or an error message. */
export function parseCommandLine(argv: readonly string[]): LoadFlags | string {
  const values = parseOnlyFlags(flags, argv);
  if (typeof values === 'string' || values.api.length > 0 === values.redirect.length > 0) return values;
  return '--api and --redirect must be used together';
}

export function usage(): string {
  return [
    'usage: npm run -s load:real -- [flags]',
    '',
    'Creates a link for every URL in three npm packages, reads it back through another node, and prints a report.',
    'Without --api and --redirect, the tool starts its own cluster and also measures disk, memory and restart time.',
    '',
    flagsHelp(flags),
  ].join('\n');
}
