// SPDX-License-Identifier: Apache-2.0
// Builds the cluster map and the chunk records of a large cluster with the production code for placement.
import { hash } from 'node:crypto';
import type { ShardId } from '@shortlink/common/ids.ts';
import { applyMetaCommand } from '../../../node/src/core/cluster/apply-meta.ts';
import { ringMembers } from '../../../node/src/core/cluster/cluster-map.ts';
import type { ClusterMap, NodeDescription } from '../../../node/src/core/cluster/cluster-map.ts';
import { emptyMetaState } from '../../../node/src/core/cluster/meta-state.ts';
import type { MetaState } from '../../../node/src/core/cluster/meta-state.ts';
import { chunkName } from '../../../node/src/core/lifecycle/chunk-names.ts';
import type { ChunkRecord } from '../../../node/src/core/lifecycle/types.ts';
import { place } from '../../../node/src/core/placement/place.ts';
import { buildRing } from '../../../node/src/core/placement/ring.ts';

export type ChunksByShard = ReadonlyMap<ShardId, readonly ChunkRecord[]>;

const copies = 2;
const zones = 3;

export function formCluster(nodes: number, shards: number): MetaState {
  const record = {
    clusterId: '00000000-0000-4000-8000-000000000000',
    founders: Array.from({ length: nodes }, (_, i) => describeNode(i)),
    initialShards: shards,
    policy: { shardReplicas: 3, reuseDeadCodes: false },
  };
  return applyMetaCommand(emptyMetaState, { type: 'initialize', record }).state;
}

/** Gives every shard the same chunks, under its own names and with the holders that the ring assigns. */
export function placeChunks(map: ClusterMap, chunks: readonly ChunkRecord[]): ChunksByShard {
  const ring = buildRing(map.ringEpoch, ringMembers(map.nodes));
  const chunksOf = (shard: ShardId): ChunkRecord[] =>
    chunks.map((chunk, index) => {
      const parts = { generation: chunk.lastGeneration, index, term: 1 };
      const name = chunkName(map.clusterId, shard, parts, idOf(`${shard} ${index}`));
      return { ...chunk, object: { ...chunk.object, name }, holders: place(ring, name, copies) };
    });
  return new Map(map.shards.map(({ id }) => [id, chunksOf(id)]));
}

function describeNode(i: number): NodeDescription {
  const name = `links-${i}`;
  const at = (port: number): string => `${name}.links-peers.shortlink.svc.cluster.local:${port}`;
  const addresses = { redirect: at(8080), api: at(8081), grpc: at(8082), peer: at(8083) };
  return { id: idOf(name), name, zone: `zone-${i % zones}`, weight: 100, addresses };
}

function idOf(text: string): string {
  return hash('sha256', text).slice(0, 16);
}
