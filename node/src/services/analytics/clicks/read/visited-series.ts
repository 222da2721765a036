// SPDX-License-Identifier: Apache-2.0
// Finds the links that have had visits, from the click records alone. A link without visits has no record, and
// therefore costs nothing here.
import { headerOf } from '../../../../core/links/clicks/rows/click-cells.ts';
import { allPartitions, scanSegment } from '../../../../core/links/clicks/rows/click-records.ts';
import { recordKinds, recordSuffix } from '../../../../core/statemachine/rows/record-row.ts';
import { decodeSeriesHead } from '../../../../core/statemachine/rows/series-row.ts';
import type { Sums } from '../../../../core/statemachine/rows/series-row.ts';
import { remainingMs, shortened } from '../../../../ports/deadline.ts';
import type { ReadOptions } from '../../../../ports/shards.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { currentMap } from '../../../shared/find-shard.ts';
import { linkOfSeries } from '../../../shared/link-series.ts';
import { kindCounts } from '../../click-storage/click-series.ts';
import type { Days } from '../../click-storage/click-series.ts';
import { quartersPerDay } from '../../click-storage/combinations.ts';
import { withVisits } from '../../click-storage/segment-entries.ts';
import { StoredClicks } from '../../click-storage/stored-clicks.ts';
import type { KeyRange } from '../../click-storage/stored-clicks.ts';
import { visitsInBuckets } from '../daily/daily-buckets.ts';

export interface VisitedQuery {
  readonly max: number;
  readonly days: Days;
}

interface SeriesList {
  /** The most recently visited and the most clicked links of each shard come first. Deleted links are included. */
  readonly series: readonly string[];
  readonly isComplete: boolean;
}

export interface VisitedSeries extends SeriesList {
  /** The series that may have visits on the days without having rows for them: in segments, or in daily sums. */
  readonly outsideRows: ReadonlySet<string>;
}

const shardsAtOnce = 2;
/** A burst of single visits to many links must not displace the most clicked ones. */
const popularShare = 1 / 4;
const noSums: Sums = new Map();
export const allHeads: KeyRange = {
  kind: 'seriesHead',
  gte: recordSuffix('seriesHead', ''),
  lt: Uint8Array.of(recordKinds.seriesHead + 1),
};

/** Returns at most `max` series, and stops looking for older ones after half of its time. @throws ServiceError */
export async function visitedSeries(
  { shards, clock }: Pick<ServiceDependencies, 'shards' | 'clock'>,
  query: VisitedQuery,
  options: ReadOptions,
): Promise<VisitedSeries> {
  const scanning = shortened(clock, options, { share: 1 / 2 });
  const hasTime = (): boolean => remainingMs(clock, scanning) > 0;
  const rest = currentMap(shards).shards.map(({ id }) => new StoredClicks(shards, id, () => options));
  // The revisions of different shards are not comparable, so their lists are interleaved.
  const all = new TopSeries(query.max);
  const outsideRows = new Set<string>();
  let isComplete = true;
  while (rest.length > 0) {
    const scans = rest.splice(0, shardsAtOnce).map(async (stored) => scanShard(stored, query, hasTime));
    for (const found of await Promise.all(scans)) {
      all.interleave(found.series);
      for (const series of found.series) if (found.outsideRows.has(series)) outsideRows.add(series);
      isComplete &&= found.isComplete;
    }
  }
  return { ...all.result(isComplete), outsideRows };
}

/** Segments come first, so that a fold cannot hide a series. */
async function scanShard(
  stored: StoredClicks,
  { max, days }: VisitedQuery,
  hasTime: () => boolean,
): Promise<VisitedSeries> {
  const outsideRows = new Set<string>();
  const recent = new TopSeries(max);
  const popular = new TopSeries(Math.ceil(max * popularShare));
  const add = (series: string, revision: number, sums: Sums): void => {
    recent.add(series, revision);
    popular.increase(series, kindCounts(sums).clicks);
  };
  await stored.scanSegments(await stored.floor(), allPartitions, (segment) =>
    scanSegment(segment, undefined, (series, entry) => {
      if (linkOfSeries(series) === undefined) return;
      add(series, segment.revision, withVisits(noSums, [entry]));
      const day = headerOf(entry).quarter / quartersPerDay;
      if (day >= days.first && day < days.end) outsideRows.add(series);
    }),
  );
  let isInTime = true;
  for await (const heads of stored.scan(allHeads)) {
    for (const { id, revision, value } of heads) {
      if (linkOfSeries(id) === undefined) continue;
      const { totals, folded } = decodeSeriesHead(value);
      add(id, revision, totals);
      if (visitsInBuckets({ totals, foldedVisits: folded?.visits ?? 0 }) > 0) outsideRows.add(id);
    }
    isInTime = hasTime();
    if (!isInTime) break;
  }
  const { series, isComplete } = recent.result(isInTime);
  const both = new TopSeries(max);
  both.interleave(series);
  both.interleave(popular.result(isInTime).series);
  return { ...both.result(isComplete), outsideRows };
}

/** Keeps the series with the highest scores. */
class TopSeries {
  readonly #max: number;
  #scores = new Map<string, number>();
  #hasDropped = false;

  constructor(max: number) {
    this.#max = max;
  }

  add(series: string, score: number): void {
    if (score > (this.#scores.get(series) ?? -Infinity)) this.#scores.set(series, score);
    if (this.#scores.size > 1.5 * this.#max) this.#trim();
  }

  increase(series: string, amount: number): void {
    this.add(series, (this.#scores.get(series) ?? 0) + amount);
  }

  /** Scores each series by its position. */
  interleave(list: readonly string[]): void {
    for (const [i, series] of list.entries()) this.add(series, -i);
  }

  result(hasSeenAll: boolean): SeriesList {
    this.#trim();
    return { series: [...this.#scores.keys()], isComplete: hasSeenAll && !this.#hasDropped };
  }

  #trim(): void {
    this.#hasDropped ||= this.#scores.size > this.#max;
    this.#scores = new Map([...this.#scores].sort((a, b) => b[1] - a[1]).slice(0, this.#max));
  }
}
