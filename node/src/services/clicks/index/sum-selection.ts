// SPDX-License-Identifier: Apache-2.0
// Selects links from the catalog of the click index, and adds up their visits. Only the links that a response can name
// are returned, because the result is copied to another thread.
import { clickedUrlsOf } from '@shortlink/common/link-destinations.ts';
import type { SelectionQuery } from '../query/click-reader.ts';
import { hasHadUtm, linkTest } from '../query/link-selection.ts';
import type { SelectedLink } from '../query/link-selection.ts';
import { totalsOf } from '../query/link-totals.ts';
import type { LinkTotals, RankedLink } from '../query/link-totals.ts';
import { namesMax } from '../query/period-sums.ts';
import { destinationsOfLink, targetFilters } from '../read/attribution.ts';
import type { IndexView } from './index-updater.ts';
import { sumParts } from './sum-parts.ts';

/** The totals lack the links that have never had a visit. */
export async function sumSelection(view: IndexView, { matches, sums, ifCreator }: SelectionQuery): Promise<LinkTotals> {
  const { selector } = matches;
  const isSelected = linkTest(matches);
  const links: SelectedLink[] = [];
  const series: string[] = [];
  for (const { link, series: one } of view.catalog.series.values()) {
    if (link === undefined || (ifCreator ?? link.creatorId) !== link.creatorId) continue;
    if (!isSelected(link) || !hasHadUtm(link, selector)) continue;
    links.push(link);
    series.push(one);
  }
  const targets = targetFilters(selector, links);
  await view.pace();
  const summed = await sumParts(view, { ...sums, series, targets, mayBePartial: false });
  await view.pace();
  const totals = totalsOf(selector, links.sort(newestFirst), summed);
  return { ...totals, ranked: namedLinks(totals) };
}

/** Links with equal clicks keep this order, which is that of a search. */
function newestFirst(a: SelectedLink, b: SelectedLink): number {
  return b.createdAtMs - a.createdAtMs || b.createRevision - a.createRevision || (a.code < b.code ? 1 : -1);
}

/** Returns the top links, and for each listed URL, one link that has it as a rule, as a destination or as a former one. */
function namedLinks({ ranked, destinations, stats }: LinkTotals): readonly RankedLink[] {
  const shares = [...destinations.slice(0, namesMax), ...stats.rules];
  const listed = new Set(shares.map(({ name }) => name.replace('rule-', '')));
  const uses = new Set<string>();
  return ranked.filter(({ link }, rank) => {
    const before = uses.size;
    for (const { id, url } of destinationsOfLink(link)) {
      if (!listed.has(id)) continue;
      uses.add(`${clickedUrlsOf(link).includes(url) ? 'current' : 'former'} ${id}`);
      if (link.rules?.some((rule) => rule.url === url) === true) uses.add(`rule ${id}`);
    }
    return rank < namesMax || uses.size > before;
  });
}
