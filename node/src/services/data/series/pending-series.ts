// SPDX-License-Identifier: Apache-2.0
// Accumulates uncommitted additions to one series in memory.
import { bucketStart, resolutions } from '@shortlink/common/data/series.ts';
import type { Resolution } from '@shortlink/common/data/series.ts';
import type { BatchId } from '../../../core/statemachine/commands/series/add-counts.ts';
import type { SeriesDelta } from '../../../core/statemachine/commands/series/series-delta.ts';
import { addAmount } from '../../../core/statemachine/rows/add-sums.ts';
import type { BucketId, SumCap } from '../../../core/statemachine/rows/series-row.ts';
import type { Addition, PendingItem } from './shard-queue.ts';

/** The layout of a kind of series. All additions to one series must use the same shape. */
export interface SeriesShape {
  readonly resolutions: readonly Resolution[];
  readonly caps: readonly SumCap[];
  /** The default retention, which applies unless a retention was set explicitly for the series. */
  readonly retentionMs?: number | undefined;
}

/** Must be an array or a map, because it is iterated more than once. */
type Amounts = Iterable<readonly [name: string, amount: number]>;

export interface CountAddition extends Addition {
  readonly shape: SeriesShape;
  readonly atMs: number;
  /** Added to the bucket of each resolution. */
  readonly sums: Amounts;
  /** Added to the all-time totals. Defaults to `sums`. */
  readonly totals?: Amounts | undefined;
}

/** Estimates of heap usage in V8. */
const seriesBytes = 700;
const bucketBytes = 350;
const sumBytes = 80;
/**
 * Once a `PendingSeries` reaches this size, further additions go to a new `PendingSeries`, so that each fits into one
 * batch.
 */
const fullBytes = 32 * 1024;

export class PendingSeries implements PendingItem<CountAddition> {
  readonly series: string;
  sentAs: readonly BatchId[] = [];
  count = 0;
  bytes = seriesBytes;
  readonly #shape: SeriesShape;
  readonly #totals = new Map<string, number>();
  readonly #buckets = new Map<number, BucketId & { readonly sums: Map<string, number> }>();

  constructor({ series, shape }: CountAddition) {
    this.series = series;
    this.#shape = shape;
  }

  get rows(): number {
    return 1 + this.#buckets.size;
  }

  accepts(): boolean {
    return this.bytes < fullBytes;
  }

  get delta(): SeriesDelta {
    const { caps, retentionMs: defaultRetentionMs } = this.#shape;
    return {
      series: this.series,
      caps,
      defaultRetentionMs,
      totals: this.#totals,
      buckets: [...this.#buckets.values()],
    };
  }

  add({ atMs, sums, totals = sums, count = 1 }: CountAddition): void {
    this.count += count;
    this.#addTo(this.#totals, totals);
    for (const resolution of this.#shape.resolutions) {
      const startMs = bucketStart(atMs, resolution);
      // Buckets start on whole minutes, so adding the resolution's index makes the key unique.
      const key = startMs + resolutions.indexOf(resolution);
      let bucket = this.#buckets.get(key);
      if (bucket === undefined) {
        bucket = { resolution, startMs, sums: new Map() };
        this.#buckets.set(key, bucket);
        this.bytes += bucketBytes;
      }
      this.#addTo(bucket.sums, sums);
    }
  }

  #addTo(sums: Map<string, number>, amounts: Amounts): void {
    for (const [name, amount] of amounts) {
      if (!sums.has(name)) this.bytes += sumBytes + name.length;
      addAmount(sums, name, amount);
    }
  }
}
