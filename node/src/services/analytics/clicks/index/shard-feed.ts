// SPDX-License-Identifier: Apache-2.0
// Brings the click index up to date with one shard. The Raft log names the segments, series and links that have changed.
// After a restart or a split, or if the log has been compacted, the feed compares all segments and heads instead. Like
// any reader, it reads segments before heads, so that a fold cannot hide an entry.
import { assert } from '@shortlink/common/assert.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { dayOfClickRow, floorKey, segmentKey } from '../../../../core/links/clicks/rows/click-records.ts';
import type { ReadResultOf } from '../../../../core/statemachine/reads/base/reads.ts';
import type { RowName } from '../../../../core/statemachine/rows/copied-row.ts';
import { namespaces } from '../../../../core/statemachine/rows/keys.ts';
import { recordIdOf, recordKinds, recordSuffix } from '../../../../core/statemachine/rows/record-row.ts';
import { bucketStartOf } from '../../../../core/statemachine/rows/series-row.ts';
import type { ReadOptions, Shards } from '../../../../ports/shards.ts';
import { headOf, StoredClicks } from '../../click-storage/stored-clicks.ts';
import type { KeyRange } from '../../click-storage/stored-clicks.ts';
import { isIndexed } from './catalog.ts';
import { copySegments } from './copy-segments.ts';
import { copySeries } from './copy-series.ts';
import type { CopyTools, SeriesChange } from './copy-series.ts';

export interface FeedTools extends CopyTools {
  readonly shards: Shards;
  readonly reading: () => ReadOptions;
}

const seriesPerStep = 500;
/** A forwarded read must fit into one peer frame. */
const segmentsPerRead = 16;
/** Changes are copied once this many are known, even if the log has more. */
const pendingMax = 20_000;
const allHeads: KeyRange = {
  kind: 'seriesHead',
  gte: recordSuffix('seriesHead', ''),
  lt: Uint8Array.of(recordKinds.seriesHead + 1),
};

/** Calls must not overlap. After a ServiceError, the next call completes the work. */
export class ShardFeed {
  /** The shard's time at the last update. */
  timeMs = 0;
  readonly #tools: FeedTools;
  readonly #stored: StoredClicks;
  readonly #changed = new Map<string, SeriesChange>();
  /** The IDs of the segments that were written or deleted. */
  readonly #segments = new Set<string>();
  #logIndex: number | undefined;
  #correctionMs: number | undefined;

  constructor(tools: FeedTools, shard: ShardId) {
    this.#tools = tools;
    this.#stored = new StoredClicks(tools.shards, shard, tools.reading);
  }

  /** Afterwards, the index has every visit that was committed before this call. @throws ServiceError */
  async update(): Promise<void> {
    // If a fold has deleted a segment before it was read, the log names the heads of its entries.
    if (await this.#followLog()) await this.#followLog();
  }

  /** Marks the rows of a series as changed from this day on. */
  invalidate(series: string, day: number): void {
    this.#changed.set(series, { day: Math.min(day, this.#changed.get(series)?.day ?? day) });
  }

  /** @throws ServiceError */
  async copyChanged(): Promise<void> {
    const rest = [...this.#changed.keys()].sort();
    while (rest.length > 0) {
      const batch = rest.splice(0, seriesPerStep);
      await copySeries(this.#tools, this.#stored, await this.#stored.heads(batch), (one) => this.#changed.get(one));
      for (const series of batch) this.#changed.delete(series);
    }
  }

  /** Copies the changes that were committed before this call. Returns whether a segment no longer existed. */
  async #followLog(): Promise<boolean> {
    let hasMissed = false;
    for (let target: number | undefined, isLast = false; !isLast;) {
      const { state, touched } = await this.#readLog();
      target ??= state.appliedIndex;
      const correctionMs = state.correction?.offsetMs;
      // A correction of the time revives expired links and rows without naming them.
      const isCorrected = this.#logIndex !== undefined && correctionMs !== this.#correctionMs;
      if (touched === undefined || isCorrected) {
        await this.#compareAll({ day: isCorrected ? 0 : undefined, hasLinkChanged: true });
        this.#logIndex = state.appliedIndex;
      } else {
        for (const row of touched.rows) this.#mark(row);
        this.#logIndex = touched.index;
        await this.#tools.pace();
      }
      this.#correctionMs = correctionMs;
      this.timeMs = state.timeMs;
      isLast = this.#logIndex >= target;
      if (!isLast && this.#changed.size + this.#segments.size < pendingMax) continue;
      hasMissed = !(await this.#copySegments()) || hasMissed;
      await this.copyChanged();
    }
    return hasMissed;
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

  #mark({ namespace, suffix }: RowName): void {
    const { catalog } = this.#tools;
    if (namespace === namespaces.link)
      for (const indexed of catalog.withCode(fromUtf8(suffix))) catalog.save({ ...indexed, linkUntilMs: 0 });
    if (namespace === namespaces.record) this.#markRecord(suffix);
  }

  #markRecord(key: Uint8Array): void {
    const [kind] = key;
    if (kind === recordKinds.clickSegment) this.#segments.add(recordIdOf(key));
    if (kind === recordKinds.seriesHead) {
      const series = recordIdOf(key);
      if (isIndexed(series) && !this.#changed.has(series)) this.#changed.set(series, {});
    }
    if (kind !== recordKinds.clickRow && kind !== recordKinds.seriesBucket) return;
    // A leader with a shorter retention deletes rows without changing their head.
    const id = recordIdOf(key);
    const series = id.slice(0, id.lastIndexOf('\0\0'));
    if (!isIndexed(series)) return;
    const day = kind === recordKinds.clickRow ? dayOfClickRow(id) : bucketStartOf(id, 'day') / dayMs;
    if (day >= this.#tools.catalog.store.firstDay) this.invalidate(series, day);
  }

  /** Returns whether all of the segments still existed. */
  async #copySegments(): Promise<boolean> {
    let hasAll = true;
    const rest = [...this.#segments];
    while (rest.length > 0) {
      const batch = rest.splice(0, segmentsPerRead);
      const records = await this.#stored.records(batch.map((id) => recordSuffix('clickSegment', id)));
      const segments = records.filter((record) => record !== undefined);
      await copySegments(this.#tools, this.#stored, segments);
      hasAll &&= segments.length === batch.length;
      for (const id of batch) this.#segments.delete(id);
    }
    return hasAll;
  }

  async #compareAll(change: SeriesChange): Promise<void> {
    const stored = this.#stored;
    for (const [partition, startMs] of (await stored.floor()).startsMs.entries()) {
      const range = { gte: segmentKey(partition, startMs), lt: segmentKey(partition + 1, 0) };
      for await (const segments of stored.scan({ kind: 'clickSegment', ...range }))
        await copySegments(this.#tools, stored, segments, change);
    }
    for await (const records of stored.scan(allHeads))
      for (let at = 0; at < records.length; at += seriesPerStep) {
        const indexed = records.slice(at, at + seriesPerStep).filter(({ id }) => isIndexed(id));
        const heads = indexed.map((record) => headOf(record.id, record));
        await copySeries(this.#tools, stored, heads, () => change);
      }
  }
}
