// SPDX-License-Identifier: Apache-2.0
// Converts the cluster status to JSON. Fields are copied one by one, so that engine internals never leak into the API.
import type { Json } from '@shortlink/api/operation.ts';
import type { cluster } from '@shortlink/api/resources/cluster-status.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap, NodeInfo } from '../../../core/cluster/cluster-map.ts';
import type { NodeStatus, ReplicaStatus } from '../../../ports/admin.ts';
import type { LevelReport, RingNode, RingReport } from '../../../ports/ring-report.ts';
import { regionName, summarizeRegions } from '../../../services/admin/cluster/regions.ts';
import { version } from '../../../telemetry/version.ts';

export function clusterJson(
  { nodeId, name, waitingFor, obstacle, map, replicas, leaders, unreachable }: NodeStatus,
  ring: RingReport | undefined,
): Omit<Json<typeof cluster>, 'hasBackupStore' | 'audit' | 'health'> {
  const leaderOf = (shard: ShardId) => leaders.find((leader) => leader.shard === shard)?.nodeId ?? null;
  return {
    clusterId: map?.clusterId ?? null,
    epoch: map?.epoch ?? null,
    ringEpoch: map?.ringEpoch ?? null,
    self: { nodeId: nodeId ?? null, name, version, waitingFor: waitingFor ?? null, obstacle },
    metaLeaderNodeId: leaderOf(metaShardId),
    regions: map === undefined ? null : summarizeRegions(map, ring),
    nodes: (map?.nodes ?? []).map((node) => ({
      ...nodeJson(node, ring),
      region: regionName(map, node.region),
      isReachable: unreachable?.includes(node.id) !== true,
    })),
    meta: (map?.meta ?? []).map(replicaJson),
    shards: (map?.shards ?? []).map(({ id, start, end, home, replicas: members }) => ({
      id,
      start: toHex(start),
      end: end === undefined ? null : toHex(end),
      home: regionName(map, home),
      leaderNodeId: leaderOf(id),
      replicas: members.map(replicaJson),
    })),
    replicas: replicas.map(replicaStatusJson),
    ring: ring === undefined ? null : ringJson(ring),
  };
}

function nodeJson({ id, name, zone, weight, state, isOut, addresses }: NodeInfo, ring: RingReport | undefined) {
  const { peer, redirect, api, grpc } = addresses;
  const liveness = ring?.nodes.find((node) => node.id === id)?.state ?? null;
  return { id, name, zone, weight, state, isOut, liveness, addresses: { peer, redirect, api, grpc } };
}

function replicaJson({ id, nodeId, role }: ClusterMap['meta'][number]) {
  return { id, nodeId, role };
}

function replicaStatusJson(status: ReplicaStatus) {
  return {
    shard: status.shard,
    replicaId: status.replicaId,
    role: status.role,
    term: status.term,
    leaderReplicaId: status.leaderReplicaId ?? null,
    commitIndex: status.commitIndex,
    appliedIndex: status.appliedIndex,
    firstIndex: status.firstIndex,
    lastIndex: status.lastIndex,
    voters: status.voters,
    learners: status.learners,
    revision: status.revision,
    shardTime: formatTimestamp(status.shardTimeMs),
    stateHash: status.stateHash,
    healthy: status.healthy,
  };
}

function ringJson(report: RingReport) {
  const { leaderNodeId, epoch, operatorEpoch, brake, nodes, chunks, level, lastChange, events } = report;
  return {
    leaderNodeId,
    epoch,
    operatorEpoch,
    brake: brake ?? null,
    nodes: nodes.map(ringNodeJson),
    readers: (report.readers ?? []).map(({ shard, nodeId, lagEntries, lagMs, isResponding }) => ({
      shard,
      nodeId,
      lagEntries,
      lagMs,
      isResponding,
    })),
    chunks: { total: chunks.total, underReplicated: chunks.underReplicated, moving: chunks.moving },
    level: levelJson(level),
    lastChange: lastChange === undefined ? null : { movedShare: lastChange.movedShare, bound: lastChange.bound },
    events: events.map(({ id, timeMs, ringEpoch, kind, nodeId, shard, replicaId, reason }) => ({
      id,
      time: formatTimestamp(timeMs),
      ringEpoch,
      kind,
      nodeId: nodeId ?? null,
      shard: shard ?? null,
      replicaId: replicaId ?? null,
      reason,
    })),
  };
}

function levelJson({ current, possible, possibleForMs, newest, behind }: LevelReport) {
  return {
    current,
    possible,
    possibleForMs: Math.round(possibleForMs),
    newest,
    behind: behind.map(({ nodeId, level }) => ({ nodeId, level: level ?? null })),
  };
}

function ringNodeJson(node: RingNode) {
  return {
    id: node.id,
    state: node.state,
    silentMs: Math.round(node.silentMs),
    heldUntil: node.heldUntilMs === undefined ? null : formatTimestamp(node.heldUntilMs),
    chunksHeld: node.chunksHeld ?? null,
    chunkBytes: node.chunkBytes ?? null,
    diskFreeBytes: node.diskFreeBytes ?? null,
    chunkProblem: node.chunkProblem ?? null,
    storeProblem: node.storeProblem ?? null,
  };
}
