// SPDX-License-Identifier: Apache-2.0
import { flagsHelp } from '@shortlink/common/cli/help.ts';
import { parseOnlyFlags } from '@shortlink/common/cli/tool-flags.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { faults } from './kinds/all.ts';

const names: readonly string[] = faults.map(({ name }) => name);

const flags = {
  minutes: { kind: 'int', default: 10, min: 1, max: 10_000, help: 'Duration of the run, in minutes.' },
  seed: {
    kind: 'int',
    default: 1,
    min: 0,
    max: 2 ** 31,
    help: 'Random seed for the choice of faults, their target nodes and their severity.',
  },
  only: {
    kind: 'list',
    default: [],
    maxItems: 100,
    check: (name: string) => (names.includes(name) ? undefined : 'not a known fault'),
    help: `The faults to inject. Available faults: ${names.join(', ')}.`,
  },
  nodes: { kind: 'int', default: 3, min: 3, max: 5, help: 'Number of nodes in the cluster.' },
  seconds: { kind: 'int', default: 12, min: 1, max: 600, help: 'Minimum duration of each fault, in seconds.' },
  reports: { kind: 'string', default: '.reports/faults', help: 'Directory for the histories and logs of violations.' },
  output: { kind: 'enum', values: ['text', 'json'], default: 'text', help: 'Output format of the summary.' },
  help: { kind: 'bool', default: false, help: 'Print this help.' },
} as const;

export type FaultFlags = RawValues<typeof flags>;

/** Returns the parsed flags, or an error message. */
export function parseCommandLine(argv: readonly string[]): FaultFlags | string {
  return parseOnlyFlags(flags, argv);
}

export function usage(): string {
  return [
    'usage: npm run -s faults -- [flags]',
    '',
    'Starts real nodes and injects one fault at a time while clients create, update and read data. After each fault, checks that the history is',
    'linearizable, that no acknowledged write is lost, and that the cluster accepts writes again.',
    '',
    flagsHelp(flags),
  ].join('\n');
}
