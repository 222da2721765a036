// SPDX-License-Identifier: Apache-2.0
// Finds the words in flag columns that are neither true nor false. Such a word makes its row invalid, because
// either guess could publish a restricted link or stop a live one.
import { booleanOptionNames } from '@shortlink/client/boolean-options.gen.ts';
import { isOn, isSet } from '../model/cells.ts';
import { isHeadingOf } from '../model/headings.ts';
import type { Field } from '../model/headings.ts';

const flagColumns: ReadonlySet<Field> = new Set<Field>([
  ...booleanOptionNames,
  'disabled',
  'banned',
  'password',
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
