// SPDX-License-Identifier: Apache-2.0
// Completes a query whose matches the search index may have evicted. The shards can find links by their code and by
// their owner, so such links are read from there, and join the index for the duration of the query.
import { emptyBytes } from '@shortlink/common/bytes.ts';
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
import { creatorPageOf, creatorRead } from '../creator-places.ts';
import { responseBytes } from '../response-size.ts';
import { datedClicks } from './click-ranking.ts';
import type { IndexRequest } from './index-messages.ts';
import { linksPerRead, readLinks, withStatus } from './read-links.ts';
import type { LinkSource } from './read-links.ts';

export interface EvictedLinks {
  /** Candidates, which need not match the query, and may still be in the index. */
  readonly links: readonly IndexedLink[];
  readonly clicks: readonly LinkClicks[];
  /** True if they include every evicted match. */
  readonly isComplete: boolean;
}

/** Every page of a search reads the owner's links again. */
const ownerLimits = { links: 5000, bytes: 8 * 1024 * 1024 } as const;

/** Returns the creation time up to which live matches may have been evicted, or undefined if none can have been. */
export function truncationMs(index: SearchIndex, { type, filter, summarize }: IndexRequest): number | undefined {
  const { statuses = liveStatuses, tags = [], utm = [] } = filter;
  if (!statuses.some(isLive)) return undefined;
  const needsLabel = type === 'tags' || [...tags, ...utm, ...(summarize?.anyTags ?? [])].length > 0;
  return index.evictedUntilMs(needsLabel);
}

/** @throws ServiceError */
export async function readEvictedLinks(
  source: LinkSource & { readonly index: SearchIndex },
  { type, filter: { text = '', creatorId }, byClicks, byLastClick }: IndexRequest,
  options: ReadOptions,
): Promise<EvictedLinks> {
  if (type !== 'links') return { links: [], clicks: [], isComplete: false };
  const { shards, index } = source;
  const domains = [undefined, ...(currentMap(shards).domains ?? []).map(({ name }) => name)];
  const codes = index
    .exactCodes(text)
    .flatMap((path) => (path === '' ? [] : domains.map((domain) => joinCode(path, domain))))
    .filter((code) => codeProblem(code) === undefined);
  const found = new Map(await readLinks(source, codes, options, false));
  const owned = creatorId ? await linksOf(source, creatorId, options) : { links: [], isComplete: false };
  for (const link of await withStatus(source, owned.links, options)) found.set(link.code, link);
  const links = await withFormerUrls(shards, [...found.values()], options);
  if (byLastClick)
    return { links, clicks: await datedClicks(source, links, () => options), isComplete: owned.isComplete };
  return { links, clicks: byClicks ? await clicksOf(source, links, options) : [], isComplete: owned.isComplete };
}

/** Beyond `ownerLimits`, it returns the links that each shard stored first, as those are evicted first. */
async function linksOf({ shards }: LinkSource, creatorId: string, options: ReadOptions) {
  const links: Link[] = [];
  let bytes = 0;
  let places = currentMap(shards).shards.map((shard) => ({ shard, after: emptyBytes }));
  while (places.length > 0 && links.length <= ownerLimits.links && bytes <= ownerLimits.bytes) {
    const limit = Math.ceil(linksPerRead / places.length);
    const reads = places.map(async ({ shard, after }) => {
      const [result] = await shards.read(shard.id, [creatorRead(shard, creatorId, after, limit)], options);
      return { shard, ...creatorPageOf(result) };
    });
    const pages = await Promise.all(reads);
    for (const link of pages.flatMap((page) => page.links)) {
      links.push(link);
      bytes += responseBytes(link);
    }
    places = pages.flatMap(({ shard, next }) => (next === undefined ? [] : [{ shard, after: next }]));
  }
  return { links, isComplete: places.length === 0 };
}

async function clicksOf({ shards }: LinkSource, links: readonly Link[], options: ReadOptions): Promise<LinkClicks[]> {
  const totals: LinkClicks[] = [];
  for await (const part of readSeries(shards, links.map(linkSeries), { first: 0, end: 0 }, () => options)) {
    const link = linkOfSeries(part.series);
    const { clicks } = kindCounts(part.allTime);
    if (link !== undefined && clicks > 0) totals.push({ ...link, clicks });
  }
  return totals;
}
