// SPDX-License-Identifier: Apache-2.0
// Reads and adds up click series. A query can scan millions of cells, so nodes run this on the clicks thread. All
// arguments and results can be cloned.
import { ServiceError } from '@shortlink/common/errors.ts';
import { addBlock, termsOf } from '../../../core/statemachine/rows/click-cells.ts';
import type { Cells } from '../../../core/statemachine/rows/click-cells.ts';
import { seriesRoutingKey } from '../../../core/statemachine/rows/series-row.ts';
import { remainingMs, shortened } from '../../../ports/deadline.ts';
import type { CallOptions, ReadOptions } from '../../../ports/shards.ts';
import { dayMs, kindCounts } from '../../click-storage/click-series.ts';
import type { Days, KindCounts } from '../../click-storage/click-series.ts';
import { profileOf, quarterMs, routeOf } from '../../click-storage/combinations.ts';
import type { Profile } from '../../click-storage/combinations.ts';
import { StoredClicks } from '../../click-storage/stored-clicks.ts';
import { NodeReachability } from '../../series/node-reachability.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfKey } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { addDailySums } from '../daily/daily-sums.ts';
import { assumedTarget, matchTarget, recordedTarget } from '../read/attribution.ts';
import type { TargetFilter } from '../read/attribution.ts';
import { Matcher, matches } from '../read/click-filter.ts';
import type { ClickFilter } from '../read/click-filter.ts';
import { quarterOf } from '../read/click-period.ts';
import type { Period, Span } from '../read/click-period.ts';
import { listLinkSeries } from '../read/list-link-series.ts';
import type { SeriesPage, SeriesPageQuery } from '../read/list-link-series.ts';
import { OrderedTotals } from '../read/ordered-totals.ts';
import { readSeries } from '../read/read-series.ts';
import { seriesWithoutRows } from '../read/series-without-rows.ts';
import type { RowQuery } from '../read/series-without-rows.ts';
import type { Share } from '../read/shares.ts';
import { visitedSeries } from '../read/visited-series.ts';
import type { VisitedQuery, VisitedSeries } from '../read/visited-series.ts';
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

export interface Combination extends Profile {
  readonly series: string;
  readonly startMs: number;
  readonly country: string;
  readonly referrer: string;
  readonly target: string;
  readonly count: number;
}

export interface CombinationPage {
  readonly combinations: readonly Combination[];
  /** Set if the page is full. For a single series, the page is complete up to this time. For several, it is empty. */
  readonly nextMs: number | undefined;
  readonly isFilterIncomplete: boolean;
}

export interface TotalsOptions extends CallOptions {
  /** Set if the series are a page of all links in code order. Pages after the first may lack the last minute's clicks. */
  readonly orderedPage?: 'first' | 'next' | undefined;
}

export interface ClickReader {
  /** Returns the all-time clicks of each series. */
  totals(series: readonly string[], options: TotalsOptions): Promise<readonly number[]>;
  sum(query: SumQuery, options: CallOptions): Promise<Summed>;
  combinations(query: SeriesQuery & Span, options: CallOptions): Promise<CombinationPage>;
  /** Lists the series of all links that have visits, including deleted links. */
  linkSeries(query: SeriesPageQuery, options: CallOptions): Promise<SeriesPage>;
  visited(query: VisitedQuery, options: CallOptions): Promise<VisitedSeries>;
  withoutRows(query: RowQuery, options: CallOptions): Promise<ReadonlySet<string>>;
}

/** A call starts no further series once it has read this much. */
const readLimits = { rows: 200_000, bytes: 64 * 1024 * 1024 } as const;
const pageMaxCombinations = 10_000;
/** The time to wait for a quorum, so that a node in a minority partition responds promptly. */
const confirmMaxMs = 2000;
const noDays: Days = { first: 0, end: 0 };

type Dependencies = Pick<ServiceDependencies, 'shards' | 'clock'>;

export function newClickReader({ shards, clock }: Dependencies): ClickReader {
  const nodes = new NodeReachability(shards, clock);
  const ordered = new OrderedTotals(clock);
  return {
    async totals(series, options) {
      const totals = new Map<string, number>();
      if (options.orderedPage === 'first') ordered.reset();
      await retryMoved(async () => {
        const map = currentMap(shards);
        if (options.orderedPage === undefined) {
          for await (const part of readSeries(shards, [...new Set(series)], noDays, confirmed(options)))
            totals.set(part.series, kindCounts(part.allTime).clicks);
          return;
        }
        for (const [shard, own] of Map.groupBy(series, (one) => shardOfKey(map, seriesRoutingKey(one)))) {
          const clicks = await ordered.read(new StoredClicks(shards, shard, confirmed(options)), own);
          for (const [i, one] of own.entries()) totals.set(one, clicks[i] ?? 0);
        }
      });
      return series.map((one) => totals.get(one) ?? 0);
    },
    async sum(query, options) {
      if (!query.mayBePartial) return { ...(await sum(shards, query, confirmed(options))), partial: false };
      const areAllReachable = nodes.areAllReachable();
      const readMaxMs = Math.min(confirmMaxMs, remainingMs(clock, options) / 2);
      const prompt = () => shortened(clock, linearizable(options), { maxMs: readMaxMs });
      const exact = await sum(shards, query, prompt).catch(asServiceError);
      if (!(exact instanceof ServiceError)) return { ...exact, partial: !(await areAllReachable) };
      // The query was too large, not short of a quorum.
      if (remainingMs(clock, options) <= 1) throw exact;
      const stale = await sum(shards, query, () => ({ ...options, consistency: 'stale' })).catch(asServiceError);
      return {
        ...(stale instanceof ServiceError ? await sum(shards, { ...query, series: [] }, confirmed(options)) : stale),
        partial: true,
      };
    },
    async combinations(query, options) {
      return retryMoved(async () => combinations(shards, query, confirmed(options)));
    },
    async visited(query, options) {
      return retryMoved(async () => visitedSeries({ shards, clock }, query, linearizable(options)));
    },
    async withoutRows(query, options) {
      return retryMoved(async () => seriesWithoutRows({ shards, clock }, query, linearizable(options)));
    },
    async linkSeries(query, options) {
      return retryMoved(async () => listLinkSeries({ shards, clock }, query, linearizable(options)));
    },
  };
}

function confirmed(options: CallOptions): () => ReadOptions {
  return () => linearizable(options);
}

function daysOf({ fromMs, toMs }: Span, firstDay: number): Days {
  return { first: Math.max(0, firstDay, Math.floor(fromMs / dayMs)), end: Math.ceil(toMs / dayMs) };
}

export function summedDays({ period, includePrevious, firstDay }: Omit<SumQuery, 'series' | 'mayBePartial'>): Days {
  return daysOf({ ...period, fromMs: (includePrevious ? period.previous : period).fromMs }, firstDay);
}

async function sum(
  shards: Dependencies['shards'],
  query: SumQuery,
  options: () => ReadOptions,
): Promise<Omit<Summed, 'partial'>> {
  const { series, period, filter, includePrevious } = query;
  const { fromMs } = includePrevious ? period.previous : period;
  return retryMoved(async () => {
    const sums = new PeriodSums(period, fromMs, filter);
    const bySeries = new Map<string, SeriesCounts>();
    let rows = 0;
    let bytes = 0;
    for await (const part of readSeries(shards, series, summedDays(query), options)) {
      const before = bySeries.get(part.series);
      if (before === undefined && (rows >= readLimits.rows || bytes >= readLimits.bytes)) break;
      const added = sums.add(part, query.targets?.get(part.series));
      const plus = (name: keyof PeriodCounts): number => added[name] + (before?.[name] ?? 0);
      const counts = { clicks: plus('clicks'), bots: plus('bots'), previews: plus('previews'), scans: plus('scans') };
      bySeries.set(part.series, { ...counts, allTime: kindCounts(part.allTime), targets: sums.targetsOf(part.series) });
      // Entries in segments are small, and their number does not grow with the period.
      rows += part.dailySums.length + part.blocks.filter((block) => !('position' in block)).length;
      for (const block of part.blocks) bytes += block.bytes.length;
    }
    return {
      stats: sums.stats(query.maxNames),
      previousSeries: includePrevious ? sums.seriesOf(period.previous) : [],
      bySeries,
      seriesByRule: sums.seriesByRule(),
    };
  });
}

async function combinations(
  shards: Dependencies['shards'],
  query: SeriesQuery & Span,
  options: () => ReadOptions,
): Promise<CombinationPage> {
  const matcher = new Matcher(query.filter);
  const page: Combination[] = [];
  let isFilterIncomplete = false;
  for await (const { series, blocks, dailySums } of readSeries(
    shards,
    query.series,
    daysOf(query, query.firstDay),
    options,
  )) {
    const cells = blocks.reduce<Cells>(addBlock, new Map());
    for (const sums of dailySums)
      if (matcher.isEmpty) addDailySums(cells, sums);
      else isFilterIncomplete = true;
    for (const [quarter, counts] of [...cells].sort((a, b) => a[0] - b[0])) {
      if (quarter < quarterOf(query.fromMs) || quarter >= quarterOf(query.toMs)) continue;
      const startMs = quarter * quarterMs;
      if (page.length >= pageMaxCombinations)
        return { combinations: query.series.length === 1 ? page : [], nextMs: startMs, isFilterIncomplete };
      for (const [combination, count] of counts) {
        const [term, route, referrer] = termsOf(combination);
        const profile = profileOf(term);
        const { country, destination } = routeOf(route);
        const target = recordedTarget(destination, profile.rule) || assumedTarget(profile.rule);
        const byTarget = matchTarget(query.targets?.get(series), target);
        const byReferrer = referrer === '' ? matcher.direct(profile) : matcher.referrer(referrer);
        const match = Math.min(matcher.profile(profile), matcher.country(country), byReferrer, byTarget);
        isFilterIncomplete ||= match === matches.undecided;
        if (match === matches.yes) page.push({ series, startMs, ...profile, country, referrer, target, count });
      }
    }
  }
  return { combinations: page, nextMs: undefined, isFilterIncomplete };
}
