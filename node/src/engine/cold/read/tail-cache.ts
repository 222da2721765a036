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
  shared?: SharedTail | undefined;
}

export interface TailSizes {
  readonly indexBytes: number;
  readonly filterBytes: number;
}

/**
 * No tail is shared for this long after an index was evicted. Shared memory is freed only once every thread has
 * collected it, so a cache that is too small must not pass each tail that it loads through shared memory.
 */
const afterEvictionMs = 10_000;

/**
 * Caches the indexes and filters of chunks for the whole node (`chunks.tailCacheBytes`). Every lookup needs an index, so
 * one is evicted only if the indexes alone exceed the limit. A filter merely saves the read of a block that lacks the
 * key, so filters get the remaining memory. They get it in a fixed order, because random codes have no locality.
 *
 * When another thread requests a tail, the tail moves to shared memory, so there is still only one copy. It is revoked
 * from the other threads when it is evicted, or when it loses or regains its filter.
 */
export class TailCache {
  readonly #options: TailCacheOptions;
  /** Its limit applies only to the indexes. */
  readonly #tails: ByteCache<CachedTail>;
  /** The chunks that have been loaded, including evicted ones. */
  readonly #sizes = new Map<string, TailSizes>();
  #ranks = new Map<string, number>();
  #evictedMs = Number.NEGATIVE_INFINITY;

  constructor(options: TailCacheOptions) {
    this.#options = options;
    this.#tails = new ByteCache<CachedTail>(options.maxBytes, ({ tail }) => tail.indexMemoryBytes);
    this.#tails.onAdd = () => this.#dropExcessFilters();
    this.#tails.onDrop = (cached, isEviction) => {
      if (isEviction) this.#evictedMs = options.clock.monotonicMs();
      this.#revoke(cached);
    };
  }

  get bytes(): number {
    const names = [...this.#sizes.keys()];
    return names.reduce((sum, name) => sum + (this.#tails.peek(keyOf(name))?.tail.memoryBytes ?? 0), 0);
  }

  /** The memory that the loaded chunks would take without a limit. */
  get needed(): TailSizes {
    const total = (part: keyof TailSizes): number => [...this.#sizes.values()].reduce((sum, one) => sum + one[part], 0);
    return { indexBytes: total('indexBytes'), filterBytes: total('filterBytes') };
  }

  wasLoaded(name: string): boolean {
    return this.#sizes.has(name);
  }

  /** The returned tail may lack its filter. */
  async get(name: string, load: () => Promise<ChunkTail>): Promise<ChunkTail> {
    const cached = await this.#tails.get(keyOf(name), async () => {
      const tail = await load();
      this.#sizes.set(name, { indexBytes: tail.indexMemoryBytes, filterBytes: tail.filterBytes });
      return { tail };
    });
    return cached.tail;
  }

  /** Forgets all other chunks. The names are in the order in which their filters get memory. */
  retain(names: readonly string[]): void {
    this.#ranks = new Map(names.map((name, rank) => [name, rank]));
    for (const name of this.#sizes.keys()) if (!this.#ranks.has(name)) this.forget(name);
  }

  /** Returns the chunks whose filters were dropped, but would now be kept. */
  restorable(): ReadonlySet<string> {
    const wanted = [...this.#allotFilters()].filter(({ cached, fits }) => fits && !cached.tail.hasFilter);
    return new Set(wanted.map(({ name }) => name));
  }

  /** Replaces a cached tail with one that has its filter. */
  restore(name: string, tail: ChunkTail): void {
    const cached = this.#tails.peek(keyOf(name));
    if (cached === undefined) return;
    this.#revoke(cached);
    cached.tail = tail;
    this.#dropExcessFilters();
  }

  /** Returns undefined if the tail is not cached, or if the indexes do not fit. */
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
    this.#sizes.delete(name);
  }

  #dropExcessFilters(): void {
    if (this.bytes <= this.#options.maxBytes) return;
    for (const { cached, fits } of this.#allotFilters()) {
      if (fits || !cached.tail.hasFilter) continue;
      this.#revoke(cached);
      cached.tail = cached.tail.withFilter(undefined, this.#options.codec);
    }
  }

  /** Divides the memory that the indexes leave among the filters. A chunk without a rank is new, and comes first. */
  *#allotFilters(): Generator<{ readonly name: string; readonly cached: CachedTail; readonly fits: boolean }> {
    const rankOf = (name: string): number => this.#ranks.get(name) ?? -1;
    let freeBytes = this.#options.maxBytes - this.#tails.bytes;
    for (const name of [...this.#sizes.keys()].toSorted((a, b) => rankOf(a) - rankOf(b))) {
      const cached = this.#tails.peek(keyOf(name));
      if (cached === undefined) continue;
      const fits = cached.tail.filterBytes <= freeBytes;
      if (fits) freeBytes -= cached.tail.filterBytes;
      yield { name, cached, fits };
    }
  }

  #revoke(cached: CachedTail): void {
    if (cached.shared === undefined) return;
    Atomics.store(cached.shared.isRevoked, 0, 1);
    cached.shared = undefined;
    this.#options.onReleased?.(cached.tail.memoryBytes);
  }
}

/** The space ensures that no key is a prefix of another. */
function keyOf(name: string): string {
  return `${name} `;
}
