// SPDX-License-Identifier: Apache-2.0
// Derives from the command table what a shell offers in each context. A context is the words of a command or group,
// such as `link get`, followed by a colon and one of these:
//
// - nothing, for the next word;
// - `-`, for the flags;
// - a flag such as `--output`, for its values.
import { withAliases } from '@shortlink/common/cli/command.ts';
import type { Program } from '@shortlink/common/cli/program-description.ts';

export interface Candidate {
  readonly word: string;
  readonly description?: string;
}

export type CompletionTable = ReadonlyMap<string, readonly Candidate[]>;

const help = { word: '--help', description: 'Show help' };

export function completionTable({ commands, elsewhere = [] }: Program): CompletionTable {
  const table = new Map<string, readonly Candidate[]>();
  const add = (path: readonly string[], suffix: string, candidates: readonly Candidate[]): void => {
    const context = `${path.join(' ')}:${suffix}`;
    const known = table.get(context) ?? [];
    table.set(context, [...known, ...candidates.filter(({ word }) => !known.some((one) => one.word === word))]);
  };
  add([], '', [{ ...help, word: 'help' }]);
  add([], '-', [help, { word: '--version', description: 'Show the version' }]);
  for (const { path, summary } of [...withAliases(commands), ...elsewhere])
    for (const [i, word] of path.entries()) {
      add(path.slice(0, i), '', [{ word, description: i === path.length - 1 ? summary : `The ${word} commands` }]);
      add(path.slice(0, i + 1), '-', [help]);
    }
  for (const { path, args, flags } of withAliases(commands)) {
    if (args[0]?.suggestions !== undefined) add(path, '', args[0].suggestions.map(candidateOf));
    for (const [name, spec] of Object.entries(flags)) {
      add(path, '-', [{ word: `--${name}`, description: spec.help.replace(/\.(?:\s.*)?$/s, '') }]);
      if (spec.kind === 'enum') add(path, `--${name}`, spec.values.map(candidateOf));
    }
  }
  return table;
}

function candidateOf(value: string | number): Candidate {
  return { word: String(value) };
}
