// SPDX-License-Identifier: Apache-2.0
import { counted } from '@shortlink/common/text/plural.ts';
import { podName } from '../desired/names.ts';
import { disruptionProblem } from './disruption-check.ts';
import type { Intent } from './intent.ts';
import { drainWhenSafe, handoverOf, leaveRejection } from './leaving-nodes.ts';
import { deleteOwnClaims } from './lost-nodes.ts';
import { claimOf, isNodeRemoved, nodesNamed, ordinalOf, podOf } from './nodes-of-pods.ts';
import type { ClaimState, ClusterNode, ClusterState, Observed } from './observed.ts';
import type { PlanPart, Step } from './step.ts';

/**
 * Scales a cluster down to `spec.replicas` one pod at a time, starting with the highest ordinal. The pod's node is
 * drained and removed from the cluster, and then the StatefulSet shrinks by one. A drain is rejected if it would reduce
 * redundancy or the other nodes lack disk space. Raising `spec.replicas` again cancels a drain in progress
 * (`planCancelledDrains`).
 */
export function planScaleDown(observed: Observed, intent: Intent): PlanPart {
  const { statefulSet, clusterState } = observed;
  if (statefulSet === undefined || statefulSet.replicas <= intent.replicas) return { steps: [] };
  if (clusterState === undefined) return { steps: [], waitingFor: 'a node to report the cluster state' };
  const ordinal = statefulSet.replicas - 1;
  const name = podName(intent.name, ordinal);
  const leaving = nodesNamed(observed, name);
  if (leaving.length === 0) return shrink(observed, intent, clusterState, ordinal);
  const staying = leaving.filter((node) => !node.isDraining);
  if (staying.length === 0) return { steps: [], waitingFor: handoverOf(clusterState, leaving) };
  const rejection = scaleDownRejection(clusterState, intent, staying);
  if (rejection !== undefined) return { steps: [], rejections: [rejection] };
  const reason = `spec.replicas is ${intent.replicas}, and pod ${name} has the highest ordinal of the ${statefulSet.replicas} pods`;
  return drainWhenSafe(observed, intent, staying, reason);
}

/**
 * Rejects a replica count below the number of initial nodes until the cluster has formed. The initial nodes cannot
 * change, because nodes with different lists could form two clusters (H-I6).
 */
export function rejectTooFewInitialNodes(
  { pods, claims }: Observed,
  { replicas, initialNodeCount = 0, isSuspended }: Intent,
): PlanPart {
  const hasServed = pods.some(({ isReady }) => isReady) || claims.some(({ nodeId }) => nodeId !== undefined);
  if (replicas >= initialNodeCount || hasServed || isSuspended) return { steps: [] };
  const rejection = `spec.replicas ${replicas} takes effect only when the cluster has formed, which requires all ${initialNodeCount} initial pods to run; if they cannot and the cluster is new, delete the ShortLinkCluster and its volume claims, and create it again`;
  return { steps: [], rejections: [rejection] };
}

/**
 * Removes members that have no pod and whose ordinal is beyond the desired count. Such a node joined just before its
 * pod was deleted, and the cluster would otherwise report it as missing forever.
 */
export function planStrayMembers(observed: Observed, intent: Intent): PlanPart {
  const { statefulSet, clusterState } = observed;
  if (statefulSet === undefined || clusterState === undefined || !statefulSet.isObserved) return { steps: [] };
  const wanted = Math.max(statefulSet.replicas, intent.replicas);
  const strays = clusterState.nodes.filter((node) => {
    const ordinal = ordinalOf(intent.name, node.name);
    return ordinal !== undefined && ordinal >= wanted && !node.isDraining && podOf(observed, ordinal) === undefined;
  });
  if (strays.length === 0) return { steps: [] };
  const rejection = scaleDownRejection(clusterState, intent, strays);
  if (rejection !== undefined) return { steps: [], rejections: [rejection] };
  const steps = strays.flatMap(({ id, name }): Step[] => {
    const claim = observed.claims.find((one) => one.ordinal === ordinalOf(intent.name, name));
    const reason = `node ${name} no longer has a pod, and the spec does not require one`;
    const removal: Step = { action: { kind: 'removeNode', nodeId: id }, reason };
    if (claim === undefined || claim.nodeId !== undefined || claim.isDeleting) return [removal];
    // Record the node's ID on its claim while the node is still a member. After the removal, the operator could not
    // tell which node used the volume, and would never delete the volume.
    const { clusterId } = clusterState;
    return [{ action: { kind: 'recordNode', claim: claim.name, nodeId: id, clusterId }, reason }, removal];
  });
  return { steps };
}

/**
 * Returns whether a node is draining, or has been removed from the cluster but still has a pod. In both cases, the
 * removal of that node must finish before another removal starts.
 */
export function isLeaving(observed: Observed, { name, drainedPods }: Intent): boolean {
  const { statefulSet, clusterState } = observed;
  if (statefulSet === undefined || clusterState === undefined) return false;
  if (clusterState.nodes.some((node) => node.isDraining)) return true;
  const highest = statefulSet.replicas - 1;
  return !drainedPods.includes(podName(name, highest)) && isNodeRemoved(observed, name, highest);
}

function scaleDownRejection(
  clusterState: ClusterState,
  { replicas }: Intent,
  leaving: readonly ClusterNode[],
): string | undefined {
  const { shardReplicas } = clusterState;
  if (replicas < shardReplicas)
    return `spec.replicas ${replicas} is less than the ${shardReplicas} replicas of each shard, which must be on different nodes; set it to ${shardReplicas} or more`;
  // Nodes in `spec.drainedNodes` still have a pod but are no longer members, so check the actual membership too.
  return leaveRejection(clusterState, leaving, 'remove nodes from spec.drainedNodes, or keep spec.replicas');
}

/** Removes the pod once that is safe: its node has left the cluster, and all chunks have been copied to other nodes. */
function shrink(observed: Observed, intent: Intent, { chunks }: ClusterState, ordinal: number): PlanPart {
  const name = podName(intent.name, ordinal);
  const { underReplicated, moving } = chunks;
  // Wait only while chunks are being copied, because the remaining nodes may be unable to hold every copy.
  if (underReplicated > 0 && moving > 0)
    return { steps: [], waitingFor: `${counted(underReplicated, 'chunk')} to be fully replicated on other nodes` };
  const problem = disruptionProblem(observed, intent, ordinal);
  if (problem !== undefined) return { steps: [], waitingFor: `${problem}, before pod ${name} is removed` };
  const reason =
    claimOf(observed, ordinal)?.nodeId === undefined
      ? `spec.replicas is ${intent.replicas}, and pod ${name} is not a member of the cluster`
      : `node ${name} was removed from the cluster, and its data is fully replicated on other nodes`;
  return { steps: [{ action: { kind: 'setReplicas', replicas: ordinal }, reason }] };
}

/**
 * Deletes each volume claim whose ordinal is beyond the desired pod count and whose node was removed from the cluster
 * (K-I8). A claim without a recorded node ID is kept.
 */
export function planLeftoverVolumes(observed: Observed, intent: Intent): PlanPart {
  const { statefulSet, clusterState } = observed;
  if (statefulSet === undefined || clusterState === undefined || !statefulSet.isObserved) return { steps: [] };
  const isLeftover = (claim: ClaimState): boolean =>
    claim.ordinal >= Math.max(statefulSet.replicas, intent.replicas) &&
    !claim.isDeleting &&
    claim.nodeId !== undefined &&
    !observed.pods.some(({ ordinal }) => ordinal === claim.ordinal) &&
    !clusterState.nodes.some(({ id, name }) => id === claim.nodeId || name === podName(intent.name, claim.ordinal));
  return deleteOwnClaims(observed, intent, observed.claims.filter(isLeftover), (claim) => {
    const { name, uid, resourceVersion } = claim;
    const reason = `its node was removed from the cluster, and pod ${podName(intent.name, claim.ordinal)} is gone`;
    return [{ action: { kind: 'deleteClaim', claim: name, version: { uid, resourceVersion } }, reason }];
  });
}
