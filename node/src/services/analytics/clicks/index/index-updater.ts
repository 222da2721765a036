// SPDX-License-Identifier: Apache-2.0
// Brings the click index up to date with all shards, and reads the links of its series.
import type { ShardId } from '@shortlink/common/ids.ts';
import { retentionNowMs } from '../../../../core/cluster/retention-hold.ts';
import { seriesRoutingKey } from '../../../../core/statemachine/rows/series-row.ts';
import type { IndexedLink } from '../../../../ports/search-index.ts';
import type { ReadOptions } from '../../../../ports/shards.ts';
import { currentMap, shardOfKey } from '../../../shared/find-shard.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { dayMs, firstKeptDay } from '../../click-storage/click-series.ts';
import { withFormerUrls } from '../../click-storage/former-urls.ts';
import type { Catalog } from './catalog.ts';
import { ShardFeed } from './shard-feed.ts';
import type { FeedTools, RecentEntries } from './shard-feed.ts';

export interface UpdaterTools extends FeedTools {
  /** Returns the links that are live or still kept, by code. */
  readonly readLinks: (codes: readonly string[], options: ReadOptions) => Promise<ReadonlyMap<string, IndexedLink>>;
}

/** It is valid until the next update. */
export interface IndexView extends Pick<FeedTools, 'catalog' | 'pace'> {
  readonly recent: readonly RecentEntries[];
}

const linksPerStep = 500;

export class IndexUpdater {
  readonly catalog: Catalog;
  readonly #tools: UpdaterTools;
  #feeds = new Map<ShardId, ShardFeed>();

  constructor(tools: UpdaterTools) {
    this.catalog = tools.catalog;
    this.#tools = tools;
  }

  /** Returns undefined if the entries in segments exceed `recentMaxBytes`. @throws ServiceError */
  async update(recentMaxBytes: number): Promise<IndexView | undefined> {
    const { catalog, shards, clock, keepDays, pace } = this.#tools;
    const map = currentMap(shards);
    const today = Math.floor(clock.nowMs() / dayMs);
    if (catalog.store.firstDay > today) throw new Error('the index has dropped days by a clock that was ahead');
    catalog.store.dropBefore(firstKeptDay(keepDays, retentionNowMs(map, clock.nowMs())));
    catalog.trim(today);
    this.#feeds = new Map(map.shards.map(({ id }) => [id, this.#feeds.get(id) ?? new ShardFeed(this.#tools, id)]));
    const recent: RecentEntries[] = [];
    let freeBytes = recentMaxBytes;
    let latestMs = clock.nowMs();
    for (const feed of this.#feeds.values()) {
      const entries = await feed.update(freeBytes);
      if (entries !== undefined) recent.push(entries);
      freeBytes -= entries?.bytes ?? freeBytes;
      latestMs = Math.max(latestMs, feed.timeMs);
    }
    // Rows and links expire without a log entry. The shard decides whether they have, because this clock may be wrong.
    for (const indexed of catalog.series.values())
      if ((indexed.copy.expiresAtMs ?? Infinity) <= latestMs)
        this.#feeds.get(shardOfKey(map, seriesRoutingKey(indexed.series)))?.invalidate(indexed, 0);
    for (const feed of this.#feeds.values()) await feed.copyChanged();
    catalog.store.commit();
    await this.#readLinks(latestMs);
    return recent.length === this.#feeds.size ? { catalog, recent, pace } : undefined;
  }

  async #readLinks(nowMs: number): Promise<void> {
    const { catalog, shards, reading, pace } = this.#tools;
    const rest = [...catalog.series.values()].filter(({ linkUntilMs = Infinity }) => linkUntilMs <= nowMs);
    while (rest.length > 0) {
      const batch = rest.splice(0, linksPerStep);
      const codes = batch.flatMap(({ code }) => code ?? []);
      const found = await this.#tools.readLinks(codes, reading());
      const links = await withFormerUrls(shards, [...found.values()], reading());
      const bySeries = new Map(links.map((link) => [linkSeries(link), link]));
      for (const indexed of batch) {
        const link = bySeries.get(indexed.series);
        catalog.setLink(indexed, link);
        indexed.linkUntilMs = link?.statusUntilMs;
      }
      catalog.checkMemory();
      await pace();
    }
  }
}
