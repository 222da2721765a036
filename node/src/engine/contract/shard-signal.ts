// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';

/** The number of counters, a power of two. Collisions only cause extra log reads. */
const counterCount = 2 ** 12;

/**
 * Signals through shared memory that a local replica has applied entries, so other threads need not poll the database.
 * In the other direction, it tells the engine which shards are being watched.
 */
export class ShardSignal {
  /** The shared memory; it can be posted to other threads. */
  readonly words: Int32Array<SharedArrayBuffer>;

  constructor(words: Int32Array<SharedArrayBuffer> = new Int32Array(new SharedArrayBuffer(2 * 4 * counterCount))) {
    this.words = words;
  }

  /** Signals that applied rows have been written. Only the engine calls this. */
  notify(shard: ShardId): void {
    Atomics.add(this.words, shard & (counterCount - 1), 1);
  }

  /** Returns a counter that changes whenever entries are applied. */
  at(shard: ShardId): number {
    return Atomics.load(this.words, shard & (counterCount - 1));
  }

  /** Signals that a watch has looked for new entries. */
  polled(shard: ShardId): void {
    Atomics.add(this.words, counterCount + (shard & (counterCount - 1)), 1);
  }

  /** Returns a counter that keeps changing while the shard is watched. */
  pollsOf(shard: ShardId): number {
    return Atomics.load(this.words, counterCount + (shard & (counterCount - 1)));
  }
}
