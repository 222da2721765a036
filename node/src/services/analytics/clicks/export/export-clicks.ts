// SPDX-License-Identifier: Apache-2.0
// Exports click statistics in pages, either as one row per link or as the stored combinations.
import type { Caveat } from '@shortlink/common/analytics/click-caveats.ts';
import { defined } from '@shortlink/common/assert.ts';
import { importedClicks } from '@shortlink/common/links/link-origin.ts';
import { byUtmField, utmOf } from '../../../../ports/utm-values.ts';
import type { UtmValues } from '../../../../ports/utm-values.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { omitted, quarterMs } from '../../click-storage/combinations.ts';
import { spanOfDailySum } from '../daily/daily-sums.ts';
import type { Combination } from '../query/click-reader.ts';
import { destinationNames } from '../query/destination-names.ts';
import { invalidCursor } from '../query/link-selection.ts';
import type { SelectedLink } from '../query/link-selection.ts';
import type { PeriodCounts } from '../query/period-sums.ts';
import { selectsAssumed, utmShares } from '../query/target-shares.ts';
import type { LinkTargets } from '../query/target-shares.ts';
import { idOfTarget, idOfUrl, targetFilters, factsOf, utmOfTarget } from '../read/attribution.ts';
import type { ClickFilter } from '../read/click-filter.ts';
import type { Period } from '../read/click-period.ts';
import { continuedLink, exportedLinks } from './export-links.ts';
import type { ExportedLink, ExportedPage, LinksRequest } from './export-links.ts';

export interface ExportRequest extends LinksRequest {
  readonly filter: ClickFilter;
  readonly period: Period;
  readonly firstDay: number;
}

export interface ExportPage<Row> {
  readonly rows: readonly Row[];
  readonly nextCursor: string | undefined;
  readonly caveats: readonly Caveat[];
}

export interface LinkRow extends PeriodCounts {
  readonly link: ExportedLink;
  readonly allTime: number;
  /** Undefined if the link is no longer kept. */
  readonly utm: UtmValues | undefined;
}

/** An unknown or omitted detail is the empty string. `rule` and `destination` are URLs, if those are known. */
export interface CombinationRow extends Omit<Combination, 'series' | 'isScan' | 'target'>, Partial<UtmValues> {
  readonly destination: string;
  readonly link: ExportedLink;
  readonly lengthMs: number;
  readonly isScan: boolean | undefined;
  readonly omitted: readonly string[];
}

/** A page is attempted with fewer links until their statistics fit. */
const pageSizes = [500, 50, 5, 1];
const detailColumns = ['country', 'device', 'os', 'browser', 'app', 'referrer', 'rule'] as const;

export async function exportLinkRows(request: ExportRequest, cursor: string | undefined): Promise<ExportPage<LinkRow>> {
  const { reader, filter, period, firstDay, options } = request;
  for (let attempt = 0; ; attempt++) {
    const page = await exportedLinks(request, cursor, pageSizes[attempt] ?? 1);
    const series = page.links.map(linkSeries);
    const targets = targetFilters(request.selector, keptLinks(page.links));
    const query = { series, filter, targets, period, firstDay, includePrevious: false, mayBePartial: false };
    const { bySeries, stats } = await reader.sum(query, { deadlineMs: options.deadlineMs });
    if (bySeries.size < new Set(series).size) continue;
    const rows = page.links.flatMap((link) => {
      const counts = bySeries.get(linkSeries(link));
      if (counts === undefined) return [];
      const { clicks, bots, previews } = counts.allTime;
      // The series of a purged link is empty.
      if (link.fields === undefined && clicks + bots + previews === 0) return [];
      if (request.omitUnvisited === true && counts.clicks + counts.bots + counts.previews === 0) return [];
      const utm = link.fields && utmOfPeriod(link.fields, counts.targets);
      return [{ ...counts, link, utm, allTime: clicks + importedClicks(link.fields ?? {}) }];
    });
    const assumed = assumptions(request, page.links, (one) => bySeries.get(one)?.targets ?? []);
    return {
      rows,
      nextCursor: page.nextCursor,
      caveats: [...stats.caveats, ...assumed, ...omissions(page)],
    };
  }
}

/** A link with too many combinations takes several pages. The cursor then also has its identity and the next time. */
export async function exportCombinations(
  request: ExportRequest,
  cursor: string | undefined,
): Promise<ExportPage<CombinationRow>> {
  const { reader, filter, period, firstDay, options } = request;
  const within = cursor?.startsWith('~') === true ? parseCursor(cursor) : undefined;
  for (let attempt = 0; ; attempt++) {
    const page: ExportedPage =
      within === undefined
        ? await exportedLinks(request, cursor, pageSizes[attempt] ?? 1)
        : { links: [await continuedLink(request, within.link)], nextCursor: within.next, complete: true };
    const span = { fromMs: Math.max(period.fromMs, within?.fromMs ?? 0), toMs: period.toMs };
    const targets = targetFilters(request.selector, keptLinks(page.links));
    const query = { series: page.links.map(linkSeries), filter, targets, firstDay, ...span };
    const { combinations, nextMs, isFilterIncomplete } = await reader.combinations(query, {
      deadlineMs: options.deadlineMs,
    });
    if (nextMs !== undefined && page.links.length > 1) continue;
    const bySeries = Map.groupBy(combinations, ({ series }) => series);
    const assumed = assumptions(request, page.links, (one) =>
      (bySeries.get(one) ?? []).map(({ target, count }) => ({ name: target, clicks: count })),
    );
    const [{ code, createRevision } = {}] = page.links;
    return {
      rows: await rowsOf(request, page.links, combinations),
      nextCursor:
        nextMs === undefined ? page.nextCursor : `~${nextMs}~${page.nextCursor ?? ''}~${createRevision}~${code}`,
      caveats: [...(isFilterIncomplete ? (['filterIncomplete'] as const) : []), ...assumed, ...omissions(page)],
    };
  }
}

async function rowsOf(
  request: ExportRequest,
  links: readonly ExportedLink[],
  combinations: readonly Combination[],
): Promise<CombinationRow[]> {
  const seriesByRule = new Map(combinations.map(({ rule, series }) => [rule, series]));
  const names = await destinationNames(request, keptLinks(links), seriesByRule, request.options);
  const bySeries = new Map(links.map((link) => [linkSeries(link), link]));
  return combinations.map(({ series, target, ...stored }) => {
    const lacking = detailColumns.filter((name) => stored[name] === omitted);
    const link = defined(bySeries.get(series), 'the link of a series');
    const id = idOfTarget(target, link.fields === undefined ? omitted : idOfUrl(link.fields.url));
    const utm = link.fields && utmOfTarget(factsOf(link.fields), target);
    const row = {
      ...stored,
      rule: names.rule(stored.rule).name,
      destination: id === omitted ? '' : names.destination(id).name,
      ...(utm && byUtmField((field) => (utm[field] === 'none' ? '' : utm[field]))),
      ...Object.fromEntries(lacking.map((name) => [name, ''])),
      link,
    };
    // Only daily sums lack the device.
    return lacking.includes('device')
      ? { ...row, ...spanOfDailySum(row.kind, row.startMs), isScan: undefined, omitted: [...lacking, 'scan'] }
      : { ...row, lengthMs: quarterMs, omitted: lacking };
  });
}

function keptLinks(links: readonly ExportedLink[]): SelectedLink[] {
  return links.flatMap(({ fields }) => fields ?? []);
}

/** Lists the values that the clicks had, or else those of the link's URL. */
function utmOfPeriod(link: SelectedLink, targets: LinkTargets['targets']): UtmValues {
  const shares = utmShares([{ link: factsOf(link), targets }]);
  const current = utmOf(link.url);
  return byUtmField((field) => shares[field].map(({ name }) => name).join(',') || current[field]);
}

function assumptions(
  { selector }: ExportRequest,
  links: readonly ExportedLink[],
  targetsOf: (series: string) => LinkTargets['targets'],
): Caveat[] {
  const all = keptLinks(links).map((link) => ({ link: factsOf(link), targets: targetsOf(linkSeries(link)) }));
  return selectsAssumed(selector, all) ? ['destinationAssumed'] : [];
}

function parseCursor(cursor: string) {
  const [, fromMs, next, revision, code] = /^~(\d{1,15})~([^~]*)~(\d{1,15})~([^\0]{1,512})$/.exec(cursor) ?? [];
  if (code === undefined) throw invalidCursor();
  return { fromMs: Number(fromMs), next: next || undefined, link: { code, createRevision: Number(revision) } };
}

function omissions({ complete }: { readonly complete: boolean }): Caveat[] {
  return complete ? [] : ['linksOmitted'];
}
