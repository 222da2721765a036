// SPDX-License-Identifier: Apache-2.0
// Operations on click statistics.
import { z } from 'zod';
import { dayOrTime } from '../day-or-time.ts';
import { operation } from '../operation.ts';
import { read } from '../permissions.ts';
import { boundedArray, cursor, filterWarnings, natural, positive, timestamp, timestampMs } from '../schemas.ts';
import { caveats, clickStats, interval } from './click-stats.ts';

const importMaxEntries = 1000;

const importedVisits = z
  .strictObject({
    code: z.string().optional().describe('The link that was visited, if it is not that of the request.'),
    at: dayOrTime.describe('A date or an RFC 3339 timestamp.'),
    count: positive.max(1e9).default(1),
    userAgent: z.string().max(8192).default(''),
    referrer: z.string().max(8192).default('').describe('The URL of the referring page.'),
    scan: z.boolean().optional().describe('Whether the visitor scanned a QR code.'),
    rule: z.string().trim().min(1).max(8192).optional().describe('The destination of the rule that matched.'),
    country: z
      .string()
      .regex(/^[A-Za-z]{2}$/, 'must be a two-letter ISO 3166-1 code, such as DE')
      .optional(),
  })
  .meta({ id: 'ImportedVisits' });
export type ImportedEntry = z.output<typeof importedVisits>;

const name = z.string().trim().min(1).max(256);
const utm = (parameter: string) =>
  name.optional().describe(`Only visits whose destination had this ${parameter}, in any case, or none.`);
const filter = (value: z.ZodType<string, string>, description: string) =>
  boundedArray(value, 50).optional().describe(`${description} May be repeated.`);
const oneOf = (names: readonly string[]) =>
  name.refine((text) => names.includes(text.toLowerCase()), `must be one of ${names.join(', ')}`);

/** The links, visits and days that statistics and exports cover. */
export const selection = {
  code: z.string().optional().describe('The code of a link.'),
  creatorId: z.string().optional().describe('Only links of this creator, such as team:NAME.'),
  tag: z.string().trim().min(1).max(256).optional().describe('Only links that have this tag now.'),
  domain: z
    .string()
    .trim()
    .toLowerCase()
    .min(1)
    .max(256)
    .optional()
    .describe('Only links on this domain. default names the default domain.'),
  timeZone: z.string().trim().max(64).default('UTC').describe('An IANA time zone, such as Europe/Berlin.'),
  from: dayOrTime.optional().describe('First day, as YYYY-MM-DD. Defaults to a period of 30 days, or 2 by hour.'),
  to: dayOrTime
    .optional()
    .describe('Last day, inclusive, as YYYY-MM-DD. Defaults to today. A timestamp of midnight ends the day before.'),
  period: z
    .string()
    .trim()
    .max(64)
    .optional()
    .describe(
      'Instead of from and to: yesterday, last-week, or a year, quarter, month or ISO week, such as 2026, 2026-Q1, 2026-03 or 2026-W09.',
    ),
  codes: boundedArray(z.string(), 100).optional().describe('Only the links with these codes. May be repeated.'),
  tags: boundedArray(name, 20).optional().describe('Only links that have one of these tags now. May be repeated.'),
  currentLinks: z
    .boolean()
    .optional()
    .describe(
      'Only the links that the creator or the cluster has now. With false, they keep the clicks of deleted and transferred links. Defaults to true for a creator.',
    ),
  utmSource: utm('utm_source'),
  utmMedium: utm('utm_medium'),
  utmCampaign: utm('utm_campaign'),
  country: filter(
    name.regex(/^(?:[A-Za-z]{2}|[Uu]nknown)$/, 'must be a two-letter ISO 3166-1 code, such as DE, or unknown'),
    'Only visits from this country.',
  ),
  device: filter(oneOf(['desktop', 'mobile', 'tablet', 'tv', 'unknown']), 'Only visits from this kind of device.'),
  os: filter(
    oneOf(['ios', 'android', 'windows', 'macos', 'linux', 'unknown']),
    'Only visits from this operating system.',
  ),
  browser: filter(name, 'Only visits with this browser.'),
  referrer: filter(
    name.regex(/^[^/]*$/, 'must be a host or a source such as Facebook, not a URL'),
    'Only visits from this referrer host or source, or direct.',
  ),
  source: filter(
    name,
    'Only visits that this entry of sources counts. Unlike a referrer, direct excludes in-app browsers.',
  ),
  rule: filter(
    z.string().trim().min(1).max(8192),
    'Only visits that matched the rule with this destination or ID, or none.',
  ),
  destination: filter(
    z
      .string()
      .trim()
      .max(8192)
      .regex(
        /^(?:[A-Za-z][A-Za-z\d+.-]*:|destination-[\da-f]{8}$)/,
        'must be a URL with its scheme, or an ID from destinations',
      ),
    'Only visits that were sent to this URL or ID from destinations. It implies currentLinks.',
  ),
  scan: z.boolean().optional().describe('Only visits that came, or did not come, from a QR code.'),
};

export const statsParameters = {
  interval: interval.default('day').describe('The period may have up to 1,100 days, or 92 by hour.'),
  includePrevious: z.boolean().default(false).describe('Also return the clicks of the previous period.'),
  previousBy: z
    .enum(['days', 'week', 'month', 'quarter', 'year'])
    .optional()
    .describe(
      'The previous period is as many days immediately before, the same weekdays one week earlier, or the same dates one month, quarter or year earlier. A period that is a calendar month, quarter or year defaults to that unit, and any other to days. Whole months that have ended are compared with whole months.',
    ),
  top: positive.max(100).optional().describe('Also return this many of the most clicked links of the period.'),
};

type Selection = Partial<z.output<z.ZodObject<typeof selection>>>;

/** A query that lists links uses the search index, and needs the same permission as a search. */
function permissionsOf({ code, codes = [], creatorId }: Selection, listsLinks: boolean) {
  const named = code === undefined ? codes : [code];
  if (named.length > 0) return named.map((one) => read('code', one));
  return [
    ...(creatorId === undefined || listsLinks ? [read('links', 'all')] : []),
    ...(creatorId === undefined ? [] : [read('creatorId', creatorId)]),
  ];
}

const deleted = z.boolean().describe('The link was deleted, or has expired and is no longer kept.');
const utmOfPeriod = z
  .string()
  .optional()
  .describe(
    "The values that the period's clicks had, separated by commas. Without clicks, the value of the current URL.",
  );
const linkClicks = z
  .object({
    code: z.string(),
    shortUrl: z.string().optional().describe('Absent if the node does not know its public URL; see links.publicUrl.'),
    title: z.string().optional(),
    url: z.string().optional().describe('Absent, like the other fields of the link, if it is no longer kept.'),
    tags: z.array(z.string()).optional(),
    creatorId: z.string().optional(),
    externalId: z.string().optional(),
    utmSource: utmOfPeriod,
    utmMedium: utmOfPeriod,
    utmCampaign: utmOfPeriod,
    deleted,
    clicks: natural,
    scans: natural,
    bots: natural,
    previews: natural,
    total: natural.optional().describe('All-time clicks. Absent under a filter of visits, such as country.'),
    from: z.string().optional().describe('The first day of the period.'),
    to: z.string().optional().describe('The last day of the period.'),
    timeZone: z.string().optional(),
    filters: z.string().optional().describe('The selectors and filters, such as `tag=spring; country=DE`.'),
  })
  .meta({ id: 'LinkClicks' });

const detail = z.string().optional();
const clickCombination = z
  .object({
    code: z.string(),
    externalId: z.string().optional(),
    deleted,
    start: timestamp,
    minutes: positive.describe(
      'The length of the interval: 15. In an upgraded cluster, older clicks can have 60, and other visits 1440.',
    ),
    kind: z.enum(['click', 'bot', 'preview', 'fallback']),
    country: detail,
    device: detail,
    os: detail,
    browser: detail,
    app: detail,
    referrer: detail,
    scan: z.boolean().optional(),
    rule: detail,
    destination: detail,
    utmSource: detail,
    utmMedium: detail,
    utmCampaign: detail,
    omitted: z.array(z.string()).describe('The details that were not stored.'),
    count: positive,
  })
  .meta({ id: 'ClickCombination' });

export const clickOperations = {
  getClicks: operation({
    method: 'GET',
    path: '/api/v1/clicks',
    tag: 'links',
    summary: 'Get click statistics',
    description:
      'Returns the statistics of one link, or of the links that the caller may read and that match every selector. Filters narrow all figures of the period to the same visits. The period consists of whole days in timeZone.',
    parameters: {
      ...selection,
      ...statsParameters,
      testStart: timestampMs
        .optional()
        .describe(
          'With code, only visits since the link’s A/B test started at this time. Visits are stored by quarter hour, so in a partial one, those count that arrived while the link had rules.',
        ),
      includeImported: z
        .boolean()
        .optional()
        .describe(
          'Defaults to true. With false, the total of all links, or of a creator with currentLinks=false, lacks imported click totals, and needs no search index.',
        ),
      excludeBlocked: z
        .boolean()
        .optional()
        .describe('Leave out blocked links, as a shared report does. Implies currentLinks.'),
      omitSelection: z
        .boolean()
        .optional()
        .describe('In CSV, leave out the rows that state the period and the filters.'),
      format: z
        .enum(['json', 'csv'])
        .optional()
        .describe('Defaults to csv if the Accept header starts with text/csv. The typed client supports only json.'),
    },
    response: {
      status: 200,
      description: 'The statistics.',
      schema: clickStats,
      csv: 'The same statistics, in the columns dimension, name and count.',
    },
    errors: ['notFound', 'gone', 'preconditionFailed', 'searchDisabled'],
    access: 'api',
    permissions: (query) => {
      const { tag, tags, domain, top, utmSource, utmMedium, utmCampaign, currentLinks, destination } = query;
      const isSearch =
        (tag ?? tags ?? domain ?? top ?? utmSource ?? utmMedium ?? utmCampaign ?? destination) !== undefined;
      return permissionsOf(
        query,
        isSearch || [currentLinks, query.excludeBlocked, query.includeImported].includes(true),
      );
    },
  }),
  exportClicks: operation({
    method: 'GET',
    path: '/api/v1/clicks:export',
    tag: 'links',
    summary: 'Export click statistics',
    description:
      'Returns the statistics of every selected link, without a limit on their number. With currentLinks=false, the export of a creator includes its links in the trash. Without currentLinks, that of the cluster includes all deleted links that were not purged. The period may have up to 1,100 days. Pass the same parameters, including from and to, for every page.',
    parameters: {
      ...selection,
      rows: z
        .enum(['links', 'combinations'])
        .default('links')
        .describe('One row per link, or one per link, quarter hour and combination.'),
      omitUnvisited: z
        .boolean()
        .optional()
        .describe(
          'Leave out the links without a matching visit in the period. The export of a creator or of the cluster then takes time only for links that have ever been visited, as with rows=combinations.',
        ),
      format: z
        .enum(['json', 'csv', 'ndjson'])
        .default('json')
        .describe(
          'csv and ndjson return all rows in one response, without caveats. If links would be missing, the request fails, or its response is cut short by closing the connection. The typed client supports only json.',
        ),
      cursor,
    },
    response: {
      status: 200,
      description: 'A page of the requested rows. A page before the last may be empty.',
      schema: z
        .object({
          links: z.array(linkClicks).optional(),
          combinations: z.array(clickCombination).optional(),
          caveats,
          nextCursor: z.string().optional(),
          warnings: filterWarnings,
          clicksHeld: z.string().optional().describe('Why a node holds recent clicks in memory. The rows lack them.'),
        })
        .meta({ id: 'ClickExportPage' }),
      csv: 'All rows, with their field names in the first line.',
      ndjson: 'All rows, as one object per line.',
    },
    errors: ['notFound', 'gone', 'preconditionFailed', 'searchDisabled'],
    access: 'api',
    permissions: (query) => permissionsOf(query, true),
  }),
  importClicks: operation({
    method: 'POST',
    path: '/api/v1/clicks:import',
    tag: 'links',
    summary: 'Add past visits to links',
    description:
      'Visits are classified like live ones, and count towards their rule or the current URL of the link, which may have expired. Clicks from before the last change of a link replace their part of its imported total. A retry with the same idempotency key does not count them again.',
    headers: ['idempotencyKey'],
    body: z
      .strictObject({
        code: z.string().optional().describe('The link of the visits that name none.'),
        visits: boundedArray(importedVisits, importMaxEntries),
      })
      .meta({ id: 'ClickImport' }),
    response: {
      status: 200,
      description: 'The visits are committed.',
      schema: z
        .object({
          accepted: natural.describe('The number of entries.'),
        })
        .meta({ id: 'ClickImportResult' }),
    },
    errors: ['notFound', 'gone', 'linkBlocked', 'preconditionFailed'],
    access: 'admin',
  }),
};
