// SPDX-License-Identifier: Apache-2.0
// Answers the queries that need all matching links of one owner: counts, summaries, and rankings by clicks. A request
// reads for a share of its time. If that is not enough, the scan is paused, and the same request continues it.
import { limits } from '@shortlink/common/limits.ts';
import { importedClicks } from '@shortlink/common/links/link-origin.ts';
import { remainingMs, shortened } from '../../../ports/deadline.ts';
import type { SearchHit, TagCount } from '../../../ports/search-index.ts';
import { retryMoved } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { datedClicks } from './click-ranking.ts';
import { clicksOf } from './evicted-links.ts';
import { hitOf, orderOf } from './hit-order.ts';
import type { IndexRequest, IndexResponse } from './index-messages.ts';
import { matchesOf } from './owner-batches.ts';
import type { OwnerQuery } from './owner-batches.ts';
import { firstPosition, readOwnerPage } from './owner-pages.ts';
import type { OwnerPosition } from './owner-pages.ts';
import type { PausedScans } from './paused-scans.ts';
import { readLinks } from './read-links.ts';
import type { LinkState } from './read-links.ts';
import { compareTags } from './tag-pages.ts';

/** `clicks` and `lastClickMs` are set if the request is sorted by them. */
interface Match {
  readonly link: LinkState;
  readonly hit: SearchHit;
}

/** Accumulates the answer to a request. */
interface Tally {
  /** Returns false if no more matches are needed. */
  readonly add: (matches: readonly Match[]) => boolean;
  /** Returns undefined if the answer has exceeded its memory limit. */
  readonly result: (request: IndexRequest) => Partial<IndexResponse> | undefined;
  /** Returns the number of different tags that have been counted. */
  readonly tags?: () => number;
}

export interface OwnerScan {
  readonly tally: Tally;
  /** Undefined before the first page. */
  position?: OwnerPosition | undefined;
  isDone: boolean;
  /** True once the first page of a list of tags or creators has been returned. Only its later pages can then use the scan. */
  isListed?: boolean;
  linksRead: number;
  /** Concurrent requests share the reading of a page, so that it is counted once. */
  reading?: Promise<boolean> | undefined;
}

export interface WithScans {
  readonly scans: PausedScans<OwnerScan>;
}

/** A report still has to read clicks after it has counted its links. */
const readingShare = 1 / 3;
const maxTags = 100_000;

/** Returns undefined if the count is not finished. */
export async function countOwnerLinks(query: OwnerQuery & WithScans, countUpTo: number): Promise<number | undefined> {
  const request = { type: 'links', filter: query.request.filter, countUpTo, limit: 0 } as const;
  const state = await scan({ ...query, request }, counting(countUpTo));
  return state?.isDone === true ? state.tally.result(request)?.total : undefined;
}

/** Until the scan is finished, returns the `partial` answer of the index, with the progress. */
export async function ownerTotals(query: OwnerQuery & WithScans, partial: IndexResponse): Promise<IndexResponse> {
  const state = await scan(query, tallyOf(query));
  if (state?.isDone === false)
    return { ...partial, total: undefined, truncated: undefined, truncatedAtMs: undefined, linksRead: state.linksRead };
  const result = state?.tally.result(query.request);
  return result === undefined ? partial : { hits: [], tags: [], ...result, complete: true };
}

function tallyOf({ creatorId, request }: OwnerQuery): Tally {
  if (request.type === 'tags') return countingTags();
  if (request.type === 'links') return request.summarize === undefined ? ranking(request) : summing();
  const { add, result } = counting(Infinity);
  return {
    add,
    result: (page) => {
      const count = result(page)?.total ?? 0;
      return { creators: count > 0 && follows(page, { tag: creatorId, count }) ? [{ creatorId, count }] : [] };
    },
  };
}

function counting(max: number): Tally {
  let count = 0;
  return { add: (matches) => (count += matches.length) < max, result: () => ({ total: Math.min(count, max) }) };
}

function summing(): Tally {
  const sum = { links: 0, imported: 0, clicks: 0 };
  return {
    add: (matches) => {
      for (const { link, hit } of matches) {
        sum.links++;
        sum.imported += importedClicks(link);
        sum.clicks += hit.clicks ?? 0;
      }
      return true;
    },
    result: ({ byClicks }) => ({ summary: { ...sum, clicks: byClicks === true ? sum.clicks : undefined } }),
  };
}

function countingTags(): Tally {
  const counts = new Map<string, TagCount>();
  return {
    add: (matches) => {
      for (const { link, hit } of matches)
        for (const tag of link.tags ?? []) {
          const { count = 0, clicks = 0 } = counts.get(tag) ?? {};
          counts.set(tag, {
            tag,
            count: count + 1,
            clicks: hit.clicks === undefined ? undefined : clicks + hit.clicks,
          });
        }
      return counts.size <= maxTags;
    },
    tags: () => counts.size,
    result: (page) => {
      if (counts.size > maxTags) return undefined;
      const tags = [...counts.values()].filter((tag) => follows(page, tag));
      return { tags: tags.sort(compareTags).slice(0, page.limit) };
    },
  };
}

function follows({ afterTag }: IndexRequest, tag: TagCount): boolean {
  return afterTag === undefined || compareTags(tag, afterTag) > 0;
}

function ranking(request: IndexRequest): Tally {
  const { after, limit, countUpTo } = request;
  const order = orderOf(request);
  let hits: readonly SearchHit[] = [];
  let count = 0;
  return {
    add: (matches) => {
      const following = matches.map(({ hit }) => hit).filter((hit) => after === undefined || order(hit, after) > 0);
      hits = [...hits, ...following].sort(order).slice(0, limit);
      count += matches.length;
      return true;
    },
    result: () => ({ hits, total: countUpTo && Math.min(count, countUpTo) }),
  };
}

/** Continues the paused scan of this request, or starts one with `tally`. Returns undefined if a read fails. */
async function scan(given: OwnerQuery & WithScans, tally: Tally): Promise<OwnerScan | undefined> {
  const { source, request, scans } = given;
  const query = { ...given, options: shortened(source.clock, given.options, { share: readingShare }) };
  const hasTime = (): boolean => remainingMs(source.clock, query.options) > 0;
  // All pages of tags come from the same counts.
  const key = JSON.stringify(request.type === 'links' ? request : { ...request, afterTag: undefined, limit: 0 });
  const startsList = request.type !== 'links' && request.afterTag === undefined;
  if (startsList && scans.find(key)?.isListed === true) scans.forget(key);
  const paused = scans.find(key);
  const state: OwnerScan = paused ?? { tally, isDone: false, linksRead: 0 };
  while (!state.isDone && hasTime()) {
    state.reading ??= readPage(query, state)
      .catch(asServiceError)
      .then((result) => result === true)
      .finally(() => (state.reading = undefined));
    if (!(await state.reading) && hasTime()) return undefined;
  }
  if (paused === undefined && !state.isDone && scans.find(key) === undefined) scans.keep(key, state);
  if (startsList && state.isDone) state.isListed = true;
  return state;
}

/** Adds the next matches to the scan. If some cannot be read, adds none. @throws ServiceError */
async function readPage(given: OwnerQuery, state: OwnerScan): Promise<boolean> {
  const { source, options } = given;
  const query = { ...given, request: { ...given.request, after: undefined, byRelevance: false } };
  state.position ??= (await firstPosition(query, true)).position;
  const { matches, next, complete } = await readOwnerPage(query, state.position, limits.listMaxLinks);
  if (!complete) return false;
  const codes = matches.flatMap(({ hit, link }) => (link === undefined ? [hit.code] : []));
  const removed = await retryMoved(async () => readLinks(source, codes, options));
  const links = [...matches.flatMap(({ link }) => link ?? []), ...(await matchesOf(query, [...removed.values()]))];
  const needsMore = state.tally.add(await withHits(given, links));
  state.position = next;
  state.isDone = !needsMore || next === undefined;
  state.linksRead += links.length;
  return true;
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
