// SPDX-License-Identifier: Apache-2.0
// Defines the daily sums of clicks: one bucket per UTC day, with independent sums by hour, country, device, browser and
// referrer. An unknown country, device or browser has no sum. Nodes read these buckets, but never write or convert them.
import { dayMs } from '@shortlink/common/durations.ts';
import type { RecordEntry } from '../../../../core/statemachine/reads/base/reads.ts';
import { bucketKey, bucketStartOf } from '../../../../core/statemachine/rows/series-row.ts';
import type { Days } from '../../click-storage/click-series.ts';
import type { ClickHead, KeyRange } from '../../click-storage/stored-clicks.ts';

export interface DailySums {
  readonly startMs: number;
  readonly value: Uint8Array;
}

/** These names are persisted. They are short because every bucket repeats them. */
export const sumPrefixes = { hour: 'h:', country: 'c:', device: 'd:', browser: 'b:', referrer: 'r:' } as const;
export const scanSum = 'q';

/** Upper estimates of a bucket's size: with every sum, and with those of a single visit. */
const fullBucketBytes = 8192;
const bucketBytesPerVisit = 400;

/** Returns the keys of the buckets of these days, or undefined if the series has no buckets. */
export function bucketRange(head: ClickHead, days: Days): KeyRange | undefined {
  if (visitsInBuckets(head) <= 0) return undefined;
  const keyOf = (day: number): Uint8Array => bucketKey(head.series, { resolution: 'day', startMs: day * dayMs });
  return { kind: 'seriesBucket', gte: keyOf(days.first), lt: keyOf(days.end) };
}

/** Returns an upper estimate of the size of the buckets of these days. */
export function bucketBytes(head: ClickHead, days: Days): number {
  return Math.min((days.end - days.first) * fullBucketBytes, visitsInBuckets(head) * bucketBytesPerVisit);
}

export function dailySumsOf({ id, value }: RecordEntry): DailySums {
  return { startMs: bucketStartOf(id, 'day'), value };
}

export function visitsInBuckets({ totals, foldedVisits }: Pick<ClickHead, 'totals' | 'foldedVisits'>): number {
  const visits = [...totals.values()].reduce((sum, count) => sum + count, 0);
  return visits - foldedVisits;
}
