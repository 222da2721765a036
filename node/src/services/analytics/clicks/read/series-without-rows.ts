// SPDX-License-Identifier: Apache-2.0
// Finds series that have no row on some days. It scans the rows of all series, because a page of a chunk costs little
// more than a single lookup. The scan stops once it saves less time than it takes.
import { dayOfClickRow } from '../../../../core/links/clicks/rows/click-records.ts';
import { recordKinds, recordSuffix } from '../../../../core/statemachine/rows/record-row.ts';
import { seriesRoutingKey } from '../../../../core/statemachine/rows/series-row.ts';
import { remainingMs, shortened } from '../../../../ports/deadline.ts';
import type { ReadOptions } from '../../../../ports/shards.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { currentMap, shardOfKey } from '../../../shared/find-shard.ts';
import type { Days } from '../../click-storage/click-series.ts';
import { StoredClicks } from '../../click-storage/stored-clicks.ts';
import type { KeyRange } from '../../click-storage/stored-clicks.ts';

export interface RowQuery {
  readonly series: readonly string[];
  readonly days: Days;
}

/** An estimate of the rows that can be scanned in the time that it takes to read one link and its series. */
const rowsPerLink = 50;
/** The rows that are scanned even if they reveal no idle series. */
const trialRows = 10_000;
const allRows: KeyRange = {
  kind: 'clickRow',
  gte: recordSuffix('clickRow', ''),
  lt: Uint8Array.of(recordKinds.clickRow + 1),
};

/** The result lacks the series that the scan has not reached. @throws ServiceError */
export async function seriesWithoutRows(
  { shards, clock }: Pick<ServiceDependencies, 'shards' | 'clock'>,
  { series, days }: RowQuery,
  options: ReadOptions,
): Promise<ReadonlySet<string>> {
  const scanning = shortened(clock, options, { share: 2 / 3 });
  const map = currentMap(shards);
  const idle = new Set<string>();
  let rows = 0;
  for (const [shard, own] of Map.groupBy(series, (one) => shardOfKey(map, seriesRoutingKey(one)))) {
    const stored = new StoredClicks(shards, shard, () => options);
    for await (const page of scanShard(stored, { series: own, days })) {
      for (const one of page.idle) idle.add(one);
      rows += page.rows;
      if (remainingMs(clock, scanning) <= 0 || rows > trialRows + idle.size * rowsPerLink) return idle;
    }
  }
  return idle;
}

async function* scanShard(
  stored: StoredClicks,
  { series, days }: RowQuery,
): AsyncGenerator<{ readonly rows: number; readonly idle: readonly string[] }> {
  const undecided = new Set(series);
  let current = '';
  for await (const page of stored.scan(allRows)) {
    const idle: string[] = [];
    for (const { id } of page) {
      const one = id.slice(0, id.lastIndexOf('\0\0'));
      // The rows of a series are adjacent, and may continue on the next page.
      if (one !== current && undecided.delete(current)) idle.push(current);
      current = one;
      const day = dayOfClickRow(id);
      if (day >= days.first && day < days.end) undecided.delete(one);
    }
    yield { rows: page.length, idle };
  }
  yield { rows: 0, idle: [...undecided] };
}
