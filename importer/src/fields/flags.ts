// SPDX-License-Identifier: Apache-2.0
// Finds the words in flag columns that are neither true nor false. Such a word counts as true, so that a restriction in
// another language is not lost, and it is reported.
import { booleanOptionNames } from '@shortlink/client/boolean-options.gen.ts';
import { isOn, isSet } from '../model/cells.ts';
import { isHeadingOf } from '../model/headings.ts';
import type { Field } from '../model/headings.ts';

/** The flag columns that disable a link. */
export const disablingColumns: ReadonlySet<Field> = new Set(['disabled', 'banned', 'password']);

const flagColumns = new Set<Field>([
  ...booleanOptionNames,
  ...disablingColumns,
  'dropQuery',
  'subpathMatching',
  'preservePathSuffix',
  'includeSubdomains',
  'regex',
  'deleted',
  'expired',
]);

/** A mark, a number, or a time as in a column `disabled_at`. */
const setValues = /^[*+×•●○◯√☒]$|^-?\d[\d\s/.:-]*$|\d{4}/;

/** A cell may also repeat the name of its flag, as "inactive" does under "Disabled". */
export function isUnknownFlag(field: Field, cell: string): boolean {
  return flagColumns.has(field) && isSet(cell) && !isOn(cell) && !setValues.test(cell) && !isHeadingOf(field, cell);
}
