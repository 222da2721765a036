// SPDX-License-Identifier: Apache-2.0

/**
 * The maximum number of bits written per step. Together with up to 7 buffered bits, one step fits into a 31-bit
 * integer.
 */
const stepBits = 24;
const stepValues = 2 ** stepBits;

/** Bit-packs numbers for chunk columns, most significant bit first, and pads the last byte with zeros. */
export class BitWriter {
  #bytes: Uint8Array<ArrayBuffer>;
  #length = 0;
  #waiting = 0;
  #waitingBits = 0;

  constructor(capacityBytes: number) {
    this.#bytes = new Uint8Array(capacityBytes);
  }

  /** Writes the lowest `count` bits (0 to 53) of an integer. */
  bits(value: number, count: number): void {
    if (count <= stepBits) {
      this.#step(value, count);
      return;
    }
    this.bits(Math.floor(value / stepValues), count - stepBits);
    this.#step(value & (stepValues - 1), stepBits);
  }

  /** Writes `count` ones (0 to 24). */
  ones(count: number): void {
    this.#step((1 << count) - 1, count);
  }

  finish(): Uint8Array<ArrayBuffer> {
    if (this.#waitingBits > 0) this.#step(0, 8 - this.#waitingBits);
    return this.#bytes.slice(0, this.#length);
  }

  #step(value: number, count: number): void {
    this.#waiting = (this.#waiting << count) | value;
    this.#waitingBits += count;
    if (this.#length + 4 > this.#bytes.length) this.#grow();
    while (this.#waitingBits >= 8) {
      this.#waitingBits -= 8;
      this.#bytes[this.#length++] = this.#waiting >>> this.#waitingBits;
    }
    this.#waiting &= (1 << this.#waitingBits) - 1;
  }

  #grow(): void {
    const grown = new Uint8Array(this.#bytes.length * 2 + 8);
    grown.set(this.#bytes);
    this.#bytes = grown;
  }
}
