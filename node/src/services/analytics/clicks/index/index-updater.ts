// SPDX-License-Identifier: Apache-2.0
// Brings the click index up to date with all shards, and reads the links of its series.
import { dayMs } from '@shortlink/common/durations.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { retentionNowMs } from '../../../../core/cluster/retention-hold.ts';
import { seriesRoutingKey } from '../../../../core/statemachine/rows/series-row.ts';
import { clusterSeriesId } from '../../../../ports/click-store.ts';
import type { IndexedLink } from '../../../../ports/search-index.ts';
import type { ReadOptions } from '../../../../ports/shards.ts';
import { currentMap, shardOfKey } from '../../../shared/find-shard.ts';
import { linkOfSeries, linkSeries } from '../../../shared/link-series.ts';
import { firstKeptDay } from '../../click-storage/click-series.ts';
import { withFormerUrls } from '../../click-storage/former-urls.ts';
import type { Catalog, IndexedSeries } from './catalog.ts';
import { ShardFeed } from './shard-feed.ts';
import type { FeedTools } from './shard-feed.ts';

export interface UpdaterTools extends FeedTools {
  /** Returns the links that are live or still kept, by code. */
  readonly readLinks: (codes: readonly string[], options: ReadOptions) => Promise<ReadonlyMap<string, IndexedLink>>;
}

/** The index does not change while a report has a view of it. */
export interface IndexView extends Pick<FeedTools, 'catalog' | 'pace'> {
  readonly linksBySeries: IndexUpdater['linksBySeries'];
  /** For counting by destination and rule. */
  readonly memoryBytes: number;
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

  /** @throws ServiceError */
  async update(): Promise<void> {
    const { catalog, shards, clock, keepDays } = this.#tools;
    const map = currentMap(shards);
    const today = Math.floor(clock.nowMs() / dayMs);
    if (catalog.store.firstDay > today) throw new Error('the index has dropped days by a clock that was ahead');
    catalog.store.dropBefore(firstKeptDay(keepDays, retentionNowMs(map, clock.nowMs())));
    this.#feeds = new Map(map.shards.map(({ id }) => [id, this.#feeds.get(id) ?? new ShardFeed(this.#tools, id)]));
    let latestMs = clock.nowMs();
    for (const feed of this.#feeds.values()) {
      await feed.update();
      latestMs = Math.max(latestMs, feed.timeMs);
    }
    // Rows and links expire without a log entry. The shard decides whether they have, because this clock may be wrong.
    let due = catalog.due(latestMs, clusterSeriesId - 1, linksPerStep);
    for (let last = due.at(-1); last !== undefined; last = due.at(-1)) {
      await this.#readLinks(due.filter(({ linkUntilMs = Infinity }) => linkUntilMs <= latestMs));
      for (const { series, copy } of due)
        if ((copy.expiresAtMs ?? Infinity) <= latestMs)
          this.#feeds.get(shardOfKey(map, seriesRoutingKey(series)))?.invalidate(series, 0);
      for (const feed of this.#feeds.values()) await feed.copyChanged();
      due = catalog.due(latestMs, last.id, linksPerStep);
    }
  }

  /** Reads the current links of the series, with their former destinations. @throws ServiceError */
  async linksBySeries(series: readonly string[], options: ReadOptions): Promise<ReadonlyMap<string, IndexedLink>> {
    const codes = series.flatMap((one) => linkOfSeries(one)?.code ?? []);
    const found = await this.#tools.readLinks(codes, options);
    const links = await withFormerUrls(this.#tools.shards, [...found.values()], options);
    return new Map(links.map((link) => [linkSeries(link), link]));
  }

  async #readLinks(batch: readonly IndexedSeries[]): Promise<void> {
    const { catalog, reading, pace } = this.#tools;
    const links = await this.linksBySeries(
      batch.map(({ series }) => series),
      reading(),
    );
    for (const indexed of batch) {
      const link = links.get(indexed.series);
      if (indexed.id !== clusterSeriesId) catalog.links.set(indexed.id, indexed.series, link);
      catalog.save({ ...indexed, linkUntilMs: link?.statusUntilMs });
    }
    await pace();
  }
}
