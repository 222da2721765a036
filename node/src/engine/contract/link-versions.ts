// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { bucketCount } from '../../core/lease/gateway-message.ts';

/** The word after the table. */
const epochIndex = 2 * bucketCount;

/**
 * Keeps the link caches of all threads coherent through per-code versions in shared memory (H-I12). The engine
 * increments a code's version after writing the row and before any client can observe the write. A cache records the
 * version before reading the row, and uses the entry only while the version is unchanged.
 *
 * Each version is stored next to a count of unsettled changes. A change in this replica's log is unsettled until it is
 * both applied and released (may be shown to clients). Redirects read both values, so the two are kept in the same CPU
 * cache line.
 */
export class LinkVersions {
  /** The shared memory; it can be posted to other threads. */
  readonly words: Int32Array<SharedArrayBuffer>;

  constructor(words: Int32Array<SharedArrayBuffer> = new Int32Array(new SharedArrayBuffer(4 * (epochIndex + 1)))) {
    this.words = words;
  }

  /** Increments the version of a code, given as the bytes in its row key. Only the engine calls this. */
  increment(shard: ShardId, code: Uint8Array): void {
    this.invalidate(bucketOfBytes(shard, code));
  }

  /** Increments the version of a bucket. Only the engine calls this. */
  invalidate(bucket: number): void {
    Atomics.add(this.words, 2 * bucket, 1);
  }

  /** Records an unsettled change to a link in this bucket. Only the engine calls this. */
  changing(bucket: number): void {
    Atomics.add(this.words, 2 * bucket + 1, 1);
  }

  /** Records that a change was settled or discarded. Only the engine calls this. */
  changed(bucket: number): void {
    Atomics.sub(this.words, 2 * bucket + 1, 1);
  }

  /** Returns whether a link in this bucket has an unsettled change. */
  isChanging(bucket: number): boolean {
    return Atomics.load(this.words, 2 * bucket + 1) !== 0;
  }

  /** While this number stays the same, an applied change stops counting as unsettled only by being released. */
  get epoch(): number {
    return Atomics.load(this.words, epochIndex);
  }

  /** The engine calls this before it discards changes that a read may have seen. */
  advanceEpoch(): void {
    Atomics.add(this.words, epochIndex, 1);
  }

  /** Returns a code's bucket, which is its fixed index in the table. */
  bucketOf(shard: ShardId, code: string): number {
    let hash = seedOf(shard);
    for (let i = 0; i < code.length; i++) {
      const unit = code.charCodeAt(i);
      if (unit >= 0x80) return bucketOfBytes(shard, utf8(code));
      hash = mix(hash, unit);
    }
    return bucketOfHash(hash);
  }

  /** Returns a bucket's version. It reflects every change that the engine has reported to this thread. */
  at(bucket: number): number {
    return defined(Atomics.load(this.words, 2 * bucket), 'version');
  }
}

function bucketOfBytes(shard: ShardId, code: Uint8Array): number {
  let hash = seedOf(shard);
  for (let i = 0; i < code.length; i++) hash = mix(hash, code[i] ?? 0);
  return bucketOfHash(hash);
}

/** FNV-1a. Codes are short, so `bucketOfHash` mixes the result once more to spread the low bits. */
function seedOf(shard: ShardId): number {
  return Math.imul(0x811c_9dc5 ^ shard, 0x0100_0193);
}

function mix(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, 0x0100_0193);
}

function bucketOfHash(hash: number): number {
  const mixed = Math.imul(hash ^ (hash >>> 15), 0x2c1b_3c6d);
  return (mixed ^ (mixed >>> 13)) & (bucketCount - 1);
}
