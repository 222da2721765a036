// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import type { ShardId } from '@shortlink/common/ids.ts';

/** Number of places, a power of two. Codes that share one only cause unnecessary reads of each other's rows. */
const places = 2 ** 18;

/**
 * Invalidates cached links on all threads of the process when they change, by versions of link codes in shared memory.
 * The versions keep the link caches coherent (H-I12): the engine raises a code's version after it has written the row,
 * and before any client can learn of the write. A cache notes the version before it reads the rows, and uses an entry
 * only while the version is the same.
 *
 * Beside each version stands the number of changes that are not settled: from the moment when this replica has one in its
 * log, until it has applied it and knows it as released. A redirect reads both, so they share a line of the processor's cache.
 */
export class LinkVersions {
  /** The shared memory; it can be posted to other threads. */
  readonly words: Int32Array<SharedArrayBuffer>;

  constructor(words: Int32Array<SharedArrayBuffer> = new Int32Array(new SharedArrayBuffer(8 * places))) {
    this.words = words;
  }

  /** Raises the version of a code, given as the bytes in the row's key. Only the engine calls this. */
  raise(shard: ShardId, code: Uint8Array): void {
    let hash = seedOf(shard);
    for (let i = 0; i < code.length; i++) hash = mix(hash, code[i] ?? 0);
    Atomics.add(this.words, 2 * placeIn(hash), 1);
  }

  /** Takes note of a change of the link at a place that is not settled yet. Only the engine calls this. */
  changing(place: number): void {
    Atomics.add(this.words, 2 * place + 1, 1);
  }

  /** The change is settled, or will never be. Only the engine calls this. */
  changed(place: number): void {
    Atomics.sub(this.words, 2 * place + 1, 1);
  }

  /** Returns whether the link at a place has a change that is not settled. */
  isChanging(place: number): boolean {
    return Atomics.load(this.words, 2 * place + 1) !== 0;
  }

  /** Returns the place of a code's version, which never changes. */
  placeOf(shard: ShardId, code: string): number {
    let hash = seedOf(shard);
    for (let i = 0; i < code.length; i++) hash = mix(hash, code.charCodeAt(i));
    return placeIn(hash);
  }

  /** Returns the version at a place. It includes every change that the engine has told this thread about. */
  at(place: number): number {
    return defined(Atomics.load(this.words, 2 * place), 'version');
  }
}

/** FNV-1a. Codes are short, so `placeIn` mixes the result once more to spread the low bits. */
function seedOf(shard: ShardId): number {
  return Math.imul(0x811c_9dc5 ^ shard, 0x0100_0193);
}

function mix(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, 0x0100_0193);
}

function placeIn(hash: number): number {
  const mixed = Math.imul(hash ^ (hash >>> 15), 0x2c1b_3c6d);
  return (mixed ^ (mixed >>> 13)) & (places - 1);
}
