// SPDX-License-Identifier: Apache-2.0
// Adds up the statistics of disjoint sets of series for the same period.
import { defined } from '@shortlink/common/assert.ts';
import { sharesOf, sumOf, withRemainder } from '../read/shares.ts';
import type { Share } from '../read/shares.ts';
import type { Summed } from './sum-query.ts';

type Stats = Summed['stats'];
type Points = Stats['series'];

export function mergeStats(a: Stats, b: Stats): Stats {
  return {
    clicks: a.clicks + b.clicks,
    bots: a.bots + b.bots,
    previews: a.previews + b.previews,
    scans: a.scans + b.scans,
    fallbacks: a.fallbacks + b.fallbacks,
    series: mergePoints(a.series, b.series),
    countries: mergeShares(a.countries, b.countries),
    devices: mergeShares(a.devices, b.devices),
    operatingSystems: mergeShares(a.operatingSystems, b.operatingSystems),
    browsers: mergeShares(a.browsers, b.browsers),
    apps: mergeShares(a.apps, b.apps),
    referrers: mergeShares(a.referrers, b.referrers),
    sources: mergeShares(a.sources, b.sources),
    rules: mergeShares(a.rules, b.rules),
    omitted: mergeShares(a.omitted, b.omitted),
    caveats: [...new Set([...a.caveats, ...b.caveats])],
  };
}

export function mergePoints(a: Points, b: Points): Points {
  return a.map(({ startMs, clicks }, i) => ({ startMs, clicks: clicks + defined(b[i], 'the same interval').clicks }));
}

export function mergeShares(a: readonly Share[], b: readonly Share[]): readonly Share[] {
  return sharesOf([...a, ...b]);
}

/** Lists the top `max` referrers, sources and rules, and counts the rest as `other`. */
export function withTopNames(stats: Stats, max: number): Stats {
  const top = (shares: readonly Share[], none: string): readonly Share[] => {
    const named = shares.filter(({ name }) => name !== none && name !== 'other').slice(0, max);
    return withRemainder([...named, ...shares.filter(({ name }) => name === none)], 'other', sumOf(shares));
  };
  const { referrers, sources, rules } = stats;
  return { ...stats, referrers: top(referrers, 'direct'), sources: top(sources, 'direct'), rules: top(rules, 'none') };
}
