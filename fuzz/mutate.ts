// SPDX-License-Identifier: Apache-2.0
// Derives malformed inputs from valid inputs. A mutation changes, removes, repeats or splices parts of an input, or
// inserts a huge number.
import { concatBytes, textOrUndefined, utf8 } from '@shortlink/common/bytes.ts';
import type { SimRandom } from '../node/sim/world/sim-random.ts';

type Change = (bytes: Uint8Array, random: SimRandom, samples: readonly Uint8Array[]) => Uint8Array;

/** Boundary values for lengths and counts in binary formats (varint, 32-bit and 64-bit). */
const numbers: readonly Uint8Array[] = [
  [0],
  [0x7f],
  [0xff],
  [0xff, 0xff, 0x03],
  [0xff, 0xff, 0xff, 0xff, 0x0f],
  [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x0f],
  [0xff, 0xff, 0xff, 0xff],
  [0x7f, 0xff, 0xff, 0xff],
  [0, 0x1f, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff],
].map((bytes) => Uint8Array.from(bytes));

/** Tokens that often break text parsers, for insertion into text formats. */
const words: readonly Uint8Array[] = [
  '0',
  '-1',
  '9'.repeat(400),
  '1e999',
  '%',
  '\\',
  '"',
  '*',
  '&a',
  '[',
  '{',
  ':',
  '\n',
  '\0',
  '__proto__',
  '\u00fc',
].map(utf8);

const changes: readonly Change[] = [
  (bytes, random) => {
    const at = random.int(bytes.length + 1);
    return concatBytes(
      bytes.subarray(0, at),
      Uint8Array.of((bytes[at] ?? 0) ^ (1 << random.int(8))),
      bytes.subarray(at + 1),
    );
  },
  (bytes, random) => bytes.subarray(0, random.int(bytes.length + 1)),
  (bytes, random) => {
    const [from, to] = part(bytes, random);
    return concatBytes(bytes.subarray(0, from), bytes.subarray(to));
  },
  (bytes, random) => {
    const [from, to] = part(bytes, random);
    const times = Array.from({ length: random.pick([1, 2, 50]) }, () => bytes.subarray(from, to));
    return concatBytes(bytes.subarray(0, to), ...times, bytes.subarray(to));
  },
  (bytes, random, samples) => {
    const other = random.pick(samples);
    return concatBytes(bytes.subarray(0, random.int(bytes.length + 1)), other.subarray(random.int(other.length + 1)));
  },
  (bytes, random) => replaced(bytes, random, random.pick(numbers)),
  (bytes, random) => replaced(bytes, random, random.pick(words)),
  (bytes, random) => replaced(bytes, random, random.bytes(random.between(1, 12))),
  (bytes, random) => {
    const text = bytes[0] === 0x7b || bytes[0] === 0x5b ? textOrUndefined(bytes) : undefined;
    return text === undefined ? bytes : changedJson(text, random);
  },
];

/** Returns a mutated sample. The result is usually malformed, but may happen to be valid. */
export function mutate(random: SimRandom, samples: readonly Uint8Array[]): Uint8Array {
  let bytes = random.pick(samples);
  for (let left = random.between(1, 4); left > 0; left--) bytes = random.pick(changes)(bytes, random, samples);
  return bytes.slice();
}

function part(bytes: Uint8Array, random: SimRandom): readonly [number, number] {
  const from = random.int(bytes.length + 1);
  return [from, Math.min(bytes.length, from + random.between(1, 64))];
}

/** Overwrites or inserts bytes at a random position. */
function replaced(bytes: Uint8Array, random: SimRandom, by: Uint8Array): Uint8Array {
  const at = random.int(bytes.length + 1);
  return concatBytes(bytes.subarray(0, at), by, bytes.subarray(at + random.pick([0, 1, by.length])));
}

/** Replacements for JSON values: wrong types, boundary numbers and unexpected nesting. */
const values: readonly unknown[] = [
  null,
  true,
  0,
  -1,
  1.5,
  Number.MAX_SAFE_INTEGER,
  1e300,
  '',
  'x',
  [],
  [null],
  {},
  { hex: 'zz' },
  { toString: 1 },
];

/** Replaces or removes one JSON value. If the text is not JSON, returns it unchanged. */
function changedJson(text: string, random: SimRandom): Uint8Array {
  let left = random.int(40);
  const change = (_key: string, value: unknown): unknown => {
    if (left-- !== 0) return value;
    return random.chance(0.2) ? undefined : random.pick(values);
  };
  try {
    return utf8(JSON.stringify(JSON.parse(text, change)) ?? 'null');
  } catch {
    return utf8(text);
  }
}
