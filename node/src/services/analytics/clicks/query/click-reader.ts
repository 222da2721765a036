// SPDX-License-Identifier: Apache-2.0
// Reads and adds up click series. A query can scan millions of cells, so nodes run this on the clicks thread. All
// arguments and results can be cloned.
import { ServiceError } from '@shortlink/common/errors.ts';
import { addBlock, termsOf } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { Cells } from '../../../../core/links/clicks/rows/click-cells.ts';
import { seriesRoutingKey } from '../../../../core/statemachine/rows/series-row.ts';
import { remainingMs, shortened } from '../../../../ports/deadline.ts';
import type { CallOptions, ReadOptions } from '../../../../ports/shards.ts';
import { NodeReachability } from '../../../data/series/node-reachability.ts';
import { linearizable } from '../../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfKey } from '../../../shared/find-shard.ts';
import { asServiceError } from '../../../shared/result-errors.ts';
import { kindCounts } from '../../click-storage/click-series.ts';
import type { Days, KindCounts } from '../../click-storage/click-series.ts';
import { profileOf, quarterMs, routeOf } from '../../click-storage/combinations.ts';
import type { Profile } from '../../click-storage/combinations.ts';
import { StoredClicks } from '../../click-storage/stored-clicks.ts';
import { addDailySums } from '../daily/daily-sums.ts';
import { assumedTarget, matchTarget, recordedTarget } from '../read/attribution.ts';
import { Matcher, matches } from '../read/click-filter.ts';
import { quarterOf } from '../read/click-period.ts';
import type { Span } from '../read/click-period.ts';
import { lastVisits } from '../read/last-visits.ts';
import type { LastVisit, LastVisitQuery } from '../read/last-visits.ts';
import { LinkSeriesLister } from '../read/list-link-series.ts';
import type { SeriesPage, SeriesPosition } from '../read/list-link-series.ts';
import { OrderedTotals } from '../read/ordered-totals.ts';
import { readSeries } from '../read/read-series.ts';
import type { SelectionSummary } from './link-selection.ts';
import type { LinkTotals } from './link-totals.ts';
import { daysOf, newSums, summedDays, summedOf } from './sum-query.ts';
import type { SeriesQuery, Summed, SumQuery, Sums } from './sum-query.ts';

export interface SelectionQuery {
  readonly matches: SelectionSummary;
  readonly sums: Sums;
  /** Set if the caller may see only the links of this creator. */
  readonly ifCreator: string | undefined;
  /** If true, the result has the codes of its links. Only a small selection should request them. */
  readonly includeCodes?: boolean;
}

/** The totals of the selected links that have ever had a visit. */
export interface VisitedTotals {
  readonly totals: LinkTotals;
  /** Empty unless requested. */
  readonly codes: ReadonlySet<string>;
}

/** Reads the click index. A result is undefined if the rows must be read instead. */
export interface IndexReader {
  sum(query: SumQuery, options: CallOptions): Promise<Summed | undefined>;
  selection(query: SelectionQuery, options: CallOptions): Promise<VisitedTotals | undefined>;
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

export interface ClickReader extends Pick<IndexReader, 'selection'> {
  /** Returns the all-time clicks of each series. */
  totals(series: readonly string[], options: TotalsOptions): Promise<readonly number[]>;
  sum(query: SumQuery, options: CallOptions): Promise<Summed>;
  combinations(query: SeriesQuery & Span, options: CallOptions): Promise<CombinationPage>;
  /** Lists the series of all links that have visits, including deleted links. */
  linkSeries(position: SeriesPosition, options: CallOptions): Promise<SeriesPage>;
  lastVisits(query: LastVisitQuery, options: CallOptions): Promise<ReadonlyMap<string, LastVisit>>;
}

/** A call starts no further series once it has read this much. */
const readLimits = { rows: 200_000, bytes: 64 * 1024 * 1024 } as const;
const pageMaxCombinations = 10_000;
/** The time to wait for a quorum, so that a node in a minority partition responds promptly. */
const confirmMaxMs = 2000;
const noDays: Days = { first: 0, end: 0 };

type Dependencies = Pick<ServiceDependencies, 'shards' | 'clock'>;

export function newClickReader({ shards, clock }: Dependencies, index?: IndexReader): ClickReader {
  const nodes = new NodeReachability(shards, clock);
  const ordered = new OrderedTotals(clock);
  const lister = new LinkSeriesLister({ shards, clock });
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
      if (!query.mayBePartial) return (await index?.sum(query, options)) ?? sum(shards, query, confirmed(options));
      const areAllReachable = nodes.areAllReachable();
      const indexed = await index?.sum(query, options);
      const readMaxMs = Math.min(confirmMaxMs, remainingMs(clock, options) / 2);
      const prompt = () => shortened(clock, linearizable(options), { maxMs: readMaxMs });
      const exact = indexed ?? (await sum(shards, query, prompt).catch(asServiceError));
      if (!(exact instanceof ServiceError)) return { ...exact, partial: !(await areAllReachable) };
      // The query was too large, not short of a quorum.
      if (remainingMs(clock, options) <= 1) throw exact;
      const stale = await sum(shards, query, () => ({ ...options, consistency: 'stale' })).catch(asServiceError);
      return {
        ...(stale instanceof ServiceError ? await sum(shards, { ...query, series: [] }, confirmed(options)) : stale),
        partial: true,
      };
    },
    selection: async (query, options) => index?.selection(query, options),
    async combinations(query, options) {
      return retryMoved(async () => combinations(shards, query, confirmed(options)));
    },
    async lastVisits(query, options) {
      return retryMoved(async () => lastVisits({ shards, clock }, query, confirmed(options)));
    },
    async linkSeries(position, options) {
      return retryMoved(async () => lister.list(position, linearizable(options)));
    },
  };
}

function confirmed(options: CallOptions): () => ReadOptions {
  return () => linearizable(options);
}

async function sum(shards: Dependencies['shards'], query: SumQuery, options: () => ReadOptions): Promise<Summed> {
  return retryMoved(async () => {
    const sums = newSums(query);
    const allTime = new Map<string, KindCounts>();
    let rows = 0;
    let bytes = 0;
    for await (const part of readSeries(shards, query.series, summedDays(query), options)) {
      if (!allTime.has(part.series) && (rows >= readLimits.rows || bytes >= readLimits.bytes)) break;
      sums.add(part);
      allTime.set(part.series, kindCounts(part.allTime));
      // Entries in segments are small, and their number does not grow with the period.
      rows += part.dailySums.length + part.blocks.filter((block) => !('position' in block)).length;
      for (const block of part.blocks) bytes += block.bytes.length;
    }
    return summedOf(query, sums, allTime);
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
