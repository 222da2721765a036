// SPDX-License-Identifier: Apache-2.0
// Converts the generated codes of links to numbers and back, because numbers need less space in a chunk.

/**
 * The maximum number of digits in a code that is stored as a number. A longer code could exceed
 * `Number.MAX_SAFE_INTEGER`.
 */
export const codeMaxDigits = 10;

const radix = 36;
const digits = '0123456789abcdefghijklmnopqrstuvwxyz';

/**
 * Maps each byte to its digit value in a generated code, or to -1 if it is not a digit. Digit values sort in the same
 * order as their bytes.
 */
const valueOf = new Int8Array(256).fill(-1);
for (let i = 0; i < digits.length; i++) valueOf[digits.charCodeAt(i)] = i;

/**
 * Parses the bytes of `key` from `start` to the end as a base-36 number. Returns undefined unless they are exactly
 * `count` digits.
 */
export function codeNumber(key: Uint8Array, start: number, count: number): number | undefined {
  if (key.length - start !== count) return undefined;
  let number = 0;
  for (let i = start; i < key.length; i++) {
    const digit = valueOf[key[i] ?? 0] ?? -1;
    if (digit < 0) return undefined;
    number = number * radix + digit;
  }
  return number;
}

/** Returns the most frequent length of the generated codes, or 0 if there are none. */
export function usualCodeLength(codes: readonly Uint8Array[]): number {
  const counts = Array.from({ length: codeMaxDigits + 1 }, () => 0);
  for (const code of codes) {
    const { length } = code;
    if (length > 0 && length <= codeMaxDigits && codeNumber(code, 0, length) !== undefined)
      counts[length] = (counts[length] ?? 0) + 1;
  }
  const most = Math.max(...counts);
  return most === 0 ? 0 : counts.indexOf(most);
}

/** Writes `number`, which must be below 36 ^ `count`, as `count` digits ending at offset `end`. */
export function writeCode(key: Uint8Array, end: number, count: number, number: number): void {
  let rest = number;
  for (let i = end - 1; i >= end - count; i--) {
    const next = Math.floor(rest / radix);
    key[i] = digits.charCodeAt(rest - next * radix);
    rest = next;
  }
}

export function codeCount(digitCount: number): number {
  return radix ** digitCount;
}
