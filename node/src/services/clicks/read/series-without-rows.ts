// SPDX-License-Identifier: Apache-2.0
// Finds the series that have no row on some days, with one key lookup each.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { clickRowKey } from '../../../core/statemachine/rows/click-records.ts';
import { recordSuffix } from '../../../core/statemachine/rows/record-row.ts';
import { seriesRoutingKey } from '../../../core/statemachine/rows/series-row.ts';
import type { ReadOptions, Shards } from '../../../ports/shards.ts';
import type { Days } from '../../click-storage/click-series.ts';
import { storesSegments } from '../../click-storage/stored-clicks.ts';
import { recordsOf } from '../../series/stored-series.ts';
import { currentMap, shardOfKey } from '../../shared/find-shard.ts';

export interface RowQuery {
  readonly series: readonly string[];
  readonly days: Days;
}

/** Each lookup returns a row, and a forwarded read must fit into one peer frame. */
const seriesPerRead = 50;
const readsAtOnce = 4;

/** @throws ServiceError */
export async function seriesWithoutRows(
  shards: Pick<Shards, 'map' | 'read'>,
  { series, days }: RowQuery,
  options: ReadOptions,
): Promise<ReadonlySet<string>> {
  const lacking = new Set(series);
  if (!storesSegments(shards)) return lacking;
  const lookUp = async (shard: ShardId, some: readonly string[]): Promise<void> => {
    const operations = some.map((one) => ({ type: 'records', gte: clickRowKey(one, days.first), limit: 1 }) as const);
    const results = await shards.read(shard, operations, options);
    for (const [i, one] of some.entries()) {
      const { records, next } = recordsOf(defined(results[i], 'result of a read'));
      // If the first row has expired, only `next` names it, and live rows may follow.
      const id = records[0]?.id ?? next;
      if (id !== undefined && compareBytes(recordSuffix('clickRow', id), clickRowKey(one, days.end)) < 0)
        lacking.delete(one);
    }
  };
  const map = currentMap(shards);
  const reads: { readonly shard: ShardId; readonly some: readonly string[] }[] = [];
  for (const [shard, own] of Map.groupBy(series.toSorted(), (one) => shardOfKey(map, seriesRoutingKey(one))))
    while (own.length > 0) reads.push({ shard, some: own.splice(0, seriesPerRead) });
  while (reads.length > 0)
    await Promise.all(reads.splice(0, readsAtOnce).map(async ({ shard, some }) => lookUp(shard, some)));
  return lacking;
}
