// SPDX-License-Identifier: Apache-2.0
// Copies the click totals of all links into the search index, so that results can be sorted by clicks. A scan runs only
// when a query needs the ranking. To limit CPU use, each scan is followed by a pause that lasts ten times as long as
// the scan.
import { ServiceError } from '@shortlink/common/errors.ts';
import { decodeSeriesHead } from '../../../core/statemachine/rows/series-row.ts';
import type { Sums } from '../../../core/statemachine/rows/series-row.ts';
import type { Clock, Timers } from '../../../ports/clock.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { LinkClicks, SearchIndex } from '../../../ports/search-index.ts';
import type { ReadOptions, Shards } from '../../../ports/shards.ts';
import { kindCounts } from '../../analytics/click-storage/click-series.ts';
import { StoredClicks } from '../../analytics/click-storage/stored-clicks.ts';
import { lastVisits } from '../../analytics/clicks/read/last-visits.ts';
import { recentTotals } from '../../analytics/clicks/read/read-series.ts';
import { listRecords } from '../../records/records.ts';
import { currentMap } from '../../shared/find-shard.ts';
import type { SeriesLink } from '../../shared/link-series.ts';
import { linkOfSeries, linkSeries } from '../../shared/link-series.ts';

/**
 * Every scan copies the totals of links. For `lastClick`, it also reads the last click of each link whose total has
 * grown. For `tagClicks`, it also sums the totals by tag, which reads every link that has clicks.
 */
export type RankingKind = 'clicks' | 'lastClick' | 'tagClicks';

export interface RankingDependencies {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly shards: Shards;
  readonly index: SearchIndex;
  readonly by: RankingKind;
  readonly hasSpace: () => boolean;
  /** Called if an index operation fails. */
  readonly onFailure: (error: unknown) => void;
}

const pauseFactor = 10;
const limit = 1000;
/** Each batch scans the segments again. */
const linksPerDating = 10_000;
const linksPerSum = 500;
const timeoutMs = 10_000;

export class ClickRanking {
  readonly #dependencies: RankingDependencies;
  #scan: Promise<void> | undefined;
  #nextScanMs = -Infinity;
  #isComplete = false;
  #isStopped = false;

  constructor(dependencies: RankingDependencies) {
    this.#dependencies = dependencies;
  }

  /** Starts a scan if one is due, and waits up to `waitMs` for it. Returns whether the last scan covered all links. */
  async refresh(waitMs: number): Promise<boolean> {
    const { clock, timers } = this.#dependencies;
    if (this.#scan !== undefined && this.#isComplete) return true;
    if (this.#scan === undefined && clock.monotonicMs() >= this.#nextScanMs)
      this.#scan = this.#run().finally(() => (this.#scan = undefined));
    const { promise: timeout, resolve } = Promise.withResolvers<void>();
    const cancel = timers.after(waitMs, resolve);
    await Promise.race([this.#scan, timeout]);
    cancel();
    return this.#isComplete;
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const { clock, onFailure } = this.#dependencies;
    const startMs = clock.monotonicMs();
    try {
      this.#isComplete = await this.#copyTotals();
      this.#nextScanMs = clock.monotonicMs() + pauseFactor * (clock.monotonicMs() - startMs);
    } catch (error) {
      this.#isComplete = false;
      if (!(error instanceof ServiceError) && !this.#isStopped) onFailure(error);
    }
  }

  async #copyTotals(): Promise<boolean> {
    const { index, by, hasSpace } = this.#dependencies;
    for await (const totals of this.#totals()) {
      if (this.#isStopped || !hasSpace()) return false;
      index.setClicks(
        [...totals].flatMap(([series, sums]) => {
          const link = linkOfSeries(series);
          const { clicks } = kindCounts(sums);
          return link === undefined || clicks === 0 ? [] : [{ ...link, clicks }];
        }),
      );
    }
    if (by === 'tagClicks') return this.#sumTagClicks();
    return by !== 'lastClick' || this.#copyLastClicks();
  }

  /** Each step blocks the thread, so queries get a turn between two steps. */
  async #sumTagClicks(): Promise<boolean> {
    const { index, timers } = this.#dependencies;
    for (let after: string | undefined = ''; !this.#isStopped;) {
      after = index.sumTagClicks(after, linksPerSum);
      if (after === undefined) return true;
      await new Promise<void>((resolve) => void timers.after(0, resolve));
    }
    return false;
  }

  async #copyLastClicks(): Promise<boolean> {
    const { index, clock, hasSpace } = this.#dependencies;
    for (let after: string | undefined = ''; after !== undefined;) {
      const links = index.undatedClicks(after, linksPerDating);
      const dated = await datedClicks(this.#dependencies, links, () => readWithin(clock, timeoutMs));
      if (this.#isStopped || !hasSpace()) return false;
      index.setClicks(dated);
      after = links[linksPerDating - 1]?.code;
    }
    return true;
  }

  /** Segments come first, so that a fold cannot hide their visits. The index keeps the higher total of a link. */
  async *#totals(): AsyncGenerator<ReadonlyMap<string, Sums>> {
    const { shards } = this.#dependencies;
    for (const { id } of currentMap(shards).shards)
      yield* recentTotals(new StoredClicks(shards, id, () => readWithin(this.#dependencies.clock, timeoutMs)));
    let after: string | undefined;
    do {
      const heads = await listRecords(
        this.#dependencies,
        'seriesHead',
        { after, limit },
        readWithin(this.#dependencies.clock, timeoutMs),
      );
      yield new Map(heads.map(({ id, value }) => [id, decodeSeriesHead(value).totals]));
      after = heads[limit - 1]?.id;
    } while (after !== undefined);
  }
}

/** Reads the totals and the last clicks of those links that have clicks. @throws ServiceError */
export async function datedClicks(
  source: Pick<RankingDependencies, 'shards' | 'clock'>,
  links: readonly SeriesLink[],
  options: () => ReadOptions,
): Promise<LinkClicks[]> {
  const visits = await lastVisits(source, { series: links.map(linkSeries), kinds: ['person'] }, options);
  return [...visits].flatMap(([series, { total, lastMs = 0 }]) => {
    const link = linkOfSeries(series);
    return link === undefined ? [] : [{ ...link, clicks: total, lastClickMs: lastMs }];
  });
}
