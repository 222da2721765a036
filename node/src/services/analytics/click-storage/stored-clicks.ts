// SPDX-License-Identifier: Apache-2.0
// Reads the click records of one shard. Readers and folds both read segments first and heads afterwards. A segment is
// deleted only after its entries were folded, so an entry is always found in at least one of the two. The position in
// the head then tells whether the rows include it.
import { compareUtf8, keyAfter } from '@shortlink/common/bytes.ts';
import type { Revision, ShardId } from '@shortlink/common/ids.ts';
import { decodeFloor, floorKey, segmentKey } from '../../../core/links/clicks/rows/click-records.ts';
import type { SegmentFloor, StoredEntry } from '../../../core/links/clicks/rows/click-records.ts';
import type { ReadOp, RecordEntry } from '../../../core/statemachine/reads/base/reads.ts';
import type { ClickPosition } from '../../../core/statemachine/rows/click-position.ts';
import { recordSuffix } from '../../../core/statemachine/rows/record-row.ts';
import type { RecordKind } from '../../../core/statemachine/rows/record-row.ts';
import { decodeSeriesHead, isErasedHead, seriesHeadKey } from '../../../core/statemachine/rows/series-row.ts';
import type { Sums } from '../../../core/statemachine/rows/series-row.ts';
import type { ReadOptions, Shards } from '../../../ports/shards.ts';
import { recordsOf } from '../../data/series/stored-series.ts';

export interface ClickHead {
  readonly series: string;
  /** The link was purged. */
  readonly isErased: boolean;
  /** 0 if the series has no head. */
  readonly revision: Revision;
  readonly totals: Sums;
  /** The position of the last entry that the rows include. */
  readonly position: ClickPosition;
  /** The visits that were folded into rows. The other visits of `totals` are in daily sums. */
  readonly foldedVisits: number;
}

export interface KeyRange {
  readonly kind: RecordKind;
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
}

const keysPerRead = 1000;
/** A page has about 1 MiB at most, and a forwarded read must fit into one peer frame. */
export const rangesPerRead = 4;

export class StoredClicks {
  readonly shard: ShardId;
  readonly #shards: Pick<Shards, 'read'>;
  readonly #options: () => ReadOptions;

  constructor(shards: Pick<Shards, 'read'>, shard: ShardId, options: () => ReadOptions) {
    this.shard = shard;
    this.#shards = shards;
    this.#options = options;
  }

  async floor(): Promise<SegmentFloor & { readonly revision: Revision }> {
    const [record] = await this.records([floorKey]);
    return { ...decodeFloor(record?.value), revision: record?.revision ?? 0 };
  }

  /** Calls `visit` for each live segment of the partitions, in no particular order. */
  async scanSegments(
    { startsMs }: SegmentFloor,
    partitions: readonly number[],
    visit: (segment: RecordEntry) => void,
  ): Promise<void> {
    const ranges = partitions.map((one): KeyRange => {
      return { kind: 'clickSegment', gte: segmentKey(one, startsMs[one] ?? 0), lt: segmentKey(one + 1, 0) };
    });
    while (ranges.length > 0)
      for (const { records, rest } of await this.pages(ranges.splice(0, rangesPerRead))) {
        for (const record of records) visit(record);
        if (rest !== undefined) ranges.push(rest);
      }
  }

  async heads(series: readonly string[]): Promise<ClickHead[]> {
    const records = await this.records(series.map(seriesHeadKey));
    return series.map((one, i) => headOf(one, records[i]));
  }

  /**
   * Like `heads`, for series that are close together in key order. One scan is cheaper than a lookup for each series,
   * unless the heads of other series lie between them and fill its page.
   */
  async adjacentHeads(series: readonly string[]): Promise<ClickHead[]> {
    if (series.length === 0) return [];
    const first = series.reduce((a, b) => (compareUtf8(a, b) <= 0 ? a : b));
    const last = series.reduce((a, b) => (compareUtf8(a, b) >= 0 ? a : b));
    const [page] = await this.pages([
      { kind: 'seriesHead', gte: seriesHeadKey(first), lt: keyAfter(seriesHeadKey(last)) },
    ]);
    if (page === undefined || page.rest !== undefined) return this.heads(series);
    const records = new Map(page.records.map((record) => [record.id, record]));
    return series.map((one) => headOf(one, records.get(one)));
  }

  async records(keys: readonly Uint8Array[]): Promise<(RecordEntry | undefined)[]> {
    const found = [];
    for (let at = 0; at < keys.length; at += keysPerRead) {
      const operations = keys.slice(at, at + keysPerRead).map((key): ReadOp => ({ type: 'record', key }));
      for (const result of await this.#shards.read(this.shard, operations, this.#options()))
        found.push(recordsOf(result).records[0]);
    }
    return found;
  }

  /** Reads the first page of each range, in one request. */
  async pages(
    ranges: readonly KeyRange[],
  ): Promise<{ readonly records: readonly RecordEntry[]; readonly rest: KeyRange | undefined }[]> {
    if (ranges.length === 0) return [];
    const operations = ranges.map(({ gte, lt }): ReadOp => ({ type: 'recordRange', gte, lt }));
    const pages = (await this.#shards.read(this.shard, operations, this.#options())).map(recordsOf);
    return ranges.map((range, i) => {
      const { records = [], next } = pages[i] ?? {};
      return {
        records,
        rest: next === undefined ? undefined : { ...range, gte: keyAfter(recordSuffix(range.kind, next)) },
      };
    });
  }

  async *scan(range: KeyRange | undefined): AsyncGenerator<readonly RecordEntry[]> {
    for (let rest = range; rest !== undefined;) {
      const [page] = await this.pages([rest]);
      yield page?.records ?? [];
      rest = page?.rest;
    }
  }
}

/** Returns the entries that the rows of a series do not include yet. */
export function unfolded(entries: readonly StoredEntry[], { isErased, position }: ClickHead): StoredEntry[] {
  return isErased ? [] : entries.filter((entry) => entry.position > position);
}

export function headOf(series: string, record: RecordEntry | undefined): ClickHead {
  const { totals, folded } = decodeSeriesHead(record?.value);
  const { position = 0, visits: foldedVisits = 0 } = folded ?? {};
  const isErased = isErasedHead(record?.value);
  return { series, isErased, revision: record?.revision ?? 0, totals, position, foldedVisits };
}
