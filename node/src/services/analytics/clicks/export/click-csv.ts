// SPDX-License-Identifier: Apache-2.0
// Renders click statistics as CSV (RFC 4180), for the HTTP API and the CLI.
import { csvCell } from '@shortlink/common/text/csv-cell.ts';
import type { KindCounts } from '../../click-storage/click-series.ts';
import { LocalDays } from '../read/local-days.ts';
import { sumOf } from '../read/shares.ts';
import type { Share } from '../read/shares.ts';
import { datesOf, filterTexts } from './export-context.ts';
import type { Filters } from './export-context.ts';

/** The dimension of each breakdown, by its field in the API. */
const breakdownNames = {
  countries: 'country',
  devices: 'device',
  browsers: 'browser',
  referrers: 'referrer',
  operatingSystems: 'os',
  apps: 'app',
  sources: 'source',
  rules: 'rule',
  destinations: 'destination',
  utmSources: 'utmSource',
  utmMediums: 'utmMedium',
  utmCampaigns: 'utmCampaign',
  omitted: 'omitted',
} as const;

type Breakdowns = Readonly<Partial<Record<keyof typeof breakdownNames, readonly Share[] | undefined>>>;

export function breakdownsOf(stats: Breakdowns): (readonly [dimension: string, shares: readonly Share[]])[] {
  return Object.entries(breakdownNames).map(([field, name]) => [name, stats[field as keyof Breakdowns] ?? []]);
}

type Bounds = Readonly<Record<'from' | 'to', string>>;

interface CsvCoverage {
  readonly linkClicks?: number | undefined;
  readonly deleted?: { readonly clicks?: number | undefined } | undefined;
  readonly overLimit?: { readonly links: number } | undefined;
}

/** The part of the API's JSON response that the CSV contains. */
export interface CsvStats extends Breakdowns, Omit<KindCounts, 'clicks'> {
  readonly total: number;
  readonly period: KindCounts &
    Bounds & {
      readonly interval: string;
      readonly timeZone?: string;
      readonly scans?: number;
      readonly fallbacks?: number | undefined;
    };
  readonly previous?: (Bounds & { readonly clicks: number }) | undefined;
  readonly topLinks?: readonly { readonly code: string; readonly clicks: number }[] | undefined;
  readonly caveats?: readonly string[];
  readonly coverage?: CsvCoverage | undefined;
  readonly series: readonly { readonly start: string; readonly clicks: number }[];
}

/** With `filters`, the file has `selection` rows. Their count is 0, because programs read that column as a number. */
export function clickCsv(
  { total, bots, previews, period, series, ...breakdowns }: CsvStats,
  filters?: Filters,
): string {
  const { previous, topLinks = [], caveats = [], coverage } = breakdowns;
  const { timeZone = 'UTC', scans = 0, fallbacks } = period;
  const rows = ['dimension,name,count'];
  const add = (dimension: string, shares: readonly Share[]): void => {
    for (const { name, clicks } of shares) rows.push(`${dimension},${csvCell(name)},${clicks}`);
  };
  add('total', kinds({ clicks: total, bots, previews }));
  add('period', kinds(period));
  if (scans > 0) add('period', [{ name: 'scans', clicks: scans }]);
  if (fallbacks) add('period', [{ name: 'fallbacks', clicks: fallbacks }]);
  if (previous !== undefined) add('previous', [{ name: 'clicks', clicks: previous.clicks }]);
  const local = new LocalDays(timeZone);
  const nameOf = (start: string): string =>
    period.interval === 'day' ? local.format(Date.parse(start)).slice(0, 10) : local.format(Date.parse(start));
  add(
    period.interval,
    series.map(({ start, clicks }) => ({ name: nameOf(start), clicks })),
  );
  for (const [dimension, shares] of breakdownsOf(breakdowns)) add(dimension, shares);
  add(
    'link',
    topLinks.map(({ code, clicks }) => ({ name: code, clicks })),
  );
  const listed = topLinks.length === 0 ? undefined : sumOf(topLinks);
  const excluded = {
    clicksOfOtherLinks: listed && (coverage?.linkClicks ?? listed) - listed,
    clicksOfDeletedLinks: coverage?.deleted?.clicks,
    linksOverLimit: coverage?.overLimit?.links,
  };
  for (const [name, count] of Object.entries(excluded)) if (count) rows.push(`unlisted,${name},${count}`);
  const bounds = {
    ...datesOf({ fromMs: Date.parse(period.from), toMs: Date.parse(period.to), timeZone }),
    ...(previous && {
      previousFrom: local.format(Date.parse(previous.from)),
      previousUntil: local.format(Date.parse(previous.to)),
    }),
  };
  const selection = filters && [...Object.entries(bounds).map((entry) => entry.join('=')), ...filterTexts(filters)];
  for (const text of selection ?? []) rows.push(`selection,${csvCell(text)},0`);
  for (const caveat of caveats) rows.push(`caveat,${caveat},`);
  return `${rows.join('\r\n')}\r\n`;
}

const exportColumns = {
  links:
    'code,shortUrl,title,url,tags,creatorId,utmSource,utmMedium,utmCampaign,deleted,clicks,scans,bots,previews,total,from,to,timeZone,filters,externalId',
  combinations:
    'code,deleted,start,minutes,kind,country,device,os,browser,app,referrer,scan,rule,omitted,count,destination,utmSource,utmMedium,utmCampaign,externalId',
} as const;

type ExportedRow = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

/** Returns the text that precedes the rows of an export, and a function that renders a page of them. */
export function exportText(rows: keyof typeof exportColumns, format: 'csv' | 'ndjson') {
  const columns = exportColumns[rows].split(',');
  const lineOf = (row: ExportedRow): string =>
    format === 'csv' ? columns.map((name) => csvCell(String(row[name] ?? ''))).join(',') : JSON.stringify(row);
  return {
    header: format === 'csv' ? `${exportColumns[rows]}\n` : '',
    linesOf: (page: readonly object[]): string => page.map((row) => `${lineOf({ ...row })}\n`).join(''),
  };
}

function kinds(counts: KindCounts): readonly Share[] {
  return (['clicks', 'bots', 'previews'] as const).map((name) => ({ name, clicks: counts[name] }));
}
