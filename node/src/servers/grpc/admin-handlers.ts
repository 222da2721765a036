// SPDX-License-Identifier: Apache-2.0
// Implements the gRPC admin calls for cluster status, node management, regions and the feature level.
import { create } from '@bufbuild/protobuf';
import {
  AdminService as AdminContract,
  CancelRemoveNodeResponseSchema,
  ClusterMapSchema,
  GetStatusResponseSchema,
  HastenNodeResponseSchema,
  HoldNodeResponseSchema,
  NodeState,
  RaiseLevelResponseSchema,
  ReleaseNodeResponseSchema,
  RemoveNodeResponseSchema,
  ReplicaRole,
  ReplicaStatusSchema,
  SetRegionsResponseSchema,
  SetShardHomeResponseSchema,
  TakeOperatorEpochResponseSchema,
  TransferLeadershipResponseSchema,
} from '@shortlink/proto/admin.ts';
import type { ClusterMap, ReplicaInfo } from '../../core/cluster/cluster-map.ts';
import type { NodeStatus, ReplicaStatus } from '../../ports/admin.ts';
import type { RingReport } from '../../ports/ring-report.ts';
import { clusterProblems } from '../../services/admin/cluster/cluster-health.ts';
import type { AdminService } from '../../services/admin/cluster/nodes.ts';
import { regionName } from '../../services/admin/cluster/regions.ts';
import { cacheStatuses } from '../../services/data/caches/caches.ts';
import { version } from '../../telemetry/version.ts';
import type { BackupCalls } from './backup-handlers.ts';
import { cacheMessage } from './cache-handlers.ts';
import type { GrpcContext } from './call-context.ts';
import type { RawHandlers } from './raw-service.ts';
import { ringMessage } from './ring-message.ts';
import { shardHandlers } from './shard-handlers.ts';
import { unary } from './unary.ts';

/** Chunk, backup and salvage calls are implemented in separate files. */
export function adminHandlers(
  context: GrpcContext,
  admin: AdminService,
): Omit<RawHandlers<typeof AdminContract>, 'upload' | 'getChunks' | 'salvage' | BackupCalls> {
  const { method } = AdminContract;
  return {
    ...shardHandlers(context, admin.resharding),
    getStatus: unary(context, method.getStatus, async (_request, deadlineMs) => {
      const [status, ring] = await Promise.all([admin.status({ deadlineMs }), admin.ring({ deadlineMs })]);
      return statusMessage(status, ring);
    }),
    takeOperatorEpoch: unary(context, method.takeOperatorEpoch, async (_request, deadlineMs, actor) =>
      create(TakeOperatorEpochResponseSchema, {
        operatorEpoch: BigInt(await admin.takeOperatorEpoch({ deadlineMs, actor })),
      }),
    ),
    raiseLevel: unary(context, method.raiseLevel, async ({ level }, deadlineMs, actor) => {
      await admin.raiseLevel(level, { deadlineMs, actor });
      return create(RaiseLevelResponseSchema);
    }),
    setRegions: unary(context, method.setRegions, async ({ homes, readers }, deadlineMs, actor) => {
      await admin.setRegions({ homes: homes.length === 0 ? undefined : homes, readers }, { deadlineMs, actor });
      return create(SetRegionsResponseSchema);
    }),
    setShardHome: unary(context, method.setShardHome, async ({ shardId, region }, deadlineMs, actor) => {
      await admin.setShardHome(shardId, region, { deadlineMs, actor });
      return create(SetShardHomeResponseSchema);
    }),
    holdNode: unary(context, method.holdNode, async ({ nodeId, operatorEpoch, durationMs }, deadlineMs, actor) => {
      const order = { type: 'hold', nodeId, durationMs: numberOf(durationMs) } as const;
      await admin.order(order, numberOf(operatorEpoch), { deadlineMs, actor });
      return create(HoldNodeResponseSchema);
    }),
    releaseNode: unary(context, method.releaseNode, async ({ nodeId, operatorEpoch }, deadlineMs, actor) => {
      await admin.order({ type: 'release', nodeId }, numberOf(operatorEpoch), { deadlineMs, actor });
      return create(ReleaseNodeResponseSchema);
    }),
    hastenNode: unary(context, method.hastenNode, async ({ nodeId, operatorEpoch }, deadlineMs, actor) => {
      await admin.order({ type: 'hasten', nodeId }, numberOf(operatorEpoch), { deadlineMs, actor });
      return create(HastenNodeResponseSchema);
    }),
    removeNode: unary(context, method.removeNode, async ({ nodeId, operatorEpoch }, deadlineMs, actor) => {
      if (operatorEpoch === undefined) await admin.removeNode(nodeId, { deadlineMs, actor });
      else await admin.order({ type: 'drain', nodeId }, numberOf(operatorEpoch), { deadlineMs, actor });
      return create(RemoveNodeResponseSchema);
    }),
    cancelRemoveNode: unary(context, method.cancelRemoveNode, async ({ nodeId, operatorEpoch }, deadlineMs, actor) => {
      if (operatorEpoch === undefined) await admin.cancelRemoveNode(nodeId, { deadlineMs, actor });
      else await admin.order({ type: 'keep', nodeId }, numberOf(operatorEpoch), { deadlineMs, actor });
      return create(CancelRemoveNodeResponseSchema);
    }),
    transferLeadership: unary(context, method.transferLeadership, async ({ shardId, toNodeId }, deadlineMs) => {
      await admin.transferLeadership(shardId, toNodeId, { deadlineMs });
      return create(TransferLeadershipResponseSchema);
    }),
  };
}

/** Values above 2⁵³ lose precision. This is harmless, because the meta group rejects such epochs and durations. */
function numberOf(value: bigint): number {
  return Number(value);
}

export function statusMessage(status: NodeStatus, ring: RingReport | undefined) {
  const { nodeId, name, waitingFor, map, replicas, leaders, region = '', joinProblem, unreachable = [] } = status;
  return create(GetStatusResponseSchema, {
    nodeId: nodeId ?? '',
    name,
    waitingFor: waitingFor ?? '',
    ...(status.obstacle && { obstacle: status.obstacle }),
    ...(map === undefined ? {} : { map: mapMessage(map) }),
    replicas: replicas.map(replicaStatusMessage),
    leaders: leaders.map(({ shard, nodeId: leader }) => ({ shardId: shard, nodeId: leader })),
    ...(ring === undefined ? {} : { ring: ringMessage(ring) }),
    version,
    region,
    ...(joinProblem && { joinProblem }),
    unreachableNodeIds: [...unreachable],
    health: { problems: clusterProblems(status, ring).map((one) => ({ ...one, nodes: [...one.nodes] })) },
  });
}

function mapMessage(map: ClusterMap) {
  const { clusterId, epoch, ringEpoch, policy, nodes, meta, shards } = map;
  return create(ClusterMapSchema, {
    clusterId,
    epoch: BigInt(epoch),
    ringEpoch: BigInt(ringEpoch),
    shardReplicas: policy.shardReplicas,
    reuseDeadCodes: policy.reuseDeadCodes,
    nodes: nodes.map(({ id, name, region, zone, weight, addresses, state, isOut }) => ({
      id,
      name,
      region: regionName(map, region),
      zone,
      weight,
      isOut,
      state: state === 'active' ? NodeState.ACTIVE : NodeState.DRAINING,
      peerAddress: addresses.peer,
      redirectAddress: addresses.redirect,
      apiAddress: addresses.api,
      grpcAddress: addresses.grpc,
    })),
    meta: meta.map(replicaMessage),
    caches: cacheStatuses(map).map(cacheMessage),
    reshardingId: map.succession?.id,
    homes: [...(map.regions?.homes ?? [])],
    readers: map.regions?.readers ?? 0,
    shards: shards.map(({ id, start, end, home, replicas }) => {
      return {
        id,
        start,
        home: regionName(map, home),
        ...(end === undefined ? {} : { end }),
        replicas: replicas.map(replicaMessage),
      };
    }),
  });
}

function replicaMessage({ id, nodeId, role }: ReplicaInfo) {
  return { id: BigInt(id), nodeId, learner: role !== 'voter', reader: role === 'reader' };
}

const roles = {
  leader: ReplicaRole.LEADER,
  follower: ReplicaRole.FOLLOWER,
  candidate: ReplicaRole.CANDIDATE,
  learner: ReplicaRole.LEARNER,
} as const;

function replicaStatusMessage(status: ReplicaStatus) {
  return create(ReplicaStatusSchema, {
    shardId: status.shard,
    replicaId: BigInt(status.replicaId),
    role: roles[status.role],
    term: BigInt(status.term),
    leaderReplicaId: BigInt(status.leaderReplicaId ?? 0),
    commitIndex: BigInt(status.commitIndex),
    appliedIndex: BigInt(status.appliedIndex),
    firstIndex: BigInt(status.firstIndex),
    lastIndex: BigInt(status.lastIndex),
    voters: status.voters.map(BigInt),
    learners: status.learners.map(BigInt),
    revision: BigInt(status.revision),
    shardTimeMs: BigInt(status.shardTimeMs),
    stateHash: status.stateHash,
    healthy: status.healthy,
  });
}
