// SPDX-License-Identifier: Apache-2.0
// Selects links from the catalog of the click index, and adds up their visits. Only the links and destinations that a
// response can name are returned, because the result is copied to another thread.
import { clickedUrlsOf } from '@shortlink/common/link-destinations.ts';
import { omitted } from '../../click-storage/combinations.ts';
import type { SelectionQuery } from '../query/click-reader.ts';
import { hasHadUtm, linkTest } from '../query/link-selection.ts';
import type { SelectedLink } from '../query/link-selection.ts';
import { totalsOfLinks } from '../query/link-totals.ts';
import type { LinkTotals, RankedLink } from '../query/link-totals.ts';
import { namesMax } from '../query/period-sums.ts';
import { periodFigures } from '../query/sum-query.ts';
import { destinationsOfLink, targetFilters } from '../read/attribution.ts';
import { sumOf } from '../read/shares.ts';
import type { IndexedSeries } from './catalog.ts';
import type { IndexView } from './index-updater.ts';
import { sumParts } from './sum-parts.ts';

type LinkSeries = IndexedSeries & { readonly link: SelectedLink };

/** The totals lack the links that have never had a visit. */
export async function sumSelection(view: IndexView, { matches, sums, ifCreator }: SelectionQuery): Promise<LinkTotals> {
  const { selector } = matches;
  const isSelected = linkTest(matches);
  const selected = [...view.catalog.series.values()].filter((one): one is LinkSeries => {
    const { link } = one;
    if (link === undefined || (ifCreator ?? link.creatorId) !== link.creatorId) return false;
    return isSelected(link) && hasHadUtm(link, selector);
  });
  const targets = targetFilters(
    selector,
    selected.map(({ link }) => link),
  );
  await view.pace();
  const added = await sumParts(view, { ...sums, targets }, selected);
  const links = selected.map((indexed) => {
    const shares = added.sums.targetsOf(indexed.series);
    return { link: indexed.link, clicks: sumOf(shares), targets: shares };
  });
  links.sort((a, b) => b.clicks - a.clicks || newestFirst(a.link, b.link));
  await view.pace();
  const totals = totalsOfLinks(selector, links, selected.map(added.allTimeOf), periodFigures(sums, added.sums));
  const unlisted = { name: omitted, clicks: sumOf(totals.destinations.slice(namesMax)) };
  const destinations = totals.destinations.slice(0, namesMax).concat(unlisted.clicks > 0 ? unlisted : []);
  return { ...totals, destinations, ranked: namedLinks(totals) };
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
