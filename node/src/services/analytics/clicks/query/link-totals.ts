// SPDX-License-Identifier: Apache-2.0
// The figures of a set of links. Those of further links can be added without keeping all links in memory.
import { byUtmField } from '../../../../ports/utm-values.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import type { KindCounts } from '../../click-storage/click-series.ts';
import { omitted } from '../../click-storage/combinations.ts';
import type { AttributedLink } from '../../click-storage/former-urls.ts';
import { factsOf, idOfTarget, idOfUrl, urlsOf } from '../read/attribution.ts';
import type { TargetSelector } from '../read/attribution.ts';
import { sharesOf } from '../read/shares.ts';
import type { Share } from '../read/shares.ts';
import { LinkTally } from './link-tally.ts';
import type { TalliedLinks } from './link-tally.ts';
import { mergePoints, mergeShares, mergeStats, withTopNames } from './merge-stats.ts';
import { namesMax } from './period-sums.ts';
import type { Summed } from './sum-query.ts';

export interface RankedLink {
  readonly link: AttributedLink;
  /** In the period. */
  readonly clicks: number;
}

export interface LinkTotals extends Omit<Summed, 'bySeries'>, TalliedLinks {
  /** The most clicked links in descending order, and any others whose URLs a response needs. */
  readonly ranked: readonly RankedLink[];
  /** Without `imported`. */
  readonly allTime: KindCounts;
  /** By `idOfTarget`. */
  readonly destinations: readonly Share[];
  /** False if selected links were left out. */
  readonly isComplete: boolean;
}

/** The referrers, sources and rules that are distinguished while totals are added. */
export const mergedNamesMax = 10_000;
const rankedMax = 2000;

export function totalsOf(
  selector: TargetSelector,
  given: readonly AttributedLink[],
  { bySeries, ...summed }: Summed,
): LinkTotals {
  const links = given.map((link) => {
    const { clicks = 0, targets = [] } = bySeries.get(linkSeries(link)) ?? {};
    return { link, clicks, targets };
  });
  const tally = new LinkTally(selector);
  const withFacts = links.map(({ link, targets }) => ({ link: factsOf(link), targets }));
  tally.add(withFacts);
  const destinations = withFacts.flatMap(({ link, targets }) =>
    targets.map(({ name, clicks }) => ({ name: idOfTarget(name, '') || link.currentId, clicks })),
  );
  return {
    ...summed,
    ...tally.totals(),
    ranked: links.map(({ link, clicks }) => ({ link, clicks })).sort(byClicks),
    allTime: sumKinds([...bySeries.values()].map(({ allTime }) => allTime)),
    destinations: sharesOf(destinations),
    isComplete: true,
  };
}

/** Adds links that have never had a visit. They can have imported totals, and the URLs that a response names. */
export function withUnvisitedLinks(
  totals: LinkTotals,
  selector: TargetSelector,
  links: readonly AttributedLink[],
): LinkTotals {
  const tally = new LinkTally(selector);
  tally.add(links.map((link) => ({ link: factsOf(link), targets: [] })));
  const { linkCount, imported, hasOtherTargets } = tally.totals();
  return {
    ...totals,
    ranked: [...totals.ranked, ...links.map((link) => ({ link, clicks: 0 }))],
    linkCount: totals.linkCount + linkCount,
    imported: totals.imported + imported,
    hasOtherTargets: totals.hasOtherTargets || hasOtherTargets,
  };
}

export function mergeTotals(a: LinkTotals, b: LinkTotals): LinkTotals {
  const stats = withTopNames(mergeStats(a.stats, b.stats), mergedNamesMax);
  const destinations = mergeShares(a.destinations, b.destinations);
  // A name can enter the top only through the clicks of `b`, which then has a link with its URL.
  const listed = [
    ...destinations.filter(({ name }) => name !== omitted).slice(0, namesMax),
    ...withTopNames(stats, namesMax).rules,
  ];
  const unnamed = new Set(listed.map(({ name }) => name.replace('rule-', '')));
  const ranked: RankedLink[] = [];
  for (const one of [...a.ranked, ...b.ranked].sort(byClicks)) {
    const before = unnamed.size;
    if (one.clicks > 0) for (const url of urlsOf(one.link)) unnamed.delete(idOfUrl(url));
    if (ranked.length < rankedMax || unnamed.size < before) ranked.push(one);
  }
  return {
    stats,
    previousSeries: mergePoints(a.previousSeries, b.previousSeries),
    seriesByRule: new Map([...a.seriesByRule, ...b.seriesByRule]),
    partial: a.partial || b.partial,
    linkCount: a.linkCount + b.linkCount,
    ranked,
    allTime: sumKinds([a.allTime, b.allTime]),
    imported: a.imported + b.imported,
    tags: mergeShares(a.tags, b.tags),
    utm: byUtmField((field) => mergeShares(a.utm[field], b.utm[field])),
    destinations,
    assumedClicks: a.assumedClicks + b.assumedClicks,
    selectsAssumed: a.selectsAssumed || b.selectsAssumed,
    hasOtherTargets: a.hasOtherTargets || b.hasOtherTargets,
    isComplete: a.isComplete && b.isComplete,
  };
}

function byClicks(a: RankedLink, b: RankedLink): number {
  return b.clicks - a.clicks;
}

export function sumKinds(all: readonly KindCounts[]): KindCounts {
  const sum = { clicks: 0, bots: 0, previews: 0 };
  for (const { clicks, bots, previews } of all) {
    sum.clicks += clicks;
    sum.bots += bots;
    sum.previews += previews;
  }
  return sum;
}
