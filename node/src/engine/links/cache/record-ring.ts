// SPDX-License-Identifier: Apache-2.0
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter, varintSize } from '@shortlink/common/byte-writer.ts';

/** The number of index slots in which a key can be. It bounds the cost of a lookup, whichever keys clients choose. */
const ways = 8;
/** A tag, a position, and an entry of the doorkeeper. */
const slotBytes = Uint16Array.BYTES_PER_ELEMENT + Float64Array.BYTES_PER_ELEMENT + Uint8Array.BYTES_PER_ELEMENT;
/** A record that is used when it is older than this fraction of the ring is moved to the front. */
const renewalAge = 3 / 4;
/** Set in a slot's tag if its record has been used since a key was last added to the slot's set. */
const usedBit = 1;

/**
 * An approximate LRU map from strings to byte records, in a fixed amount of memory outside the JavaScript heap.
 *
 * Records are appended to a ring buffer, where they overwrite the oldest ones. A record that is used shortly before it
 * would be overwritten is appended again, so most hits copy nothing. A set-associative index holds the position of
 * each record. Positions count all bytes ever appended, so an overwritten record is recognized by its position alone,
 * and eviction needs no work.
 *
 * A record consists of its length, the key's length, the key's UTF-16 code units (all varints), and the value.
 */
export class RecordRing {
  readonly #maxBytes: number;
  readonly #ring: Uint8Array;
  /** Part of the hash of each slot's key and `usedBit`, or 0 if the slot is empty. */
  readonly #tags: Uint16Array;
  readonly #positions: Float64Array;
  /** The doorkeeper: one byte of the hash of keys that `admits` recently rejected. */
  readonly #rejected: Uint8Array;
  readonly #writer = new ByteWriter();
  /** The position of the next record. It starts at the ring's length, so that empty slots appear oldest. */
  #head: number;

  /** The index has one slot for every `bytesPerRecord` of `maxBytes`, which limits the number of records. */
  constructor(maxBytes: number, bytesPerRecord: number) {
    const slots = ways * Math.max(1, Math.floor(maxBytes / bytesPerRecord / ways));
    this.#maxBytes = maxBytes;
    this.#tags = new Uint16Array(slots);
    this.#positions = new Float64Array(slots);
    this.#rejected = new Uint8Array(slots);
    this.#ring = new Uint8Array(Math.max(1, Math.floor(maxBytes) - slots * slotBytes));
    this.#head = this.#ring.length;
  }

  /** The memory in use, including a proportional share of the index. */
  get bytes(): number {
    return Math.floor(this.#maxBytes * Math.min(1, this.#head / this.#ring.length - 1));
  }

  /** Returns a reader at the start of the key's value, and marks it as used. Read it before the next call. */
  get(key: string): ByteReader | undefined {
    const hash = hashOf(key);
    const slot = this.#find(hash);
    if (slot === undefined) return undefined;
    this.#tags[slot] = tagOf(hash) | usedBit;
    if (this.#isOld(slot)) {
      const from = this.#offset(slot);
      const length = this.#length(slot);
      this.#ring.copyWithin(this.#append(slot, length), from, from + length);
    }
    const reader = new ByteReader(this.#ring, this.#offset(slot));
    reader.varint();
    if (reader.varint() !== key.length) return undefined;
    for (let i = 0; i < key.length; i++) if (reader.varint() !== key.charCodeAt(i)) return undefined;
    return reader;
  }

  /**
   * Returns whether a key is worth storing. Once the ring is full, a new key is admitted only at its second recent
   * request, like with the doorkeeper of TinyLFU, so that keys which are requested once evict nothing.
   */
  admits(key: string): boolean {
    if (this.#head < 2 * this.#ring.length) return true;
    const hash = hashOf(key);
    const at = hash % this.#rejected.length;
    const fingerprint = hash >>> 23 || 1;
    if (this.#rejected[at] === fingerprint || this.#find(hash) !== undefined) return true;
    this.#rejected[at] = fingerprint;
    return false;
  }

  /** Replaces the key's value with what `write` writes. A record that is larger than the ring is not stored. */
  set(key: string, write: (writer: ByteWriter) => void): void {
    const writer = this.#writer.clear().varint(key.length);
    for (let i = 0; i < key.length; i++) writer.varint(key.charCodeAt(i));
    write(writer);
    const record = new ByteWriter().bytes(writer.view()).finish();
    const hash = hashOf(key);
    const replaced = this.#find(hash);
    if (record.length > this.#ring.length) {
      if (replaced !== undefined) this.#positions[replaced] = -1;
      return;
    }
    const fitsInPlace = replaced !== undefined && !this.#isOld(replaced) && this.#length(replaced) === record.length;
    const slot = replaced ?? this.#claim(hash);
    this.#ring.set(record, fitsInPlace ? this.#offset(slot) : this.#append(slot, record.length));
  }

  /** Returns the slot with this hash's tag, unless its record has been overwritten. */
  #find(hash: number): number | undefined {
    const first = this.#setOf(hash);
    const tag = tagOf(hash);
    for (let slot = first; slot < first + ways; slot++)
      if (((this.#tags[slot] ?? 0) & ~usedBit) === tag && this.#isIntact(slot)) return slot;
    return undefined;
  }

  /** Assigns the oldest slot of its set to a hash, sparing recently used records if possible. */
  #claim(hash: number): number {
    const first = this.#setOf(hash);
    let victim = first;
    let victimAge = Number.NEGATIVE_INFINITY;
    for (let slot = first; slot < first + ways; slot++) {
      const tag = this.#tags[slot] ?? 0;
      const age = this.#age(slot) - ((tag & usedBit) !== 0 && this.#isIntact(slot) ? this.#ring.length : 0);
      if (age > victimAge) {
        victim = slot;
        victimAge = age;
      }
      this.#tags[slot] = tag & ~usedBit;
    }
    this.#tags[victim] = tagOf(hash);
    return victim;
  }

  /** Returns the first of the slots that a hash can use. */
  #setOf(hash: number): number {
    return (hash % (this.#tags.length / ways)) * ways;
  }

  /** Reserves space for a slot's record at the front, and returns its offset. Records do not wrap around. */
  #append(slot: number, length: number): number {
    const left = this.#ring.length - (this.#head % this.#ring.length);
    if (length > left) this.#head += left;
    this.#positions[slot] = this.#head;
    this.#head += length;
    return this.#offset(slot);
  }

  #age(slot: number): number {
    return this.#head - (this.#positions[slot] ?? 0);
  }

  #isIntact(slot: number): boolean {
    return this.#age(slot) <= this.#ring.length;
  }

  #isOld(slot: number): boolean {
    return this.#age(slot) > renewalAge * this.#ring.length;
  }

  #offset(slot: number): number {
    return ((this.#positions[slot] ?? 0) % this.#ring.length) >>> 0;
  }

  #length(slot: number): number {
    const rest = new ByteReader(this.#ring, this.#offset(slot)).varint();
    return varintSize(rest) + rest;
  }
}

/** FNV-1a, mixed once more because keys are short. The result has 31 bits. */
function hashOf(key: string): number {
  let hash = 0x811c_9dc5;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x0100_0193);
  return Math.imul(hash ^ (hash >>> 15), 0x2c1b_3c6d) >>> 1;
}

/** Returns 16 bits that are not all 0, without `usedBit`. */
function tagOf(hash: number): number {
  return (hash >>> 15) & ~usedBit || 2;
}
