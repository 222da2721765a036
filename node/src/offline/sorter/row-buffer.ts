// SPDX-License-Identifier: Apache-2.0
// Holds rows in a single array and sorts them there, because an object per row would keep the garbage collector busy.
// A row is stored as the length of its key (2 bytes) and of its value (4 bytes), followed by the key and the value.
import { assert } from '@shortlink/common/assert.ts';
import type { Row } from '../../ports/kv-engine.ts';

const headerBytes = 6;
/** Below this number of rows, an insertion sort is faster than another radix pass. */
const radixMinRows = 16;

export interface BufferLimits {
  readonly rowsMax: number;
  /** Must exceed the size of the largest row. */
  readonly maxBytes: number;
}

function uint16At(bytes: Uint8Array, offset: number): number {
  return ((bytes[offset] ?? 0) << 8) | (bytes[offset + 1] ?? 0);
}

/** Returns the offset of the next row. */
export function rowEnd(bytes: Uint8Array, offset: number): number {
  const valueLength = (uint16At(bytes, offset + 2) << 16) | uint16At(bytes, offset + 4);
  return offset + headerBytes + uint16At(bytes, offset) + valueLength;
}

/** Returns views of the bytes. */
export function rowAt(bytes: Uint8Array, offset: number): Row {
  const keyEnd = offset + headerBytes + uint16At(bytes, offset);
  return { key: bytes.subarray(offset + headerBytes, keyEnd), value: bytes.subarray(keyEnd, rowEnd(bytes, offset)) };
}

/** Compares the key of the row at `offset` with `key`. */
export function compareKeyAt(bytes: Uint8Array, offset: number, key: Uint8Array): number {
  const length = uint16At(bytes, offset);
  for (let i = 0; i < length && i < key.length; i++) {
    const difference = (bytes[offset + headerBytes + i] ?? 0) - (key[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return length - key.length;
}

export class RowBuffer {
  readonly bytes: Uint8Array;
  readonly #view: DataView;
  readonly #offsets: Uint32Array;
  #count = 0;
  #length = 0;

  constructor({ rowsMax, maxBytes }: BufferLimits) {
    this.bytes = new Uint8Array(maxBytes);
    this.#view = new DataView(this.bytes.buffer);
    this.#offsets = new Uint32Array(rowsMax);
  }

  hasSpaceFor(key: Uint8Array, value: Uint8Array): boolean {
    const length = this.#length + headerBytes + key.length + value.length;
    return this.#count < this.#offsets.length && length <= this.bytes.length;
  }

  /** Returns the offset of the row. */
  add(key: Uint8Array, value: Uint8Array): number {
    assert(key.length <= 0xffff && this.hasSpaceFor(key, value), 'a row is too large to be sorted');
    const offset = this.#length;
    this.#view.setUint16(offset, key.length);
    this.#view.setUint32(offset + 2, value.length);
    this.bytes.set(key, offset + headerBytes);
    this.bytes.set(value, offset + headerBytes + key.length);
    this.#length += headerBytes + key.length + value.length;
    this.#offsets[this.#count++] = offset;
    return offset;
  }

  /** Empties the buffer, and returns the offsets of its rows in key order. They are valid until the next `add`. */
  takeSorted(): Uint32Array {
    const offsets = this.#offsets.subarray(0, this.#count);
    this.#count = 0;
    this.#length = 0;
    radixSort(this.bytes, offsets);
    return offsets;
  }
}

/** Returns a byte of a row's key plus one, or 0 after the end of the key. */
function digitAt(bytes: Uint8Array, offset: number, depth: number): number {
  return depth < uint16At(bytes, offset) ? (bytes[offset + headerBytes + depth] ?? 0) + 1 : 0;
}

/** A most-significant-digit radix sort. The keys of each pending part have their first `depth` bytes in common. */
function radixSort(bytes: Uint8Array, offsets: Uint32Array): void {
  const digits = new Uint16Array(offsets.length);
  const moved = new Uint32Array(offsets.length);
  const positions = new Uint32Array(257);
  const pending = [{ start: 0, end: offsets.length, depth: 0 }];
  for (let part = pending.pop(); part !== undefined; part = pending.pop()) {
    const { start, end, depth } = part;
    if (end - start < radixMinRows) {
      insertionSort(bytes, offsets.subarray(start, end), depth);
      continue;
    }
    positions.fill(0);
    for (let i = start; i < end; i++) {
      const digit = (digits[i] = digitAt(bytes, offsets[i] ?? 0, depth));
      positions[digit] = (positions[digit] ?? 0) + 1;
    }
    for (let digit = 0, next = start; digit < positions.length; digit++) {
      const count = positions[digit] ?? 0;
      if (count > 1 && digit > 0) pending.push({ start: next, end: next + count, depth: depth + 1 });
      positions[digit] = next;
      next += count;
    }
    for (let i = start; i < end; i++) {
      const digit = digits[i] ?? 0;
      const position = positions[digit] ?? 0;
      moved[position] = offsets[i] ?? 0;
      positions[digit] = position + 1;
    }
    offsets.set(moved.subarray(start, end), start);
  }
}

function insertionSort(bytes: Uint8Array, offsets: Uint32Array, depth: number): void {
  for (let i = 1; i < offsets.length; i++) {
    const offset = offsets[i] ?? 0;
    let to = i;
    for (; to > 0 && isBefore(bytes, offset, offsets[to - 1] ?? 0, depth); to--) offsets[to] = offsets[to - 1] ?? 0;
    offsets[to] = offset;
  }
}

function isBefore(bytes: Uint8Array, a: number, b: number, fromDepth: number): boolean {
  for (let depth = fromDepth; ; depth++) {
    const digit = digitAt(bytes, a, depth);
    const other = digitAt(bytes, b, depth);
    if (digit !== other || digit === 0) return digit < other;
  }
}
