// SPDX-License-Identifier: Apache-2.0
import { assert, defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { ChunkReader } from '../../../core/chunk/chunk-reader.ts';
import { openTail } from '../../../core/chunk/chunk-source.ts';
import type { ChunkSource } from '../../../core/chunk/chunk-source.ts';
import type { Block } from '../../../core/chunk/format/block.ts';
import type { ChunkCodec } from '../../../core/chunk/format/chunk-codec.ts';
import { ChunkCorruptError } from '../../../core/chunk/format/chunk-corrupt-error.ts';
import type { OptionalPart } from '../../../core/chunk/tail/chunk-tail.ts';
import { IndexPage } from '../../../core/chunk/tail/index-page.ts';
import type { HeldObject } from '../../../core/lifecycle/plan-holdings.ts';
import type { ChunkCopies, ChunkPeers } from '../../../ports/chunk-peers.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { SharedTail } from '../../../ports/cold-tier.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ObjectStore } from '../../../ports/object-store.ts';
import { nearHolders, readFromHolders } from '../copies/read-from-holders.ts';
import { ObjectMissingError, objectSource } from '../object-store/object-source.ts';
import { ByteCache } from './byte-cache.ts';
import type { DiskCache } from './disk-cache.ts';
import { TailCache } from './tail-cache.ts';
import type { RankedChunks, TailSizes } from './tail-cache.ts';

/** The tier that served a read. */
export type ReadTier = 'local' | 'cache' | 'holder' | 'store';

export interface ChunkLibraryOptions {
  readonly files: ChunkCopies;
  readonly peers: ChunkPeers;
  readonly self: NodeId;
  readonly objects: ObjectStore;
  readonly codec: ChunkCodec;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** The memory for filters and indexes. It is separate from the block cache, so that scans never evict them. */
  readonly tailCacheBytes: number;
  readonly blockCacheBytes: number;
  /** How much of the block cache may be on the JavaScript heap. Unlimited if undefined. */
  readonly blockHeapBytes?: number | undefined;
  /** The local disk cache for data from other nodes and the object store. */
  readonly diskCache?: DiskCache | undefined;
  readonly onRead: (tier: ReadTier, bytes: number) => void;
  /** Called when a copy on this or another node may be damaged. The library stops reading the chunk's copies. */
  readonly onCorruptCopy: (name: string, isLocal: boolean) => void;
  /** Called once for each damaged object in the object store. */
  readonly onCorruptObject?: (name: string) => void;
  /** Called when a tail in shared memory has left the cache. */
  readonly onTailReleased?: (bytes: number) => void;
}

const preloadMinBytes = 64 * 1024;
/** The required part of a tail is rarely larger than this, because most of it is the model. */
const requiredTypicalBytes = 512 * 1024;

/**
 * Reads each chunk from the nearest source: the local copy, the disk cache, another node or the object store. It caches
 * filters, indexes and blocks in memory.
 */
export class ChunkLibrary {
  readonly #options: ChunkLibraryOptions;
  readonly #tails: TailCache;
  /** Also holds the pages of indexes that were read on demand. */
  readonly #blocks: ByteCache<Block | IndexPage>;
  /**
   * The chunks that have a damaged copy on this or another node. An entry remains until this node has a new copy. The
   * value `skipped` means that reads bypass the chunk's copies. The value `needed` means that the object in the object
   * store is also damaged, so reads must still try the copies.
   */
  readonly #corruptCopies = new Map<string, 'skipped' | 'needed'>();
  readonly #corruptObjects = new Set<string>();

  constructor(options: ChunkLibraryOptions) {
    this.#options = options;
    const { tailCacheBytes: maxBytes, clock, onTailReleased: onReleased } = options;
    this.#tails = new TailCache({ maxBytes, clock, onReleased });
    this.#blocks = new ByteCache<Block | IndexPage>(options.blockCacheBytes, (block) => block.memoryBytes, {
      maxBytes: options.blockHeapBytes ?? Number.POSITIVE_INFINITY,
      sizeOf: (block) => block.heapBytes,
    });
  }

  /** The memory of the cached filters and indexes. */
  get tailBytes(): number {
    return this.#tails.bytes;
  }

  /** The memory that the chunks in use would take if all of their filters and indexes were cached. */
  get neededTailBytes(): TailSizes {
    return this.#tails.needed;
  }

  /**
   * Calls `use` with a reader for the chunk. If the data turns out to be damaged, calls `use` again with another
   * source.
   * @throws ObjectMissingError if the object does not exist, or ServiceError of kind `unavailable` if no source can be
   * read.
   */
  async with<T>(chunk: HeldObject, use: (reader: ChunkReader) => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      const usedTiers = new Set<ReadTier>();
      try {
        return await use(await this.#open(chunk, usedTiers));
      } catch (error) {
        if (!(error instanceof ChunkCorruptError)) throw unavailable(error);
        this.#noteDamage(chunk.object.name, usedTiers);
        if (attempt === 2) throw unavailable(error);
      }
    }
  }

  /** Loads a chunk's tail, and returns it for use on another thread if it fits in the cache. Throws like `with`. */
  async shareTail(chunk: HeldObject): Promise<SharedTail | undefined> {
    return this.with(chunk, async () => this.#tails.share(chunk.object.name));
  }

  /** Releases the tails of all other chunks. */
  retain({ newer, oldest }: RankedChunks<HeldObject>): void {
    this.#tails.retain({ newer: newer.map(nameOf), oldest: oldest.map(nameOf) });
  }

  /** Returns the parts of these chunks' tails that were dropped, and now fit again. */
  toRestore(chunks: readonly HeldObject[]): { readonly chunk: HeldObject; readonly part: OptionalPart }[] {
    const byName = new Map(chunks.map((chunk) => [nameOf(chunk), chunk]));
    const parts = this.#tails.restorable().filter(({ name }) => byName.has(name));
    return parts.map(({ name, part }) => ({ chunk: defined(byName.get(name), name), part }));
  }

  /** Throws like `with`. */
  async restore(chunk: HeldObject, part: OptionalPart): Promise<void> {
    this.#tails.restore(chunk.object.name, await this.with(chunk, async (reader) => reader.readPart(part)));
  }

  /**
   * Yields each new chunk whose tail is slow to load on demand, and whose required part still fits in the cache. Local
   * copies come first, because the other sources may be unavailable.
   */
  *toPreload(chunks: readonly HeldObject[]): Generator<HeldObject> {
    const { self, tailCacheBytes } = this.#options;
    const isLocal = ({ holders }: HeldObject): boolean => holders.includes(self);
    for (const chunk of chunks.toSorted((a, b) => Number(isLocal(b)) - Number(isLocal(a)))) {
      const { name, tailBytes } = chunk.object;
      if (tailBytes < preloadMinBytes || this.#tails.wasLoaded(name)) continue;
      if (this.#tails.needed.index + Math.min(tailBytes, requiredTypicalBytes) <= tailCacheBytes) yield chunk;
    }
  }

  /** Evicts a chunk from all caches. */
  forget(name: string): void {
    this.#tails.forget(name);
    this.#blocks.dropPrefix(`${name} `);
    this.#options.diskCache?.forget(name);
  }

  /** Clears a chunk's damage mark. Call it after a new copy has been stored and verified. */
  trust(name: string): void {
    this.#corruptCopies.delete(name);
  }

  /**
   * Records which source may be damaged. If the object store is the damaged source, the copies must not be skipped,
   * because they may hold the only intact data.
   */
  #noteDamage(name: string, usedTiers: ReadonlySet<ReadTier>): void {
    this.forget(name);
    // If this read used no source, it only waited for a load that another read started and that failed. This read
    // therefore cannot tell which source is damaged.
    if (usedTiers.size === 0) return;
    const mayBeCopy = usedTiers.size > 1 || !usedTiers.has('store');
    const isKnown = this.#corruptCopies.has(name);
    if (mayBeCopy || isKnown) this.#corruptCopies.set(name, mayBeCopy ? 'skipped' : 'needed');
    if (mayBeCopy && !isKnown) this.#options.onCorruptCopy(name, usedTiers.has('local'));
    if (mayBeCopy || this.#corruptObjects.has(name)) return;
    this.#corruptObjects.add(name);
    this.#options.onCorruptObject?.(name);
  }

  async #open(chunk: HeldObject, usedTiers: Set<ReadTier>): Promise<ChunkReader> {
    const { codec } = this.#options;
    const { name, sizeBytes: chunkBytes, tailBytes } = chunk.object;
    const source = this.#source(chunk, usedTiers);
    const tail = await this.#tails.get(name, async () =>
      openTail(source, { codec, chunkBytes, tailBytes, lacksFilter: !this.#tails.wantsFilter(name, tailBytes) }),
    );
    const loadBlock = async (number: number, read: () => Promise<Block>): Promise<Block> => {
      const block = await this.#blocks.get(`${name} ${number}`, read);
      assert(!(block instanceof IndexPage), 'a block is cached under its own key');
      return block;
    };
    const loadPage = async (number: number, read: () => Promise<IndexPage>): Promise<IndexPage> => {
      const page = await this.#blocks.get(`${name} page ${number}`, read);
      assert(page instanceof IndexPage, 'a page is cached under its own key');
      return page;
    };
    return new ChunkReader({ tail, source, codec, loadBlock, loadPage });
  }

  /**
   * Returns a source that tries the local copy, the disk cache, other nodes' copies and the object store, in that
   * order. It skips the copies if one was damaged, and adds each tier that it uses to `usedTiers`.
   */
  #source({ object, holders }: HeldObject, usedTiers: Set<ReadTier>): ChunkSource {
    const { files, peers, objects, self, diskCache, onRead } = this.#options;
    const { name, sizeBytes } = object;
    const remote = objectSource(objects, name, sizeBytes);
    const others = nearHolders(peers, holders, self);
    const counted = (tier: ReadTier, bytes: Uint8Array): Uint8Array => {
      usedTiers.add(tier);
      onRead(tier, bytes.length);
      return bytes;
    };
    const read = async (offset: number, length: number): Promise<Uint8Array> => {
      const mayHaveCopies = this.#corruptCopies.get(name) !== 'skipped';
      const local = mayHaveCopies ? await files.read(name, offset, length) : undefined;
      if (local !== undefined) return counted('local', local);
      const kept = await diskCache?.read(name, offset, length);
      if (kept !== undefined) return counted('cache', kept);
      const spread = { peers, others: rotated(others, offset) };
      const near = mayHaveCopies ? await readFromHolders(spread, { name, offset, length }) : undefined;
      // Record the tier before reading, because a truncated object fails without returning any bytes.
      if (near === undefined) usedTiers.add('store');
      const bytes = near ?? (await remote.read(offset, length));
      diskCache?.write(name, offset, bytes);
      return counted(near === undefined ? 'store' : 'holder', bytes);
    };
    return { read };
  }
}

function nameOf({ object }: HeldObject): string {
  return object.name;
}

/**
 * Spreads a chunk's blocks across its holders. Each block has one preferred holder, so it stays in that node's page
 * cache.
 */
function rotated(holders: readonly NodeId[], offset: number): readonly NodeId[] {
  const first = offset % Math.max(1, holders.length);
  return [...holders.slice(first), ...holders.slice(0, first)];
}

/** Maps a source failure to `unavailable`. A failure never means that the row does not exist. */
function unavailable(error: unknown): unknown {
  if (error instanceof ObjectMissingError) return error;
  if (error instanceof ObjectStoreError || error instanceof ChunkCorruptError)
    return new ServiceError('unavailable', `cannot read a chunk: ${error.message}`, { cause: error });
  return error;
}
