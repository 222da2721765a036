// SPDX-License-Identifier: Apache-2.0
// Compares a node's statistics with the groups that PostgreSQL counted.
import { isDeepStrictEqual } from 'node:util';
import { dimensions } from './postgres-reports.ts';
import type { Dimension, GroupRow } from './postgres-reports.ts';
import { browsers, dayMs, linkOf } from './year-of-clicks.ts';

type Shares = readonly { readonly name: string; readonly clicks: number }[];

export interface Statistics {
  readonly period: { readonly clicks: number };
  readonly series: readonly { readonly start: string; readonly clicks: number }[];
  readonly countries: Shares;
  readonly operatingSystems: Shares;
  readonly referrers: Shares;
  readonly utmCampaigns?: Shares;
  readonly topTags?: Shares;
  readonly topLinks?: readonly { readonly code: string; readonly clicks: number }[];
  readonly caveats: readonly string[];
}

/** Returns the dimensions that differ, and the caveats. `top` is the number of links that were requested. */
export function differences(stats: Statistics, rows: readonly GroupRow[], top: number | undefined): string[] {
  const expected = (dimension: Dimension): ReadonlyMap<string | undefined, number> =>
    new Map(rows.filter((row) => row[dimension] !== null).map((row) => [nameOf(dimension, row), row.clicks]));
  const matches = (dimension: Dimension, shares: Shares = []): boolean =>
    isDeepStrictEqual(new Map(shares.map(({ name, clicks }) => [name.toLowerCase(), clicks])), expected(dimension));
  const { topLinks = [] } = stats;
  const byLink = expected('link');
  const counts = [...byLink.values()].sort((a, b) => b - a);
  const days = stats.series.map(({ start, clicks }) => ({ name: String(Date.parse(start) / dayMs), clicks }));
  const isEqual: Readonly<Record<Dimension, boolean>> = {
    // Links with equal clicks may be in any order.
    link:
      topLinks.length === Math.min(top ?? 0, counts.length) &&
      topLinks.every(({ code, clicks }, rank) => clicks === byLink.get(code) && clicks === counts[rank]),
    day: matches(
      'day',
      days.filter(({ clicks }) => clicks > 0),
    ),
    country: matches('country', stats.countries),
    browser: matches('browser', stats.operatingSystems),
    referrer: matches('referrer', stats.referrers),
    tag: top === undefined || matches('tag', stats.topTags),
    campaign: matches('campaign', stats.utmCampaigns),
  };
  return [
    ...(stats.period.clicks === counts.reduce((sum, clicks) => sum + clicks, 0) ? [] : ['total']),
    ...dimensions.filter((dimension) => !isEqual[dimension]),
    ...stats.caveats.filter((caveat) => caveat !== 'totalsUnfiltered'),
  ];
}

function nameOf(dimension: Dimension, row: GroupRow): string | undefined {
  if (dimension === 'link') return linkOf(Number(row.link)).code;
  if (dimension === 'browser') return browsers[Number(row.browser)]?.system.toLowerCase();
  return String(row[dimension]).toLowerCase();
}
