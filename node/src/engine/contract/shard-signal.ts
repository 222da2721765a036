// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';

/** Number of counters, a power of two. Shards that share one only cause unnecessary looks at each other's log. */
const places = 2 ** 12;

/**
 * Tells the other threads of the process, in shared memory, that a replica on this node has applied entries. So they need not read
 * the store again and again to notice.
 */
export class ShardSignal {
  /** The shared memory; it can be posted to other threads. */
  readonly words: Int32Array<SharedArrayBuffer>;

  constructor(words: Int32Array<SharedArrayBuffer> = new Int32Array(new SharedArrayBuffer(4 * places))) {
    this.words = words;
  }

  /** Called when the rows are written. Only the engine calls this. */
  beat(shard: ShardId): void {
    Atomics.add(this.words, shard & (places - 1), 1);
  }

  /** Returns a number that differs from the one before when entries were applied in between. */
  at(shard: ShardId): number {
    return Atomics.load(this.words, shard & (places - 1));
  }
}
