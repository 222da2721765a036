// SPDX-License-Identifier: Apache-2.0
// Converts the nodes' gRPC responses into the operator's report types.
import { timestampMs } from '@bufbuild/protobuf/wkt';
import { knownProblem } from '@shortlink/common/admin/health-states.ts';
import { reshardingEventKinds } from '@shortlink/common/admin/shard-listing.ts';
import type { ShardListing } from '@shortlink/common/admin/shard-listing.ts';
import type {
  ClusterMap,
  GetStatusResponse,
  Level,
  ListShardsResponse,
  Replica,
  ReplicaStatus,
  Ring,
  RingNode as RingNodeMessage,
  ShardChunks,
} from '@shortlink/proto/admin.ts';
import { GenerationState, Liveness, NodeState } from '@shortlink/proto/admin.ts';
import type {
  ClusterMapReport,
  LevelReport,
  MapShard,
  NodeReport,
  ReplicaReport,
  RingNode,
  RingReport,
  UploadReport,
} from '../ports/cluster-api.ts';

export function nodeReport({
  nodeId,
  name,
  version,
  waitingFor,
  obstacle,
  map,
  replicas,
  leaders,
  ring,
  region,
  joinProblem,
  unreachableNodeIds,
  health,
}: GetStatusResponse): NodeReport {
  return {
    nodeId: nodeId === '' ? undefined : nodeId,
    name,
    version,
    waitingFor,
    ...(obstacle && { obstacle: { reason: obstacle.reason, message: obstacle.message } }),
    map: map === undefined ? undefined : mapReport(map),
    replicas: replicas.map(replicaReport),
    leaders: leaders.map(({ shardId, nodeId: leader }) => ({ shard: shardId, nodeId: leader })),
    ring: ring === undefined ? undefined : ringReport(ring),
    ...(region !== '' && { region }),
    ...(joinProblem && { joinProblem: { reason: joinProblem.reason, message: joinProblem.message } }),
    ...(unreachableNodeIds.length > 0 && { unreachableNodeIds }),
    ...(health && { problems: health.problems.map((one) => ({ ...knownProblem(one), nodes: one.nodes })) }),
  };
}

function mapReport(map: ClusterMap): ClusterMapReport {
  const { clusterId, epoch, ringEpoch, shardReplicas, nodes, meta, shards, caches, reshardingId, homes, readers } = map;
  const hasRegions = homes.length > 0;
  const group = (id: number, replicas: readonly Replica[], home: string | undefined): MapShard => ({
    id,
    replicas: replicas.filter(({ reader }) => !reader).map(({ nodeId, learner }) => ({ nodeId, isLearner: learner })),
    ...(hasRegions && { home, readers: replicas.filter(({ reader }) => reader).length }),
  });
  const isDraining = (state: NodeState): boolean => state === NodeState.DRAINING;
  return {
    clusterId,
    epoch: Number(epoch),
    ringEpoch: Number(ringEpoch),
    shardReplicas,
    nodes: nodes.map(({ id, name, zone, state, isOut, region, peerAddress }) => ({
      id,
      name,
      zone,
      isOut,
      isDraining: isDraining(state),
      ...(hasRegions && { region, peerAddress }),
    })),
    ...(hasRegions && { regions: { homes, readers } }),
    shards: [group(0, meta, homes[0]), ...shards.map(({ id, replicas, home }) => group(id, replicas, home))],
    caches: caches.map(({ name, sizeBytes, database }) => ({ name, sizeBytes: Number(sizeBytes), database })),
    ...(reshardingId === undefined ? {} : { isResharding: true }),
  };
}

function replicaReport({ shardId, commitIndex, appliedIndex, healthy }: ReplicaStatus): ReplicaReport {
  return {
    shard: shardId,
    commitIndex: Number(commitIndex),
    appliedIndex: Number(appliedIndex),
    isHealthy: healthy,
  };
}

function ringReport({ epoch, operatorEpoch, brake, nodes, chunks, level, readers }: Ring): RingReport {
  return {
    epoch: Number(epoch),
    operatorEpoch: Number(operatorEpoch),
    brake,
    nodes: nodes.flatMap((node) => ringNode(node) ?? []),
    chunks: {
      total: Number(chunks?.total ?? 0n),
      underReplicated: Number(chunks?.underReplicated ?? 0n),
      moving: Number(chunks?.moving ?? 0n),
    },
    level: level === undefined ? undefined : levelReport(level),
    ...(readers.length > 0 && { readers: readers.map(({ nodeId, lagMs }) => ({ nodeId, lagMs: Number(lagMs) })) }),
  };
}

function levelReport({ current, possible, possibleForMs, newest, behind }: Level): LevelReport {
  return {
    current,
    possible,
    possibleForMs: Number(possibleForMs),
    newest,
    behind: behind.map(({ nodeId, level }) => ({ nodeId, level })),
  };
}

/**
 * Returns undefined if the node's liveness state was introduced by a later release. The operator then treats the node's
 * liveness as unknown.
 */
function ringNode({ id, state, heldUntilMs, ...rest }: RingNodeMessage): RingNode | undefined {
  const liveness = livenessOf(state);
  if (liveness === undefined) return undefined;
  const numbers = {
    chunksHeld: numberOf(rest.chunksHeld),
    chunkBytes: numberOf(rest.chunkBytes),
    diskFreeBytes: numberOf(rest.diskFreeBytes),
  };
  return { id, liveness, isHeld: heldUntilMs !== undefined, ...numbers, objectStoreProblem: rest.storeProblem };
}

function livenessOf(state: Liveness): RingNode['liveness'] | undefined {
  switch (state) {
    case Liveness.ALIVE:
      return 'alive';
    case Liveness.SUSPECT:
      return 'suspect';
    case Liveness.DOWN:
      return 'down';
    case Liveness.OUT:
      return 'out';
    default:
      return undefined;
  }
}

function numberOf(value: bigint | undefined): number | undefined {
  return value === undefined ? undefined : Number(value);
}

export function shardListing({ shards, resharding, events }: ListShardsResponse): ShardListing {
  return {
    shards: shards.map(({ id, range, leader, usage }) => ({
      id,
      range,
      leader,
      usage: usage && {
        hotBytes: Number(usage.hotBytes),
        chunkBytes: Number(usage.chunkBytes),
        writesPerSecond: Number(usage.writesPerSecond),
        bytesPerSecond: Number(usage.bytesPerSecond),
        hotKeys: usage.hotKeys.map(({ key, percent }) => ({ key, percent })),
        medianKey: usage.medianKey,
      },
    })),
    resharding: resharding && {
      id: resharding.id,
      description: resharding.description,
      isAutomatic: resharding.isAutomatic,
      phase: resharding.phase,
      percent: resharding.percent,
      remainingSeconds: resharding.remainingSeconds,
      waitingFor: resharding.waitingFor,
    },
    events: events.flatMap(({ id, reshardingId, kind: name, message }) => {
      const kind = reshardingEventKinds.find((one) => one === name);
      return kind === undefined ? [] : [{ id: Number(id), reshardingId, kind, message }];
    }),
  };
}

export function uploadReport({ shardId, generations, chunkCount, chunkBytes, published }: ShardChunks): UploadReport {
  const waiting = generations.filter(({ state }) => state !== GenerationState.ACTIVE);
  const starts = waiting.flatMap(({ startTime }) => (startTime === undefined ? [] : [timestampMs(startTime)]));
  // A retired generation cannot be restored until its manifest is published, and its start time is no longer known.
  const count = waiting.length + (published === false ? 1 : 0);
  const isKnown = count > 0 && starts.length === count;
  return {
    shard: shardId,
    waiting: count,
    oldestStartMs: isKnown ? Math.min(...starts) : undefined,
    ...(waiting.some(({ state }) => state !== GenerationState.SEALED) && { hasExported: true }),
    chunkCount: Number(chunkCount),
    chunkBytes: Number(chunkBytes),
  };
}
