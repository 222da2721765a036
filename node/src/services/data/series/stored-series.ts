// SPDX-License-Identifier: Apache-2.0
// Reads the committed records of a series from its shard, one page of buckets at a time.
import { assert } from '@shortlink/common/assert.ts';
import { bucketMs } from '@shortlink/common/data/series.ts';
import type { Resolution } from '@shortlink/common/data/series.ts';
import type { ReadOp, ReadResult, RecordEntry } from '../../../core/statemachine/reads/base/reads.ts';
import {
  bucketKey,
  bucketStartOf,
  countWriterKey,
  decodeLastBatch,
  seriesHeadKey,
  seriesRoutingKey,
} from '../../../core/statemachine/rows/series-row.ts';
import type { ReadOptions, Shards } from '../../../ports/shards.ts';
import { currentMap, retryMoved, shardOfKey } from '../../shared/find-shard.ts';

/**
 * A range of buckets: those that start in [fromMs, toMs). Both `fromMs` and `toMs` are aligned to bucket boundaries.
 */
export interface BucketRange {
  readonly resolution: Resolution;
  readonly fromMs: number;
  readonly toMs: number;
}

export interface StoredPage {
  readonly head: Uint8Array | undefined;
  readonly buckets: readonly (RecordEntry & { readonly startMs: number })[];
  /** Where the next page starts; undefined on the last page. */
  readonly nextMs: number | undefined;
  /**
   * The number of each writer's last applied batch, read once before the series rows (`before`) and once after them
   * (`after`). The page includes all batches numbered up to `before`, and no batch numbered higher than `after`.
   */
  readonly lastBatches: ReadonlyMap<string, { readonly before: number; readonly after: number }>;
}

type Records = Extract<ReadResult, { readonly kind: 'records' }>;

interface PageQuery {
  readonly series: string;
  readonly range: BucketRange | undefined;
  /** The writers whose last batches are reported. */
  readonly writers?: readonly string[];
}

export async function readStoredPage(
  shards: Shards,
  { series, range, writers = [] }: PageQuery,
  options: ReadOptions,
): Promise<StoredPage> {
  // The shard can apply log entries between the operations of one read, so the writers' deduplication records are read
  // both before and after the series rows.
  const lastBatch = writers.map((writer): ReadOp => ({ type: 'record', key: countWriterKey(writer) }));
  const operations = operationsOf(series, range);
  const results = await retryMoved(async () => {
    const shard = shardOfKey(currentMap(shards), seriesRoutingKey(series));
    return (await shards.read(shard, [...lastBatch, ...operations, ...lastBatch], options)).map(recordsOf);
  });
  const [head, page] = results.slice(lastBatch.length);
  const batchAt = (i: number): number => decodeLastBatch(results.at(i)?.records[0]?.value);
  const lastBatches = new Map(
    writers.map((writer, i) => [writer, { before: batchAt(i), after: batchAt(i - writers.length) }]),
  );
  return { ...pageOf(head, page, range), lastBatches };
}

function operationsOf(series: string, range: BucketRange | undefined): ReadOp[] {
  const head: ReadOp = { type: 'record', key: seriesHeadKey(series) };
  if (range === undefined) return [head];
  const keyAt = (startMs: number): Uint8Array => bucketKey(series, { resolution: range.resolution, startMs });
  return [head, { type: 'recordRange', gte: keyAt(range.fromMs), lt: keyAt(range.toMs) }];
}

function pageOf(
  headRecords: Records | undefined,
  page: Records | undefined,
  range: BucketRange | undefined,
): Omit<StoredPage, 'lastBatches'> {
  const head = headRecords?.records[0]?.value;
  if (range === undefined || page === undefined) return { head, buckets: [], nextMs: undefined };
  const { resolution } = range;
  return {
    head,
    buckets: page.records.map((record) => ({ ...record, startMs: bucketStartOf(record.id, resolution) })),
    nextMs: page.next === undefined ? undefined : bucketStartOf(page.next, resolution) + bucketMs[resolution],
  };
}

export function recordsOf(result: ReadResult): Records {
  assert(result.kind === 'records', 'a record read returns records');
  return result;
}
