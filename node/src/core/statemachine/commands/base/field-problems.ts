// SPDX-License-Identifier: Apache-2.0
// Validates fields that several commands share. Each function returns the reason why a field is invalid, or undefined.
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { field } from '../../rows/fields.ts';
import type { Field } from '../../rows/fields.ts';

export function textProblem(name: string, text: string, maxBytes: number): string | undefined {
  return text.length > 0 && fitsUtf8(text, maxBytes) ? undefined : `${name} must be 1 to ${maxBytes} bytes`;
}

/** Checks that the value is undefined or an integer of at least `min`. */
export function numberProblem(name: string, value: number | undefined, min = 0): string | undefined {
  if (value === undefined || (Number.isSafeInteger(value) && value >= min)) return undefined;
  return `${name} must be an integer of at least ${min}, got ${value}`;
}

export const numberField = field.checked(field.varint, (value, name) => numberProblem(name, value));

export function textField(maxBytes: number): Field<string> {
  return field.checked(field.text, (text, name) => textProblem(name, text, maxBytes));
}
