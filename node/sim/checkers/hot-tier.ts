// SPDX-License-Identifier: Apache-2.0
// Counts the rows that are still in RocksDB, so that the simulator can check that uploaded rows are removed from
// RocksDB.
import { generationRangesThrough, shardStateKey } from '../../src/core/statemachine/rows/keys.ts';
import { decodeShardState } from '../../src/core/statemachine/state/shard-state.ts';
import type { Replica } from '../../src/engine/host/replica.ts';
import { ShardMachine } from '../../src/engine/machines/shard-machine.ts';
import type { KvReader } from '../../src/ports/kv-engine.ts';

const scanMaxRows = 100_000;

/**
 * Returns the number of hot link rows and key rows that a replica reports. Each sealed generation counts as at least
 * one row.
 */
export function hotRowsOf(replica: Replica, store: KvReader): number {
  const state = stateOf(replica, store);
  const sealed = (state?.generations.length ?? 1) - 1;
  return sealed + (state?.generations ?? []).reduce((sum, { rows }) => sum + rows, 0);
}

/**
 * Counts the rows that a replica stores in all generations, including generations that are no longer listed in the
 * shard state.
 */
export function storedRowsOf(replica: Replica, store: KvReader): number {
  const newest = stateOf(replica, store)?.generations[0]?.id;
  if (newest === undefined) return 0;
  const ranges = generationRangesThrough({ shard: replica.shard, slot: replica.machine.slot }, newest);
  return ranges.reduce((sum, range) => sum + store.scan('state', range, { limit: scanMaxRows }).length, 0);
}

function stateOf({ machine, shard }: Replica, store: KvReader) {
  if (!(machine instanceof ShardMachine)) return undefined;
  const row = store.get('state', shardStateKey({ shard, slot: machine.slot }));
  return row === undefined ? undefined : decodeShardState(row);
}
