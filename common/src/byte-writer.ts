// SPDX-License-Identifier: Apache-2.0
import { assert, assertUnsigned } from './assert.ts';
import { copyBytes, newBytes } from './bytes.ts';

const encoder = new TextEncoder();
/** TextEncoder is faster than a loop for longer text. The varint of this length must fit in one byte. */
const asciiMaxLength = 48;
/** Receives encoded text, because allocating a buffer takes several times as long as encoding a URL. */
const encodedText = new Uint8Array(8 * 1024);
/** Up to this length, copying byte by byte is cheaper than allocating the view that `set` needs. */
const loopMaxBytes = 64;
const intLimit = 2 ** 31;

/** Scratch buffers are reused across writers, because allocation dominates the cost of encoding a short record. */
const scratchBytes = 16 * 1024;
const scratchMax = 8;
const scratches: Uint8Array<ArrayBuffer>[] = [];
const finished = new Uint8Array(0);

/** Encodes the project's binary formats field by field. A writer must not be used after `finish`. */
export class ByteWriter {
  #bytes: Uint8Array<ArrayBuffer>;
  #length = 0;

  constructor() {
    this.#bytes = scratches.pop() ?? new Uint8Array(scratchBytes);
  }

  get length(): number {
    return this.#length;
  }

  uint8(value: number): this {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
    return this;
  }

  uint32(value: number): this {
    this.#reserve(4);
    const bytes = this.#bytes;
    bytes[this.#length++] = value >>> 24;
    bytes[this.#length++] = value >>> 16;
    bytes[this.#length++] = value >>> 8;
    bytes[this.#length++] = value;
    return this;
  }

  /** Writes a safe integer as eight big-endian bytes, so that byte order matches numeric order. */
  uint64(value: number): this {
    assertUnsigned(value, 'uint64');
    return this.uint32(Math.floor(value / 0x1_0000_0000)).uint32(value % 0x1_0000_0000);
  }

  /** Writes a non-negative safe integer as LEB128, like a protobuf varint. */
  varint(value: number): this {
    assertUnsigned(value, 'varint');
    this.#reserve(8);
    let rest = value;
    // Bit shifts truncate to 32 bits, so large values are divided instead of shifted. `&` also truncates, which is
    // harmless because only the low seven bits are needed.
    while (rest >= intLimit) {
      this.#bytes[this.#length++] = (rest & 0x7f) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
    while (rest >= 0x80) {
      this.#bytes[this.#length++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.#bytes[this.#length++] = rest;
    return this;
  }

  raw(bytes: Uint8Array): this {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
    return this;
  }

  /** Writes the length, then the bytes. */
  bytes(bytes: Uint8Array): this {
    return this.varint(bytes.length).raw(bytes);
  }

  /** Writes the length in bytes, then the text as UTF-8. */
  text(text: string): this {
    if (this.#shortAscii(text)) return this;
    if (text.length * 3 > encodedText.length) return this.bytes(encoder.encode(text));
    return this.bytes(encodedText.subarray(0, encoder.encodeInto(text, encodedText).written));
  }

  /** Returns the bytes for short-term use. They may be a view of a shared slab; see `newBytes`. */
  finish(): Uint8Array<ArrayBuffer> {
    const out = newBytes(this.#length);
    if (out.length > loopMaxBytes) out.set(this.view());
    else for (let i = 0; i < out.length; i++) out[i] = this.#bytes[i] ?? 0;
    this.#release();
    return out;
  }

  /** Returns the bytes in their own buffer, for long-term use. */
  finishOwned(): Uint8Array<ArrayBuffer> {
    const out = copyBytes(this.view());
    this.#release();
    return out;
  }

  #release(): void {
    assert(this.#bytes !== finished, 'a writer was finished twice');
    keepScratch(this.#bytes);
    this.#bytes = finished;
    this.#length = 0;
  }

  /** Returns the bytes without a copy. They are valid until the next write or `clear`. */
  view(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  /** Resets the writer and reuses its buffer. */
  clear(): this {
    this.#length = 0;
    return this;
  }

  /**
   * The fast path for short ASCII text, which avoids TextEncoder. Returns false and writes nothing for any other text.
   */
  #shortAscii(text: string): boolean {
    const length = text.length;
    if (length > asciiMaxLength) return false;
    this.#reserve(1 + length);
    const bytes = this.#bytes;
    const start = this.#length + 1;
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit > 0x7f) return false;
      bytes[start + i] = unit;
    }
    bytes[start - 1] = length;
    this.#length = start + length;
    return true;
  }

  #reserve(extra: number): void {
    const needed = this.#length + extra;
    if (needed <= this.#bytes.length) return;
    const grown = new Uint8Array(Math.max(needed, this.#bytes.length * 2));
    grown.set(this.#bytes.subarray(0, this.#length));
    keepScratch(this.#bytes);
    this.#bytes = grown;
  }
}

/** Returns how many bytes `varint` writes. */
export function varintSize(value: number): number {
  let bytes = 1;
  for (let limit = 0x80; value >= limit; limit *= 0x80) bytes++;
  return bytes;
}

function keepScratch(bytes: Uint8Array<ArrayBuffer>): void {
  if (bytes.length === scratchBytes && scratches.length < scratchMax) scratches.push(bytes);
}
