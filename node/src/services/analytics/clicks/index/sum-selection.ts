// SPDX-License-Identifier: Apache-2.0
// Selects links from the click index, and adds up their visits, one block at a time. The index has no URLs or titles, so
// the few links that a response can name are then read from their shards.
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import { normalizeTag } from '@shortlink/common/links/link-attributes.ts';
import { liveStatuses } from '@shortlink/common/links/link-status.ts';
import { blockOf } from '../../../../ports/click-store.ts';
import type { ReadOptions } from '../../../../ports/shards.ts';
import { normalizeUtm, utmFields } from '../../../../ports/utm-values.ts';
import type { SelectionQuery, VisitedTotals } from '../query/click-reader.ts';
import { utmTest } from '../query/link-selection.ts';
import { LinkTally } from '../query/link-tally.ts';
import { sumKinds } from '../query/link-totals.ts';
import type { RankedLink } from '../query/link-totals.ts';
import { newSums, periodFigures, summedDays } from '../query/sum-query.ts';
import { targetFilterOf } from '../read/attribution.ts';
import { sumOf } from '../read/shares.ts';
import type { IndexView } from './index-updater.ts';
import { storedLinkOf } from './link-pages.ts';
import type { StoredLink } from './link-pages.ts';
import { PartAdder } from './part-adder.ts';
import { Ranking } from './ranking.ts';
import type { NamedLink } from './ranking.ts';
import { addBlock } from './sum-parts.ts';

/** The totals lack the links that have never had a visit. */
export async function sumSelection(
  view: IndexView,
  query: SelectionQuery,
  options: ReadOptions,
): Promise<VisitedTotals> {
  const { catalog } = view;
  const { selector } = query.matches;
  const isSelected = linkTest(query);
  const linksIn = catalog.links.reader(requiredValues(query));
  const filterOf = targetFilterOf(selector);
  const sums = newSums(query.sums);
  const adder = new PartAdder(catalog, sums);
  const tally = new LinkTally(selector);
  const ranking = new Ranking();
  const codes = new Set<string>();
  let allTime = sumKinds([]);
  // Later blocks have newer links, which win a tie, so this order leaves few candidates for the ranking to sort.
  for (let block = blockOf(catalog.store.lastSeriesId); block >= 1; block--) {
    await view.pace();
    const links = linksIn(block).filter(isSelected);
    if (links.length === 0) continue;
    const selected = catalog.withTotals(links);
    sums.nextSeries(filterOf && new Map(links.map((link) => [link.series, filterOf(link)])));
    adder.select(selected, filterOf === undefined);
    await addBlock(view, adder, block, summedDays(query.sums));
    const summed = selected.map((one) => {
      const targets = adder.targetsOf(one);
      return { link: one.of, targets, clicks: sumOf(targets) };
    });
    tally.add(summed);
    ranking.add(summed);
    allTime = sumKinds([allTime, ...selected.map((one) => one.allTime)]);
    // Each code is a substring, which would keep its whole page in memory.
    if (query.includeCodes === true)
      for (const code of structuredClone(links.map((link) => link.code))) codes.add(code);
  }
  const figures = periodFigures(query.sums, sums);
  const destinations = ranking.destinations(figures.stats.clicks);
  const ranked = await readNamed(view, ranking.links([...destinations, ...figures.stats.rules]), isSelected, options);
  return { totals: { ...figures, ...tally.totals(), ranked, allTime, destinations, isComplete: true }, codes };
}

function linkTest({ matches, ifCreator }: SelectionQuery): (link: StoredLink) => boolean {
  const { selector, filter, excludeBlocked = false } = matches;
  const { creatorId, domain, tags = [], statuses = liveStatuses } = filter;
  const choices = selector.tags?.map(normalizeTag) ?? [];
  const hasHadUtm = utmTest(selector);
  return (link) =>
    statuses.includes(link.status) &&
    !(excludeBlocked && link.isBlocked) &&
    (creatorId ?? link.creatorId) === link.creatorId &&
    (ifCreator ?? link.creatorId) === link.creatorId &&
    (domain === undefined || domain === (splitCode(link.code).domain ?? defaultDomain)) &&
    tags.every((tag) => link.tags.includes(tag)) &&
    (choices.length === 0 || choices.some((tag) => link.tags.includes(tag))) &&
    hasHadUtm(link);
}

/** Returns values that every link has if it passes `linkTest`. */
function requiredValues({ matches: { selector, filter }, ifCreator }: SelectionQuery): readonly string[] {
  const { creatorId = ifCreator, tags = [], statuses = [] } = filter;
  const utm = utmFields.map((field) => selector[field]).map((value) => value && normalizeUtm(value));
  return [creatorId, ...tags, statuses.length === 1 ? statuses[0] : undefined, ...utm].filter(
    (one) => one !== undefined,
  );
}

/** A link may have changed since the index was updated, so it must pass the test again. */
async function readNamed(
  { catalog, linksBySeries }: IndexView,
  named: readonly NamedLink[],
  isSelected: (link: StoredLink) => boolean,
  options: ReadOptions,
): Promise<RankedLink[]> {
  const wanted = named.map(({ id, clicks }) => ({ id, clicks, series: catalog.links.seriesOf(id) }));
  const links = await linksBySeries(
    wanted.map(({ series }) => series),
    options,
  );
  return wanted.flatMap(({ id, clicks, series }) => {
    const link = links.get(series);
    return link !== undefined && isSelected(storedLinkOf(id, series, link)) ? [{ link, clicks }] : [];
  });
}
