// SPDX-License-Identifier: Apache-2.0
// Defines how feature levels 4 and 5 store clicks: as one bucket per UTC day, with independent sums by hour, country,
// device, browser and referrer. The buckets are never converted, so they are read at every level.
import type { AddCountsOnce } from '../../../core/statemachine/commands/series/add-counts.ts';
import type { RecordEntry } from '../../../core/statemachine/reads/reads.ts';
import { bucketKey, bucketStartOf } from '../../../core/statemachine/rows/series-row.ts';
import { dayMs, hourMs, kindSums, overviewSeries } from '../../click-storage/click-series.ts';
import type { CountedLink, Days, Visits } from '../../click-storage/click-series.ts';
import type { ClickHead, KeyRange } from '../../click-storage/stored-clicks.ts';
import type { CountBuffer } from '../../series/count-buffer.ts';
import { PendingSeries } from '../../series/pending-series.ts';
import type { CountAddition, SeriesShape } from '../../series/pending-series.ts';
import { noDedup } from '../../shared/idempotency-keys.ts';
import { linkSeries } from '../../shared/link-series.ts';

export interface DailySums {
  readonly startMs: number;
  readonly value: Uint8Array;
}

/** These names are persisted. They are short because every bucket repeats them. */
export const sumPrefixes = { hour: 'h:', country: 'c:', device: 'd:', browser: 'b:', referrer: 'r:' } as const;
export const scanSum = 'q';
/** The maximum number of distinct referrer hosts in one bucket. Further hosts are counted as `other`. */
export const referrersPerDay = 50;

/** Upper estimates of a bucket's size: with every sum, and with those of a single visit. */
const fullBucketBytes = 8192;
const bucketBytesPerVisit = 400;

/** `keepDays` is the value of `clicks.keepDays`. */
export function clickShape(keepDays: number): SeriesShape {
  return {
    resolutions: ['day'],
    caps: [{ prefix: sumPrefixes.referrer, max: referrersPerDay }],
    bufferCap: { prefix: sumPrefixes.referrer, max: 3 * referrersPerDay },
    retentionMs: keepDays === 0 ? undefined : keepDays * dayMs,
  };
}

/** Returns false if the buffer dropped the visits. */
export function countVisits(
  buffer: Pick<CountBuffer, 'add'>,
  link: CountedLink,
  visits: Visits,
  shape = clickShape(0),
): boolean {
  const { atMs, count } = visits;
  const sums = sumNames(visits).map((name) => [name, count] as const);
  const totals = sums.slice(0, 1);
  if (!buffer.add({ series: linkSeries(link), shape, atMs, sums, totals, count })) return false;
  for (const creatorId of [link.creatorId, undefined])
    buffer.add({ series: overviewSeries(creatorId), shape, atMs, sums, totals, count: 0, isSummary: true });
  return true;
}

/**
 * Returns the names of the sums to increment, starting with the sum for the visitor's kind. There is no sum for an
 * unknown country, device or browser: queries compute the unknown count by subtracting the known counts from the total.
 */
function sumNames({ visitor, atMs }: Visits): readonly string[] {
  const names: string[] = [kindSums[visitor.kind]];
  if (visitor.kind !== 'person') return names;
  names.push(`${sumPrefixes.hour}${Math.floor((atMs % dayMs) / hourMs)}`);
  for (const dimension of ['country', 'device', 'browser'] as const)
    if (visitor[dimension] !== undefined) names.push(`${sumPrefixes[dimension]}${visitor[dimension]}`);
  if (visitor.isScan === true) names.push(scanSum);
  if (visitor.hasReferrer) names.push(`${sumPrefixes.referrer}${visitor.referrerHost ?? 'other'}`);
  return names;
}

/** Divides the counts into parts that each fit in one command. */
export function asDailySums(link: CountedLink, visits: readonly Visits[], keepDays: number): AddCountsOnce[] {
  const parts: PendingSeries[] = [];
  const add = (addition: CountAddition): boolean => {
    let part = parts.findLast(({ series }) => series === addition.series);
    if (part?.accepts() !== true) {
      part = new PendingSeries(addition);
      parts.push(part);
    }
    part.add(addition);
    return true;
  };
  for (const entry of visits) countVisits({ add }, link, entry, clickShape(keepDays));
  return parts.map(({ delta }) => ({ type: 'addCountsOnce', dedup: noDedup, delta, coldLookups: [] }));
}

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
