// SPDX-License-Identifier: Apache-2.0
import { hash } from 'node:crypto';

const initialSlots = 2 ** 16;

/**
 * A set of strings. It stores only a 64-bit hash of each string, and uses about 16 bytes per string. With two million
 * strings, the chance of any false positive is one in nine million.
 */
export class SeenSet {
  #slots = new BigUint64Array(initialSlots);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Adds a string. Returns false if it was already in the set. */
  add(text: string): boolean {
    if (this.#size * 2 >= this.#slots.length) this.#grow();
    const isNew = insert(this.#slots, keyOf(text));
    if (isNew) this.#size++;
    return isNew;
  }

  #grow(): void {
    const slots = new BigUint64Array(this.#slots.length * 2);
    for (const key of this.#slots) if (key !== 0n) insert(slots, key);
    this.#slots = slots;
  }
}

/** Inserts a key by linear probing; 0 marks an empty slot. */
function insert(slots: BigUint64Array, key: bigint): boolean {
  const mask = slots.length - 1;
  let at = Number(key & BigInt(mask));
  for (;;) {
    const found = slots[at];
    if (found === key) return false;
    if (found === 0n) {
      slots[at] = key;
      return true;
    }
    at = (at + 1) & mask;
  }
}

function keyOf(text: string): bigint {
  const key = hash('sha1', text, 'buffer').readBigUInt64LE(0);
  return key === 0n ? 1n : key;
}
