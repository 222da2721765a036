// SPDX-License-Identifier: Apache-2.0
// Runs the rounds of one node's `ChunkDriver` on synthetic records. The node leads no shard, because a leader would take
// checkpoints of rows that do not exist.
import { assert, defined } from '@shortlink/common/assert.ts';
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Config } from '../../../node/src/config/options.ts';
import type { ClusterMap } from '../../../node/src/core/cluster/cluster-map.ts';
import type { ChunkRecord } from '../../../node/src/core/lifecycle/types.ts';
import { readLifecycleView, writeLifecycleView } from '../../../node/src/core/lifecycle/view-codec.ts';
import type { LifecycleView } from '../../../node/src/core/lifecycle/view.ts';
import { ChunkDriver } from '../../../node/src/engine/cold/chunk-driver.ts';
import { ObjectStoreHealth } from '../../../node/src/engine/cold/object-store/object-store-health.ts';
import { ChunkCluster } from '../../../node/src/engine/cold/testing/chunk-cluster.ts';
import type { Shards } from '../../../node/src/ports/shards.ts';
import { LocalMetrics } from '../../../node/src/telemetry/local-metrics.ts';
import { meteredChunks } from '../../../node/src/threads/chunk/chunk-metrics.ts';
import { chunkWorkSettings } from '../../../node/src/threads/chunk/chunk-settings.ts';
import { cpuMsPerCall } from '../load/cpu-time.ts';
import type { ChunksByShard } from './synthetic-cluster.ts';

export interface RoundCosts {
  readonly firstMs: number;
  readonly unchangedMs: number;
  readonly oneShardMs: number;
  readonly newRingMs: number;
  readonly idleReadsPerSecond: number;
}

const rounds = 100;

export async function measureRounds(first: ClusterMap, chunks: ChunksByShard, config: Config): Promise<RoundCosts> {
  const { nodes, cluster } = await ChunkCluster.start({ nodes: 1 });
  const { context, files } = defined(nodes[0], 'a node');
  const self = defined(first.nodes[0], 'a node').id;
  const all = [...chunks.values()].flat();
  for (const { object, holders } of all) if (holders.includes(self)) files.files.set(object.name, new Uint8Array());
  const response = await context.shards.admin({ type: 'status' }, { deadlineMs: Infinity });
  assert(response.type === 'status', 'the node reports its status');
  const replica = { ...defined(response.status.replicas[0], 'a replica'), role: 'follower' } as const;
  const local = first.shards.filter(({ replicas }) => replicas.some(({ nodeId }) => nodeId === self));
  const replicas = local.map(({ id }) => ({ ...replica, shard: id }));
  const versions = new Map<ShardId, number>();
  let map = first;
  let reads = 0;
  const shards: Shards = {
    map: () => map,
    admin: async () => structuredClone({ ...response, status: { ...response.status, nodeId: self, map, replicas } }),
    read: async (shard, [operation]) => {
      assert(operation?.type === 'lifecycle', 'a round reads only lifecycles');
      reads++;
      const version = versions.get(shard) ?? 1;
      return [
        {
          kind: 'lifecycle',
          view: viewOf(version, version === operation.knownVersion ? undefined : chunks.get(shard)),
        },
      ];
    },
    write: unexpected,
    resolve: unexpected,
    localChanges: unexpected,
  };
  let counted = 0;
  const { observer } = meteredChunks(new LocalMetrics(), console, {
    self,
    onFacts: (_, { total }) => void (counted = total),
    storeHealth: new ObjectStoreHealth(context.clock),
  });
  const settings = chunkWorkSettings(config);
  const driver = new ChunkDriver({ ...context, self, shards, observer }, settings);
  const measure = async (calls: number, change = (): void => {}): Promise<number> =>
    cpuMsPerCall(calls, async () => {
      change();
      cluster.nowMs += settings.restMs;
      await driver.round();
      assert(counted === all.length && context.history.pause === undefined, 'the round plans every chunk');
    });
  const firstMs = await measure(1);
  const oneShardMs = await measure(rounds, () => void versions.set(1, (versions.get(1) ?? 1) + 1));
  reads = 0;
  const unchangedMs = await measure(rounds);
  const idleReadsPerSecond = (reads * 1000) / (rounds * settings.restMs);
  const newRingMs = await measure(3, () => void (map = { ...map, epoch: map.epoch + 1, ringEpoch: map.ringEpoch + 1 }));
  driver.stop();
  return { firstMs, unchangedMs, oneShardMs, newRingMs, idleReadsPerSecond };
}

/** Passes a view through its wire format, as a read does. */
function viewOf(version: number, chunks: readonly ChunkRecord[] | undefined): LifecycleView {
  const writer = new ByteWriter();
  writeLifecycleView(writer, {
    lifecycleVersion: version,
    chunkSetVersion: version,
    timeMs: 0,
    voters: [1, 2, 3],
    votersOutgoing: [],
    generations: [{ id: 1, state: 'active', rows: 0, bytes: 0, startedAtMs: 0 }],
    records: chunks && { chunks, generations: [], garbage: [] },
  });
  return readLifecycleView(new ByteReader(writer.finish()));
}

function unexpected(): never {
  throw new Error('a node that holds all of its copies only reads lifecycles');
}
