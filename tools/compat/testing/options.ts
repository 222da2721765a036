// SPDX-License-Identifier: Apache-2.0
import type { OptionTable } from '@shortlink/common/config/options.ts';
import { listOf } from '../entry.ts';
import type { Entry } from '../entry.ts';
import { optionEntry } from '../option-entry.ts';

/** Describes a program's options. `variableOf` returns an option's environment variable. */
export function optionsEntry(table: OptionTable, variableOf: (name: string) => string): Entry {
  return { use: 'sent', ...listOf(table, (spec, name) => optionEntry(spec, [variableOf(name)])) };
}
