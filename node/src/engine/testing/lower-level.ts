// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { FakeDisk } from '../../../sim/disk/disk.ts';
import type { FakePlatter } from '../../../sim/disk/disk.ts';
import { SimStore } from '../../../sim/disk/sim-store.ts';
import { mapVersionAt } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { decodeJson, encodeJson } from '../../core/cluster/map-codec.ts';
import type { MetaState } from '../../core/cluster/meta-state.ts';
import { shardStateKey } from '../../core/statemachine/rows/keys.ts';
import { decodeShardState, encodeShardState } from '../../core/statemachine/state/shard-state.ts';
import { putCachedMap, readCachedMap, readReplicaRecords } from '../storage/directory.ts';

/**
 * Rewrites the level of a stopped node's cluster map and shards, so that a test can start a cluster below the minimum
 * level. The rows keep their formats; the volumes in `compat` have those of each release. `change` edits the map further.
 */
export async function lowerLevel(platter: FakePlatter, level: number, change: Partial<ClusterMap> = {}): Promise<void> {
  const kv = new SimStore(new FakeDisk(platter), { beforeWrite: () => {}, afterWrite: () => {}, honoursSync: true });
  const batch = kv.batch();
  const version = mapVersionAt(level);
  const lowered = (map: ClusterMap | undefined): ClusterMap => ({
    ...defined(map, 'the map'),
    version,
    level,
    ...change,
  });
  putCachedMap(lowered(readCachedMap(kv)), batch);
  for (const record of readReplicaRecords(kv)) {
    const key = shardStateKey({ shard: record.shard, slot: record.slot });
    const bytes = defined(kv.get('state', key), 'the state row');
    if (record.shard === metaShardId) {
      const row = decodeJson(bytes) as { readonly state: MetaState };
      batch.put('state', key, encodeJson({ ...row, version, state: { ...row.state, map: lowered(row.state.map) } }));
    } else batch.put('state', key, encodeShardState({ ...decodeShardState(bytes), level }));
  }
  kv.write(batch, { sync: true });
  await kv.close();
}
