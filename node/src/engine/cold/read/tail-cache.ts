// SPDX-License-Identifier: Apache-2.0
import { ChunkTail } from '../../../core/chunk/tail/chunk-tail.ts';
import type { OptionalPart } from '../../../core/chunk/tail/chunk-tail.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { SharedTail } from '../../../ports/cold-tier.ts';
import { ByteCache } from './byte-cache.ts';

export interface TailCacheOptions {
  readonly maxBytes: number;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** Called when this thread has released shared memory. */
  readonly onReleased?: ((bytes: number) => void) | undefined;
}

interface CachedTail {
  tail: ChunkTail;
  shared?: SharedTail | undefined;
}

/** The memory of each part of a tail. `index` is the part that every lookup needs: the top level and the model. */
export type TailSizes = Readonly<Record<'index' | OptionalPart, number>>;

/** The chunks in use. Within each list, earlier chunks get memory first. */
export interface RankedChunks<T> {
  /** The chunks of all runs but the oldest of each shard. Most lookups pass through them without finding their key. */
  readonly newer: readonly T[];
  readonly oldest: readonly T[];
}

export interface ChunkPart {
  readonly name: string;
  readonly part: OptionalPart;
}

/**
 * No tail is shared for this long after another was evicted. Shared memory is freed only once every thread has
 * collected it, so a cache that is too small must not pass each tail that it loads through shared memory.
 */
const afterEvictionMs = 10_000;

/**
 * Caches the tails of chunks for the whole node (`chunks.tailCacheBytes`). Every lookup needs the top level of an index
 * and the model, so a tail is evicted only if those alone exceed the limit. The optional parts merely save reads, and
 * get the remaining memory. They get it in a fixed order, because random codes have no locality: first the filters of
 * newer runs, which save a page and a block in nearly every lookup; then the pages of the indexes; and last the filters
 * of the oldest runs, which help only if a key does not exist.
 *
 * When another thread requests a tail, the tail moves to shared memory, so there is still only one copy. It is revoked
 * from the other threads when it is evicted, or when it loses or regains a part.
 */
export class TailCache {
  readonly #options: TailCacheOptions;
  /** Its limit applies only to the required parts. */
  readonly #tails: ByteCache<CachedTail>;
  /** The chunks that have been loaded, including evicted ones. */
  readonly #sizes = new Map<string, TailSizes>();
  #ranks = new Map<string, number>();
  #oldest: ReadonlySet<string> = new Set();
  #evictedMs = Number.NEGATIVE_INFINITY;

  constructor(options: TailCacheOptions) {
    this.#options = options;
    this.#tails = new ByteCache<CachedTail>(options.maxBytes, ({ tail }) => tail.requiredBytes);
    this.#tails.onAdd = () => this.#dropExcessParts();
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
    return { index: total('index'), pages: total('pages'), filter: total('filter') };
  }

  wasLoaded(name: string): boolean {
    return this.#sizes.has(name);
  }

  /** Returns false if a chunk's filter would probably be dropped as soon as its tail has been loaded. */
  wantsFilter(name: string, tailBytes: number): boolean {
    return !this.#oldest.has(name) || this.bytes + tailBytes <= this.#options.maxBytes;
  }

  /** The returned tail may lack its optional parts. */
  async get(name: string, load: () => Promise<ChunkTail>): Promise<ChunkTail> {
    const cached = await this.#tails.get(keyOf(name), async () => {
      const tail = await load();
      this.#sizes.set(name, { index: tail.requiredBytes, pages: tail.indexBytes, filter: tail.filterBytes });
      return { tail };
    });
    return cached.tail;
  }

  /** Forgets all other chunks. */
  retain({ newer, oldest }: RankedChunks<string>): void {
    this.#ranks = new Map([...newer, ...oldest].map((name, rank) => [name, rank]));
    this.#oldest = new Set(oldest);
    for (const name of this.#sizes.keys()) if (!this.#ranks.has(name)) this.forget(name);
  }

  /** Returns the parts that were dropped, but would now be kept. */
  restorable(): ChunkPart[] {
    const wanted = this.#allot().filter(({ cached, part, fits }) => fits && !cached.tail.has(part));
    return wanted.map(({ name, part }) => ({ name, part }));
  }

  /** Replaces a cached tail with one that has another part. */
  restore(name: string, tail: ChunkTail): void {
    const cached = this.#tails.peek(keyOf(name));
    if (cached === undefined) return;
    this.#revoke(cached);
    cached.tail = tail;
    this.#dropExcessParts();
  }

  /** Returns undefined if the tail is not cached, or if the required parts do not fit. */
  share(name: string): SharedTail | undefined {
    const cached = this.#tails.peek(keyOf(name));
    if (cached === undefined || cached.shared !== undefined) return cached?.shared;
    if (this.#options.clock.monotonicMs() - this.#evictedMs < afterEvictionMs) return undefined;
    const data = cached.tail.copyData((bytes) => new SharedArrayBuffer(bytes));
    cached.tail = new ChunkTail(data);
    cached.shared = { data, isRevoked: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) };
    return cached.shared;
  }

  forget(name: string): void {
    this.#tails.dropPrefix(keyOf(name));
    this.#sizes.delete(name);
  }

  #dropExcessParts(): void {
    if (this.bytes <= this.#options.maxBytes) return;
    for (const { cached, part, fits } of this.#allot()) {
      if (fits || !cached.tail.has(part)) continue;
      this.#revoke(cached);
      cached.tail = cached.tail.without(part);
    }
  }

  /** Divides the memory that the required parts leave. A chunk without a rank is new, and comes first. */
  #allot(): (ChunkPart & { readonly cached: CachedTail; readonly fits: boolean })[] {
    const chunks = [...this.#sizes.keys()]
      .flatMap((name) => {
        const cached = this.#tails.peek(keyOf(name));
        return cached === undefined ? [] : [{ name, cached, rank: this.#ranks.get(name) ?? -1 }];
      })
      .toSorted((a, b) => a.rank - b.rank);
    let freeBytes = this.#options.maxBytes - this.#tails.bytes;
    const grant = (part: OptionalPart, among: typeof chunks) =>
      among.map(({ name, cached }) => {
        const { length } = cached.tail.rangeOf(part);
        const fits = length <= freeBytes;
        if (fits) freeBytes -= length;
        return { name, cached, part, fits };
      });
    const newer = chunks.filter(({ name }) => !this.#oldest.has(name));
    const oldest = chunks.filter(({ name }) => this.#oldest.has(name));
    return [...grant('filter', newer), ...grant('pages', chunks), ...grant('filter', oldest)];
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
