// SPDX-License-Identifier: Apache-2.0
import type { ChunkCodec } from '../../../core/chunk/format/chunk-codec.ts';
import { ChunkTail } from '../../../core/chunk/tail/chunk-tail.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { SharedTail } from '../../../ports/cold-tier.ts';
import { ByteCache } from './byte-cache.ts';

export interface TailCacheOptions {
  readonly maxBytes: number;
  readonly codec: ChunkCodec;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** Called when this thread has released shared memory. */
  readonly onReleased?: ((bytes: number) => void) | undefined;
}

interface CachedTail {
  tail: ChunkTail;
  shared?: SharedTail;
}

/**
 * No tail is shared for this long after an eviction. Shared memory is freed only once every thread has collected it, so
 * a cache that is too small must not pass each tail that it loads through shared memory.
 */
const afterEvictionMs = 10_000;

/**
 * Caches the filters and indexes of chunks for the whole node (`chunks.tailCacheBytes`). When another thread requests a
 * tail, the tail moves to shared memory, so there is still only one copy. Eviction revokes it from the other threads.
 */
export class TailCache {
  readonly #options: TailCacheOptions;
  readonly #tails: ByteCache<CachedTail>;
  #evictedMs = Number.NEGATIVE_INFINITY;

  constructor(options: TailCacheOptions) {
    this.#options = options;
    this.#tails = new ByteCache<CachedTail>(options.maxBytes, ({ tail }) => tail.memoryBytes);
    this.#tails.onDrop = ({ tail, shared }, isEviction) => {
      if (isEviction) this.#evictedMs = options.clock.monotonicMs();
      if (shared === undefined) return;
      Atomics.store(shared.isRevoked, 0, 1);
      options.onReleased?.(tail.memoryBytes);
    };
  }

  get bytes(): number {
    return this.#tails.bytes;
  }

  async get(name: string, load: () => Promise<ChunkTail>): Promise<ChunkTail> {
    return (await this.#tails.get(keyOf(name), async () => ({ tail: await load() }))).tail;
  }

  /** Returns undefined if the tail is not cached, or if the cache is short of memory. */
  share(name: string): SharedTail | undefined {
    const cached = this.#tails.peek(keyOf(name));
    if (cached === undefined || cached.shared !== undefined) return cached?.shared;
    if (this.#options.clock.monotonicMs() - this.#evictedMs < afterEvictionMs) return undefined;
    const data = cached.tail.copyData((bytes) => new SharedArrayBuffer(bytes));
    cached.tail = new ChunkTail(data, this.#options.codec);
    cached.shared = { data, isRevoked: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) };
    return cached.shared;
  }

  forget(name: string): void {
    this.#tails.dropPrefix(keyOf(name));
  }
}

/** The space ensures that no key is a prefix of another. */
function keyOf(name: string): string {
  return `${name} `;
}
