// SPDX-License-Identifier: Apache-2.0
// Decides where the answer to a query comes from. The search index answers first. If it lacks links, the shards answer
// instead: through the creator index for one owner (owner-pages.ts and owner-totals.ts), and by a scan of all links for
// an export. Other queries across all owners keep the index's answer, which says that it is incomplete.
import { compareBytes, compareUtf8, keyAfter, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { SearchHit } from '../../../ports/search-index.ts';
import { boundedName } from '../../shared/bounded-name.ts';
import { currentMap, retryMoved } from '../../shared/find-shard.ts';
import { readLinkRange } from '../../shared/link-range.ts';
import { newestFirstLevel } from '../creator-places.ts';
import { hitOf, orderOf } from './hit-order.ts';
import type { IndexResponse } from './index-messages.ts';
import { matchesOf, removedOnly } from './owner-batches.ts';
import type { OwnerQuery, ShardQuery } from './owner-batches.ts';
import { firstPosition, readOwnerPage } from './owner-pages.ts';
import type { OwnerPosition } from './owner-pages.ts';
import { countOwnerLinks, ownerTotals } from './owner-totals.ts';
import type { WithScans } from './owner-totals.ts';
import { readRemoved, withStatus } from './read-links.ts';
import type { DecodedCursor, ScanPosition, SearchCursor } from './search-cursor.ts';

export interface HitPage extends Omit<IndexResponse, 'hits' | 'codes' | 'tags' | 'creators' | 'summary'> {
  /** Each has the cursor from which a list continues after it. */
  readonly matches: readonly { readonly hit: SearchHit; readonly next: SearchCursor }[];
  /** Undefined on the last page. */
  readonly next: SearchCursor | undefined;
}

/** An export of all links scans them if they fill this many pages. */
const scannedMinPages = 200;

/** Answers a request for a summary or for counts. @throws ServiceError */
export async function wholeTotals(query: ShardQuery & WithScans): Promise<IndexResponse> {
  const response = await query.queryIndex(query.request);
  const { creatorId } = query.request.filter;
  if (response.complete || !creatorId) return response;
  return ownerTotals({ ...query, creatorId }, response);
}

/** @throws ServiceError */
export async function wholePage(
  given: ShardQuery & WithScans,
  cursor: DecodedCursor,
  anyOrder: boolean,
): Promise<HitPage> {
  const { limit, filter, byClicks = false, byLastClick = false, oldestFirst = false } = given.request;
  const query = { ...given, request: { ...given.request, after: cursor.hit, limit: limit + 1 } };
  if (cursor.scan !== undefined) return scanPage(query, cursor.scan, limit);
  const owner = filter.creatorId ? { ...query, creatorId: filter.creatorId } : undefined;
  if (owner !== undefined && cursor.owner !== undefined)
    return withTotal(owner, await readOwnerPage(owner, cursor.owner, limit));

  if (anyOrder && cursor.hit === undefined && (await isMostOfLargeCluster(query, limit)))
    return scanPage(query, { afterCode: '' }, limit);
  const response = await query.queryIndex(query.request);
  if (anyOrder ? response.complete : response.truncated !== true) return pageOf(response, limit);
  if (owner === undefined)
    return anyOrder ? scanPage(query, { afterCode: '', floor: cursor.hit }, limit) : pageOf(response, limit);
  const canReadInOrder = anyOrder || oldestFirst || levelOf(currentMap(query.source.shards)) >= newestFirstLevel;
  if (byClicks || byLastClick || !canReadInOrder) return pageOf(await ownerTotals(owner, response), limit);
  return withTotal(owner, await firstOwnerPage(owner, response, limit, anyOrder), response.total);
}

/** A scan reads each block of a chunk once, whereas the order of the index needs another block for every link. */
async function isMostOfLargeCluster({ request, queryIndex }: ShardQuery, limit: number): Promise<boolean> {
  const { statuses = ['active'], ...others } = request.filter;
  const conditions = Object.values(others).flatMap((value) => value ?? []);
  if (!statuses.includes('active') || conditions.length > 0) return false;
  const countUpTo = Math.min(limits.searchMaxTotal, scannedMinPages * limit);
  const { total } = await queryIndex({ type: 'links', filter: request.filter, countUpTo, limit: 1 });
  return total === countUpTo;
}

function pageOf(response: IndexResponse, limit: number): HitPage {
  const { hits, total, complete, truncated, truncatedAtMs, indexedLinks, linksRead } = response;
  const matches = hits.slice(0, limit).map((hit) => ({ hit, next: hit }));
  return {
    matches,
    // The finished count will have another order.
    next: hits.length > limit && linksRead === undefined ? hits[limit - 1] : undefined,
    total,
    complete,
    truncated,
    truncatedAtMs,
    indexedLinks,
    linksRead,
  };
}

/** The index has exact codes, and every link that is newer than those it has evicted, so the page starts with these. */
async function firstOwnerPage(
  query: OwnerQuery,
  { hits, truncatedAtMs = Infinity }: IndexResponse,
  limit: number,
  anyOrder: boolean,
): Promise<HitPage> {
  const { position, isIndexCurrent } = await firstPosition(query, anyOrder);
  const hasNewest = isIndexCurrent && position.newestFirst;
  const certain = hits.filter((hit) => hit.isExact === true || (hasNewest && hit.createdAtMs > truncatedAtMs));
  const matches = certain.slice(0, limit).map((hit) => ({ hit, next: hit }));
  if (matches.length === limit) return { matches, next: matches.at(-1)?.hit, complete: true };
  const rest: OwnerPosition = { ...position, floor: certain.at(-1) ?? position.floor };
  const page = await readOwnerPage(query, rest, limit - matches.length);
  return { ...page, matches: [...matches, ...page.matches] };
}

/** The page is useful without its total, which is omitted until a request has finished the count. */
async function withTotal(query: OwnerQuery & WithScans, page: HitPage, indexed = 0): Promise<HitPage> {
  const { countUpTo } = query.request;
  if (countUpTo === undefined) return page;
  return { ...page, total: indexed >= countUpTo ? countUpTo : await countOwnerLinks(query, countUpTo) };
}

/** Examines the next links of all owners by code, so that the position stays valid when shards split or merge. */
async function scanPage(query: ShardQuery, position: ScanPosition, limit: number): Promise<HitPage> {
  const { source, request, options } = query;
  const after = boundedName(position.afterCode, limits.codeMaxBytes);
  const start = keyAfter(utf8(after));
  const order = orderOf(request);
  const { floor } = position;
  const { tags = [] } = request.filter;
  const sieve = tags.length === 0 ? undefined : ({ kind: 'tag', values: tags } as const);
  return retryMoved(async () => {
    const { shards } = currentMap(source.shards);
    for (const { id, end } of shards.filter((shard) => shard.end === undefined || compareBytes(shard.end, start) > 0)) {
      const range = await readLinkRange(source.shards, { shard: id, after, sieve }, options);
      const { statuses } = removedOnly(request.filter);
      const removed = range.removed.filter(({ reason }) => statuses.includes(reason)).map(({ code }) => code);
      const links = [
        ...(await withStatus(source, range.links, options)),
        ...(await readRemoved(source, removed, options)),
      ];
      const hits = (await matchesOf(query, links))
        .map(hitOf)
        .filter((hit) => floor === undefined || order(hit, floor) > 0)
        .sort((a, b) => compareUtf8(a.code, b.code));
      const matches = hits.slice(0, limit).map((hit) => ({ hit, next: { afterCode: hit.code, floor } }));
      const isLast = hits.length <= limit && range.next === undefined;
      const afterCode = hits.length > limit || isLast ? matches.at(-1)?.hit.code : range.next;
      if (isLast && end === undefined) return { matches, next: undefined, complete: true };
      if (afterCode !== undefined) return { matches, next: { afterCode, floor }, complete: true };
    }
    return { matches: [], next: undefined, complete: true };
  });
}
