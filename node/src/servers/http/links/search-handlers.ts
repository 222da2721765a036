// SPDX-License-Identifier: Apache-2.0
// Implements link searches and tag counts. An empty parameter, which HTML forms send, is treated as absent.
import type { searchOperations } from '@shortlink/api/resources/search.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { listedStatuses } from '@shortlink/common/links/link-status.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import type { LinkFilter } from '../../../ports/search-index.ts';
import type { AttentionService } from '../../../services/analytics/attention/attention.ts';
import type { UnusedPage } from '../../../services/analytics/attention/unused-links.ts';
import type { ClickService } from '../../../services/analytics/clicks/clicks.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import type { LinksService } from '../../../services/links/links.ts';
import type { FoundLink, SearchService } from '../../../services/links/search/search.ts';
import type { Handlers } from '../request/handler.ts';
import { linkJson } from './link-json.ts';

interface Services {
  readonly search: SearchService;
  readonly clicks: ClickService;
  readonly links: LinksService;
  readonly attention: AttentionService;
}

export function searchHandlers(
  { search, clicks, links, attention }: Services,
  shortUrls: ShortUrls,
): Handlers<typeof searchOperations> {
  return {
    searchLinks: async (input, { options }) => {
      const { url, disabled, sort, unusedSince, includeClicks, includeLastClick, includeTotal, limit, cursor } = input;
      const filter = { ...listedOf(input), url: unlessEmpty(url), disabled };
      const order = {
        byClicks: sort === 'clicks',
        byLastClick: sort === 'lastClick',
        byRelevance: sort === 'relevance',
        oldestFirst: sort === 'oldest',
      };
      const { omitNew } = input;
      if (omitNew === true && unusedSince === undefined)
        throw new ServiceError('invalid', 'omitNew requires unusedSince', { field: 'omitNew' });
      const query = { ...filter, ...order, includeTotal, limit, cursor: unlessEmpty(cursor) };
      const { truncatedAtMs, ...page }: UnusedPage = await (unusedSince === undefined
        ? search.links(query, options)
        : attention.unusedLinks({ ...query, omitNew }, unusedSince.ms, options));
      const needsLastClicks = includeLastClick === true || order.byLastClick || unusedSince !== undefined;
      const needsTotals = includeClicks && !order.byClicks;
      const [totals, summaries, targets] = await Promise.all([
        needsTotals && !needsLastClicks ? clicks.totals(page.links, options) : [],
        needsLastClicks ? attention.clickSummaries(page.links, options) : [],
        links.targetStatuses(page.links, options),
      ]);
      return {
        ...page,
        unusedSince: optionalTimestamp(unusedSince?.ms),
        omitNew,
        truncatedAt: optionalTimestamp(truncatedAtMs),
        links: page.links.map((link, i) => ({
          ...foundJson(link, shortUrls),
          clicks: needsTotals ? (totals[i] ?? summaries[i]?.clicks) : link.clicks,
          unusedWarning: link.unusedWarning,
          targetStatus: targets.get(link.code),
          lastClickAt: optionalTimestamp(summaries[i]?.lastClickMs),
        })),
      };
    },
    listCreators: async ({ cursor, limit, ...given }, { options }) =>
      search.creators({ statuses: listedOf(given).statuses, cursor, limit }, options),
    listTags: async ({ sort, cursor, limit, ...given }, { options }) => {
      const { creatorId, statuses } = listedOf(given);
      return search.tags({ creatorId, statuses, byClicks: sort === 'clicks', cursor, limit }, options);
    },
  };
}

interface FilterParameters {
  readonly q?: string | undefined;
  readonly tag?: readonly string[] | undefined;
  readonly creatorId?: string | undefined;
  readonly domain?: string | undefined;
  readonly status?: readonly LinkStatus[] | undefined;
}

export function filterOf({ q, tag = [], creatorId, domain, status = [] }: FilterParameters): LinkFilter {
  const tags = tag.filter((one) => one.trim() !== '');
  return {
    text: unlessEmpty(q),
    tags: tags.length === 0 ? undefined : tags,
    creatorId: unlessEmpty(creatorId),
    domain: unlessEmpty(domain),
    statuses: status.length === 0 ? undefined : status,
  };
}

function listedOf(parameters: FilterParameters): LinkFilter {
  const filter = filterOf(parameters);
  return { ...filter, statuses: filter.statuses ?? listedStatuses };
}

export function optionalTimestamp(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : formatTimestamp(ms);
}

export function foundJson(link: FoundLink, shortUrls: ShortUrls) {
  const { status, usedVisits, removedAtMs, removedBy, statusUntilMs } = link;
  const json = { ...linkJson(link, shortUrls), status, usedVisits };
  if (removedAtMs === undefined) return json.banned === true ? { ...json, status: 'blocked' as const } : json;
  const keptUntil = optionalTimestamp(statusUntilMs);
  return { ...json, removedAt: formatTimestamp(removedAtMs), removedBy, keptUntil };
}

function unlessEmpty(text: string | undefined): string | undefined {
  return text === '' ? undefined : text;
}
