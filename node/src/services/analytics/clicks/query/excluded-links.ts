// SPDX-License-Identifier: Apache-2.0
// Measures the matching links that the statistics of a selection leave out, so that a response can explain why its
// totals have dropped, or differ from a ranking of tags.
import type { SumDependencies } from './link-batches.ts';
import { summarizeLinks } from './link-selection.ts';
import type { ClickOptions, LinkSelector } from './link-selection.ts';
import type { LinkTotals } from './link-totals.ts';
import { sumLinks } from './sum-links.ts';
import type { Sums } from './sum-query.ts';

export interface ExcludedLinks {
  readonly links: number;
  /** All-time clicks. */
  readonly total: number;
  /** In the period. */
  readonly clicks?: number;
  /** If false, the numbers are lower bounds. */
  readonly complete: boolean;
}

/** Covers the matching links in the trash. Returns undefined if there are none. @throws ServiceError */
export async function deletedLinks(
  dependencies: SumDependencies,
  selector: LinkSelector,
  sums: Sums,
  options: ClickOptions,
): Promise<ExcludedLinks | undefined> {
  const request = { selector, sums: { ...sums, includePrevious: false }, deleted: 'only' } as const;
  const { linkCount, stats, allTime, imported, isComplete } = await sumLinks(dependencies, request, options);
  if (linkCount === 0) return undefined;
  return { links: linkCount, clicks: stats.clicks, total: allTime.clicks + imported, complete: isComplete };
}

/** Covers the matching links other than those `included`. Returns undefined if none are known. @throws ServiceError */
export async function linksOverLimit(
  dependencies: SumDependencies,
  selector: LinkSelector,
  included: LinkTotals,
  options: ClickOptions,
): Promise<ExcludedLinks | undefined> {
  const { summary, complete } = await summarizeLinks(dependencies, selector, { byClicks: true }, options);
  const { links, clicks = 0 } = summary;
  if (links <= included.linkCount) return undefined;
  const total = Math.max(0, clicks - included.allTime.clicks - included.imported);
  return { links: links - included.linkCount, total, complete };
}
