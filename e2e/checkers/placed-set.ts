// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';

const FULL_WORD = 0xffffffff;

/**
 * The set of operations that the search has placed in the linearization. One bitset holds the completed operations,
 * numbered in invocation order, and another holds the pending operations. In `completed`, the words before `lowWord`
 * are all ones, and the words from `endWord` onward are all zeros. The visited set stores only the words in between, so
 * an entry's size depends on the concurrency rather than on the length of the history.
 */
export interface PlacedSet {
  readonly completedCount: number;
  readonly completed: Uint32Array;
  readonly pending: Uint32Array;
  /** The first word of `completed` that is not all ones. */
  lowWord: number;
  /** The index after the last nonzero word of `completed`. It is never less than `lowWord`. */
  endWord: number;
  /** Hash of the completed operations. Sets that differ only in pending operations have the same hash. */
  hash: number;
}

export function createPlacedSet(completedCount: number, pendingCount: number): PlacedSet {
  return {
    completedCount,
    completed: new Uint32Array((completedCount + 31) >>> 5),
    pending: new Uint32Array((pendingCount + 31) >>> 5),
    lowWord: 0,
    endWord: 0,
    hash: 0,
  };
}

/**
 * Adds or removes an operation. Completed operations have numbers below `completedCount`, and pending operations have
 * the remaining numbers.
 */
export function togglePlaced(set: PlacedSet, operation: number): void {
  if (operation >= set.completedCount) {
    flip(set.pending, operation - set.completedCount);
    return;
  }
  flip(set.completed, operation);
  set.hash ^= scramble(operation + 1);
  const word = operation >>> 5;
  if (word < set.lowWord) set.lowWord = word;
  while (set.completed[set.lowWord] === FULL_WORD) set.lowWord++;
  if (word >= set.endWord) set.endWord = word + 1;
  while (set.endWord > set.lowWord && set.completed[set.endWord - 1] === 0) set.endWord--;
  if (set.endWord < set.lowWord) set.endWord = set.lowWord;
}

export function isPendingPlaced(set: PlacedSet, operation: number): boolean {
  const bit = operation - set.completedCount;
  return (defined(set.pending[bit >>> 5], 'pending word') & (1 << (bit & 31))) !== 0;
}

function flip(words: Uint32Array, bit: number): void {
  const word = bit >>> 5;
  words[word] = defined(words[word], 'word of the bitset') ^ (1 << (bit & 31));
}

/**
 * Returns a pseudo-random number for an operation, using the MurmurHash3 finalizer. The hash of a set is the XOR of
 * these numbers for all its operations (Zobrist hashing).
 */
export function scramble(value: number): number {
  let hash = value | 0;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
