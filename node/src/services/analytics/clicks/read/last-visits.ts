// SPDX-License-Identifier: Apache-2.0
// Finds when series had their last visit. Rows can only be scanned forwards, so this reads ever longer spans before
// today, and stops for each series at the first span that has a visit.
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { scanCells, termsOf } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { Cells } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { ReadOptions } from '../../../../ports/shards.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { kindSums } from '../../click-storage/click-series.ts';
import { profileOf, quarterMs } from '../../click-storage/combinations.ts';
import { withVisits } from '../../click-storage/segment-entries.ts';
import { unfolded } from '../../click-storage/stored-clicks.ts';
import { addDailySums } from '../daily/daily-sums.ts';
import { findSeries, readDays } from './read-series.ts';
import type { SeriesPart } from './read-series.ts';

export interface LastVisitQuery {
  readonly series: readonly string[];
  readonly kinds: readonly (keyof typeof kindSums)[];
}

export interface LastVisit {
  /** All-time visits. */
  readonly total: number;
  /** The start of the last quarter hour with a visit. Undefined if its day is past the retention. */
  readonly lastMs: number | undefined;
}

const spanStartsDaysAgo = [0, 7, 60, 400, Infinity];

/** Omits series without visits. After a split or merge, it fails with `isMoved`. @throws ServiceError */
export async function lastVisits(
  { shards, clock }: Pick<ServiceDependencies, 'shards' | 'clock'>,
  { series, kinds }: LastVisitQuery,
  options: () => ReadOptions,
): Promise<ReadonlyMap<string, LastVisit>> {
  const today = Math.floor(clock.nowMs() / dayMs);
  const totals = new Map<string, number>();
  const times = new Map<string, number>();
  for await (const { stored, found } of findSeries(shards, series, options)) {
    for (const { head, entries } of found) {
      const allTime = withVisits(head.totals, unfolded(entries, head));
      const total = kinds.reduce((sum, kind) => sum + (allTime.get(kindSums[kind]) ?? 0), 0);
      if (total > 0) totals.set(head.series, total);
    }
    // Another node may already have passed midnight.
    let end = today + 2;
    for (const daysAgo of spanStartsDaysAgo) {
      const first = Math.max(0, today - daysAgo);
      const undated = found.filter(({ head }) => totals.has(head.series) && !times.has(head.series));
      for await (const part of readDays(stored, undated, { first, end })) {
        const quarter = lastQuarterOf(part, kinds);
        if (quarter !== -Infinity) times.set(part.series, quarter * quarterMs);
      }
      end = first;
    }
  }
  return new Map(Array.from(totals, ([one, total]) => [one, { total, lastMs: times.get(one) }]));
}

function lastQuarterOf({ blocks, dailySums }: SeriesPart, kinds: LastVisitQuery['kinds']): number {
  const isCounted = (term: string): boolean => kinds.includes(profileOf(term).kind);
  let last = -Infinity;
  for (const block of blocks)
    scanCells(block, ({ quarter, profile }) => {
      if (quarter > last && isCounted(defined(block.dictionary[0][profile], 'the profile of a cell'))) last = quarter;
    });
  const cells: Cells = new Map();
  for (const sums of dailySums) addDailySums(cells, sums);
  // Daily sums only know the hour, so its last quarter is assumed.
  for (const [quarter, counts] of cells)
    if (quarter > last && [...counts.keys()].some((combination) => isCounted(termsOf(combination)[0])))
      last = quarter - (quarter % 4) + 3;
  return last;
}
