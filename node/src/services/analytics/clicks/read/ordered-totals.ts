// SPDX-License-Identifier: Apache-2.0
// Reads the all-time clicks of links for an export in code order. The links of one page are spread over all partitions,
// so finding their entries means scanning every segment that is not folded yet, which holds up to an hour of the shard's
// clicks. One scan therefore also keeps the entries of the following codes, and the next pages use them. The heads are
// still read for each page, and their positions show which entries have been folded meanwhile.
// Concurrent exports each keep a window, and share the memory for entries.
import type { ShardId } from '@shortlink/common/ids.ts';
import { allPartitions, scanSegment } from '../../../../core/links/clicks/rows/click-records.ts';
import type { ClickPosition } from '../../../../core/statemachine/rows/click-position.ts';
import type { Clock } from '../../../../ports/clock.ts';
import { linkOfSeries } from '../../../shared/link-series.ts';
import { kindCounts } from '../../click-storage/click-series.ts';
import { withVisits } from '../../click-storage/segment-entries.ts';
import type { StoredClicks } from '../../click-storage/stored-clicks.ts';

/** The entries of all link series from `first` until `end`, which is exclusive, and undefined if there is no bound. */
interface Window {
  readonly shard: ShardId;
  readonly readAtMs: number;
  readonly first: string;
  end: string | undefined;
  readonly entries: Map<string, { readonly position: ClickPosition; readonly clicks: number }[]>;
}

const windowMaxAgeMs = 60_000;
const windowsMax = 4;
const noSums = new Map<string, number>();

export class OrderedTotals {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #keptEntries: number;
  /** Oldest first. */
  #windows: Window[] = [];

  /** A window is trimmed to its share of `keptEntries` when it has twice as many, but always covers the current page. */
  constructor(clock: Pick<Clock, 'monotonicMs'>, keptEntries = 50_000) {
    this.#clock = clock;
    this.#keptEntries = keptEntries;
  }

  /** Call this when an export starts, so that it includes all clicks that were committed before. */
  reset(): void {
    this.#windows = [];
  }

  /** All series must belong to links of the shard. Clicks of the last minute may be missing. @throws ServiceError */
  async read(stored: StoredClicks, series: readonly string[]): Promise<number[]> {
    const sorted = series.toSorted();
    const first = sorted[0] ?? '';
    const last = sorted.at(-1) ?? '';
    const { entries } = this.#covering(stored.shard, first, last) ?? (await this.#scan(stored, first, last));
    return (await stored.adjacentHeads(series)).map((head) =>
      (head.isErased ? [] : (entries.get(head.series) ?? []))
        .filter(({ position }) => position > head.position)
        .reduce((sum, { clicks }) => sum + clicks, kindCounts(head.totals).clicks),
    );
  }

  #covering(shard: ShardId, first: string, last: string): Window | undefined {
    return this.#windows.findLast(
      (window) => window.shard === shard && this.#isFresh(window) && isWithin(window, first) && isWithin(window, last),
    );
  }

  #isFresh({ readAtMs }: Window): boolean {
    return this.#clock.monotonicMs() - readAtMs <= windowMaxAgeMs;
  }

  async #scan(stored: StoredClicks, first: string, last: string): Promise<Window> {
    const readAtMs = this.#clock.monotonicMs();
    const window: Window = { shard: stored.shard, readAtMs, first, end: undefined, entries: new Map() };
    // An export has finished with the window whose end it has reached.
    const isFinished = (one: Window): boolean =>
      one.shard === stored.shard && (isWithin(one, first) || one.end === first);
    const others = this.#windows.filter((one) => this.#isFresh(one) && !isFinished(one));
    const windows = this.#windows;
    windows.splice(0, Infinity, ...others.slice(1 - windowsMax));
    const keptEntries = Math.ceil(this.#keptEntries / (windows.length + 1));
    let room = 2 * keptEntries;
    await stored.scanSegments(await stored.floor(), allPartitions, (segment) =>
      scanSegment(segment, undefined, (series, entry) => {
        if (!isWithin(window, series) || linkOfSeries(series) === undefined) return;
        const counted = { position: entry.position, clicks: kindCounts(withVisits(noSums, [entry])).clicks };
        if (window.entries.get(series)?.push(counted) === undefined) window.entries.set(series, [counted]);
        if (--room > 0) return;
        shorten(window, last, keptEntries);
        room = keptEntries;
      }),
    );
    // After a `reset` during the scan, this list is no longer used, so the new export cannot get an older window.
    if (windows.push(window) > windowsMax) windows.shift();
    return window;
  }
}

function isWithin({ first, end }: Window, series: string): boolean {
  return series >= first && (end === undefined || series < end);
}

/** Ends the window at the first series after `last` that exceeds `keptEntries`. */
function shorten(window: Window, last: string, keptEntries: number): void {
  let count = 0;
  for (const series of [...window.entries.keys()].sort()) {
    count += window.entries.get(series)?.length ?? 0;
    if (count <= keptEntries || series <= last) continue;
    if (isWithin(window, series)) window.end = series;
    window.entries.delete(series);
  }
}
