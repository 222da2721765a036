// SPDX-License-Identifier: Apache-2.0
// Reads the links of one owner that match a filter from the shards, in batches: first the live ones through the creator
// index, and then, if requested, the removed ones through the trash.
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { isLive, liveStatuses } from '@shortlink/common/links/link-status.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import { getUint64 } from '../../../core/statemachine/rows/keys.ts';
import type { LinkFilter, LinkMatcher, SearchHit } from '../../../ports/search-index.ts';
import type { ReadOptions } from '../../../ports/shards.ts';
import { withFormerUrls } from '../../analytics/click-storage/former-urls.ts';
import { fromBase64Url } from '../../shared/base64url.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { listAcrossShards } from '../link-pages.ts';
import { pageMaxBytes } from '../response-size.ts';
import { listTrash } from '../retention/trash.ts';
import { byAge } from './hit-order.ts';
import type { IndexRequest, IndexResponse } from './index-messages.ts';
import { keptLink, withStatus } from './read-links.ts';
import type { LinkSource, LinkState } from './read-links.ts';

/** A query that the search index cannot answer. */
export interface ShardQuery {
  readonly source: ServiceDependencies & LinkSource;
  readonly request: IndexRequest;
  readonly matcher: LinkMatcher;
  readonly queryIndex: (request: IndexRequest) => Promise<IndexResponse>;
  readonly options: ReadOptions;
}

export interface OwnerQuery extends ShardQuery {
  readonly creatorId: string;
}

/**
 * The position of a link in the order in which it is read. The time is that at which it was stored, even if it was
 * imported with another date. In the trash, it is the time of the removal.
 */
export interface Place extends Pick<SearchHit, 'createdAtMs' | 'createRevision' | 'code'> {
  readonly inTrash?: boolean | undefined;
}

export interface Route {
  readonly newestFirst: boolean;
  readonly withTrash: boolean;
}

export interface Batch {
  readonly matches: readonly { readonly link: LinkState; readonly place: Place }[];
  /** The last position that was read, if it is known. */
  readonly reached: Place | undefined;
  /** Where the next batch starts. Undefined after the last one. */
  readonly next: string | undefined;
}

const trashPrefix = 'trash.';
const timeBytes = 8;

export function placeOrder({ newestFirst }: Route): (a: Place, b: Place) => number {
  return (a, b) =>
    Number(a.inTrash === true) - Number(b.inTrash === true) ||
    (newestFirst || a.inTrash === true ? byAge(b, a) : byAge(a, b));
}

/** The first batch is `from` the empty string. @throws ServiceError */
export async function readBatch(query: OwnerQuery, route: Route, from: string, limit: number): Promise<Batch> {
  if (from.startsWith(trashPrefix)) return readTrash(query, from.slice(trashPrefix.length), limit);
  const { source, creatorId, request, options } = query;
  const afterLive = route.withTrash ? trashPrefix : undefined;
  if (!(request.filter.statuses ?? liveStatuses).some(isLive))
    return { matches: [], reached: undefined, next: afterLive };
  const list = { creatorId, limit, cursor: from || undefined, newestFirst: route.newestFirst, maxBytes: pageMaxBytes };
  const { links, cursor } = await listAcrossShards(source, list, options);
  const matches = await matchesOf(query, await withStatus(source, links, options));
  const last = links.at(-1);
  return {
    matches: matches.map((link) => ({ link, place: placeOf(link) })),
    reached: last && placeOf(last),
    next: cursor ?? afterLive,
  };
}

/** @throws ServiceError */
export async function matchesOf(
  { source, request, matcher, options }: ShardQuery,
  links: readonly LinkState[],
): Promise<readonly LinkState[]> {
  const hasUtm = [...(request.filter.utm ?? []), ...(request.summarize?.absentUtm ?? [])].length > 0;
  return (hasUtm ? await withFormerUrls(source.shards, links, options) : links).filter(matcher.matches);
}

export function placeOf({ createdAtMs, createRevision, code }: Place): Place {
  return { createdAtMs, createRevision, code };
}

export function removedOnly(filter: LinkFilter): LinkFilter & { readonly statuses: readonly LinkStatus[] } {
  return { ...filter, statuses: filter.statuses?.filter((status) => !isLive(status)) ?? [] };
}

async function readTrash(query: OwnerQuery, from: string, limit: number): Promise<Batch> {
  const { source, creatorId, options } = query;
  const context = { ...source, policy: { historyMs: source.historyMs } };
  const { removals, cursor } = await listTrash(context, { creatorId, limit, cursor: from || undefined }, options);
  const links = removals.flatMap((removal) => keptLink(source, removal) ?? []);
  const position = cursor === undefined ? undefined : fromBase64Url(cursor);
  return {
    matches: (await matchesOf(query, links)).map((link) => ({
      link,
      place: trashPlace(defined(link.removedAtMs, 'the time of a removal'), link.code),
    })),
    reached: position && trashPlace(getUint64(position, 0), fromUtf8(position.subarray(timeBytes))),
    next: cursor && trashPrefix + cursor,
  };
}

function trashPlace(removedAtMs: number, code: string): Place {
  return { createdAtMs: removedAtMs, createRevision: 0, code, inTrash: true };
}
