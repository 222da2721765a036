// SPDX-License-Identifier: Apache-2.0
// Validates fields that several commands share. Each function returns the reason why a field is invalid, or undefined.
import { fitsUtf8 } from '@shortlink/common/bytes.ts';

export function textProblem(field: string, text: string, maxBytes: number): string | undefined {
  return text.length > 0 && fitsUtf8(text, maxBytes) ? undefined : `${field} must be 1 to ${maxBytes} bytes`;
}

/** Checks that the value is undefined or an integer of at least `min`. */
export function numberProblem(field: string, value: number | undefined, min = 0): string | undefined {
  if (value === undefined || (Number.isSafeInteger(value) && value >= min)) return undefined;
  return `${field} must be an integer of at least ${min}, got ${value}`;
}
