// SPDX-License-Identifier: Apache-2.0
// Bit-packs columns of non-negative safe integers. A column stores a base and each value's offset from it. The offsets
// use either a fixed bit width or a Rice code, whichever is smaller.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { BitReader } from './bit-reader.ts';
import { BitWriter } from './bit-writer.ts';

const safeBits = 53;
/**
 * A mode at or above this value means a Rice code with parameter `mode - riceMode`. A lower mode is a fixed bit width.
 */
const riceMode = 64;
/**
 * The Rice quotient at which a value is escaped. An escaped value is written as `escapeQuotient` bits that are set to
 * 1, followed by the full value.
 */
const escapeQuotient = 24;
const windowBits = 32;
/** The operator `**` calls a function, which is too slow for every value. */
const powersOfTwo = Float64Array.from({ length: safeBits + 1 }, (_, exponent) => 2 ** exponent);

export function encodeNumbers(values: readonly number[]): Uint8Array {
  if (values.length === 0) return new Uint8Array(0);
  let base = Infinity;
  let top = 0;
  for (const value of values) {
    if (value < base) base = value;
    if (value > top) top = value;
  }
  const width = bitLength(top - base);
  if (width === 0) return new ByteWriter().uint8(width).varint(base).finish();
  const rice = bestRice(values, base);
  const isRice = rice.bits < width * values.length;
  const head = new ByteWriter().uint8(isRice ? riceMode + rice.parameter : width).varint(base);
  const bits = new BitWriter((isRice ? rice.bits : width * values.length) / 8 + 8);
  for (const value of values) {
    if (isRice) writeRice(bits, value - base, rice.parameter);
    else bits.bits(value - base, width);
  }
  return head.raw(bits.finish()).finish();
}

/** A stored column that can be read value by value, without decoding the values after it. */
export class NumberColumn {
  readonly count: number;
  readonly #bytes: Uint8Array;
  readonly #start: number;
  readonly #end: number;
  readonly #base: number;
  /** The number of bits per value, or undefined if the column uses a Rice code. */
  readonly #width: number | undefined;
  readonly #parameter: number;

  /**
   * Reads the header of the column from `start` to `end`. A lookup opens several columns, and a view of each would
   * cost more than reading its value.
   *
   * @throws DecodeError, which the methods may also throw.
   */
  constructor(bytes: Uint8Array, count: number, start = 0, end = bytes.length) {
    const head = new ByteReader(bytes, start);
    const mode = count === 0 ? 0 : head.uint8();
    this.count = count;
    this.#bytes = bytes;
    this.#base = count === 0 ? 0 : head.varint();
    this.#start = head.offset;
    this.#end = end;
    if (this.#start > end) throw new DecodeError('a column ends within its header');
    this.#width = mode < riceMode ? mode : undefined;
    this.#parameter = mode - riceMode;
    if ((this.#width ?? this.#parameter) > safeBits) throw new DecodeError(`unknown column mode ${mode}`);
  }

  /** Returns all values. */
  values(): Float64Array {
    const values = new Float64Array(this.count);
    this.decodeInto(values, (value) => value);
    return values;
  }

  /** Converts all values, and stores them in `target`, which must have `count` elements. */
  decodeInto(target: Float64Array | Uint8Array, convert: (value: number) => number): void {
    const bits = new BitReader(this.#bytes, this.#start);
    if (this.#width === 0 && this.count > 0) {
      target.fill(convert(this.#base));
    } else {
      for (let i = 0; i < this.count; i++) target[i] = convert(this.#next(bits));
    }
    bits.end(this.#end);
  }

  at(index: number): number {
    const bits = new BitReader(this.#bytes, this.#start);
    if (this.#width === undefined) {
      for (let i = 0; i < index; i++) skipRice(bits, this.#parameter);
    } else {
      bits.position += index * this.#width;
    }
    const value = this.#next(bits);
    this.#checkWithin(bits);
    return value;
  }

  /**
   * Searches a column that holds the gaps between ascending numbers: the first number, and then each difference minus 1.
   * Returns the index of `target`, without decoding the values after it.
   */
  indexInGaps(target: number): number | undefined {
    const bits = new BitReader(this.#bytes, this.#start);
    let number = -1;
    let index = -1;
    while (number < target && ++index < this.count) number += this.#next(bits) + 1;
    this.#checkWithin(bits);
    return index >= 0 && number === target ? index : undefined;
  }

  #checkWithin(bits: BitReader): void {
    if (bits.position > this.#end * 8) throw new DecodeError('a column ends before its last value');
  }

  #next(bits: BitReader): number {
    const value = this.#base + (this.#width === undefined ? readRice(bits, this.#parameter) : bits.bits(this.#width));
    if (value > Number.MAX_SAFE_INTEGER) throw new DecodeError('a column value exceeds 2^53');
    return value;
  }
}

/**
 * Returns all values of a column.
 * @throws DecodeError
 */
export function decodeNumbers(bytes: Uint8Array, count: number): Float64Array {
  return new NumberColumn(bytes, count).values();
}

/** Maps small numbers of either sign to small non-negative ones: 0, -1, 1, -2 … become 0, 1, 2, 3 … */
export function zigzag(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}

export function unzigzag(value: number): number {
  return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
}

function bitLength(value: number): number {
  const high = Math.floor(value / 0x1_0000_0000);
  return high > 0 ? 64 - Math.clz32(high) : 32 - Math.clz32(value);
}

/**
 * Returns the Rice parameter that gives the smallest output. Only parameters near the mean bit length of the values are
 * tried.
 */
function bestRice(values: readonly number[], base: number): { readonly parameter: number; readonly bits: number } {
  let lengths = 0;
  for (const value of values) lengths += bitLength(value - base);
  const middle = Math.round(lengths / values.length);
  let best = { parameter: 0, bits: Infinity };
  for (let parameter = Math.max(0, middle - 3); parameter <= Math.min(middle + 1, safeBits - 1); parameter++) {
    const factor = 1 / (powersOfTwo[parameter] ?? 1);
    let bits = 0;
    for (const value of values) {
      const quotient = Math.floor((value - base) * factor);
      bits += quotient < escapeQuotient ? quotient + 1 + parameter : escapeQuotient + safeBits;
    }
    if (bits < best.bits) best = { parameter, bits };
  }
  return best;
}

function writeRice(bits: BitWriter, value: number, parameter: number): void {
  const scale = powersOfTwo[parameter] ?? 1;
  const quotient = Math.floor(value / scale);
  if (quotient >= escapeQuotient) {
    bits.ones(escapeQuotient);
    bits.bits(value, safeBits);
    return;
  }
  bits.ones(quotient);
  bits.bits(0, 1);
  bits.bits(value - quotient * scale, parameter);
}

function readRice(bits: BitReader, parameter: number): number {
  const word = bits.window();
  const quotient = Math.clz32(~word);
  const length = quotient + 1 + parameter;
  const scale = powersOfTwo[parameter] ?? 1;
  // Fast path for nearly all values: the quotient, terminator and remainder all fit into one `BitReader.window`.
  if (quotient < escapeQuotient && length <= windowBits) {
    bits.position += length;
    return parameter === 0 ? quotient : quotient * scale + ((word << (quotient + 1)) >>> (32 - parameter));
  }
  bits.position += Math.min(quotient + 1, escapeQuotient);
  return quotient < escapeQuotient ? quotient * scale + bits.bits(parameter) : bits.bits(safeBits);
}

function skipRice(bits: BitReader, parameter: number): void {
  const quotient = Math.clz32(~bits.window());
  bits.position += quotient < escapeQuotient ? quotient + 1 + parameter : escapeQuotient + safeBits;
}
