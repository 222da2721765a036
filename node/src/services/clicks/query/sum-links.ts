// SPDX-License-Identifier: Apache-2.0
// Adds up the clicks of the links that a query selects. A small selection is listed from the search index. A large one
// comes from the click index, which has the visited links; the search index then supplies only the number of matches
// and their imported totals.
//
// If the click index declines, a query reads whichever set is smaller: the matches, or the visited links from the click
// records, which it tests one by one. Links are summed in batches, until none is left or the query's time is used up.
// Visited links that are idle in the period come last, because they add only to all-time totals.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { remainingMs, shortened } from '../../../ports/deadline.ts';
import type { AttributedLink } from '../../click-storage/former-urls.ts';
import { linkSeries } from '../../shared/link-series.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { selectsTargets, targetFilters } from '../read/attribution.ts';
import type { VisitedSeries } from '../read/visited-series.ts';
import type { ClickReader } from './click-reader.ts';
import { listLinks, matchingLinks, summarizeLinks } from './link-selection.ts';
import type { ClickOptions, LinkSelector, SelectionDependencies, SelectionSummary } from './link-selection.ts';
import { mergedNamesMax, mergeTotals, totalsOf } from './link-totals.ts';
import type { LinkTotals } from './link-totals.ts';
import { withTopNames } from './merge-stats.ts';
import { namesMax } from './period-sums.ts';
import { summedDays } from './sum-query.ts';
import type { Sums } from './sum-query.ts';

export interface SumDependencies extends SelectionDependencies {
  readonly reader: ClickReader;
  readonly sumLimits?: typeof defaultLimits;
}

interface SumRequest {
  readonly selector: LinkSelector;
  readonly sums: Sums;
  readonly deleted?: 'only';
  /** If true, the all-time totals may lack the links that have no visits in the period. */
  readonly isPeriodOnly?: boolean;
}

export interface SelectionTotals extends LinkTotals {
  /** True if no selected link with visits in the period was left out, although others may be. */
  readonly hasAllVisits: boolean;
}

const defaultLimits = { batchLinks: 2000, visitedLinks: 100_000 };
const pagesPerBatch = 4;
/** The rest of a query's time is for naming destinations, and for measuring what was left out. */
const summingShare = 0.7;
/** A step that runs out of time may fail slightly before its deadline. */
const batchMinMs = 50;

/** @throws ServiceError */
export async function sumLinks(
  dependencies: SumDependencies,
  request: SumRequest,
  options: ClickOptions,
): Promise<SelectionTotals> {
  const { reader, sumLimits = defaultLimits } = dependencies;
  const { selector, sums, deleted } = request;
  const batches = new Batches(dependencies, request, options);
  const matches =
    selector.codes === undefined ? await summarizeLinks(dependencies, selector, { deleted }, options) : undefined;
  if (matches?.summary === undefined || (matches.complete && matches.summary.links <= sumLimits.batchLinks)) {
    const isComplete = await batches.addListed();
    return { ...batches.totals, isComplete, hasAllVisits: isComplete };
  }
  const { ifCreator, deadlineMs } = options;
  const indexed = await reader.selection({ matches, sums, ifCreator }, { deadlineMs });
  if (indexed !== undefined) return withUnvisited(indexed, matches);
  const { shouldList, visited } = await chooseSources(dependencies, sums, matches.summary.links, options);
  const isListed = shouldList && (await batches.addListed());
  if (isListed || visited === undefined) return { ...batches.totals, isComplete: isListed, hasAllVisits: isListed };
  const idle = await idleSeries(dependencies, sums, visited, options);
  const active = visited.series.filter((one) => !idle.has(one));
  const hasAllVisits = (await batches.addVisited(active, matches)) && visited.isComplete;
  const hasIdle = request.isPeriodOnly === true || idle.size === 0 || (await batches.addVisited([...idle], matches));
  const { totals } = batches;
  if (!hasAllVisits || !hasIdle) return { ...totals, isComplete: false, hasAllVisits };
  return withUnvisited(totals, matches);
}

/** Completes the totals of the visited links. */
function withUnvisited(totals: LinkTotals, { selector, summary, complete }: SelectionSummary): SelectionTotals {
  const { links, imported } = defined(summary, 'the summary of a large selection');
  return {
    ...totals,
    linkCount: Math.max(links, totals.linkCount),
    imported: Math.max(imported, totals.imported),
    // The links without visits were not read, so their imported totals may belong to other campaigns too.
    hasOtherTargets: totals.hasOtherTargets || (selectsTargets(selector) && imported > totals.imported),
    isComplete: complete,
    hasAllVisits: true,
  };
}

/** If the search index is incomplete, the visited links also supply the matches that it lacks. */
async function chooseSources(
  { reader, clock, sumLimits = defaultLimits }: SumDependencies,
  sums: Sums,
  links: number,
  options: ClickOptions,
): Promise<{ readonly shouldList: boolean; readonly visited?: VisitedSeries }> {
  const { deadlineMs } = shortened(clock, options, { share: 1 / 2 });
  const query = { max: sumLimits.visitedLinks, days: summedDays(sums) };
  const visited = await reader.visited(query, { deadlineMs }).catch(asServiceError);
  if (visited instanceof ServiceError) return { shouldList: true };
  // Of two sets of similar size, the visited links are in the better order if time runs out.
  const visitedCount = visited.isComplete ? visited.series.length : sumLimits.visitedLinks;
  return { shouldList: visitedCount > sumLimits.batchLinks && 2 * links <= visitedCount, visited };
}

/** Returns series that certainly have no visits in the period. This only saves time, so a failure returns none. */
async function idleSeries(
  { reader, clock, sumLimits = defaultLimits }: SumDependencies,
  sums: Sums,
  { series, outsideRows }: VisitedSeries,
  options: ClickOptions,
): Promise<ReadonlySet<string>> {
  if (series.length <= sumLimits.batchLinks) return new Set();
  const query = { series: series.filter((one) => !outsideRows.has(one)), days: summedDays(sums) };
  const { deadlineMs } = shortened(clock, options, { share: 1 / 2 });
  const idle = await reader.withoutRows(query, { deadlineMs }).catch(asServiceError);
  return idle instanceof ServiceError ? new Set() : idle;
}

class Batches {
  readonly #dependencies: SumDependencies;
  readonly #request: SumRequest;
  readonly #size: number;
  readonly #summing: ClickOptions;
  readonly #addedSeries = new Set<string>();
  /** The first batch may use all of the query's time, because there is no result without it. */
  #options: ClickOptions;
  #totals: LinkTotals | undefined;

  constructor(dependencies: SumDependencies, request: SumRequest, options: ClickOptions) {
    this.#dependencies = dependencies;
    this.#request = request;
    this.#size = (dependencies.sumLimits ?? defaultLimits).batchLinks;
    this.#summing = shortened(dependencies.clock, options, { share: summingShare });
    this.#options = options;
  }

  get totals(): LinkTotals {
    const totals = defined(this.#totals, 'the totals of the first batch');
    return { ...totals, stats: withTopNames(totals.stats, namesMax) };
  }

  /** Returns whether it has added all matches. */
  async addListed(): Promise<boolean> {
    const { selector, deleted } = this.#request;
    const limit = Math.ceil(this.#size / pagesPerBatch);
    let cursor: string | undefined;
    let isComplete = true;
    const hasFinished = await this.#addAll(async () => {
      const links: AttributedLink[] = [];
      for (let pages = 0; pages < pagesPerBatch; pages++) {
        const page = await listLinks(this.#dependencies, selector, { limit, cursor, deleted }, this.#options);
        links.push(...page.links);
        isComplete &&= page.complete;
        cursor = page.nextCursor;
        if (cursor === undefined) break;
      }
      return { links, isLast: cursor === undefined };
    });
    return hasFinished && isComplete;
  }

  /** Returns whether it has examined all of the series. */
  async addVisited(series: readonly string[], matches: SelectionSummary): Promise<boolean> {
    const rest = [...series];
    return this.#addAll(async () => {
      const links = await matchingLinks(this.#dependencies, matches, rest.splice(0, this.#size), this.#options);
      return { links, isLast: rest.length === 0 };
    });
  }

  /** Returns false if time ran out. */
  async #addAll(next: () => Promise<{ links: readonly AttributedLink[]; isLast: boolean }>): Promise<boolean> {
    let pending: readonly AttributedLink[] = [];
    let isLast = false;
    try {
      while (pending.length > 0 || !isLast) {
        if (this.#isOutOfTime()) return false;
        if (pending.length === 0) ({ links: pending, isLast } = await next());
        pending = await this.#add(pending);
      }
      return true;
    } catch (error) {
      if (error instanceof ServiceError && this.#isOutOfTime()) return false;
      throw error;
    }
  }

  /** Returns the links that exceeded the limits of one read. */
  async #add(given: readonly AttributedLink[]): Promise<readonly AttributedLink[]> {
    const { selector, sums } = this.#request;
    const bySeries = new Map(given.map((link) => [linkSeries(link), link]));
    const links = [...bySeries].flatMap(([series, link]) => (this.#addedSeries.has(series) ? [] : [link]));
    const query = { ...sums, series: links.map(linkSeries), targets: targetFilters(selector, links) };
    const summed = await this.#dependencies.reader.sum(
      { ...query, mayBePartial: false, maxNames: mergedNamesMax },
      { deadlineMs: this.#options.deadlineMs },
    );
    const isSummed = (link: AttributedLink): boolean => summed.bySeries.has(linkSeries(link));
    const added = totalsOf(selector, links.filter(isSummed), summed);
    for (const series of summed.bySeries.keys()) this.#addedSeries.add(series);
    this.#totals = this.#totals === undefined ? added : mergeTotals(this.#totals, added);
    this.#options = this.#summing;
    return links.filter((link) => !isSummed(link));
  }

  #isOutOfTime(): boolean {
    return this.#totals !== undefined && remainingMs(this.#dependencies.clock, this.#summing) < batchMinMs;
  }
}
