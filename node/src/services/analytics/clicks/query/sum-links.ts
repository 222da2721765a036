// SPDX-License-Identifier: Apache-2.0
// Adds up the clicks of the links that a query selects, in one of two ways.
//
// Normally, the click index selects and sums the links that have ever been visited. The other matches have no clicks
// here, but may have imported totals. The search index lists them if the selection is small, and else counts them.
//
// If the click index declines, all matches are listed, and their rows are read (link-batches.ts).
import { selectsTargets } from '../read/attribution.ts';
import { Batches, defaultBatchLinks } from './link-batches.ts';
import type { SumDependencies, SumRequest } from './link-batches.ts';
import { summarizeLinks } from './link-selection.ts';
import type { ClickOptions, SelectionSummary } from './link-selection.ts';
import { totalsOf } from './link-totals.ts';
import type { LinkTotals } from './link-totals.ts';
import { newSums, summedOf } from './sum-query.ts';

export interface SelectionTotals extends LinkTotals {
  /** True if no selected link with visits was left out, although links without visits may be. */
  readonly hasAllVisits: boolean;
}

/** @throws ServiceError */
export async function sumLinks(
  dependencies: SumDependencies,
  request: SumRequest,
  options: ClickOptions,
): Promise<SelectionTotals> {
  const { selector, sums, deleted } = request;
  const { reader, batchLinks = defaultBatchLinks } = dependencies;
  if (selector.codes !== undefined) return sumListed(dependencies, request, options);
  const matches = await summarizeLinks(dependencies, selector, { deleted }, options);
  // The count can be too high for a selection by UTM values.
  const { links, imported } = matches.summary;
  // Most reports also ask for the matching links in the trash, and find none.
  if (matches.complete && links === 0)
    return { ...totalsOf(selector, [], summedOf(sums, newSums(sums), new Map())), hasAllVisits: true };
  const isSmall = matches.complete && links <= batchLinks;
  const { ifCreator, deadlineMs } = options;
  const visited = await reader.selection({ matches, sums, ifCreator, includeCodes: isSmall }, { deadlineMs });
  // Waiting for the click index a second time would leave too little time for the rows.
  if (visited === undefined)
    return sumListed(dependencies, { ...request, sums: { ...sums, skipsIndex: true } }, options);
  if (!isSmall) return withSummary(visited.totals, matches);
  // A visited link may have joined the selection since it was counted, so equal counts can hide an imported total.
  if (visited.totals.linkCount === links && imported === 0) return { ...visited.totals, hasAllVisits: true };
  const batches = new Batches(dependencies, request, options);
  const isComplete = await batches.addUnvisited(visited);
  return { ...batches.totals, isComplete, hasAllVisits: true };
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
