// SPDX-License-Identifier: Apache-2.0
// Generates random link codes within a shard's key range. Codes are base-36 numbers whose numeric order matches their
// byte order, so the codes of one length in a key range form an interval of integers.
import { compareBytes, toHex, utf8 } from '@shortlink/common/bytes.ts';

/** Codes use the digits 0-9 and a-z, like BigInt's radix 36. Their numeric order matches their byte order. */
const radix = 36n;

/** A range [start, end) of routing keys. If `end` is undefined, the range has no upper bound. */
export interface CodeRange {
  readonly start: Uint8Array;
  readonly end: Uint8Array | undefined;
}

/** The generated codes of one length within a key range, as the integer interval [first, first + count). */
export interface CodeSpace {
  readonly length: number;
  readonly first: bigint;
  readonly count: bigint;
  /**
   * The same interval as safe integers, for codes of up to ten digits. Number arithmetic is ten times faster than
   * BigInt.
   */
  readonly small: { readonly first: number; readonly count: number } | undefined;
}

export interface RandomBytes {
  bytes(length: number): Uint8Array;
}

export function inRange(range: CodeRange, key: Uint8Array): boolean {
  return compareBytes(range.start, key) <= 0 && (range.end === undefined || compareBytes(key, range.end) < 0);
}

export function codeSpace(range: CodeRange, length: number): CodeSpace {
  const first = codesBelow(range.start, length);
  const all = radix ** BigInt(length);
  const last = range.end === undefined ? all : codesBelow(range.end, length);
  const count = last > first ? last - first : 0n;
  const small = all > Number.MAX_SAFE_INTEGER ? undefined : { first: Number(first), count: Number(count) };
  return { length, first, count, small };
}

/**
 * Returns a short key that divides the generated codes of a range about evenly. Returns undefined if the range contains
 * too few codes.
 */
export function middleCode(range: CodeRange): Uint8Array | undefined {
  for (let length = 1; length <= halfDigits; length++) {
    const { first, count } = codeSpace(range, length);
    if (count >= 8n) return utf8(codeOf(length, first + count / 2n));
  }
  return undefined;
}

/** Counts the codes of `length` digits that sort before `bound`. */
function codesBelow(bound: Uint8Array, length: number): bigint {
  let below = 0n;
  let weight = radix ** BigInt(length);
  for (const byte of bound.subarray(0, length)) {
    weight /= radix;
    below += BigInt(digitsBelow(byte)) * weight;
    if (!isDigit(byte)) return below;
  }
  // Exactly one code equals the first `length` bytes of the bound. That code sorts before the bound only if the bound
  // is longer.
  return bound.length > length ? below + 1n : below;
}

function isDigit(byte: number): boolean {
  return (byte >= 0x30 && byte <= 0x39) || (byte >= 0x61 && byte <= 0x7a);
}

function digitsBelow(byte: number): number {
  if (byte <= 0x30) return 0;
  if (byte <= 0x39) return byte - 0x30;
  if (byte <= 0x61) return 10;
  return Math.min(byte - 0x61 + 10, 36);
}

function codeOf(length: number, value: bigint): string {
  return value.toString(36).padStart(length, '0');
}

const halfDigits = 5;
const halfRadix = 36 ** halfDigits;

/**
 * Formats the value as two small integers. This is faster than formatting one large number, which needs floating-point
 * division.
 */
function smallCodeOf(length: number, value: number): string {
  const high = Math.floor(value / halfRadix);
  const low = value - high * halfRadix;
  return (high.toString(36) + low.toString(36).padStart(halfDigits, '0')).padStart(length, '0').slice(-length);
}

function bytesToBigInt(bytes: Uint8Array): bigint {
  return BigInt(`0x${toHex(bytes)}`);
}

/** Returns a uniformly random code from the space, which must not be empty. */
export function drawCode({ length, first, count, small }: CodeSpace, random: RandomBytes): string {
  if (small !== undefined) return smallCodeOf(length, small.first + drawBelow(small.count, random));
  // 64 extra bits keep the modulo bias below 2^-64.
  const bytes = Math.ceil(count.toString(16).length / 2) + 8;
  return codeOf(length, first + (bytesToBigInt(random.bytes(bytes)) % count));
}

/** Returns a uniformly random integer in [0, bound), using rejection sampling to avoid modulo bias. */
function drawBelow(bound: number, random: RandomBytes): number {
  const fair = 2 ** 53 - (2 ** 53 % bound);
  for (;;) {
    const [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0] = random.bytes(7);
    const high = ((a & 0x1f) << 16) | (b << 8) | c;
    const low = ((d << 24) | (e << 16) | (f << 8) | g) >>> 0;
    const draw = high * 2 ** 32 + low;
    if (draw < fair) return draw % bound;
  }
}
