// SPDX-License-Identifier: Apache-2.0
// Moves a cluster to another storage class, one volume at a time and only while everything else is healthy (K-I8, K-I9).
//
// If the other nodes can take over a node's data, the node is drained, and `planRemovedNodes` then gives its pod an
// empty volume. Otherwise the volume is replaced like a lost one, and the new node copies the other replicas.
import type { HealthReason } from '@shortlink/common/admin/health-states.ts';
import { shardName } from '@shortlink/common/admin/shard-name.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { disruptionProblem, unreadyPod } from './disruption-check.ts';
import type { Intent } from './intent.ts';
import { drainWhenSafe, leaveRejection } from './leaving-nodes.ts';
import { recreate } from './lost-nodes.ts';
import { hasLeft, nodeOf } from './nodes-of-pods.ts';
import type { ClaimState, ClusterState, Observed } from './observed.ts';
import type { PlanPart } from './step.ts';
import { hasOutdatedClass } from './target-class.ts';

const storeStates: ReadonlySet<HealthReason> = new Set<HealthReason>([
  'Superseded',
  'HistoryDiverged',
  'ObjectStoreFailing',
  'ObjectStoreUnchecked',
  'NodeUnknown',
]);

export function planStorageClass(observed: Observed, intent: Intent): PlanPart {
  const { claims, clusterState, statefulSet, storageClasses = [] } = observed;
  const [claim] = claims
    .filter(({ ordinal }) => ordinal < intent.replicas && !hasLeft(observed, intent, ordinal))
    .filter((one) => hasOutdatedClass(intent, one))
    .toSorted((a, b) => Number(b.isDeleting) - Number(a.isDeleting) || b.ordinal - a.ordinal);
  if (claim === undefined || statefulSet?.claimClass !== (intent.storageClass ?? intent.keptClass))
    return { steps: [] };
  const { storageClass } = intent;
  if (storageClass !== undefined && storageClasses.length > 0 && !storageClasses.includes(storageClass))
    return rejected(`StorageClass ${storageClass} does not exist; create it`);
  if (clusterState === undefined) return waiting(claim, 'a node to report the cluster state');
  const problem =
    unreadyPod(observed, intent, [claim.ordinal]) ??
    disruptionProblem(observed, intent, claim.ordinal) ??
    chunksProblem(clusterState, intent);
  return problem === undefined ? replaceVolume(observed, intent, clusterState, claim) : waiting(claim, problem);
}

function replaceVolume(observed: Observed, intent: Intent, clusterState: ClusterState, claim: ClaimState): PlanPart {
  const single = clusterState.shards.findLast(({ replicas }) => replicas.length === 1);
  if (single !== undefined) {
    const remedy = clusterState.shardReplicas === 1 ? 'restore into a new cluster' : 'increase spec.replicas to 3';
    return rejected(`${shardName(single.id)} has only one replica; ${remedy}`);
  }
  const node = nodeOf(observed, intent.name, claim.ordinal);
  if (node === undefined || claim.nodeId !== node.id || claim.clusterId !== clusterState.clusterId)
    return waiting(claim, 'the node on the volume to be identified');
  const reason = `the storage class was changed, and ${claim.name} has the previous one`;
  if (!claim.isDeleting && leaveRejection(clusterState, [node], '') === undefined)
    return drainWhenSafe(observed, intent, [node], reason);
  const pair = clusterState.shards.findLast(({ replicas }) => replicas.length === 2);
  return pair === undefined
    ? { steps: recreate(observed, claim, reason) }
    : rejected(`${shardName(pair.id)} needs both of its replicas for a quorum; increase spec.replicas`);
}

function chunksProblem(
  { chunks: { moving }, problems }: ClusterState,
  { hasObjectStore = false }: Intent,
): string | undefined {
  // If the store has lost its objects, a volume may hold the last copy of a chunk.
  const reasons: readonly HealthReason[] = problems?.map(({ reason }) => reason) ?? ['NodeUnknown'];
  const state = reasons.find((reason) => storeStates.has(reason));
  if (hasObjectStore && state !== undefined) return `the object store to be usable (${state})`;
  return moving === 0 ? undefined : `${counted(moving, 'chunk')} to be copied`;
}

function waiting({ name }: ClaimState, problem: string): PlanPart {
  return { steps: [], waitingFor: `${problem}, before volume ${name} is replaced` };
}

function rejected(cause: string): PlanPart {
  const rejection = `the volumes keep their storage class: ${cause}, or revert spec.storage.storageClassName`;
  return { steps: [], rejections: [rejection] };
}
