// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';

const wideStepBits = 32;

/**
 * Reads the bit-packed numbers written by `BitWriter`. Reading past the last number does not throw; the `end` method
 * detects such a read.
 */
export class BitReader {
  /** The position in bits. */
  position: number;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array, startByte: number) {
    this.#bytes = bytes;
    this.position = startByte * 8;
  }

  /** Returns the next `count` bits (0 to 53) as an unsigned integer. */
  bits(count: number): number {
    if (count <= wideStepBits) return this.#read(count);
    const high = this.#read(count - wideStepBits);
    return high * 0x1_0000_0000 + this.#read(wideStepBits);
  }

  /**
   * Checks that everything before `endByte` was read, and that the remaining bits of the last byte are zeros.
   * @throws DecodeError
   */
  end(endByte: number): void {
    const left = endByte * 8 - this.position;
    if (left < 0 || left >= 8) throw new DecodeError(`${left} unexpected bits after the end of a column`);
    if (this.#read(left) !== 0) throw new DecodeError('a column has nonzero padding');
  }

  /** Returns the next 32 bits as a signed integer without advancing. */
  window(): number {
    const bytes = this.#bytes;
    const at = this.position >>> 3;
    const shift = this.position & 7;
    const word =
      ((bytes[at] ?? 0) << 24) | ((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0);
    return (word << shift) | ((bytes[at + 4] ?? 0) >>> (8 - shift));
  }

  #read(count: number): number {
    if (count === 0) return 0;
    const value = this.window() >>> (32 - count);
    this.position += count;
    return value;
  }
}
