// SPDX-License-Identifier: Apache-2.0
// Decides when the operator may restart, replace or remove a pod (K-I9).
//
// `stopProblem` decides whether the pod's node can stop. The operator also makes only one change at a time, so it first
// waits until the other pods are ready and no membership change or election is in progress. Each function returns what
// the operator is waiting for, worded to follow "Waiting for".
import { shardName } from '@shortlink/common/admin/shard-name.ts';
import { disconnectedPairs, stopProblem } from '@shortlink/common/admin/stop-check.ts';
import { podName } from '../desired/names.ts';
import type { Intent } from './intent.ts';
import type { Members } from './nodes-of-pods.ts';
import { hasLeft, neverJoined, nodeOf, nodesNamed, podOf } from './nodes-of-pods.ts';
import type { ClusterNode, ClusterShard, ClusterState, Observed, PodState } from './observed.ts';

/** Returns why the pod with this ordinal must not be disrupted now, or undefined if it is safe. */
export function disruptionProblem(observed: Observed, intent: Intent, ordinal: number): string | undefined {
  return problemOf(observed, intent, ordinal, pendingChange);
}

/**
 * Like `disruptionProblem`, but for a pod that is restarted and keeps its volume. If the pod's node is already down,
 * the pod may restart even while other nodes are down, because each of these nodes may need a new pod to recover.
 */
export function restartProblem(observed: Observed, intent: Intent, ordinal: number): string | undefined {
  // Pods that only lack the object store keep the quorum, and stay unready until each has been replaced.
  const pods = observed.pods.map((pod) => (pod.lacksStore === true ? { ...pod, isReady: true } : pod));
  return problemOf({ ...observed, pods }, intent, ordinal, (clusterState, node) =>
    node !== undefined && isDown(node)
      ? undefined
      : (pendingChange(clusterState, node) ?? peerHostProblem(observed, intent, node)),
  );
}

export function isDown({ liveness }: ClusterNode): boolean {
  return liveness === 'down' || liveness === 'out';
}

function problemOf(
  observed: Observed,
  intent: Intent,
  ordinal: number,
  reasonToWait: (clusterState: ClusterState, node: ClusterNode | undefined) => string | undefined,
): string | undefined {
  const { statefulSet, clusterState } = observed;
  if (statefulSet === undefined || !statefulSet.isObserved)
    return 'the StatefulSet controller to process the latest spec';
  // Skip the checks for a single-node cluster, which is unavailable during any restart.
  if (statefulSet.replicas === 1) return undefined;
  const others = Array.from({ length: statefulSet.replicas }, (_, i) => i).filter((other) => other !== ordinal);
  const pods = unreadyPod(observed, intent, others);
  if (pods !== undefined) return pods;
  if (clusterState === undefined) return 'a node to report the cluster state';
  const node = nodeOf(observed, intent.name, ordinal);
  const checked = { ...clusterState, wantedVoters: wantedVoters(clusterState) };
  return reasonToWait(clusterState, node) ?? (node && stopProblem(checked, node));
}

function wantedVoters({ shardReplicas, nodes }: ClusterState): number {
  return Math.min(shardReplicas, nodes.filter(({ isDraining }) => !isDraining).length);
}

/**
 * Halts the rollout of a wrong `spec.region.peerHost`. At first it breaks only some connections of the updated pods,
 * which stay ready. The stop check alone would let it spread through a region that has no voters.
 */
function peerHostProblem(
  { clusterState, pods }: Observed,
  { templateHash }: Intent,
  except: ClusterNode | undefined,
): string | undefined {
  if (clusterState?.regions === undefined) return undefined;
  const updated = new Set(pods.filter((pod) => pod.templateHash === templateHash).map(({ name }) => name));
  const others = clusterState.nodes.filter(({ id }) => id !== except?.id);
  const broken = disconnectedPairs(others).find((pair) => pair.some(({ name }) => updated.has(name)));
  return broken && `node ${broken[0].name} to connect to node ${broken[1].name}`;
}

/**
 * Returns whether the pod is already out of service, which means that its node is not alive. If the cluster state is
 * unknown, a pod is out of service if its container is not running. Such a pod may be replaced despite other problems,
 * because the replacement may fix those problems.
 */
export function isDispensable(observed: Members, pod: PodState): boolean {
  if (pod.isReady) return false;
  if (pod.isNewcomer === true) return true;
  if (observed.clusterState !== undefined)
    return nodesNamed(observed, pod.name).every(({ liveness }) => liveness !== 'alive');
  return pod.isStopped || pod.isWaiting === true || pod.kubeNode === undefined;
}

/**
 * Checks that the pods with these ordinals are all ready members. Returns what the operator must wait for, or undefined
 * if the check passes. Pods whose node was removed deliberately are ignored, as are pods beyond `spec.replicas` whose
 * node never joined.
 */
export function unreadyPod(observed: Observed, intent: Intent, ordinals: readonly number[]): string | undefined {
  const expected = ordinals.filter(
    (ordinal) => !hasLeft(observed, intent, ordinal) && !neverJoined(observed, intent, ordinal),
  );
  // Pods that cannot be created or started are reported first, because the other pods may only be waiting for them.
  for (const ordinal of expected) {
    const name = podName(intent.name, ordinal);
    const rejection = observed.rejectedPods?.get(name);
    if (rejection !== undefined) return `pod ${name} to be created (${rejection})`;
    const pod = podOf(observed, ordinal);
    if (pod?.problem !== undefined && !pod.isReady && !pod.isDeleting) return readinessOf(pod);
  }
  // Report the quorum loss instead of an unready pod, because a quorum loss makes even healthy pods unready.
  if (observed.quorumLoss !== undefined && expected.length > 0)
    return 'quorum to be restored (see the Degraded condition)';
  for (const ordinal of expected) {
    const pod = podOf(observed, ordinal);
    if (pod === undefined) return `pod ${podName(intent.name, ordinal)} to be created`;
    if (pod.isDeleting) return `pod ${pod.name} to terminate`;
    if (!pod.isReady) return readinessOf(pod);
    if (observed.clusterState !== undefined && nodeOf(observed, intent.name, ordinal) === undefined)
      return `pod ${pod.name} to join the cluster`;
  }
  return undefined;
}

function pendingChange(clusterState: ClusterState, except: ClusterNode | undefined): string | undefined {
  const others = clusterState.nodes.filter((node) => node.id !== except?.id);
  const gone = others.filter((node) => node.liveness !== 'alive');
  if (gone.length > 0)
    return `${gone.map(({ name, id, liveness }) => `node ${name} (${id}), which is ${liveness},`).join(' and ')} to recover`;
  const draining = others.find((node) => node.isDraining);
  if (draining !== undefined) return `node ${draining.name} (${draining.id}) to be drained`;
  return clusterState.shards.map((shard) => pendingShardChange(shard, clusterState)).find((one) => one !== undefined);
}

function pendingShardChange(
  { id, replicas, leaderNodeId }: ClusterShard,
  clusterState: ClusterState,
): string | undefined {
  const shard = shardName(id);
  if (leaderNodeId === undefined) return `${shard} to elect a leader`;
  if (replicas.some(({ isLearner }) => isLearner)) return `the learner of ${shard} to catch up`;
  const wanted = wantedVoters(clusterState);
  if (replicas.length < wanted) return `${shard} to have ${wanted} voters (it has ${replicas.length})`;
  // The operator of another region may be restarting a voter there.
  const isLocal = replicas.every(({ nodeId }) => clusterState.nodes.some((node) => node.id === nodeId));
  return isLocal || clusterState.regions === undefined ? undefined : `${shard} to finish moving between regions`;
}

/** Describes the wait for an unready pod, including any reason from the kubelet or the node. */
export function readinessOf({ name, problem, waitsFor, obstacle }: PodState): string {
  if (problem !== undefined) return `pod ${name} to be ready (${problem})`;
  if (waitsFor === undefined) return `pod ${name} to be ready`;
  return obstacle === undefined
    ? `pod ${name} to be ready (it is waiting for ${waitsFor})`
    : `pod ${name} to be ready, but ${obstacle}`;
}
