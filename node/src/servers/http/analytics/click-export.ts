// SPDX-License-Identifier: Apache-2.0
// Renders an export of click statistics as one page of JSON, or as a file with all pages.
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { defined } from '@shortlink/common/assert.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import type { ClickService, ExportQuery } from '../../../services/analytics/clicks/clicks.ts';
import { exportText } from '../../../services/analytics/clicks/export/click-csv.ts';
import type { CombinationRow, LinkRow } from '../../../services/analytics/clicks/export/export-clicks.ts';
import { datesOf, filterTexts } from '../../../services/analytics/clicks/export/export-context.ts';
import type { ExportedLink } from '../../../services/analytics/clicks/export/export-links.ts';
import type { ClickOptions, LinkSelector } from '../../../services/analytics/clicks/query/link-selection.ts';
import { Matcher } from '../../../services/analytics/clicks/read/click-filter.ts';
import { periodOf } from '../../../services/analytics/clicks/read/click-period.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import { incompleteExport } from '../../../services/links/search/incomplete-export.ts';

interface ExportRequest {
  readonly clicks: ClickService;
  readonly shortUrls: ShortUrls;
  readonly rows: 'links' | 'combinations';
  readonly query: ExportQuery;
  /** Returns the options of a page that starts now. */
  readonly options: () => ClickOptions;
}

const contentTypes = { csv: 'text/csv; charset=utf-8', ndjson: 'application/x-ndjson' } as const;
const nameMaxLength = 200;

export async function exportPage({ clicks, shortUrls, rows: kind, query, options }: ExportRequest, cursor?: string) {
  if (kind === 'links') {
    const { rows, ...page } = await clicks.exportLinks(query, cursor, options());
    const dates = datesOf(periodOf(query, defined(query.to, 'the last day of an export').ms));
    const filters =
      filterTexts({ ...query, creatorId: query.creatorId ?? options().ifCreator }).join('; ') || undefined;
    // All-time clicks are not stored by their details, so they would contradict the filtered clicks beside them.
    const hasTotals = new Matcher(query).isEmpty;
    const links = rows.map((row) => ({
      ...linkRowJson(row, shortUrls),
      total: hasTotals ? row.allTime : undefined,
      ...dates,
      filters,
    }));
    return { links, ...page };
  }
  const { rows, ...page } = await clicks.exportCombinations(query, cursor, options());
  return { combinations: rows.map(combinationJson), ...page };
}

/** Resolves once the first page has been read, so that most errors become error responses. @throws ServiceError */
export async function exportPieces(
  request: ExportRequest,
  format: keyof typeof contentTypes,
  cursor: string | undefined,
): Promise<AsyncIterable<string>> {
  const { header, linesOf } = exportText(request.rows, format);
  const read = async (after: string | undefined) => {
    const json = await exportPage(request, after);
    // A file has no place for a caveat, and must not look complete if it is not.
    if (json.caveats.includes('linksOmitted')) throw incompleteExport('use format=json');
    return { text: linesOf('links' in json ? json.links : json.combinations), nextCursor: json.nextCursor };
  };
  let page = await read(cursor);
  async function* pieces(): AsyncGenerator<string> {
    yield header + page.text;
    while (page.nextCursor !== undefined) {
      page = await read(page.nextCursor);
      yield page.text;
    }
  }
  return pieces();
}

/** The file is named after the selection, with the current host of a renamed domain. */
export function downloadHeaders(
  prefix: string,
  selector: LinkSelector,
  format: keyof typeof contentTypes,
  primaryHosts: ShortUrls['primaryHosts'],
) {
  const { code, tag, tags = [], domain, creatorId, utmSource, utmMedium, utmCampaign } = selector;
  const hostOf = (name: string | undefined): string | undefined => name && (primaryHosts.get(name) ?? name);
  const link = code === undefined ? undefined : splitCode(code);
  const parts = [
    prefix,
    link?.path,
    hostOf(link?.domain),
    tag,
    ...tags,
    hostOf(domain),
    creatorId,
    utmSource,
    utmMedium,
    utmCampaign,
  ];
  const name = parts
    .filter((part) => part !== undefined)
    .join('-')
    .replaceAll(/[^\p{L}\p{M}\p{N}_.-]/gu, '-')
    .slice(0, nameMaxLength)
    .toWellFormed();
  const ascii = name.replaceAll(/\P{ASCII}/gu, '-');
  const exact = ascii === name ? '' : `; filename*=UTF-8''${encodeURIComponent(name)}.${format}`;
  return [
    ['content-type', contentTypes[format]],
    ['content-disposition', `attachment; filename="${ascii}.${format}"${exact}`],
  ] as const;
}

function linkRowJson({ link, clicks, scans, bots, previews, utm }: LinkRow, shortUrls: ShortUrls) {
  const { code, fields } = link;
  return {
    code,
    shortUrl: shortUrls.of(code),
    ...(fields && {
      title: fields.title,
      url: fields.url,
      tags: fields.tags ?? [],
      creatorId: fields.creatorId,
      externalId: fields.externalId,
      ...utm,
    }),
    deleted: isDeleted(link),
    clicks,
    scans,
    bots,
    previews,
  };
}

function combinationJson({ link, startMs, lengthMs, kind, isScan, omitted, count, ...details }: CombinationRow) {
  return {
    code: link.code,
    externalId: link.fields?.externalId,
    deleted: isDeleted(link),
    start: formatTimestamp(startMs),
    minutes: lengthMs / minuteMs,
    kind: kind === 'person' ? ('click' as const) : kind,
    ...Object.fromEntries(Object.entries(details).filter(([, value]) => value !== '')),
    scan: isScan,
    omitted,
    count,
  };
}

function isDeleted({ fields }: ExportedLink): boolean {
  return fields === undefined || fields.status === 'deleted';
}
