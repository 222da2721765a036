// SPDX-License-Identifier: Apache-2.0
// Parses the command line of tools without subcommands, such as load generators and benchmarks.
import { parseFlags } from '../config/flags.ts';
import { resolveOptions } from '../config/options.ts';
import type { OptionTable, RawValues } from '../config/options.ts';
import { flagProblem } from './command.ts';

export interface ToolFlags<T extends OptionTable> {
  /** The flag values. Some may be missing unless `problems` is empty. */
  readonly values: RawValues<T>;
  /** The positional arguments, in order. */
  readonly words: readonly string[];
  /** One message for each invalid flag. */
  readonly problems: readonly string[];
}

export function parseToolFlags<T extends OptionTable>(flags: T, argv: readonly string[]): ToolFlags<T> {
  const parsed = parseFlags(flags, argv);
  const { values, problems } = resolveOptions(flags, [parsed.layer]);
  return { values, words: parsed.positionals, problems: [...parsed.problems, ...problems].map(flagProblem) };
}

/** Like `parseToolFlags`, for a tool without positional arguments. Returns the flag values or an error message. */
export function parseOnlyFlags<T extends OptionTable>(flags: T, argv: readonly string[]): RawValues<T> | string {
  const { values, words, problems } = parseToolFlags(flags, argv);
  const wrong = words.length > 0 ? [...problems, `unexpected arguments: ${words.join(' ')}`] : problems;
  return wrong.length > 0 ? wrong.join('\n') : values;
}
