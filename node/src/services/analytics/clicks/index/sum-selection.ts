// SPDX-License-Identifier: Apache-2.0
// Selects links from the catalog of the click index, and adds up their visits. Only the links and destinations that a
// response can name are returned, because the result is copied to another thread.
import { clickedUrlsOf } from '@shortlink/common/links/link-destinations.ts';
import { omitted } from '../../click-storage/combinations.ts';
import type { SelectionQuery, VisitedTotals } from '../query/click-reader.ts';
import { linkTest, utmTest } from '../query/link-selection.ts';
import type { SelectedLink } from '../query/link-selection.ts';
import { LinkTally } from '../query/link-tally.ts';
import { sumKinds } from '../query/link-totals.ts';
import type { RankedLink } from '../query/link-totals.ts';
import { namesMax } from '../query/period-sums.ts';
import { periodFigures } from '../query/sum-query.ts';
import { destinationsOfLink, targetFilters } from '../read/attribution.ts';
import { ranked, sumOf } from '../read/shares.ts';
import type { Share } from '../read/shares.ts';
import type { IndexedSeries } from './catalog.ts';
import type { IndexView } from './index-updater.ts';
import { sumParts } from './sum-parts.ts';

type LinkSeries = IndexedSeries & { readonly link: SelectedLink };

/** The links of a step stay in the CPU cache, and its temporary objects are collected while they are young. */
const linksPerStep = 500;

/** The totals lack the links that have never had a visit. */
export async function sumSelection(view: IndexView, query: SelectionQuery): Promise<VisitedTotals> {
  const { matches, sums, ifCreator, includeCodes = false } = query;
  const { selector } = matches;
  const isSelected = linkTest(matches);
  const hasHadUtm = utmTest(selector);
  const selected = [...view.catalog.series.values()].filter((one): one is LinkSeries => {
    const { link } = one;
    if (link === undefined || (ifCreator ?? link.creatorId) !== link.creatorId) return false;
    return isSelected(link) && hasHadUtm(link);
  });
  const targets = targetFilters(
    selector,
    selected.map(({ link }) => link),
  );
  await view.pace();
  const added = await sumParts(view, { ...sums, targets, isPooled: targets === undefined }, selected);
  const tally = new LinkTally(selector);
  const clicks = new Float64Array(selected.length);
  for (let start = 0; start < selected.length; start += linksPerStep) {
    const step = selected.slice(start, start + linksPerStep);
    const links = step.map((one) => ({ link: one.link, targets: added.targetsOf(one) }));
    tally.add(links);
    for (const [i, one] of links.entries()) clicks[start + i] = sumOf(one.targets);
    await view.pace();
  }
  const figures = periodFigures(sums, added.sums);
  const listed = topShares(tally.destinations);
  const unlisted = figures.stats.clicks - sumOf(listed);
  const totals = {
    ...figures,
    ...tally.totals(),
    ranked: namedLinks(selected, clicks, [...listed, ...figures.stats.rules]),
    allTime: sumKinds(selected.map(added.allTimeOf)),
    destinations: unlisted > 0 ? [...listed, { name: omitted, clicks: unlisted }] : listed,
    isComplete: true,
  };
  return { totals, codes: new Set(includeCodes ? selected.map(({ link }) => link.code) : []) };
}

/** Returns the fewest clicks that are among the top. Sorting numbers is much faster than sorting objects. */
function topThreshold(clicks: Float64Array): number {
  return clicks.toSorted().at(-namesMax) ?? 0;
}

function topShares(sums: ReadonlyMap<string, number>): readonly Share[] {
  const threshold = topThreshold(Float64Array.from(sums.values()));
  const top: Share[] = [];
  for (const [name, clicks] of sums) if (clicks >= threshold) top.push({ name, clicks });
  return ranked(top).slice(0, namesMax);
}

/** Links with equal clicks keep this order, which is that of a search. */
function newestFirst(a: SelectedLink, b: SelectedLink): number {
  return b.createdAtMs - a.createdAtMs || b.createRevision - a.createRevision || (a.code < b.code ? 1 : -1);
}

/** Returns the top links, and for each listed URL, one link that has it as a rule, as a destination or as a former one. */
function namedLinks(selected: readonly LinkSeries[], clicks: Float64Array, shares: readonly Share[]): RankedLink[] {
  const listed = new Set(shares.map(({ name }) => name.replace('rule-', '')));
  const threshold = topThreshold(clicks);
  const candidates: RankedLink[] = [];
  for (const [i, { link }] of selected.entries())
    if ((clicks[i] ?? 0) >= threshold || destinationsOfLink(link).some(({ id }) => listed.has(id)))
      candidates.push({ link, clicks: clicks[i] ?? 0 });
  candidates.sort((a, b) => b.clicks - a.clicks || newestFirst(a.link, b.link));
  const uses = new Set<string>();
  return candidates.filter(({ link }, rank) => {
    const before = uses.size;
    for (const { id, url } of destinationsOfLink(link)) {
      if (!listed.has(id)) continue;
      uses.add(`${clickedUrlsOf(link).includes(url) ? 'current' : 'former'} ${id}`);
      if (link.rules?.some((rule) => rule.url === url) === true) uses.add(`rule ${id}`);
    }
    return rank < namesMax || uses.size > before;
  });
}
