// SPDX-License-Identifier: Apache-2.0
import { read } from '@shortlink/api/permissions.ts';
import type { clickOperations } from '@shortlink/api/resources/clicks.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import type { ClickService, ClickStats } from '../../../services/analytics/clicks/clicks.ts';
import { clickCsv } from '../../../services/analytics/clicks/export/click-csv.ts';
import { withStoredNames } from '../../../services/analytics/clicks/query/filter-values.ts';
import { coversAllClicks, isWholeCluster } from '../../../services/analytics/clicks/query/link-selection.ts';
import type { ClickOptions } from '../../../services/analytics/clicks/query/link-selection.ts';
import { isRelativePeriod, withCalendarDates } from '../../../services/analytics/clicks/read/calendar-period.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import { incompleteExport } from '../../../services/links/search/incomplete-export.ts';
import { hasScope, missingPermission } from '../../auth/authorization.ts';
import { JsonText, StreamedText } from '../request/handler.ts';
import type { Context, Handlers } from '../request/handler.ts';
import { setWarningHeader } from '../request/warning-header.ts';
import { downloadHeaders, exportPage, exportPieces } from './click-export.ts';

const warningsMax = 10;
/** Proxies limit the size of response headers. */
const warningMaxLength = 500;

export function clickHandlers(clicks: ClickService, shortUrls: ShortUrls): Handlers<typeof clickOperations> {
  return {
    getClicks: withQueryWarnings(async ({ format, omitSelection, excludeBlocked = false, ...given }, context) => {
      const currentLinks = excludeBlocked || given.currentLinks;
      const query = await withStoredNames({ ...withCalendarDates(given, clicks.nowMs()), currentLinks });
      const service = excludeBlocked ? clicks.within(({ block }) => block === undefined) : clicks;
      const stats = statsJson(await service.stats(query, optionsOf(context)));
      const isCsv =
        format === undefined ? /^text\/csv\b/i.test(context.message.headers.accept ?? '') : format === 'csv';
      if (!isCsv) return stats;
      if (stats.caveats.includes('linksOmitted')) throw incompleteExport('use format=json');
      warnIfHeld(context, stats.clicksHeld);
      for (const [name, value] of downloadHeaders('clicks', query, 'csv', shortUrls.primaryHosts))
        context.setHeader(name, value);
      return new JsonText(clickCsv(stats, omitSelection === true ? undefined : query));
    }),
    exportClicks: withQueryWarnings(async ({ rows, format, cursor: given, ...selection }, context) => {
      const { cursor, startMs, prefix: cursorPrefix } = exportStart(selection.period, given, clicks.nowMs());
      const stored = await withStoredNames(withCalendarDates(selection, startMs));
      const isOfOwner = coversAllClicks(stored) && !isWholeCluster(stored, optionsOf(context));
      const { currentLinks = isOfOwner || undefined } = stored;
      const query = clicks.withLastDay({ ...stored, currentLinks, interval: 'day' } as const);
      const options = () => ({ ...optionsOf(context), ...context.newDeadline() });
      const request = { clicks, shortUrls, rows, query, options };
      const clicksHeld = await clicks.whyHeld();
      if (format === 'json') {
        const page = await exportPage(request, cursor);
        return { ...page, nextCursor: page.nextCursor && cursorPrefix + page.nextCursor, clicksHeld };
      }
      const pieces = await exportPieces(request, format, cursor);
      warnIfHeld(context, clicksHeld);
      const prefix = rows === 'links' ? 'link-clicks' : 'click-combinations';
      for (const [name, value] of downloadHeaders(prefix, query, format, shortUrls.primaryHosts))
        context.setHeader(name, value);
      return new StreamedText(pieces);
    }),
    importClicks: async ({ body }, { options }) => {
      // Loaded on demand, because the parsers are large and this thread has no other use for them.
      const { importedVisits } = await import('./imported-visits.ts');
      const visits = body.visits.map(importedVisits);
      await clicks.import(body.code, visits, options);
      return { accepted: visits.length };
    },
  };
}

/** With a period such as yesterday, the cursor carries the time of the first page, so that midnight changes no dates. */
function exportStart(period: string | undefined, given: string | undefined, nowMs: number) {
  if (!isRelativePeriod(period)) return { cursor: given, startMs: nowMs, prefix: '' };
  const [, startMs = Math.floor(nowMs), cursor = given] = /^(\d{1,14})@(.+)$/s.exec(given ?? '') ?? [];
  return { cursor, startMs: Number(startMs), prefix: `${startMs}@` };
}

/** A file has no field for the cause, so it becomes the response's warning. */
function warnIfHeld({ options }: Context, cause: string | undefined): void {
  if (cause !== undefined) options.onWarning?.(`recent clicks are held in memory: ${cause}`);
}

function optionsOf({ options, principal }: Context): ClickOptions {
  const mayReadHistory =
    principal !== undefined &&
    (hasScope(principal, 'api') || missingPermission(principal, [read('links', 'all')]) === undefined);
  return { ...options, mayReadHistory };
}

function pointJson({ startMs, clicks }: ClickStats['period']['series'][number]) {
  return { start: formatTimestamp(startMs), clicks };
}

export function statsJson(stats: ClickStats) {
  const { allTime, period, previous, topLinks, topTags, utm, coverage, caveats, counting, partial } = stats;
  const { fromMs, toMs, series, countries, devices, browsers, referrers, interval, timeZone } = period;
  const counts = {
    clicks: period.clicks,
    bots: period.bots,
    previews: period.previews,
    scans: period.scans,
    fallbacks: period.fallbacks || undefined,
  };
  return {
    total: allTime.clicks,
    importedClicks: stats.imported || undefined,
    bots: allTime.bots,
    previews: allTime.previews,
    period: { from: formatTimestamp(fromMs), to: formatTimestamp(toMs), interval, timeZone, ...counts },
    previous: previous && {
      from: formatTimestamp(previous.fromMs),
      to: formatTimestamp(previous.toMs),
      clicks: previous.clicks,
      series: previous.series.map(pointJson),
    },
    series: series.map(pointJson),
    countries,
    devices,
    browsers,
    referrers,
    operatingSystems: period.operatingSystems,
    apps: period.apps,
    sources: period.sources,
    rules: period.rules,
    destinations: stats.destinations,
    assumedClicks: stats.assumedClicks || undefined,
    utmSources: utm?.utmSource,
    utmMediums: utm?.utmMedium,
    utmCampaigns: utm?.utmCampaign,
    omitted: period.omitted,
    topLinks: topLinks?.map(({ link: { code, title }, clicks }) => ({ code, title, clicks })),
    topTags,
    coverage,
    caveats,
    counting,
    partial,
    clicksHeld: stats.clicksHeld,
  };
}

/**
 * Adds the warnings of a query, such as that its link is an alias, to a JSON response. A file has no place for them, so
 * a header has the first.
 */
function withQueryWarnings<Input, Output extends object>(
  handle: (input: Input, context: Context) => Promise<Output>,
): (input: Input, context: Context) => Promise<Output> {
  return async (input, context) => {
    const warnings = new Set<string>();
    const onWarning = (message: string): void => {
      if (warnings.size < warningsMax) warnings.add(message.slice(0, warningMaxLength));
    };
    const output = await handle(input, { ...context, options: { ...context.options, onWarning } });
    const [first] = warnings;
    if (first === undefined) return output;
    if (!(output instanceof JsonText || output instanceof StreamedText)) return { ...output, warnings: [...warnings] };
    setWarningHeader(context, [first]);
    return output;
  };
}
