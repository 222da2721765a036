// SPDX-License-Identifier: Apache-2.0
// A binary fuse filter with 8-bit fingerprints, which rules out absent keys without reading a chunk's rows (Graf and
// Lemire, "Binary Fuse Filters: Fast and Smaller Than Xor Filters", 2022). Each key maps to three slots, whose values
// XOR to the key's fingerprint. The filter needs about 9 to 9.5 bits per key, and its false positive rate is 1 in 256.
import { assert, InvariantError } from '@shortlink/common/assert.ts';
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { chunkLimits } from '../format/chunk-limits.ts';
import { mix32 } from '../format/key-hash.ts';
import type { KeyHash } from '../format/key-hash.ts';

/** Slots are divided into segments. The three slots of a key are in three neighbouring segments. */
interface Shape {
  /** log2 of the number of slots in a segment. */
  readonly segmentBits: number;
  /** The number of segments that may contain a key's first slot. The filter has `segments + 2` segments in total. */
  readonly segments: number;
}

const arity = 3;
const segmentBitsMax = 16;
/** The number of seeds to try for each shape. */
const attemptsMax = 32;
/** Each slot has 8 bits, so this limit keeps the filter within 10 bits per key. */
const slotsPerKeyMax = 1.25;
/** The size of an encoded filter's header, which precedes its slots. */
const headerBytes = 5;

interface Hashes {
  readonly first: Uint32Array;
  readonly second: Uint32Array;
}

/** A key's three slots under one seed, and its fingerprint, which must equal the XOR of the slot values. */
interface KeySlots {
  readonly slot0: number;
  readonly slot1: number;
  readonly slot2: number;
  readonly fingerprint: number;
}

/** An approximate membership test for an immutable set of keys. */
export class FuseFilter {
  readonly #shape: Shape;
  readonly #seed: number;
  readonly #slots: Uint8Array;

  private constructor(shape: Shape, seed: number, slots: Uint8Array) {
    this.#shape = shape;
    this.#seed = seed;
    this.#slots = slots;
  }

  /**
   * Builds a filter. `first[i]` and `second[i]` are the two hashes of key i. The same input always produces the same
   * filter.
   */
  static of(first: Uint32Array, second: Uint32Array): FuseFilter {
    const keys = first.length;
    assert(keys > 0 && keys <= chunkLimits.filterSegmentMaxKeys, `filter of ${keys} keys`);
    let hashes: Hashes = { first, second };
    let mayHaveDuplicates = true;
    for (const shape of shapesOf(keys)) {
      for (let seed = 0; seed < attemptsMax; seed++) {
        const slots = assign(hashes, shape, seed);
        if (slots !== undefined) return new FuseFilter(shape, seed, slots);
        // Remove duplicate hashes, because they make construction fail, and an attacker could create them deliberately.
        if (mayHaveDuplicates) hashes = withoutDuplicates(hashes);
        mayHaveDuplicates = false;
      }
    }
    throw new InvariantError(`cannot build a filter for ${keys} keys`);
  }

  /**
   * Decodes a filter.
   * @throws DecodeError
   */
  static decode(bytes: Uint8Array): FuseFilter {
    const reader = new ByteReader(bytes);
    const segmentBits = reader.uint8();
    const segments = reader.varint();
    const seed = reader.uint8();
    if (segmentBits > segmentBitsMax || segments < 1 || seed >= attemptsMax)
      throw new DecodeError('invalid filter dimensions');
    const slots = reader.raw(reader.remaining);
    const expected = slotCount({ segmentBits, segments });
    if (slots.length !== expected) throw new DecodeError(`the filter has ${slots.length} slots, expected ${expected}`);
    return new FuseFilter({ segmentBits, segments }, seed, slots);
  }

  encode(): Uint8Array {
    const { segmentBits, segments } = this.#shape;
    return new ByteWriter().uint8(segmentBits).varint(segments).uint8(this.#seed).raw(this.#slots).finish();
  }

  /** Returns false if the key is not in the set. */
  mayContain({ first, second }: KeyHash): boolean {
    const slots = this.#slots;
    const keySlots = slotsOf(first, second, this.#shape, this.#seed);
    const sum = (slots[keySlots.slot0] ?? 0) ^ (slots[keySlots.slot1] ?? 0) ^ (slots[keySlots.slot2] ?? 0);
    return sum === keySlots.fingerprint;
  }
}

/**
 * Returns the filter sizes (shapes) to try, smallest first. The last one is the size recommended by the paper, at which
 * construction almost always succeeds. Smaller shapes sometimes succeed for small key sets, and are cheap to try.
 */
function shapesOf(keys: number): Shape[] {
  const segmentBits = Math.min(segmentBitsMax, Math.max(2, Math.floor(Math.log(keys) / Math.log(3.33) + 2.25)));
  const factor = keys < 2 ? 4 : Math.max(1.125, 0.875 + (0.25 * Math.log(1_000_000)) / Math.log(keys));
  const safe = { segmentBits, segments: Math.max(1, Math.ceil((keys * factor) / 2 ** segmentBits) - (arity - 1)) };
  const slotsMax = keys * slotsPerKeyMax - headerBytes;
  const tight = [segmentBits, segmentBits - 1, segmentBits - 2]
    .map((bits) => ({ segmentBits: bits, segments: Math.floor(slotsMax / 2 ** bits) - (arity - 1) }))
    .filter((shape) => shape.segmentBits > 0 && shape.segments > 0);
  return slotCount(safe) <= slotsMax ? [safe] : [...tight, safe];
}

function slotCount({ segmentBits, segments }: Shape): number {
  return (segments + arity - 1) * 2 ** segmentBits;
}

function slotsOf(first: number, second: number, shape: Shape, seed: number): KeySlots {
  const { segmentBits, segments } = shape;
  const a = mix32(first ^ Math.imul(seed + 1, 0x9e37_79b1));
  const b = mix32(second ^ a);
  // The operator `**` calls a function, which is too slow for every key.
  const mask = (1 << segmentBits) - 1;
  const slot0 = Math.floor((a * segments * (mask + 1)) / 0x1_0000_0000);
  const slot1 = (slot0 + mask + 1) ^ (b & mask);
  const slot2 = (slot0 + 2 * (mask + 1)) ^ ((b >>> 16) & mask);
  return { slot0, slot1, slot2, fingerprint: mix32(a + b) & 0xff };
}

/**
 * Computes slot values such that each key's three slots XOR to its fingerprint. It repeatedly finds a slot that only
 * one key maps to, and removes (peels) that key. It then processes the keys in reverse order, so that each key's own
 * slot is still unused when its value is set. Returns undefined if some keys cannot be peeled.
 */
function assign({ first, second }: Hashes, shape: Shape, seed: number): Uint8Array | undefined {
  const slotsOfKey = (key: number): KeySlots => slotsOf(first[key] ?? 0, second[key] ?? 0, shape, seed);
  const size = slotCount(shape);
  const uses = new Uint32Array(size);
  /** For each slot, the XOR of all keys that map to it. If only one key remains in a slot, the XOR is that key. */
  const keysOf = new Uint32Array(size);
  const free: number[] = [];
  const change = (slot: number, key: number, by: number): void => {
    keysOf[slot] = (keysOf[slot] ?? 0) ^ key;
    uses[slot] = (uses[slot] ?? 0) + by;
  };
  for (let key = 0; key < first.length; key++) {
    const { slot0, slot1, slot2 } = slotsOfKey(key);
    for (const slot of [slot0, slot1, slot2]) change(slot, key, 1);
  }
  for (let slot = 0; slot < size; slot++) if (uses[slot] === 1) free.push(slot);
  const order: { readonly key: number; readonly slot: number }[] = [];
  for (let slot = free.pop(); slot !== undefined; slot = free.pop()) {
    if (uses[slot] !== 1) continue;
    const key = keysOf[slot] ?? 0;
    order.push({ key, slot });
    const { slot0, slot1, slot2 } = slotsOfKey(key);
    for (const other of [slot0, slot1, slot2]) {
      change(other, key, -1);
      if (uses[other] === 1) free.push(other);
    }
  }
  if (order.length < first.length) return undefined;
  const slots = new Uint8Array(size);
  for (const { key, slot } of order.reverse()) {
    const { slot0, slot1, slot2, fingerprint } = slotsOfKey(key);
    slots[slot] = fingerprint ^ (slots[slot0] ?? 0) ^ (slots[slot1] ?? 0) ^ (slots[slot2] ?? 0);
  }
  return slots;
}

function withoutDuplicates({ first, second }: Hashes): Hashes {
  const seen = new Map<number, Set<number>>();
  const kept: number[] = [];
  for (const [key, word] of first.entries()) {
    const others = seen.get(word);
    const other = second[key] ?? 0;
    if (others?.has(other) === true) continue;
    if (others === undefined) seen.set(word, new Set([other]));
    else others.add(other);
    kept.push(key);
  }
  return {
    first: Uint32Array.from(kept, (key) => first[key] ?? 0),
    second: Uint32Array.from(kept, (key) => second[key] ?? 0),
  };
}
