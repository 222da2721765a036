// SPDX-License-Identifier: Apache-2.0
// Answers the queries that need all matching links of one owner: counts, summaries, and rankings by clicks. Each returns
// undefined if it cannot read them all within its share of the request's time.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { importedClicks } from '@shortlink/common/links/link-origin.ts';
import { remainingMs, shortened } from '../../../ports/deadline.ts';
import type { SearchHit, TagCount } from '../../../ports/search-index.ts';
import { retryMoved } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { datedClicks } from './click-ranking.ts';
import { clicksOf } from './evicted-links.ts';
import { hitOf, orderOf } from './hit-order.ts';
import type { IndexResponse } from './index-messages.ts';
import { matchesOf } from './owner-batches.ts';
import type { OwnerQuery } from './owner-batches.ts';
import { firstPosition, readOwnerPage } from './owner-pages.ts';
import type { OwnerPosition } from './owner-pages.ts';
import { readLinks } from './read-links.ts';
import type { LinkState } from './read-links.ts';
import { compareTags } from './tag-pages.ts';

/** `clicks` and `lastClickMs` are set if the request is sorted by them. */
interface Match {
  readonly link: LinkState;
  readonly hit: SearchHit;
}

/** A report still has to read clicks after it has counted its links. */
const readingShare = 1 / 3;
const empty = { hits: [], tags: [], complete: true } as const;

export async function countOwnerLinks(query: OwnerQuery, max: number): Promise<number | undefined> {
  let count = 0;
  const request = { ...query.request, byClicks: false, byLastClick: false };
  const add = (matches: readonly Match[]): boolean => (count += matches.length) < max;
  return (await scan({ ...query, request }, add)) ? Math.min(count, max) : undefined;
}

export async function ownerTotals(query: OwnerQuery): Promise<IndexResponse | undefined> {
  const { creatorId, request } = query;
  if (request.type === 'tags') return countTags(query);
  if (request.type === 'links') return request.summarize === undefined ? rank(query) : summarize(query);
  const count = await countOwnerLinks(query, Infinity);
  if (count === undefined) return undefined;
  const isListed = count > 0 && follows(query, { tag: creatorId, count });
  return { ...empty, creators: isListed ? [{ creatorId, count }] : [] };
}

async function summarize(query: OwnerQuery): Promise<IndexResponse | undefined> {
  const sum = { links: 0, imported: 0, clicks: 0 };
  const isWhole = await scan(query, (matches) => {
    for (const { link, hit } of matches) {
      sum.links++;
      sum.imported += importedClicks(link);
      sum.clicks += hit.clicks ?? 0;
    }
    return true;
  });
  const clicks = query.request.byClicks === true ? sum.clicks : undefined;
  return isWhole ? { ...empty, summary: { ...sum, clicks } } : undefined;
}

async function countTags(query: OwnerQuery): Promise<IndexResponse | undefined> {
  const counts = new Map<string, TagCount>();
  const isWhole = await scan(query, (matches) => {
    for (const { link, hit } of matches)
      for (const tag of link.tags ?? []) {
        const { count = 0, clicks = 0 } = counts.get(tag) ?? {};
        counts.set(tag, { tag, count: count + 1, clicks: hit.clicks === undefined ? undefined : clicks + hit.clicks });
      }
    return true;
  });
  const tags = [...counts.values()].filter((tag) => follows(query, tag)).sort(compareTags);
  return isWhole ? { ...empty, tags: tags.slice(0, query.request.limit) } : undefined;
}

function follows({ request: { afterTag } }: OwnerQuery, tag: TagCount): boolean {
  return afterTag === undefined || compareTags(tag, afterTag) > 0;
}

async function rank(query: OwnerQuery): Promise<IndexResponse | undefined> {
  const { after, limit, countUpTo } = query.request;
  const order = orderOf(query.request);
  let hits: readonly SearchHit[] = [];
  let count = 0;
  const isWhole = await scan(query, (matches) => {
    const following = matches.map(({ hit }) => hit).filter((hit) => after === undefined || order(hit, after) > 0);
    hits = [...hits, ...following].sort(order).slice(0, limit);
    count += matches.length;
    return true;
  });
  return isWhole ? { ...empty, hits, total: countUpTo && Math.min(count, countUpTo) } : undefined;
}

/** Passes all matches to `add`, until it returns false. Returns false if some could not be read. */
async function scan(given: OwnerQuery, add: (matches: readonly Match[]) => boolean): Promise<boolean> {
  const { source } = given;
  const options = shortened(source.clock, given.options, { share: readingShare });
  const query = { ...given, options, request: { ...given.request, after: undefined, byRelevance: false } };
  const readAll = async (): Promise<boolean> => {
    let position: OwnerPosition | undefined = (await firstPosition(query, true)).position;
    while (position !== undefined) {
      if (remainingMs(source.clock, options) === 0) return false;
      const { matches, next, complete } = await readOwnerPage(query, position, limits.listMaxLinks);
      if (!complete) return false;
      const codes = matches.flatMap(({ hit, link }) => (link === undefined ? [hit.code] : []));
      const removed = await retryMoved(async () => readLinks(source, codes, options));
      const links = [...matches.flatMap(({ link }) => link ?? []), ...(await matchesOf(query, [...removed.values()]))];
      position = add(await withHits({ ...query, request: given.request }, links)) ? next : undefined;
    }
    return true;
  };
  const result = await readAll().catch(asServiceError);
  return !(result instanceof ServiceError) && result;
}

async function withHits(query: OwnerQuery, links: readonly LinkState[]): Promise<readonly Match[]> {
  const { source, request, matcher, options } = query;
  const { byClicks = false, byLastClick = false, byRelevance = false } = request;
  const totals = await retryMoved(async () => {
    if (byLastClick) return datedClicks(source, links, () => options);
    return byClicks ? clicksOf(source, links, options) : [];
  });
  const byCode = new Map(totals.map((total) => [total.code, total]));
  return links.map((link) => {
    const { clicks = 0, lastClickMs = 0 } = byCode.get(link.code) ?? {};
    const hit = {
      ...hitOf(link),
      ...(byClicks && { clicks: clicks + importedClicks(link) }),
      ...(byLastClick && { lastClickMs }),
      ...(byRelevance && matcher.isExact(link.code) && { isExact: true }),
    };
    return { link, hit };
  });
}
