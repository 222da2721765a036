// SPDX-License-Identifier: Apache-2.0
// Converts the state of the ring and the feature level to a gRPC message.
import { create } from '@bufbuild/protobuf';
import { Liveness, RingSchema } from '@shortlink/proto/admin.ts';
import type { LevelReport, RingNode, RingReport } from '../../ports/ring-report.ts';

const states = {
  ALIVE: Liveness.ALIVE,
  SUSPECT: Liveness.SUSPECT,
  DOWN: Liveness.DOWN,
  OUT: Liveness.OUT,
} as const;

export function ringMessage(report: RingReport) {
  const { total, underReplicated, moving } = report.chunks;
  return create(RingSchema, {
    leaderNodeId: report.leaderNodeId,
    epoch: BigInt(report.epoch),
    operatorEpoch: BigInt(report.operatorEpoch),
    brake: report.brake ?? '',
    nodes: report.nodes.map(nodeMessage),
    regions: (report.regions ?? []).map(({ name, brake = '' }) => ({ name, brake })),
    readers: (report.readers ?? []).map(({ shard, nodeId, lagEntries, lagMs, isResponding }) => ({
      shardId: shard,
      nodeId,
      lagEntries: BigInt(lagEntries),
      lagMs: BigInt(lagMs),
      isResponding,
    })),
    chunks: { total: BigInt(total), underReplicated: BigInt(underReplicated), moving: BigInt(moving) },
    level: levelMessage(report.level),
    ...(report.lastChange === undefined ? {} : { lastChange: report.lastChange }),
    events: report.events.map(({ id, timeMs, ringEpoch, kind, nodeId, shard, replicaId, reason }) => ({
      id: BigInt(id),
      timeMs: BigInt(timeMs),
      ringEpoch: BigInt(ringEpoch),
      kind,
      nodeId: nodeId ?? '',
      ...(shard === undefined ? {} : { shardId: shard }),
      ...(replicaId === undefined ? {} : { replicaId: BigInt(replicaId) }),
      reason,
    })),
  });
}

function levelMessage({ current, possible, possibleForMs, newest, behind }: LevelReport) {
  return {
    current,
    possible,
    possibleForMs: BigInt(Math.round(possibleForMs)),
    newest,
    behind: behind.map(({ nodeId, level }) => ({ nodeId, ...(level === undefined ? {} : { level }) })),
  };
}

function nodeMessage({ id, state, silentMs, chunkProblem, storeProblem, ...node }: RingNode) {
  const { heldUntilMs, chunksHeld, chunkBytes, diskFreeBytes } = node;
  return {
    id,
    state: states[state],
    silentMs: BigInt(Math.round(silentMs)),
    ...(heldUntilMs === undefined ? {} : { heldUntilMs: BigInt(heldUntilMs) }),
    ...(chunksHeld === undefined ? {} : { chunksHeld: BigInt(chunksHeld) }),
    ...(chunkBytes === undefined ? {} : { chunkBytes: BigInt(chunkBytes) }),
    ...(diskFreeBytes === undefined ? {} : { diskFreeBytes: BigInt(diskFreeBytes) }),
    chunkProblem: chunkProblem ?? '',
    storeProblem: storeProblem ?? '',
  };
}
