// SPDX-License-Identifier: Apache-2.0
// Allocates, compares and concatenates byte arrays, and converts them to and from UTF-8 and hexadecimal.

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export const emptyBytes: Uint8Array = new Uint8Array(0);

const slabBytes = 32 * 1024;
/** The largest array that is allocated from a slab. Larger arrays would leave too much of a slab unused. */
const slabItemMaxBytes = slabBytes / 8;
let slab = new ArrayBuffer(slabBytes);
let slabUsed = 0;

/**
 * Allocates zeroed bytes for short-term use. Small arrays are views of a shared slab. A view is ten times cheaper than
 * a separate buffer and native code can read it without a copy, but it keeps the whole slab alive. Use `copyBytes` for
 * bytes that are retained or sent to another thread.
 */
export function newBytes(length: number): Uint8Array<ArrayBuffer> {
  if (length > slabItemMaxBytes) return new Uint8Array(length);
  if (slabUsed + length > slabBytes) {
    slab = new ArrayBuffer(slabBytes);
    slabUsed = 0;
  }
  const start = slabUsed;
  slabUsed += length;
  return new Uint8Array(slab, start, length);
}

/**
 * Copies the bytes into their own buffer. Do not use `slice` for this: RocksDB, gRPC and zlib return Buffers, and
 * `Buffer.slice` returns a view instead of a copy.
 */
export function copyBytes(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  return new Uint8Array(bytes);
}

export function utf8(text: string): Uint8Array {
  return asciiOf(text) ?? encoder.encode(text);
}

/** The longest string that `asciiOf` encodes. For longer strings, TextEncoder is just as fast. */
const asciiMaxLength = 64;

/** Encodes short ASCII strings, such as codes and keys, in a loop that is several times faster than TextEncoder. */
function asciiOf(text: string): Uint8Array | undefined {
  if (text.length > asciiMaxLength) return undefined;
  const bytes = newBytes(text.length);
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit > 0x7f) return undefined;
    bytes[i] = unit;
  }
  return bytes;
}

/** @throws TypeError when the bytes are not UTF-8. */
export function fromUtf8(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Returns the text, or undefined when the bytes are not UTF-8. */
export function textOrUndefined(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/** Returns whether `fromUtf8` can read the bytes. */
export function isUtf8(bytes: Uint8Array): boolean {
  return isAscii(bytes) || textOrUndefined(bytes) !== undefined;
}

/** Uses a plain loop for speed, because it runs for every URL that is written. */
function isAscii(bytes: Uint8Array): boolean {
  let all = 0;
  for (let i = 0; i < bytes.length; i++) all |= bytes[i] ?? 0;
  return all < 0x80;
}

/** Returns the length of `utf8(text)` without encoding the text. */
export function utf8Length(text: string): number {
  let length = text.length;
  for (let i = 0; i < text.length; i++) {
    const point = text.codePointAt(i) ?? 0;
    if (point > 0x7f) length += point > 0x7ff ? 2 : 1;
    // Such a code point is a surrogate pair.
    if (point > 0xffff) i++;
  }
  return length;
}

/** Returns whether `text` takes at most `maxBytes` as UTF-8. */
export function fitsUtf8(text: string, maxBytes: number): boolean {
  // A UTF-16 code unit takes one to three bytes, so most strings can be checked without encoding them.
  return text.length * 3 <= maxBytes || (text.length <= maxBytes && utf8Length(text) <= maxBytes);
}

/** Compares well-formed strings as `compareBytes` compares their UTF-8, which is the order of their code points. */
export function compareUtf8(a: string, b: string): number {
  let i = 0;
  while (i < a.length && a.charCodeAt(i) === b.charCodeAt(i)) i++;
  return (a.codePointAt(i) ?? -1) - (b.codePointAt(i) ?? -1);
}

/** Compares unsigned bytes, as RocksDB's default comparator does. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const difference = (a[i] ?? 0) - (b[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && compareBytes(a, b) === 0;
}

/** Returns the number of leading bytes that `a` and `b` have in common. */
export function commonPrefixLength(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  let shared = 0;
  while (shared < length && a[shared] === b[shared]) shared++;
  return shared;
}

export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const out = newBytes(length);
  let offset = 0;
  for (const part of parts) {
    out.set(part, offset);
    offset += part.length;
  }
  return out;
}

/** The smallest key after `key`. */
export function keyAfter(key: Uint8Array): Uint8Array {
  return concatBytes(key, Uint8Array.of(0));
}

/** The smallest key after all keys that start with `prefix`; undefined when `prefix` is empty or all 0xff. */
export function prefixEnd(prefix: Uint8Array): Uint8Array | undefined {
  for (let i = prefix.length - 1; i >= 0; i--) {
    const byte = prefix[i] ?? 0;
    if (byte === 0xff) continue;
    const out = copyBytes(prefix.subarray(0, i + 1));
    out[i] = byte + 1;
    return out;
  }
  return undefined;
}

export function toHex(bytes: Uint8Array): string {
  let out = '';
  for (const byte of bytes) out += byte.toString(16).padStart(2, '0');
  return out;
}

/** @throws RangeError when the text does not consist of pairs of hexadecimal digits */
export function fromHex(text: string): Uint8Array {
  if (!/^(?:[0-9a-f]{2})*$/i.test(text)) throw new RangeError('expected pairs of hexadecimal digits');
  const out = new Uint8Array(text.length / 2);
  for (let i = 0; i < out.length; i++) out[i] = Number.parseInt(text.slice(i * 2, i * 2 + 2), 16);
  return out;
}
