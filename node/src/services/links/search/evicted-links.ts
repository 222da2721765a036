// SPDX-License-Identifier: Apache-2.0
// Finds an exact code although the search index may have evicted its link. Such a link is read from its shard, and joins
// the index for the duration of the query.
import { joinCode } from '@shortlink/common/links/domains.ts';
import { isLive, liveStatuses } from '@shortlink/common/links/link-status.ts';
import { codeProblem } from '../../../core/links/codes/link-code.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { IndexedLink, LinkClicks, SearchIndex } from '../../../ports/search-index.ts';
import type { ReadOptions } from '../../../ports/shards.ts';
import { kindCounts } from '../../analytics/click-storage/click-series.ts';
import { withFormerUrls } from '../../analytics/click-storage/former-urls.ts';
import { readSeries } from '../../analytics/clicks/read/read-series.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { linkOfSeries, linkSeries } from '../../shared/link-series.ts';
import { datedClicks } from './click-ranking.ts';
import type { IndexRequest } from './index-messages.ts';
import { readLinks } from './read-links.ts';
import type { LinkSource } from './read-links.ts';

export interface EvictedLinks {
  /** Candidates, which need not match the query, and may still be in the index. */
  readonly links: readonly IndexedLink[];
  readonly clicks: readonly LinkClicks[];
}

/** Returns the creation time up to which live matches may have been evicted, or undefined if none can have been. */
export function truncationMs(index: SearchIndex, { type, filter, summarize }: IndexRequest): number | undefined {
  const { statuses = liveStatuses, tags = [], utm = [] } = filter;
  if (!statuses.some(isLive)) return undefined;
  const needsLabel = type === 'tags' || [...tags, ...utm, ...(summarize?.anyTags ?? [])].length > 0;
  return index.evictedUntilMs(needsLabel);
}

/** Returns whether the index may have evicted a live or removed match. */
export function mayLackLinks(index: SearchIndex, request: IndexRequest): boolean {
  const lacksRemoved = index.isTrashFull && request.filter.statuses?.every(isLive) === false;
  return lacksRemoved || truncationMs(index, request) !== undefined;
}

/** @throws ServiceError */
export async function readEvictedLinks(
  source: LinkSource & { readonly index: SearchIndex },
  { type, filter: { text = '' }, byClicks, byLastClick }: IndexRequest,
  options: ReadOptions,
): Promise<EvictedLinks> {
  if (type !== 'links') return { links: [], clicks: [] };
  const { shards, index } = source;
  const domains = [undefined, ...(currentMap(shards).domains ?? []).map(({ name }) => name)];
  const codes = index
    .exactCodes(text)
    .flatMap((path) => (path === '' ? [] : domains.map((domain) => joinCode(path, domain))))
    .filter((code) => codeProblem(code) === undefined);
  const links = await withFormerUrls(shards, [...(await readLinks(source, codes, options)).values()], options);
  if (byLastClick) return { links, clicks: await datedClicks(source, links, () => options) };
  return { links, clicks: byClicks ? await clicksOf(source, links, options) : [] };
}

/** Returns the totals of those links that have clicks. @throws ServiceError */
export async function clicksOf(
  { shards }: LinkSource,
  links: readonly Link[],
  options: ReadOptions,
): Promise<LinkClicks[]> {
  const totals: LinkClicks[] = [];
  for await (const part of readSeries(shards, links.map(linkSeries), { first: 0, end: 0 }, () => options)) {
    const link = linkOfSeries(part.series);
    const { clicks } = kindCounts(part.allTime);
    if (link !== undefined && clicks > 0) totals.push({ ...link, clicks });
  }
  return totals;
}
