// SPDX-License-Identifier: Apache-2.0
// Measures the matching links that the statistics of a selection leave out, so that a response can explain why its
// totals have dropped, or differ from a ranking of tags.
import { importedClicks } from '@shortlink/common/link-origin.ts';
import type { Link } from '../../../core/statemachine/rows/link.ts';
import { linkSeries } from '../../shared/link-series.ts';
import { targetFilters } from '../read/attribution.ts';
import type { ClickReader, SumQuery } from './click-reader.ts';
import { collectLinks, selectionMaxLinks } from './link-selection.ts';
import type { ClickOptions, LinkSelector, SelectionDependencies } from './link-selection.ts';

export interface ExcludedLinks {
  readonly links: number;
  /** All-time clicks. */
  readonly total: number;
  /** In the period. */
  readonly clicks?: number;
  /** If false, the numbers are lower bounds. */
  readonly complete: boolean;
}

type Dependencies = SelectionDependencies & { readonly reader: ClickReader };

const countedMaxLinks = 10_000;

/** Covers the matching links in the trash. Returns undefined if there are none. @throws ServiceError */
export async function deletedLinks(
  dependencies: Dependencies,
  selector: LinkSelector,
  sums: Omit<SumQuery, 'series' | 'mayBePartial'>,
  options: ClickOptions,
): Promise<ExcludedLinks | undefined> {
  const query = { max: selectionMaxLinks, deleted: 'only' } as const;
  const { links, isComplete } = await collectLinks(dependencies, selector, query, options);
  if (links.length === 0) return undefined;
  const { stats, bySeries } = await dependencies.reader.sum(
    {
      ...sums,
      includePrevious: false,
      series: links.map(linkSeries),
      targets: targetFilters(selector, links),
      mayBePartial: false,
    },
    { deadlineMs: options.deadlineMs },
  );
  const total = allTimeClicks(
    links,
    [...bySeries.values()].map(({ allTime }) => allTime.clicks),
  );
  return { links: links.length, clicks: stats.clicks, total, complete: isComplete && bySeries.size === links.length };
}

/** Covers the matching links other than `included`. Returns undefined if there are none. @throws ServiceError */
export async function linksOverLimit(
  dependencies: Dependencies,
  selector: LinkSelector,
  included: readonly Link[],
  options: ClickOptions,
): Promise<ExcludedLinks | undefined> {
  const all = await collectLinks(dependencies, selector, { max: countedMaxLinks }, options);
  const codes = new Set(included.map(({ code }) => code));
  const links = all.links.filter(({ code }) => !codes.has(code));
  if (links.length === 0) return undefined;
  const totals = await dependencies.reader.totals(links.map(linkSeries), { deadlineMs: options.deadlineMs });
  return { links: links.length, total: allTimeClicks(links, totals), complete: all.isComplete };
}

function allTimeClicks(links: readonly Link[], counted: readonly number[]): number {
  return [...counted, ...links.map((link) => importedClicks(link))].reduce((sum, clicks) => sum + clicks, 0);
}
