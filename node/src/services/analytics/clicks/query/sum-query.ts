// SPDX-License-Identifier: Apache-2.0
// The request and the result of adding up visits over a period, which is the main step of every click report.
//
// Visits are counted in series (docs/spec/clicks.md). Each link, each owner and the cluster has one, whose ID is a
// string. Within the series of a link, each visit has a target: the destination that it was sent to.
//
// Visits can be read from the rows that shards store (click-reader.ts), or from the click index, which is a node's
// faster copy of those rows (sum-parts.ts). Both readers follow the same steps, so their results are equal:
//
// 1. `newSums` creates empty counters for the query.
// 2. The reader adds the visits of the days that `summedDays` returns.
// 3. `summedOf` converts the counters to a result, which is plain data that can be sent to another thread.
import { dayMs } from '@shortlink/common/durations.ts';
import type { Days, KindCounts } from '../../click-storage/click-series.ts';
import type { TargetFilter } from '../read/attribution.ts';
import type { ClickFilter } from '../read/click-filter.ts';
import type { Period, Span } from '../read/click-period.ts';
import type { Share } from '../read/shares.ts';
import { PeriodSums } from './period-sums.ts';
import type { PeriodCounts, PeriodStats } from './period-sums.ts';

/** Says which visits to read, regardless of their time. */
export interface SeriesQuery {
  /** The IDs of the series. */
  readonly series: readonly string[];
  /** Conditions on the visitor, such as the country or the device. */
  readonly filter: ClickFilter;
  /** Conditions on the destination, such as its UTM campaign, by series ID. If undefined, every destination counts. */
  readonly targets?: ReadonlyMap<string, TargetFilter> | undefined;
  /** The first UTC day within `clicks.keepDays`, in days since 1970. Earlier visits are ignored. */
  readonly firstDay: number;
}

export interface SumQuery extends SeriesQuery {
  readonly period: Period;
  /** Whether to also count the clicks of `period.previous`, with which a report compares the period. */
  readonly includePrevious: boolean;
  /** Whether to return an incomplete result, instead of an error, if a shard has no quorum. */
  readonly mayBePartial: boolean;
  /**
   * How many referrers, sources and rules to list; the rest are counted as `other`. Defaults to `namesMax`. A result
   * that will be merged with others needs more, because a name outside its own top can be in the overall top.
   */
  readonly maxNames?: number;
  /** If true, the rows are read without asking the click index first. */
  readonly skipsIndex?: boolean;
}

/** The part of a query that is known before its links are selected. All batches of links in a report share it. */
export type Sums = Omit<SumQuery, 'series' | 'mayBePartial'>;

/** The figures of one series. All except `allTime` count only the matching visits in the period. */
export interface SeriesCounts extends PeriodCounts {
  /** Every visit that the series has ever had, regardless of the filters. */
  readonly allTime: KindCounts;
  /** The clicks by target. A target whose visits did not match is listed with zero clicks. */
  readonly targets: readonly Share[];
}

/** The result of a `SumQuery`. */
export interface Summed {
  /** The totals of all series together, and their breakdowns by time, country, referrer and so on. */
  readonly stats: ReturnType<PeriodSums['stats']>;
  /** A time series: the clicks in each hour or day of the previous period. Empty without `includePrevious`. */
  readonly previousSeries: PeriodStats['series'];
  /**
   * The series that the result covers, by ID. A reader of rows stops at `readLimits`, but only after its first series.
   * The caller must request the missing ones again.
   */
  readonly bySeries: ReadonlyMap<string, SeriesCounts>;
  /**
   * For each redirect rule with clicks, the ID of one series in which it matched. Visits record only a hash of the
   * rule's URL, so a report looks the URL up in the link of that series.
   */
  readonly seriesByRule: ReadonlyMap<string, string>;
  /** True if recent clicks may be missing, because a node or a quorum was unreachable. Requires `mayBePartial`. */
  readonly partial: boolean;
}

/** Returns the UTC days that overlap a span of time, from `firstDay` on. Visits are stored by UTC day. */
export function daysOf({ fromMs, toMs }: Span, firstDay: number): Days {
  return { first: Math.max(0, firstDay, Math.floor(fromMs / dayMs)), end: Math.ceil(toMs / dayMs) };
}

/** Returns the UTC days that a query must read. */
export function summedDays(query: Sums): Days {
  return daysOf({ fromMs: earliestMs(query), toMs: query.period.toMs }, query.firstDay);
}

/** Returns empty counters. They ignore the visits that are outside the query's periods or do not match its filters. */
export function newSums(query: Sums): PeriodSums {
  return new PeriodSums(query.period, earliestMs(query), query.filter, query.targets);
}

function earliestMs({ period, includePrevious }: Sums): number {
  return includePrevious ? period.previous.fromMs : period.fromMs;
}

/** Converts filled counters to a result. `allTimeBySeries` must have an entry for each series that was read. */
export function summedOf(query: Sums, counters: PeriodSums, allTimeBySeries: ReadonlyMap<string, KindCounts>): Summed {
  const bySeries = new Map<string, SeriesCounts>();
  for (const [series, allTime] of allTimeBySeries) {
    const { clicks, bots, previews, scans } = counters.countsOf([series]);
    const targets = counters.targetsOf(series).map((target) => ({ name: target.name, clicks: target.clicks }));
    bySeries.set(series, { clicks, bots, previews, scans, allTime, targets });
  }
  return { ...periodFigures(query, counters), bySeries };
}

/** Like `summedOf`, without the figures of each series, which take long to build for thousands of links. */
export function periodFigures(query: Sums, counters: PeriodSums): Omit<Summed, 'bySeries'> {
  return {
    stats: counters.stats(query.maxNames),
    previousSeries: query.includePrevious ? counters.seriesOf(query.period.previous) : [],
    seriesByRule: counters.seriesByRule(),
    partial: false,
  };
}
