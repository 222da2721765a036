// SPDX-License-Identifier: Apache-2.0
// Decides which evictions the PodDisruptionBudget allows (K-I17).
//
// Kubernetes counts ready pods, but a ready pod may hold only learners or lagging replicas. The operator therefore counts
// each shard's caught-up voters, and blocks evictions unless every shard can lose one. It does so as soon as a voter
// stops, so the budget is already closed when that pod becomes ready again. Unlike the operator's own restarts,
// evictions do not wait for every pod, because a pod that stays down would then block all drains.
import type { EvictionPolicy } from '../desired/cluster-input.ts';
import { podName } from '../desired/names.ts';
import { isDispensable, isDown, reshardingProblem, shardName, workingVoters } from './disruption-check.ts';
import type { Intent } from './intent.ts';
import { nodesNamed, podOf } from './nodes-of-pods.ts';
import type { Members } from './nodes-of-pods.ts';
import type { ClusterShard, ClusterState, PodState } from './observed.ts';

/** Returns the policy of a cluster that has formed. */
export function evictionPolicy(observed: Members, intent: Pick<Intent, 'name' | 'replicas'>): EvictionPolicy {
  const { clusterState, pods, statefulSet } = observed;
  if (clusterState === undefined) return { waitingFor: 'a node to report the cluster state' };
  const ordinals = Array.from({ length: statefulSet?.replicas ?? 0 }, (_, ordinal) => ordinal);
  const down = ordinals.filter((ordinal) => isOutOfService(observed, intent.name, ordinal));
  const running = clusterState.nodes.filter(({ name }) => pods.some((pod) => pod.name === name && mayVote(pod)));
  const unready = running.filter(({ name }) => pods.some((pod) => pod.name === name && !pod.isReady));
  const wanted = Math.min(clusterState.shardReplicas, ordinals.length);
  const fragile = clusterState.shards
    .map((shard) => ({ shard, working: workingVoters(shard, running), needed: votersNeeded(shard, wanted) }))
    .filter(({ shard, working, needed }) => working.length < needed && !isEntirelyDown(shard, clusterState));
  const [first] = fragile;
  return {
    waitingFor:
      first === undefined
        ? reshardingProblem(clusterState)
        : `${shardName(first.shard.id)} to have ${first.needed} caught-up voters (it has ${first.working.length})`,
    downPods: down.map((ordinal) => podName(intent.name, ordinal)),
    // A pod beyond `spec.replicas` is not counted, because the StatefulSet can shrink before the budget is updated.
    expectedDown: down.filter((ordinal) => ordinal < intent.replicas).length,
    needsUnreadyPod: fragile.some(({ shard }) => workingVoters(shard, unready).length > 0),
  };
}

/** A pod that serves only stale redirects has lost a leader, although its heartbeats and lag may not show that yet. */
function mayVote({ isDeleting, isReady, isProbeReady }: PodState): boolean {
  return !isDeleting && (isReady || isProbeReady !== true);
}

/** No eviction can harm such a shard. */
function isEntirelyDown({ replicas }: ClusterShard, { nodes }: ClusterState): boolean {
  return replicas.every(({ nodeId }) => nodes.some((node) => node.id === nodeId && isDown(node)));
}

function isOutOfService(observed: Members, cluster: string, ordinal: number): boolean {
  const pod = podOf(observed, ordinal);
  if (pod !== undefined) return isDispensable(observed, pod);
  return nodesNamed(observed, podName(cluster, ordinal)).every(({ liveness }) => liveness !== 'alive');
}

/**
 * Returns a quorum plus one. A shard that is configured with fewer than three replicas can never have that many, and
 * needs all of them instead.
 */
function votersNeeded({ replicas }: ClusterShard, wanted: number): number {
  const voters = replicas.filter(({ isLearner }) => !isLearner).length;
  const quorum = Math.floor(voters / 2) + 1;
  return Math.min(quorum + 1, Math.max(voters, wanted));
}
