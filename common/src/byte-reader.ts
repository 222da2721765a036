// SPDX-License-Identifier: Apache-2.0

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const knownTextMaxBytes = 64;
/**
 * Caches the most recently decoded ASCII string of each length. Stream names, token names and content types repeat
 * often, and TextDecoder is slow.
 */
const stringCache = Array.from<string | undefined>({ length: knownTextMaxBytes + 1 });

/** Up to this length, `String.fromCharCode` is faster than TextDecoder. */
const shortTextMaxBytes = 40;
/** A reusable list of arguments for each length. */
const charCodes = Array.from({ length: shortTextMaxBytes + 1 }, (_, length) => Array.from({ length }, () => 0));

/** The bytes do not follow the format. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError';
}

/**
 * Decodes the project's binary formats field by field; the counterpart of `ByteWriter`. Every method throws DecodeError
 * if the input is truncated.
 */
export class ByteReader {
  readonly #bytes: Uint8Array;
  #offset: number;

  constructor(bytes: Uint8Array, offset = 0) {
    this.#bytes = bytes;
    this.#offset = offset;
  }

  get offset(): number {
    return this.#offset;
  }

  get remaining(): number {
    return this.#bytes.length - this.#offset;
  }

  uint8(): number {
    this.#need(1);
    return this.#bytes[this.#offset++] ?? 0;
  }

  uint32(): number {
    this.#need(4);
    const b = this.#bytes;
    const o = this.#offset;
    this.#offset = o + 4;
    return ((b[o] ?? 0) * 0x100_0000 + (((b[o + 1] ?? 0) << 16) | ((b[o + 2] ?? 0) << 8) | (b[o + 3] ?? 0))) >>> 0;
  }

  uint64(): number {
    const value = this.uint32() * 0x1_0000_0000 + this.uint32();
    if (!Number.isSafeInteger(value)) throw new DecodeError('uint64 exceeds 2^53');
    return value;
  }

  varint(): number {
    let value = 0;
    let scale = 1;
    for (let i = 0; i < 8; i++) {
      const byte = this.uint8();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (!Number.isSafeInteger(value)) throw new DecodeError('varint exceeds 2^53');
        return value;
      }
      scale *= 0x80;
    }
    throw new DecodeError('varint longer than 8 bytes');
  }

  /** Returns a view of the bytes, not a copy. */
  raw(length: number): Uint8Array {
    this.#need(length);
    const out = this.#bytes.subarray(this.#offset, this.#offset + length);
    this.#offset += length;
    return out;
  }

  skip(length: number): void {
    this.#need(length);
    this.#offset += length;
  }

  bytes(): Uint8Array {
    return this.raw(this.varint());
  }

  text(): string {
    const length = this.varint();
    const known = length <= knownTextMaxBytes ? this.#knownText(length) : undefined;
    if (known !== undefined) return known;
    const text = this.#shortAscii(length) ?? this.#decoded(length);
    if (length <= knownTextMaxBytes && text.length === length) stringCache[length] = text;
    return text;
  }

  /** @throws DecodeError if unread bytes remain */
  end(): void {
    if (this.remaining !== 0) throw new DecodeError(`${this.remaining} unexpected trailing bytes`);
  }

  #knownText(length: number): string | undefined {
    const text = stringCache[length];
    if (text === undefined) return undefined;
    for (let i = 0; i < length; i++) if (this.#bytes[this.#offset + i] !== text.charCodeAt(i)) return undefined;
    this.#offset += length;
    return text;
  }

  #shortAscii(length: number): string | undefined {
    if (length > shortTextMaxBytes) return undefined;
    this.#need(length);
    const codes = charCodes[length] ?? [];
    for (let i = 0; i < length; i++) {
      const byte = this.#bytes[this.#offset + i] ?? 0;
      if (byte > 0x7f) return undefined;
      codes[i] = byte;
    }
    this.#offset += length;
    return String.fromCharCode(...codes);
  }

  #decoded(length: number): string {
    const bytes = this.raw(length);
    try {
      return decoder.decode(bytes);
    } catch (cause) {
      throw new DecodeError('text is not UTF-8', { cause });
    }
  }

  #need(length: number): void {
    if (length > this.remaining) throw new DecodeError(`${length} bytes needed, ${this.remaining} left`);
  }
}
