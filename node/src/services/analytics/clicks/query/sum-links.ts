// SPDX-License-Identifier: Apache-2.0
// Adds up the clicks of the links that a query selects. The click index has the links that have ever been visited, and
// sums those that match. The search index supplies the other matches: a small selection lists them, whereas a large one
// takes only their number and their imported totals.
//
// If the click index declines, a small selection lists all matches and reads their rows. A large one reads whichever
// set is smaller: the matches, or the visited links from the click records, which it tests one by one. Visited links
// that are idle in the period come last, because they add only to all-time totals, and time may run out.
import { ServiceError } from '@shortlink/common/errors.ts';
import { shortened } from '../../../../ports/deadline.ts';
import { asServiceError } from '../../../shared/result-errors.ts';
import { selectsTargets } from '../read/attribution.ts';
import type { VisitedSeries } from '../read/visited-series.ts';
import { Batches, defaultLimits } from './link-batches.ts';
import type { SumDependencies, SumRequest } from './link-batches.ts';
import { summarizeLinks } from './link-selection.ts';
import type { ClickOptions, SelectionSummary } from './link-selection.ts';
import { totalsOf } from './link-totals.ts';
import type { LinkTotals } from './link-totals.ts';
import { newSums, summedDays, summedOf } from './sum-query.ts';
import type { Sums } from './sum-query.ts';

interface CountedRequest extends SumRequest {
  readonly matches: SelectionSummary;
  /** The number of matches in the search index. It can be too high for a selection by UTM values. */
  readonly links: number;
}

export interface SelectionTotals extends LinkTotals {
  /** True if no selected link with visits in the period was left out, although others may be. */
  readonly hasAllVisits: boolean;
}

/** @throws ServiceError */
export async function sumLinks(
  dependencies: SumDependencies,
  request: SumRequest,
  options: ClickOptions,
): Promise<SelectionTotals> {
  const { selector, deleted } = request;
  if (selector.codes !== undefined) return sumListed(dependencies, request, options);
  const matches = await summarizeLinks(dependencies, selector, { deleted }, options);
  const { batchLinks } = dependencies.sumLimits ?? defaultLimits;
  const counted = { ...request, matches, links: matches.summary.links };
  const isSmall = matches.complete && counted.links <= batchLinks;
  return isSmall ? sumSmall(dependencies, counted, options) : sumLarge(dependencies, counted, options);
}

async function sumSmall(
  dependencies: SumDependencies,
  request: CountedRequest,
  options: ClickOptions,
): Promise<SelectionTotals> {
  const { selector, sums, matches, links } = request;
  const { ifCreator, deadlineMs } = options;
  // Most reports also ask for the matching links in the trash, and find none.
  if (links === 0) return { ...totalsOf(selector, [], summedOf(sums, newSums(sums), new Map())), hasAllVisits: true };
  const visited = await dependencies.reader.selection({ matches, sums, ifCreator, includeCodes: true }, { deadlineMs });
  if (visited === undefined) {
    // Waiting for the click index a second time would leave too little time for the rows.
    return sumListed(dependencies, { ...request, sums: { ...sums, skipsIndex: true } }, options);
  }
  // A visited link may have joined the selection since it was counted, so equal counts can hide an imported total.
  const hasAllClicks = visited.totals.linkCount === links && matches.summary.imported === 0;
  if (hasAllClicks) return { ...visited.totals, hasAllVisits: true };
  const batches = new Batches(dependencies, request, options);
  const isComplete = await batches.addUnvisited(visited);
  return { ...batches.totals, isComplete, hasAllVisits: true };
}

async function sumLarge(
  dependencies: SumDependencies,
  request: CountedRequest,
  options: ClickOptions,
): Promise<SelectionTotals> {
  const { sums, matches, links } = request;
  const { ifCreator, deadlineMs } = options;
  const batches = new Batches(dependencies, request, options);
  const indexed = await dependencies.reader.selection({ matches, sums, ifCreator }, { deadlineMs });
  if (indexed !== undefined) return withSummary(indexed.totals, matches);
  const { shouldList, visited } = await chooseSources(dependencies, sums, links, options);
  const isListed = shouldList && (await batches.addListed());
  if (isListed || visited === undefined) return { ...batches.totals, isComplete: isListed, hasAllVisits: isListed };
  const idle = await idleSeries(dependencies, sums, visited, options);
  const active = visited.series.filter((one) => !idle.has(one));
  const hasAllVisits = (await batches.addVisited(active, matches)) && visited.isComplete;
  const hasIdle = request.isPeriodOnly === true || idle.size === 0 || (await batches.addVisited([...idle], matches));
  const { totals } = batches;
  if (!hasAllVisits || !hasIdle) return { ...totals, isComplete: false, hasAllVisits };
  return withSummary(totals, matches);
}

/** Lists all matches, and then reads their visits. */
async function sumListed(
  dependencies: SumDependencies,
  request: SumRequest,
  options: ClickOptions,
): Promise<SelectionTotals> {
  const batches = new Batches(dependencies, request, options);
  const isComplete = await batches.addListed();
  return { ...batches.totals, isComplete, hasAllVisits: isComplete };
}

/** Completes the totals of the visited links from a summary of all matches. */
function withSummary(totals: LinkTotals, { selector, summary, complete }: SelectionSummary): SelectionTotals {
  const { links, imported } = summary;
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
