// SPDX-License-Identifier: Apache-2.0
// Builds the breakdowns of the statistics. Each adds up to the period's clicks, or has a note that says why not.
import type { Api } from '@shortlink/client';
import { firstVariantOf } from '@shortlink/client/ab-tests.gen.ts';
import type { VNode } from 'preact';
import { variantsOf } from '../link/variants.ts';
import { clicksText, t } from '../text/language.ts';
import type { Text } from '../text/language.ts';
import { linkName } from '../text/link-name.ts';
import { filters, utmFilters } from './filters.ts';
import type { Chosen, FilterName } from './filters.ts';
import { spanText, utcDaysOf } from './periods.ts';
import { flagFile, iconFile } from './pictures.ts';
import { sumOf } from './ranking.tsx';
import type { Breakdown, RankedRow } from './ranking.tsx';
import { linkPageHref } from './routes.ts';

type Stats = Api.ClickStats;

const visitFields = {
  source: ['Sources', 'sources', 'referrer'],
  referrer: ['Referrers', 'referrers', 'referrer'],
  country: ['Countries', 'countries'],
  device: ['Devices', 'devices'],
  browser: ['Browsers', 'browsers', 'browser'],
  os: ['Systems', 'operatingSystems', 'os'],
} as const satisfies Partial<Record<FilterName, readonly [title: Text, field: keyof Stats, detail?: string]>>;

export function visitBreakdown(stats: Stats, filter: keyof typeof visitFields): Breakdown {
  const [title, field, detail] = visitFields[filter];
  const all = (stats[field] ?? []).map(({ name, clicks }) => ({
    // Other is everything that is not listed, which no filter selects.
    value: name === 'other' ? undefined : name,
    label: filters[filter].labelOf(name),
    picture: <Picture filter={filter} name={name} />,
    clicks,
  }));
  const lacking = stats.omitted?.find(({ name }) => name === detail)?.clicks;
  const notes = [
    intervalNote(stats, sumOf(all)),
    lacking && t('This detail was not recorded for {clicks}.', { clicks: clicksText(lacking) }),
  ];
  const { rows = [], remainders = [] } = Object.groupBy(all, ({ value }) => (value ? 'rows' : 'remainders'));
  return { title: t(title), filter, rows, remainders, note: notes.filter(Boolean).join(' ') };
}

function intervalNote({ period }: Stats, clicks: number): string | undefined {
  if (clicks === period.clicks) return undefined;
  return t('Covers {clicks} in {dates}, UTC.', { clicks: clicksText(clicks), dates: spanText(utcDaysOf(period)) });
}

function Picture({ filter, name }: { readonly filter: FilterName; readonly name: string }): VNode {
  if (filter !== 'country' || name === 'unknown') return <img class="row-icon" src={iconFile(name)} alt="" />;
  // A database may have codes without a flag.
  const hide = ({ currentTarget }: { currentTarget: HTMLElement }): void => void (currentTarget.style.opacity = '0');
  return <img class="row-flag" src={flagFile(name)} alt="" onError={hide} />;
}

/** The clicks of the period that no current link accounts for. The figures of all links, or of an owner, keep them. */
function unlinked({ period, coverage }: Stats): RankedRow {
  const label =
    coverage?.complete === true ? 'Deleted, transferred or reset links' : 'Deleted, reset or unranked links';
  return { label, clicks: period.clicks - (coverage?.linkClicks ?? period.clicks) };
}

/** Whether links that were not examined may have clicks, which the sums over links then lack. */
function lacksLinks({ period, coverage, caveats = [] }: Stats): boolean {
  if (coverage?.basis !== 'history') return caveats.includes('linksOmitted');
  return coverage.complete !== true && coverage.linkClicks !== period.clicks;
}

export function linkBreakdown(stats: Stats, canOpen: boolean): Breakdown {
  const { topLinks = [], period, coverage, caveats } = stats;
  const rows = topLinks.map(({ code, title, clicks }) => ({
    value: code,
    label: title ?? linkName(code),
    detail: title && linkName(code),
    href: canOpen ? linkPageHref(code) : undefined,
    clicks,
  }));
  const linkClicks = coverage?.linkClicks ?? period.clicks;
  const gained = linkClicks - period.clicks;
  const missing =
    gained < 0
      ? `Not all links could be examined, so links with up to ${clicksText(-gained)} may be missing.`
      : t('Not all links could be examined, so some may be missing.');
  const notes = [
    gained > 0 && `These links have ${clicksText(gained)} more than the total, from before they were transferred.`,
    caveats?.includes('topLinksIncomplete') && missing,
  ];
  const remainders = [{ label: t('Other links'), clicks: Math.max(0, linkClicks - sumOf(rows)) }, unlinked(stats)];
  const positive = remainders.filter(({ clicks }) => clicks > 0);
  return { title: t('Links'), filter: 'link', rows, remainders: positive, note: notes.filter(Boolean).join(' ') };
}

/** Filters of links replace each other, so only a row that would keep its number can be selected. */
export function tagBreakdown(stats: Stats, { link, tag }: Chosen): Breakdown {
  const { topTags = [], period, coverage } = stats;
  const isLowerBound = lacksLinks(stats);
  return {
    title: 'Tags',
    filter: 'tag',
    rows: topTags.map(({ name, clicks }) => ({
      value: link === undefined && (tag ?? name) === name ? name : undefined,
      label: name,
      clicks,
      isLowerBound,
    })),
    total: Math.max(period.clicks, coverage?.linkClicks ?? 0),
    note: isLowerBound
      ? 'Incomplete: not all links could be examined. The CSV of links has all of them.'
      : topTags.length === 0
        ? 'No clicked link has a tag.'
        : 'A link counts towards each of its tags, so tags do not add up to the total.',
  };
}

/** Returns none if no link has a UTM value. The statistics of one campaign have no breakdown by campaign. */
export function utmBreakdowns(stats: Stats, campaign: string | undefined): readonly Breakdown[] {
  const names = utmFilters.filter((name) => name !== 'utmCampaign' || campaign === undefined);
  const all = names.map((filter) => {
    const { title, labelOf } = filters[filter];
    const rows = (stats[`${filter}s`] ?? []).map(({ name, clicks }) => ({
      value: name === '(unknown)' ? undefined : name,
      label: labelOf(name),
      clicks,
      isLowerBound: lacksLinks(stats),
    }));
    const remainders = [{ ...unlinked(stats), label: t('Other links') }].filter(({ clicks }) => clicks > 0);
    return { title: t(title), filter, rows, remainders };
  });
  return all.some(({ rows }) => rows.some(({ value }) => value !== 'none')) ? all : [];
}

/** Returns a row for each URL. Rules with the same destination are counted together. */
export function destinationRows(
  { destinations }: Stats,
  uses: readonly Readonly<Record<'url' | 'name', string>>[],
): readonly RankedRow[] {
  return [...Map.groupBy(uses, ({ url }) => url)].map(([url, same]) => ({
    value: url,
    label: same.map(({ name }) => name).join('; '),
    destination: URL.canParse(url) ? url : undefined,
    clicks: destinations?.find(({ name }) => name === url)?.clicks ?? 0,
  }));
}

/**
 * Lists every current destination, also without clicks, and the former ones that had clicks. The variants of a test
 * share one row, because their clicks from before the test would suggest a winner.
 */
export function destinationBreakdown(stats: Stats, link: Api.Link): Breakdown {
  const { url, rules = [], urlTemplate } = link;
  const variants = variantsOf(link);
  const current = [
    ...rules.slice(0, firstVariantOf(rules)).map((rule, i) => ({ url: rule.url, name: `Rule ${i + 1}` })),
    { url, name: rules.length > 0 ? 'Default' : 'Current' },
    ...(urlTemplate === undefined ? [] : [{ url: urlTemplate, name: 'Template' }]),
  ];
  const former = stats.destinations
    ?.filter(({ name }) => name !== 'other' && !current.some((use) => use.url === name))
    .map(({ name }) => ({ url: name, name: 'Former' }));
  const uses = former === undefined ? [] : [...current, ...former];
  const untested = uses.filter((use) => !variants.some((variant) => variant.url === use.url));
  const unrecorded = stats.destinations?.find(({ name }) => name === 'other')?.clicks ?? 0;
  return {
    title: 'Destinations',
    filter: 'destination',
    rows: destinationRows(stats, untested),
    remainders: [
      { label: 'URLs of the A/B test', clicks: sumOf(destinationRows(stats, variants)) },
      { label: filters.destination.labelOf('other'), clicks: unrecorded },
    ],
  };
}
