// SPDX-License-Identifier: Apache-2.0
// Defines a sum of click series, which either the rows or the click index can supply.
import { dayMs } from '../../click-storage/click-series.ts';
import type { Days, KindCounts } from '../../click-storage/click-series.ts';
import type { TargetFilter } from '../read/attribution.ts';
import type { ClickFilter } from '../read/click-filter.ts';
import type { Period, Span } from '../read/click-period.ts';
import type { Share } from '../read/shares.ts';
import { PeriodSums } from './period-sums.ts';
import type { PeriodCounts, PeriodStats } from './period-sums.ts';

export interface SeriesQuery {
  readonly series: readonly string[];
  readonly filter: ClickFilter;
  /** By series. */
  readonly targets?: ReadonlyMap<string, TargetFilter> | undefined;
  /** Earlier UTC days are past the retention. */
  readonly firstDay: number;
}

export interface SumQuery extends SeriesQuery {
  readonly period: Period;
  readonly includePrevious: boolean;
  /** Whether to return an incomplete result, instead of an error, if the shard has no quorum. */
  readonly mayBePartial: boolean;
  /** Replaces `namesMax`, for a result that is added to others. */
  readonly maxNames?: number;
}

export type Sums = Omit<SumQuery, 'series' | 'mayBePartial'>;

export interface SeriesCounts extends PeriodCounts {
  readonly allTime: KindCounts;
  /** See `PeriodSums.targetsOf`. */
  readonly targets: readonly Share[];
}

export interface Summed {
  readonly stats: ReturnType<PeriodSums['stats']>;
  /** Empty unless requested. */
  readonly previousSeries: PeriodStats['series'];
  /** Lacks the series that were left out because of `readLimits`. It always has the first that was read. */
  readonly bySeries: ReadonlyMap<string, SeriesCounts>;
  readonly seriesByRule: ReadonlyMap<string, string>;
  readonly partial: boolean;
}

export function daysOf({ fromMs, toMs }: Span, firstDay: number): Days {
  return { first: Math.max(0, firstDay, Math.floor(fromMs / dayMs)), end: Math.ceil(toMs / dayMs) };
}

export function summedDays({ period, includePrevious, firstDay }: Sums): Days {
  return daysOf({ ...period, fromMs: (includePrevious ? period.previous : period).fromMs }, firstDay);
}

export function newSums({ period, includePrevious, filter, targets }: Sums): PeriodSums {
  return new PeriodSums(period, (includePrevious ? period.previous : period).fromMs, filter, targets);
}

/** `totals` has the all-time visits of each series that was added. */
export function summedOf(query: Sums, sums: PeriodSums, totals: ReadonlyMap<string, KindCounts>): Summed {
  const bySeries = new Map<string, SeriesCounts>();
  for (const [series, allTime] of totals) {
    const { clicks, bots, previews, scans } = sums.countsOf([series]);
    const targets = sums.targetsOf(series).map((one) => ({ name: one.name, clicks: one.clicks }));
    bySeries.set(series, { clicks, bots, previews, scans, allTime, targets });
  }
  return { ...periodFigures(query, sums), bySeries };
}

export function periodFigures(query: Sums, sums: PeriodSums): Omit<Summed, 'bySeries'> {
  return {
    stats: sums.stats(query.maxNames),
    previousSeries: query.includePrevious ? sums.seriesOf(query.period.previous) : [],
    seriesByRule: sums.seriesByRule(),
    partial: false,
  };
}
