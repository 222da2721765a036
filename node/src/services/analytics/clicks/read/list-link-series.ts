// SPDX-License-Identifier: Apache-2.0
// Lists the click series of links in key order, without reading the links that have never had a visit. A series has a
// head, or else entries in segments. Segments are read first, so a fold cannot hide a series.
//
// Segments are not ordered by series, so finding the next names takes a scan of all of them. A listing therefore keeps a
// window of many names between its pages. Any node can continue it, because a later scan finds what the heads still lack.
import { compareUtf8 } from '@shortlink/common/bytes.ts';
import { clickPartitions, scanSegment } from '../../../../core/links/clicks/rows/click-records.ts';
import { remainingMs } from '../../../../ports/deadline.ts';
import type { ReadOptions } from '../../../../ports/shards.ts';
import { listRecords } from '../../../records/records.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { currentMap } from '../../../shared/find-shard.ts';
import { linkOfSeries } from '../../../shared/link-series.ts';
import { StoredClicks } from '../../click-storage/stored-clicks.ts';
import { TopList } from './top-list.ts';

export interface SeriesPosition {
  /** A random number that is the same for all pages of a listing. */
  readonly listing: number;
  /** The last series that was listed, or the empty string. */
  readonly after: string;
}

export interface SeriesPage {
  /** A page before the last is empty if the scan of the segments needs more time. */
  readonly series: readonly string[];
  readonly isLast: boolean;
}

interface Window {
  readonly after: string;
  readonly names: TopList<string>;
  /** The next partition to scan. */
  partition: number;
}

type Dependencies = Pick<ServiceDependencies, 'shards' | 'clock'>;

const seriesPerPage = 500;
const windowsMax = 4;

export class LinkSeriesLister {
  readonly #dependencies: Dependencies;
  readonly #windowNames: number;
  readonly #windows = new Map<number, Window>();

  constructor(dependencies: Dependencies, windowNames = 20_000) {
    this.#dependencies = dependencies;
    this.#windowNames = windowNames;
  }

  /** @throws ServiceError */
  async list({ listing, after }: SeriesPosition, options: ReadOptions): Promise<SeriesPage> {
    const known = this.#windows.get(listing);
    // A failed or concurrent request must not use a window that is being filled.
    this.#windows.delete(listing);
    const isUsable = known !== undefined && this.#covers(known, after);
    const window = isUsable ? known : { after, names: new TopList(this.#windowNames, compareUtf8), partition: 0 };
    await this.#fill(window, options);
    const page =
      window.partition < clickPartitions ? { series: [], isLast: false } : await this.#page(window, after, options);
    if (!page.isLast) this.#windows.set(listing, window);
    for (const oldest of [...this.#windows.keys()].slice(0, -windowsMax)) this.#windows.delete(oldest);
    return page;
  }

  #covers(window: Window, after: string): boolean {
    const last = this.#lastOf(window);
    return compareUtf8(window.after, after) <= 0 && (last === undefined || compareUtf8(after, last) < 0);
  }

  /** Returns undefined unless the window may lack later names. */
  #lastOf({ names }: Window): string | undefined {
    return names.sorted()[this.#windowNames - 1];
  }

  /** Uses about half of the request's time. */
  async #fill(window: Window, options: ReadOptions): Promise<void> {
    if (window.partition === clickPartitions) return;
    const { shards, clock } = this.#dependencies;
    const reservedMs = remainingMs(clock, options) / 2;
    const stores = currentMap(shards).shards.map(({ id }) => new StoredClicks(shards, id, () => options));
    const floors = await Promise.all(stores.map(async (stored) => [stored, await stored.floor()] as const));
    do {
      const found = new Set<string>();
      for (const [stored, floor] of floors)
        await stored.scanSegments(floor, [window.partition], (segment) =>
          scanSegment(segment, undefined, (one) => found.add(one)),
        );
      for (const one of found) if (compareUtf8(one, window.after) > 0 && isOfLink(one)) window.names.add(one);
      window.partition++;
    } while (window.partition < clickPartitions && remainingMs(clock, options) >= reservedMs);
  }

  async #page(window: Window, after: string, options: ReadOptions): Promise<SeriesPage> {
    const heads = await this.#heads(after, options);
    const names = window.names.sorted();
    const start = names.findLastIndex((one) => compareUtf8(one, after) <= 0) + 1;
    const unfolded = names.slice(start, start + seriesPerPage + 1);
    const ends = [heads.until, this.#lastOf(window)].filter((one) => one !== undefined);
    const known = [...new Set([...heads.series, ...unfolded])]
      .filter((one) => ends.every((end) => compareUtf8(one, end) <= 0))
      .sort(compareUtf8);
    return { series: known.slice(0, seriesPerPage), isLast: ends.length === 0 && known.length <= seriesPerPage };
  }

  /** Returns at least one series of a link, unless there are no more. Further heads follow `until`. */
  async #heads(start: string, options: ReadOptions): Promise<{ series: string[]; until: string | undefined }> {
    for (let after = start; ;) {
      const heads = await listRecords(this.#dependencies, 'seriesHead', { after, limit: seriesPerPage }, options);
      const series = heads.map(({ id }) => id).filter(isOfLink);
      const until = heads[seriesPerPage - 1]?.id;
      if (series.length > 0 || until === undefined) return { series, until };
      after = until;
    }
  }
}

function isOfLink(series: string): boolean {
  return linkOfSeries(series) !== undefined;
}
