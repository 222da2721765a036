// SPDX-License-Identifier: Apache-2.0
// The search service, which finds links and counts tags for the APIs. A query goes to a local or remote index, which
// returns only references to matching links. The links are then read from their shards, so results reflect the current
// data even if the index is behind. whole-answers.ts completes the answers of an index that lacks links.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { defaultDomain, hostsOf, splitCode } from '@shortlink/common/links/domains.ts';
import { aliasUrl, isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { isLive, linkStatuses, liveStatuses } from '@shortlink/common/links/link-status.ts';
import type { LinkFilter, LinkMatcher, LinkSummary, SearchHit, SummaryFilter } from '../../../ports/search-index.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { checkHost, domainNotConfigured } from '../fields/link-domains.ts';
import { checkCreatorId } from '../fields/link-fields.ts';
import { tagFilter, urlFilter } from '../fields/link-filters.ts';
import { ownerFilter } from '../fields/owner-filter.ts';
import { responseBytes, pageMaxBytes } from '../response-size.ts';
import type { TrashPage, TrashQuery } from '../retention/trash.ts';
import type { IndexRequest, IndexResponse } from './index-messages.ts';
import type { IndexRouter } from './index-router.ts';
import type { ShardQuery } from './owner-batches.ts';
import type { OwnerScan, WithScans } from './owner-totals.ts';
import { fillTrashPage } from './owner-trash.ts';
import { PausedScans } from './paused-scans.ts';
import { linksPerRead, readLinks } from './read-links.ts';
import type { LinkSource, LinkState } from './read-links.ts';
import { decodeSearchCursor, encodeSearchCursor } from './search-cursor.ts';
import { withCodes } from './short-urls.ts';
import type { ShortUrlBases } from './short-urls.ts';
import { readCreatorPage, readTagPage } from './tag-pages.ts';
import type { CreatorPage, TagPage, TagQuery } from './tag-pages.ts';
import { wholePage, wholeTotals } from './whole-answers.ts';
import type { HitPage } from './whole-answers.ts';

export interface SearchFilter extends LinkFilter {
  /** If true, `domain` is not resolved as a host. The name of a removed domain can become a host of another one. */
  readonly isDomainName?: boolean | undefined;
}

export interface SearchQuery extends SearchFilter {
  /** If true, the links are sorted by their all-time clicks, and each link includes its click count. */
  readonly byClicks?: boolean | undefined;
  /** If true, links whose code is the text come first. */
  readonly byRelevance?: boolean | undefined;
  readonly byLastClick?: boolean | undefined;
  readonly oldestFirst?: boolean | undefined;
  /**
   * If true, the caller needs every match, but no order. The shards then supply what the index lacks, even if that takes
   * a scan of all links, in which many pages may be empty.
   */
  readonly anyOrder?: boolean | undefined;
  readonly includeTotal?: boolean | undefined;
  /** Matches that the caller already has. They count towards `limit`, but are neither read nor returned. */
  readonly knownCodes?: ReadonlySet<string> | undefined;
  /** If true, each link has a `cursor`, so that the caller can end a page after any of them. */
  readonly withCursors?: boolean | undefined;
  readonly limit: number;
  readonly cursor?: string | undefined;
}

export interface SearchOptions extends CallOptions {
  /** Set if the caller may see only the links of this creator. */
  readonly ifCreator?: string | undefined;
}

export type FoundLink = LinkState & Pick<SearchHit, 'clicks'> & { readonly cursor?: string | undefined };

export interface SearchPage extends Pick<IndexResponse, 'indexedLinks' | 'linksRead'> {
  readonly links: readonly FoundLink[];
  readonly nextCursor: string | undefined;
  /** The number of matches on all pages, up to `limits.searchMaxTotal`, if it was requested and could be counted. */
  readonly total?: number | undefined;
  /** False if the index is being built, is behind a shard, or has reached its size limit. */
  readonly complete: boolean;
  /** Set if the size limit is the cause. */
  readonly truncated?: boolean | undefined;
  /** The creation time of the newest live link that the size limit may have excluded. */
  readonly truncatedAtMs?: number | undefined;
}

export interface SearchSummary extends Pick<SummaryFilter, 'excludeBlocked'> {
  readonly summary: LinkSummary;
  /** The filter with the values that links store. */
  readonly filter: LinkFilter;
  readonly complete: boolean;
}

/** Failures are ServiceErrors. */
export interface SearchService {
  links(query: SearchQuery, options: SearchOptions): Promise<SearchPage>;
  summarize(
    query: SearchFilter & SummaryFilter & Pick<SearchQuery, 'byClicks'>,
    options: SearchOptions,
  ): Promise<SearchSummary>;
  /** Reads links of any status without the index. Omits those that are no longer kept, or hidden from the caller. */
  byCodes(codes: readonly string[], options: SearchOptions): Promise<ReadonlyMap<string, LinkState>>;
  /** Returns the codes that the index has for each filter, newest first. The caller must read and check the links. */
  codesOfEach(
    filters: readonly LinkFilter[],
    limit: number,
    options: CallOptions,
  ): Promise<readonly (readonly string[])[]>;
  /** Returns the aliases of these links that are live or have a fallback URL, regardless of their owners. */
  aliasesOf(codes: readonly string[], options: CallOptions): Promise<Pick<SearchPage, 'links' | 'complete'>>;
  /** Returns the likely corrections of each code, the best first. The caller must read and check the links. */
  similarCodes(codes: readonly string[], limit: number, options: CallOptions): Promise<readonly (readonly string[])[]>;
  /** Fills a short page of one owner's trash, if the index can. */
  fillTrashPage(page: TrashPage, query: TrashQuery, options: SearchOptions): Promise<TrashPage>;
  tags(query: TagQuery, options: SearchOptions): Promise<TagPage>;
  creators(query: Pick<SearchQuery, 'statuses' | 'limit' | 'cursor'>, options: SearchOptions): Promise<CreatorPage>;
}

export interface SearchDependencies extends ServiceDependencies, LinkSource {
  readonly matcherOf: (filter: LinkFilter & SummaryFilter) => LinkMatcher;
}

const noAnswer: IndexResponse = { hits: [], tags: [], complete: false };

/** `router` is undefined if search is disabled. */
export function newSearchService(
  dependencies: SearchDependencies,
  router: IndexRouter | undefined,
  bases: ShortUrlBases = { publicUrl: '', ownHosts: new Set() },
): SearchService {
  const queryIndex = async (request: IndexRequest, options: SearchOptions): Promise<IndexResponse> => {
    if (router === undefined)
      throw new ServiceError('searchDisabled', 'search is disabled on this node; set search.enabled to true');
    return router(confined(request, options), options);
  };
  const storedFilter = filterConverter(dependencies, queryIndex, bases);
  const scans = new PausedScans<OwnerScan>(dependencies.clock);
  const queryOf = (given: IndexRequest, options: SearchOptions): ShardQuery & WithScans => {
    const request = confined(given, options);
    return {
      source: dependencies,
      request,
      scans,
      matcher: dependencies.matcherOf({ ...request.filter, ...request.summarize }),
      queryIndex: async (one) => queryIndex(one, options),
      options: { consistency: 'linearizable', deadlineMs: options.deadlineMs },
    };
  };
  const totals = async (request: IndexRequest, options: SearchOptions) => wholeTotals(queryOf(request, options));
  const search: SearchService = {
    links: async ({ limit, cursor, includeTotal, knownCodes, withCursors, anyOrder = false, ...given }, options) => {
      const { byClicks, byLastClick, byRelevance, oldestFirst, ...fields } = given;
      const filter = await storedFilter(fields, options);
      const countUpTo = includeTotal === true ? limits.searchMaxTotal : undefined;
      const order = { byClicks, byLastClick, byRelevance, oldestFirst };
      const query = queryOf({ type: 'links', filter, ...order, countUpTo, limit }, options);
      const after = cursor === undefined ? {} : decodeSearchCursor(cursor, query.request, anyOrder);
      const { matches, next, ...page } = await wholePage(
        anyOrder && router === undefined ? { ...query, queryIndex: async () => noAnswer } : query,
        after,
        anyOrder,
      );
      const reading = { statuses: fields.statuses, knownCodes, withCursors };
      const { links, last } = await readHits(dependencies, matches, reading, options);
      const end = last === matches.at(-1) ? next : last?.next;
      return { ...page, links, nextCursor: end && encodeSearchCursor(end) };
    },
    summarize: async ({ anyTags, absentUtm, excludeBlocked, byClicks, ...fields }, options) => {
      const filter = await storedFilter(fields, options);
      const summarize = { anyTags, absentUtm, excludeBlocked };
      const { summary, complete } = await totals({ type: 'links', filter, summarize, byClicks, limit: 1 }, options);
      return { summary: summary ?? { links: 0, imported: 0 }, filter, excludeBlocked, complete };
    },
    byCodes: async (codes, { ifCreator, deadlineMs }) => {
      const links = await readLinks(dependencies, codes, { consistency: 'linearizable', deadlineMs });
      return new Map([...links].filter(([, { creatorId }]) => (ifCreator ?? creatorId) === creatorId));
    },
    codesOfEach: async (each, limit, { deadlineMs }) =>
      (await queryIndex({ type: 'links', filter: {}, each, limit }, { deadlineMs })).codes ?? [],
    aliasesOf: async (codes, { deadlineMs }) => findAliases(dependencies, queryIndex, codes, { deadlineMs }),
    similarCodes: async (similarTo, limit, { deadlineMs }) =>
      (await queryIndex({ type: 'links', filter: {}, similarTo, limit }, { deadlineMs })).codes ?? [],
    fillTrashPage: async (page, query, options) => fillTrashPage({ ...dependencies, search }, page, query, options),
    tags: async (query, options) => readTagPage(async (request) => totals(request, options), query),
    creators: async ({ statuses = liveStatuses, ...page }, options) =>
      readCreatorPage(async (request) => totals(request, options), { statuses, ...page }),
  };
  return search;
}

/** Limits a request to the links that the caller may see. */
function confined(request: IndexRequest, options: SearchOptions): IndexRequest {
  const creatorId = ownerFilter(request.filter.creatorId, options);
  if (creatorId) checkCreatorId(creatorId);
  return { ...request, filter: { ...request.filter, creatorId } };
}

async function findAliases(
  source: LinkSource,
  queryIndex: (request: IndexRequest, options: SearchOptions) => Promise<IndexResponse>,
  targets: readonly string[],
  options: CallOptions,
): Promise<Pick<SearchPage, 'links' | 'complete'>> {
  const limit = 100;
  const statuses = [...liveStatuses, 'expired'] as const;
  const each = targets
    .map(splitCode)
    .map(({ path, domain = defaultDomain }) => ({ url: aliasUrl(path), domain, statuses }));
  const request = { type: 'links', filter: {}, each, limit, isForAliases: true } as const;
  const { codes = [], complete } = await queryIndex(request, options);
  const found = codes.flat();
  const links = await readLinks(source, found.slice(0, limits.listMaxLinks), {
    ...options,
    consistency: 'linearizable',
  });
  const isCapped = found.length > limits.listMaxLinks || codes.some(({ length }) => length === limit);
  return { links: [...links.values()].filter(isAliasInUse), complete: complete && !isCapped };
}

/** The index may still list a link that has been deleted, or is no longer an alias. */
function isAliasInUse({ url, status, expiredUrl }: LinkState): boolean {
  return isAliasUrl(url) && (isLive(status) || (status === 'expired' && expiredUrl !== undefined));
}

/** Returns a function that converts a filter, as people type it, to the values that links store. */
function filterConverter(
  dependencies: ServiceDependencies,
  queryIndex: (request: IndexRequest, options: SearchOptions) => Promise<IndexResponse>,
  bases: ShortUrlBases,
): (filter: SearchFilter, options: SearchOptions) => Promise<LinkFilter> {
  /** Returns the name under which the index has the links of a host. */
  const domainFilter = async (given: string, options: SearchOptions): Promise<string> => {
    const host = checkHost(given, 'domain');
    const configured = dependencies.shards.map()?.domains?.find((one) => hostsOf(one).includes(host));
    if (configured !== undefined || host === defaultDomain) return configured?.name ?? host;
    // Links can outlast their domain.
    const filter = { domain: host, statuses: linkStatuses };
    const { hits, complete } = await queryIndex({ type: 'links', filter, limit: 1 }, options);
    if (hits.length > 0) return host;
    if (bases.ownHosts.has(host) || URL.parse(bases.publicUrl)?.hostname === host) return defaultDomain;
    if (complete) throw domainNotConfigured(host);
    return host;
  };
  return async ({ tags, isDomainName = false, ...fields }, options) => {
    const text = fields.text && withCodes(fields.text, bases, dependencies.shards.map()?.domains ?? []);
    const isStored = isDomainName || fields.domain === defaultDomain;
    const domain = isStored ? fields.domain : fields.domain && (await domainFilter(fields.domain, options));
    const url = fields.url && urlFilter(fields.url);
    return { ...fields, text, domain, url, tags: tags?.map(tagFilter) };
  };
}

/**
 * Reads the matching links from their shards until the page is full. A stale index therefore never exposes a link
 * of another status or creator.
 */
async function readHits(
  source: LinkSource,
  hits: HitPage['matches'],
  { statuses = liveStatuses, knownCodes, withCursors }: Pick<SearchQuery, 'statuses' | 'knownCodes' | 'withCursors'>,
  options: SearchOptions,
): Promise<{ readonly links: readonly FoundLink[]; readonly last: HitPage['matches'][number] | undefined }> {
  const links: FoundLink[] = [];
  const withRemoved = !statuses.every(isLive);
  let bytes = 0;
  for (let i = 0; i < hits.length; i += linksPerRead) {
    const { ifCreator, deadlineMs } = options;
    const batch = hits.slice(i, i + linksPerRead).filter(({ hit }) => knownCodes?.has(hit.code) !== true);
    const codes = batch.map(({ hit }) => hit.code);
    const current = await readLinks(source, codes, { consistency: 'linearizable', deadlineMs }, withRemoved);
    for (const match of batch) {
      const { hit } = match;
      const link = current.get(hit.code);
      if (link?.createRevision !== hit.createRevision || (ifCreator ?? link.creatorId) !== link.creatorId) continue;
      if (!statuses.includes(link.status)) continue;
      const found = hit.clicks === undefined ? link : { ...link, clicks: hit.clicks };
      links.push(withCursors === true ? { ...found, cursor: encodeSearchCursor(match.next) } : found);
      bytes += responseBytes(link);
      if (bytes >= pageMaxBytes) return { links, last: match };
    }
  }
  return { links, last: hits.at(-1) };
}
