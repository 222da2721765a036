// SPDX-License-Identifier: Apache-2.0
import { compareBytes, concatBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { sizeOfRows } from '../../../core/chunk/chunk-reader.ts';
import type { ChunkReader } from '../../../core/chunk/chunk-reader.ts';
import { sampleKeys } from '../../../core/chunk/sample-keys.ts';
import { candidateOf } from '../../../core/lifecycle/chunk-set.ts';
import type { ChunkRun } from '../../../core/lifecycle/chunk-set.ts';
import type { HeldObject } from '../../../core/lifecycle/plan-holdings.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import type { ColdFound, ColdNeed } from '../../../core/statemachine/reads/base/cold-overlay.ts';
import type { ShardScope } from '../../../core/statemachine/rows/keys.ts';
import { mergePages, scanUpTo } from '../../../core/statemachine/state/generations.ts';
import type { HotPage } from '../../../core/statemachine/state/generations.ts';
import type { StateRow } from '../../../core/statemachine/state/state-reader.ts';
import type { Clock, Timers } from '../../../ports/clock.ts';
import type { ColdResponse, ColdQuery, ColdTier, SharedTail, TailSharing } from '../../../ports/cold-tier.ts';
import type { KvReader } from '../../../ports/kv-engine.ts';
import { ObjectMissingError } from '../object-store/object-source.ts';
import type { ChunkLibrary } from './chunk-library.ts';
import { ChunkSets, chunkSetVersionOf } from './chunk-sets.ts';
import { sievedPage } from './sieved-page.ts';

type KeyNeed = Extract<ColdNeed, { readonly kind: 'row' | 'free' }>;
/** Looks up keys in one chunk. Returns one result per key; undefined means that the next run must be searched. */
type Lookup = (reader: ChunkReader, keys: readonly Uint8Array[]) => Promise<(Uint8Array | undefined)[]>;
type PageNeed = Extract<ColdNeed, { readonly kind: 'page' }>;
type SampleNeed = Extract<ColdNeed, { readonly kind: 'sample' }>;

export interface ColdServiceOptions {
  readonly reader: KvReader;
  readonly library: ChunkLibrary;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  /** Called when an object of the current chunk set is missing. Its rows are lost unless another node has a copy. */
  readonly onMissing: (message: string) => void;
  /** Called only for bugs, never for object store, disk or network errors. */
  readonly onFatal: (error: unknown) => void;
}

/**
 * Looks up links and keys in the chunks of the shards that have a replica on this node. It searches each shard's runs
 * from newest to oldest, and reads at most one chunk per run for each key.
 */
export class ColdService implements ColdTier, TailSharing {
  readonly #options: ColdServiceOptions;
  readonly #sets: ChunkSets;
  #refreshedVersions: string | undefined;

  constructor(options: ColdServiceOptions) {
    this.#options = options;
    this.#sets = new ChunkSets(options.reader, options.clock);
  }

  async query(query: ColdQuery, timeoutMs: number): Promise<ColdResponse> {
    const { promise, resolve } = Promise.withResolvers<ColdResponse>();
    const late = { kind: 'unavailable', message: 'timed out reading cold data; try again' } as const;
    const cancel = this.#options.timers.after(timeoutMs, () => resolve(late));
    void this.#execute(query)
      .catch((error: unknown) => this.#failure(query, error))
      .then(resolve, this.#options.onFatal);
    return promise.finally(cancel);
  }

  async shareTail(chunk: HeldObject): Promise<SharedTail | undefined> {
    return this.#options.library.shareTail(chunk).catch(ignoreUnreadable);
  }

  /**
   * Updates the cached tails if the chunks of this node's replicas have changed. Releases the tails of other chunks, and
   * then loads large tails, and the parts of tails that fit again, one at a time. A chunk that cannot be read is skipped.
   */
  async refreshTails(replicas: readonly ShardScope[], signal: { readonly aborted: boolean }): Promise<void> {
    const { reader, library } = this.#options;
    const sets = replicas.flatMap(({ shard, slot }) => {
      const version = chunkSetVersionOf(reader, { shard, slot });
      return version === undefined ? [] : [{ scope: { shard, slot }, version }];
    });
    const versions = JSON.stringify(sets);
    if (versions === this.#refreshedVersions) return;
    const runs = sets.map(({ scope, version }) => this.#sets.runs(scope, version));
    const newer = byFilterBenefit(runs.flatMap((ofShard) => ofShard?.slice(0, -1) ?? []));
    const oldest = byFilterBenefit(runs.flatMap((ofShard) => ofShard?.slice(-1) ?? []));
    const chunks = [...newer, ...oldest];
    // A set that has just changed must not lose its tails. The next call sees its new version.
    if (!runs.includes(undefined)) library.retain({ newer, oldest });
    for (const chunk of library.toPreload(chunks)) if (!signal.aborted) await this.shareTail(chunk);
    for (const { chunk, part } of library.toRestore(chunks))
      if (!signal.aborted) await library.restore(chunk, part).catch(ignoreUnreadable);
    // No lookup loads a dropped part, so the next call must retry one that could not be read.
    if (library.toRestore(chunks).length === 0) this.#refreshedVersions = versions;
  }

  async #execute(query: ColdQuery): Promise<ColdResponse> {
    const runs = this.#sets.runs(query, query.version);
    if (runs === undefined) return { kind: 'stale' };
    const rowNeeds = query.needs.filter((need) => need.kind === 'row');
    const rows = await this.#lookUp(runs, rowNeeds, async (reader, keys) => reader.getMany(keys));
    const freeNeeds = query.needs.filter((need) => need.kind === 'free');
    const maybePresent = await this.#lookUp(runs, freeNeeds, async (reader, keys) =>
      reader.tail.has('filter') ? keys.map((key) => (reader.mayContain(key) ? key : undefined)) : reader.getMany(keys),
    );
    const found: ColdFound[] = [];
    for (const need of query.needs) {
      if (need.kind === 'row') found.push({ kind: 'row', value: rows.shift() });
      else if (need.kind === 'free') found.push({ kind: 'free', isFree: maybePresent.shift() === undefined });
      else if (need.kind === 'sample') found.push(await this.#sample(runs, need));
      else found.push({ kind: 'page', page: await this.#page(runs, need) });
    }
    return { kind: 'found', found };
  }

  /** Searches the runs from newest to oldest. The first row found is the newest (CL-I9). */
  async #lookUp(
    runs: readonly ChunkRun[],
    needs: readonly KeyNeed[],
    lookup: Lookup,
  ): Promise<(Uint8Array | undefined)[]> {
    const values: (Uint8Array | undefined)[] = needs.map(() => undefined);
    let open = needs.map((need, position) => ({ position, key: chunkKey(need.namespace, need.suffix) }));
    for (const run of runs) {
      const keysByChunk = new Map<ChunkRecord, { position: number; key: Uint8Array }[]>();
      for (const wanted of open) {
        const chunk = candidateOf(run, wanted.key);
        if (chunk === undefined) continue;
        const ofChunk = keysByChunk.get(chunk);
        if (ofChunk === undefined) keysByChunk.set(chunk, [wanted]);
        else ofChunk.push(wanted);
      }
      for (const [chunk, wanted] of keysByChunk) {
        const keys = wanted.map(({ key }) => key);
        const results = await this.#options.library.with(chunk, async (reader) => lookup(reader, keys));
        for (const [i, { position }] of wanted.entries()) values[position] = results[i];
      }
      open = open.filter(({ position }) => values[position] === undefined);
      if (open.length === 0) break;
    }
    return values;
  }

  async #page(runs: readonly ChunkRun[], { namespace, scan, sifting }: PageNeed): Promise<HotPage> {
    if (sifting !== undefined)
      return sievedPage(async (step) => this.#page(runs, { kind: 'page', namespace, scan: step }), scan, sifting);
    const pages: HotPage[] = [];
    let rest = scan;
    for (const run of runs.toReversed()) {
      const gte = chunkKey(namespace, rest.gte);
      const lt = rest.lt === undefined ? Uint8Array.of(namespace + 1) : chunkKey(namespace, rest.lt);
      const page = await this.#pageOfRun(run, { gte, lt }, rest);
      pages.unshift(page);
      rest = scanUpTo(page, rest);
    }
    return mergePages(pages, scan);
  }

  /** Samples a key about every `everyBytes` of stored data. It reads only the chunks' indexes, not their blocks. */
  async #sample(runs: readonly ChunkRun[], { namespace, everyBytes }: SampleNeed): Promise<ColdFound> {
    const range = { gte: Uint8Array.of(namespace), lt: Uint8Array.of(namespace + 1) };
    const blocks: { suffix: Uint8Array; bytes: number }[] = [];
    let bytes = 0;
    for (const chunk of runs.flatMap((run) => run.chunks).filter(({ object }) => isInRange(object, range))) {
      const spacing = { everyBytes, carriedBytes: bytes };
      const sample = await this.#options.library.with(chunk, async (reader) => sampleKeys(reader, namespace, spacing));
      for (const one of sample.keys) blocks.push({ suffix: one.key.slice(1), bytes: one.bytes });
      bytes = sample.carriedBytes;
    }
    return { kind: 'sample', blocks };
  }

  /** Reads the chunks of a run in order and stops when the page is full. */
  async #pageOfRun({ chunks }: ChunkRun, range: KeyBounds, scan: PageNeed['scan']): Promise<HotPage> {
    const { limit, maxBytes, reverse } = scan;
    const wanted = chunks.filter(({ object }) => isInRange(object, range));
    if (reverse === true) wanted.reverse();
    const rows: StateRow[] = [];
    let bytes = 0;
    for (const chunk of wanted) {
      const rest = { limit: limit - rows.length, maxBytes: maxBytes - bytes, reverse };
      const found = await this.#options.library.with(chunk, async (reader) => reader.scan(range, rest));
      for (const { key, value } of found) rows.push({ key: key.subarray(1), value });
      bytes += sizeOfRows(found);
      if (rows.length >= limit || bytes > maxBytes) return { rows, more: true };
    }
    return { rows, more: false };
  }

  #failure(query: ColdQuery, error: unknown): ColdResponse {
    if (error instanceof ServiceError) return { kind: 'unavailable', message: error.message };
    if (!(error instanceof ObjectMissingError)) throw error;
    // Objects are deleted only after they leave the chunk set, so either the set has changed or the object is lost.
    if (chunkSetVersionOf(this.#options.reader, query) !== query.version) return { kind: 'stale' };
    this.#options.onMissing(error.message);
    return { kind: 'unavailable', message: `${error.message}, and no copy of it can be read` };
  }
}

/**
 * Orders chunks by the reads that each byte of their filters saves. A lookup consults one chunk per run, whatever the
 * run's size, so small runs come first. Runs of the same size stay in their order, which is newest first.
 */
function byFilterBenefit(runs: readonly ChunkRun[]): ChunkRecord[] {
  return runs
    .map(({ chunks }) => ({ chunks, rows: chunks.reduce((sum, { object }) => sum + object.rows, 0) }))
    .toSorted((a, b) => a.rows - b.rows)
    .flatMap(({ chunks }) => chunks);
}

/** A query that needs the chunk fails too, and reports the cause. */
function ignoreUnreadable(error: unknown): undefined {
  if (error instanceof ServiceError || error instanceof ObjectMissingError) return undefined;
  throw error;
}

function chunkKey(namespace: number, suffix: Uint8Array): Uint8Array {
  return concatBytes(Uint8Array.of(namespace), suffix);
}

/** A range of keys, [gte, lt). */
interface KeyBounds {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
}

function isInRange({ firstKey, lastKey }: ChunkRecord['object'], { gte, lt }: KeyBounds): boolean {
  return compareBytes(lastKey, gte) >= 0 && compareBytes(firstKey, lt) < 0;
}
