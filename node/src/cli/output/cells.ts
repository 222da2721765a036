// SPDX-License-Identifier: Apache-2.0
/** Converts values to table cells. Missing values become empty cells. */
export function cells(...values: readonly (string | number | boolean | null | undefined)[]): string[] {
  return values.map((value) => String(value ?? ''));
}
