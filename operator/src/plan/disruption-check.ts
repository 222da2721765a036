// SPDX-License-Identifier: Apache-2.0
// Decides whether a pod can be restarted, replaced or removed without any shard losing its quorum (K-I9).
//
// A disruption is allowed only if everything else is healthy: all other pods are ready, their nodes are alive and
// connected, every shard has a leader and caught-up voters, and no split or merge is running. Each check returns what
// the operator is waiting for, worded to follow "Waiting for".
import { podName } from '../desired/names.ts';
import type { Intent } from './intent.ts';
import type { Members } from './nodes-of-pods.ts';
import { hasLeft, neverJoined, nodeOf, nodesNamed, podOf } from './nodes-of-pods.ts';
import type { ClusterNode, ClusterReplica, ClusterShard, ClusterState, Observed, PodState } from './observed.ts';

/** The maximum lag at which a replica counts as caught up. Under load, some entries are always in flight. */
const maxLagEntries = 1000;

/**
 * Returns why the pod with this ordinal must not be disrupted now, or undefined if it is safe. All other pods, nodes
 * and shards must be healthy, because a shard would lose its quorum if two of its replicas were down (K-I9).
 */
export function disruptionProblem(observed: Observed, intent: Intent, ordinal: number): string | undefined {
  return problemOf(observed, intent, ordinal, healthProblem);
}

/**
 * Like `disruptionProblem`, but for a pod that is restarted and keeps its volume. If the pod's node is already down,
 * the pod may restart even while other nodes are down, because each of these nodes may need a new pod to recover.
 */
export function restartProblem(observed: Observed, intent: Intent, ordinal: number): string | undefined {
  return problemOf(observed, intent, ordinal, (clusterState, node) =>
    node !== undefined && isDown(node) ? quorumProblem(clusterState, node) : healthProblem(clusterState, node),
  );
}

export function isDown({ liveness }: ClusterNode): boolean {
  return liveness === 'down' || liveness === 'out';
}

function problemOf(
  observed: Observed,
  intent: Intent,
  ordinal: number,
  clusterProblem: (clusterState: ClusterState, node: ClusterNode | undefined) => string | undefined,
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
  return clusterProblem(clusterState, nodeOf(observed, intent.name, ordinal));
}

function healthProblem(clusterState: ClusterState, node: ClusterNode | undefined): string | undefined {
  return nodesProblem(clusterState, node) ?? shardsProblem(clusterState, node) ?? reshardingProblem(clusterState);
}

/**
 * Checks that every shard with a voter on the node `down` has a quorum without that node. A node that sends no
 * heartbeats may still reach a shard's leader, and so be part of the shard's quorum.
 */
function quorumProblem({ nodes, shards }: ClusterState, down: ClusterNode): string | undefined {
  const dependent = shards.find((shard) => {
    const voters = shard.replicas.filter(({ isLearner }) => !isLearner);
    const working = workingVoters(shard, nodes);
    return voters.some(({ nodeId }) => nodeId === down.id) && working.length * 2 <= voters.length;
  });
  return dependent && `${shardName(dependent.id)} to have a quorum without node ${down.name}`;
}

/** Returns the shard's caught-up voters on those of `nodes` that are alive. */
export function workingVoters({ replicas }: ClusterShard, nodes: readonly ClusterNode[]): readonly ClusterReplica[] {
  const alive = new Set(nodes.filter(({ liveness }) => liveness === 'alive').map(({ id }) => id));
  return replicas.filter(
    ({ nodeId, isLearner, lagEntries = Infinity }) => !isLearner && alive.has(nodeId) && lagEntries <= maxLagEntries,
  );
}

/**
 * Blocks disruptions during a split or merge. A drain would abort the split or merge, and the other checks do not cover
 * the new shards' replicas.
 */
export function reshardingProblem({ isResharding = false }: ClusterState): string | undefined {
  return isResharding ? 'the running split or merge to finish (kubectl shortlink shard cancel abandons it)' : undefined;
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

function nodesProblem({ nodes }: ClusterState, except: ClusterNode | undefined): string | undefined {
  const others = nodes.filter((node) => node.id !== except?.id);
  const gone = others.filter((node) => node.liveness !== 'alive');
  if (gone.length > 0)
    return `${gone.map(({ name, id, liveness }) => `node ${name} (${id}), which is ${liveness},`).join(' and ')} to recover`;
  const draining = others.find((node) => node.isDraining);
  if (draining !== undefined) return `node ${draining.name} (${draining.id}) to be drained`;
  // Also check the connections between nodes. At first, a wrong `spec.region.peerHost` breaks only some connections,
  // and all nodes may still be alive and ready.
  for (const node of others) {
    const peer = others.find(({ id }) => node.disconnectedFrom?.includes(id) === true);
    if (peer !== undefined) return `node ${node.name} to connect to node ${peer.name}`;
  }
  return undefined;
}

function shardsProblem(clusterState: ClusterState, except: ClusterNode | undefined): string | undefined {
  for (const shard of clusterState.shards) {
    const problem = shardProblem(shard, clusterState, except);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/**
 * Checks that the shard can tolerate losing the node `except`. Returns what the operator must wait for, or undefined if
 * the check passes.
 */
function shardProblem(
  { id: shardId, replicas, leaderNodeId }: ClusterShard,
  { shardReplicas, nodes, regions }: ClusterState,
  except: ClusterNode | undefined,
): string | undefined {
  const shard = shardName(shardId);
  if (leaderNodeId === undefined) return `${shard} to elect a leader`;
  if (replicas.some(({ isLearner }) => isLearner)) return `the learner of ${shard} to catch up`;
  const staying = nodes.filter((node) => !node.isDraining).length;
  const wanted = Math.min(shardReplicas, staying);
  if (replicas.length < wanted) return `${shard} to have ${wanted} voters (it has ${replicas.length})`;
  for (const { nodeId, lagEntries } of replicas) {
    if (nodeId === except?.id) continue;
    const name = nodes.find(({ id }) => id === nodeId)?.name;
    // This voter is in another region, whose operator may be restarting it.
    if (name === undefined && regions !== undefined) return `${shard} to finish moving between regions`;
    if (lagEntries === undefined) return `node ${name ?? nodeId} to report the state of its replica of ${shard}`;
    if (lagEntries > maxLagEntries) return `the replica of ${shard} on node ${name ?? nodeId} to catch up`;
  }
  return undefined;
}

export function shardName(id: number): string {
  return id === 0 ? 'the meta group' : `shard ${id}`;
}

/** Describes the wait for an unready pod, including any reason from the kubelet or the node. */
export function readinessOf({ name, problem, waitsFor, obstacle }: PodState): string {
  if (problem !== undefined) return `pod ${name} to be ready (${problem})`;
  if (waitsFor === undefined) return `pod ${name} to be ready`;
  return obstacle === undefined
    ? `pod ${name} to be ready (it is waiting for ${waitsFor})`
    : `pod ${name} to be ready, but ${obstacle}`;
}
