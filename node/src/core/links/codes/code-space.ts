// SPDX-License-Identifier: Apache-2.0
// Generates random link codes within a shard's key range. Codes are numbers whose numeric order matches their
// byte order, so the codes of one length in a key range form an interval of integers.
import { emptyBytes, toHex, utf8 } from '@shortlink/common/bytes.ts';
import type { RoutingRange } from '../../statemachine/rows/routing-range.ts';

/** The digits of generated codes, in byte order. */
export const alphabets = {
  full: '0123456789abcdefghijklmnopqrstuvwxyz',
  unambiguous: '23456789abcdefghijkmnpqrstuvwxyz',
} as const;
export type Alphabet = keyof typeof alphabets;

const digitBytes = { full: utf8(alphabets.full), unambiguous: utf8(alphabets.unambiguous) };
/** Unambiguous codes may be at most this many times denser in one shard than in the whole cluster. */
const crowdingMax = 4n;

/** The generated codes of one length within a key range, as the integer interval [first, first + count). */
export interface CodeSpace {
  readonly alphabet: Alphabet;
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

export function codeSpace(range: RoutingRange, length: number, alphabet: Alphabet = 'full'): CodeSpace {
  const digits = digitBytes[alphabet];
  const first = codesBelow(range.start, length, digits);
  const all = BigInt(digits.length) ** BigInt(length);
  const last = range.end === undefined ? all : codesBelow(range.end, length, digits);
  const count = last > first ? last - first : 0n;
  const small = all > Number.MAX_SAFE_INTEGER ? undefined : { first: Number(first), count: Number(count) };
  return { alphabet, length, first, count, small };
}

/**
 * Whether the range has too few unambiguous codes for its share of the creates. It may have none, and a few would soon
 * be used up, and easy to guess.
 */
export function lacksUnambiguousCodes(range: RoutingRange, length: number): boolean {
  const everyKey = { start: emptyBytes, end: undefined };
  const count = (keys: RoutingRange, alphabet: Alphabet): bigint => codeSpace(keys, length, alphabet).count;
  const fairCount = (count(everyKey, 'unambiguous') * count(range, 'full')) / count(everyKey, 'full');
  return count(range, 'unambiguous') * crowdingMax <= fairCount;
}

/**
 * Returns a short key that divides the generated codes of a range about evenly. Returns undefined if the range contains
 * too few codes.
 */
export function middleCode(range: RoutingRange): Uint8Array | undefined {
  for (let length = 1; length <= halfDigits; length++) {
    const { first, count } = codeSpace(range, length);
    if (count >= 8n) return utf8(codeOf(length, first + count / 2n));
  }
  return undefined;
}

/** Counts the codes of `length` digits that sort before `bound`. */
function codesBelow(bound: Uint8Array, length: number, digits: Uint8Array): bigint {
  const radix = BigInt(digits.length);
  let below = 0n;
  let weight = radix ** BigInt(length);
  for (const byte of bound.subarray(0, length)) {
    weight /= radix;
    below += BigInt(digits.findLastIndex((digit) => digit < byte) + 1) * weight;
    if (!digits.includes(byte)) return below;
  }
  // Exactly one code equals the first `length` bytes of the bound. That code sorts before the bound only if the bound
  // is longer.
  return bound.length > length ? below + 1n : below;
}

function codeOf(length: number, value: bigint, radix = 36): string {
  return value.toString(radix).padStart(length, '0');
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
export function drawCode({ alphabet, length, first, count, small }: CodeSpace, random: RandomBytes): string {
  if (alphabet === 'full' && small !== undefined)
    return smallCodeOf(length, small.first + drawBelow(small.count, random));
  // 64 extra bits keep the modulo bias below 2^-64.
  const bytes = Math.ceil(count.toString(16).length / 2) + 8;
  const digits = alphabets[alphabet];
  const code = codeOf(length, first + (bytesToBigInt(random.bytes(bytes)) % count), digits.length);
  return alphabet === 'full' ? code : code.replaceAll(/./g, (digit) => digits.charAt(Number.parseInt(digit, 36)));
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
