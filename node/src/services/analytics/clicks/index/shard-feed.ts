// SPDX-License-Identifier: Apache-2.0
// Brings the click index up to date with one shard. The Raft log names the series and links that have changed. After a
// restart or a split, or if the log has been compacted, the feed compares all heads instead. Like any reader, it reads
// segments before heads, so that a fold cannot hide an entry.
import { assert } from '@shortlink/common/assert.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import {
  allPartitions,
  dayOfClickRow,
  floorKey,
  scanSegment,
} from '../../../../core/links/clicks/rows/click-records.ts';
import type { StoredEntry } from '../../../../core/links/clicks/rows/click-records.ts';
import type { ReadResultOf } from '../../../../core/statemachine/reads/base/reads.ts';
import type { RowName } from '../../../../core/statemachine/rows/copied-row.ts';
import { namespaces } from '../../../../core/statemachine/rows/keys.ts';
import { recordIdOf, recordKinds } from '../../../../core/statemachine/rows/record-row.ts';
import { bucketStartOf, isErasedHead, seriesRoutingKey } from '../../../../core/statemachine/rows/series-row.ts';
import type { ReadOptions, Shards } from '../../../../ports/shards.ts';
import { currentMap, shardOfKey } from '../../../shared/find-shard.ts';
import { dayMs } from '../../click-storage/click-series.ts';
import { rangesPerRead, StoredClicks } from '../../click-storage/stored-clicks.ts';
import { allHeads } from '../read/visited-series.ts';
import { isIndexed } from './catalog.ts';
import type { IndexedSeries } from './catalog.ts';
import { copySeries } from './copy-series.ts';
import type { CopyTools } from './copy-series.ts';

export interface FeedTools extends CopyTools {
  readonly shards: Shards;
  readonly reading: () => ReadOptions;
}

export interface RecentEntries {
  /** The entries in segments, of which the rows may include some. */
  readonly bySeries: ReadonlyMap<string, readonly StoredEntry[]>;
  /** An estimate of their heap. */
  readonly bytes: number;
}

/** Beyond this many pages of the log, comparing the heads is faster. */
const logMaxPages = 100;
const seriesPerCommit = 500;
const entryBytes = 200;
/** A segment stays in memory, together with the strings of its dictionary. */
const heapPerSegmentByte = 4;

/** Calls must not overlap. After a ServiceError, the next call completes the work. */
export class ShardFeed {
  /** The shard's time at the last update. */
  timeMs = 0;
  readonly #tools: FeedTools;
  readonly #stored: StoredClicks;
  readonly #changed = new Set<string>();
  #logIndex: number | undefined;
  #correctionMs: number | undefined;
  /** Undefined if the segments have changed. */
  #recent: RecentEntries | undefined;

  constructor(tools: FeedTools, shard: ShardId) {
    this.#tools = tools;
    this.#stored = new StoredClicks(tools.shards, shard, tools.reading);
  }

  /**
   * The index and the returned entries together have every visit that was committed before this call. Returns undefined
   * if the entries exceed `maxBytes`. @throws ServiceError
   */
  async update(maxBytes: number): Promise<RecentEntries | undefined> {
    await this.#followLog();
    let recent = this.#recent;
    if (recent === undefined) {
      recent = await this.#readSegments(maxBytes);
      this.#recent = recent;
      await this.#followLog();
    }
    await this.copyChanged();
    return recent;
  }

  /** Marks the rows of a series on this day as changed. */
  invalidate({ series, copy }: IndexedSeries, day: number): void {
    copy.revision = undefined;
    if (day < copy.tailDay) copy.tailDay = 0;
    this.#changed.add(series);
  }

  /** @throws ServiceError */
  async copyChanged(): Promise<void> {
    const rest = [...this.#changed].sort();
    while (rest.length > 0) {
      const batch = rest.splice(0, seriesPerCommit);
      await copySeries(this.#tools, this.#stored, batch);
      this.#tools.catalog.store.commit();
      for (const series of batch) this.#changed.delete(series);
    }
  }

  async #followLog(): Promise<void> {
    for (let page = 1; ; page++) {
      const { state, touched } = await this.#readLog();
      const correctionMs = state.correction?.offsetMs;
      // A correction of the time revives expired links and rows without naming them.
      const isCorrected = this.#logIndex !== undefined && correctionMs !== this.#correctionMs;
      if (isCorrected) for (const indexed of this.#ownSeries()) this.invalidate(indexed, 0);
      if (touched === undefined || isCorrected || page > logMaxPages) {
        await this.#markAll();
        this.#logIndex = state.appliedIndex;
      } else {
        this.#mark(touched.rows);
        this.#logIndex = touched.index;
      }
      this.#correctionMs = correctionMs;
      this.timeMs = state.timeMs;
      if (this.#logIndex >= state.appliedIndex) return;
    }
  }

  async #readLog(): Promise<ReadResultOf<'copyState'>> {
    const { shards, reading } = this.#tools;
    const { shard } = this.#stored;
    // A shard that has been split still serves its log. Reading a record makes the request fail in that case.
    const record = { type: 'record', key: floorKey } as const;
    const [result] = await shards.read(shard, [{ type: 'copyState', after: this.#logIndex }, record], reading());
    if (result?.kind === 'notFound') throw new ServiceError('unavailable', `a replica of shard ${shard} was removed`);
    assert(result?.kind === 'copyState', 'a read of the state returns it');
    return result;
  }

  #mark(rows: readonly RowName[]): void {
    const codes = new Set<string | undefined>();
    for (const { namespace, suffix } of rows) {
      if (namespace === namespaces.link) codes.add(fromUtf8(suffix));
      if (namespace === namespaces.record) this.#markRecord(suffix);
    }
    if (codes.size === 0) return;
    for (const indexed of this.#tools.catalog.series.values()) if (codes.has(indexed.code)) indexed.linkUntilMs = 0;
  }

  #markRecord(key: Uint8Array): void {
    const { series, store } = this.#tools.catalog;
    const [kind] = key;
    if (kind === recordKinds.clickSegment) this.#recent = undefined;
    if (kind === recordKinds.seriesHead && isIndexed(recordIdOf(key))) this.#changed.add(recordIdOf(key));
    if (kind !== recordKinds.clickRow && kind !== recordKinds.seriesBucket) return;
    // A leader with a shorter retention deletes rows without changing their head.
    const id = recordIdOf(key);
    const indexed = series.get(id.slice(0, id.lastIndexOf('\0\0')));
    if (indexed === undefined) return;
    const day = kind === recordKinds.clickRow ? dayOfClickRow(id) : bucketStartOf(id, 'day') / dayMs;
    if (day >= store.firstDay) this.invalidate(indexed, day);
  }

  async #markAll(): Promise<void> {
    const { catalog } = this.#tools;
    this.#recent = undefined;
    for (const indexed of this.#ownSeries()) {
      indexed.linkUntilMs = 0;
      this.#changed.add(indexed.series);
    }
    let newLinks = 0;
    for await (const heads of this.#stored.scan(allHeads)) {
      for (const { id, value } of heads) {
        if (!isIndexed(id) || isErasedHead(value)) continue;
        this.#changed.add(id);
        if (!catalog.series.has(id)) newLinks++;
      }
      catalog.checkMemory(newLinks);
    }
  }

  #ownSeries(): readonly IndexedSeries[] {
    const { catalog, shards } = this.#tools;
    const map = currentMap(shards);
    const { shard } = this.#stored;
    return [...catalog.series.values()].filter(({ series }) => shardOfKey(map, seriesRoutingKey(series)) === shard);
  }

  async #readSegments(maxBytes: number): Promise<RecentEntries | undefined> {
    const floor = await this.#stored.floor();
    const bySeries = new Map<string, StoredEntry[]>();
    let bytes = 0;
    const add = (series: string, entry: StoredEntry): void => {
      if (!bySeries.has(series) && isIndexed(series)) bySeries.set(series, []);
      if (bySeries.get(series)?.push(entry) !== undefined) bytes += entryBytes;
    };
    for (const partitions = [...allPartitions]; partitions.length > 0;) {
      await this.#stored.scanSegments(floor, partitions.splice(0, rangesPerRead), (segment) => {
        bytes += segment.value.length * heapPerSegmentByte;
        if (bytes <= maxBytes) scanSegment(segment, undefined, add);
      });
      if (bytes > maxBytes) return undefined;
    }
    for (const series of bySeries.keys()) if (!this.#tools.catalog.series.has(series)) this.#changed.add(series);
    return { bySeries, bytes };
  }
}
