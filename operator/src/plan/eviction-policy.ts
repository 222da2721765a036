// SPDX-License-Identifier: Apache-2.0
// Decides which evictions the PodDisruptionBudget allows (K-I17).
//
// Kubernetes counts ready pods, but a ready pod may hold only learners or lagging replicas, or lack a peer connection.
// A budget cannot choose which pod is evicted, so the operator closes it unless every node passes the stop check. It does
// so as soon as a voter stops, so the budget is already closed when that pod becomes ready again. Unlike the operator's
// own restarts, evictions do not wait for every pod, because a pod that stays down would then block all drains.
import { stopProblem } from '@shortlink/common/admin/stop-check.ts';
import type { EvictionPolicy } from '../desired/cluster-input.ts';
import { podName } from '../desired/names.ts';
import { isDispensable, isDown } from './disruption-check.ts';
import type { Intent } from './intent.ts';
import { nodesNamed, podOf } from './nodes-of-pods.ts';
import type { Members } from './nodes-of-pods.ts';
import type { PodState } from './observed.ts';

/** Returns the policy of a cluster that has formed. */
export function evictionPolicy(observed: Members, intent: Pick<Intent, 'name' | 'replicas'>): EvictionPolicy {
  const { clusterState, pods, statefulSet } = observed;
  if (clusterState === undefined) return { waitingFor: 'a node to report the cluster state' };
  const ordinals = Array.from({ length: statefulSet?.replicas ?? 0 }, (_, ordinal) => ordinal);
  const down = ordinals.filter((ordinal) => isOutOfService(observed, intent.name, ordinal));
  const nodes = clusterState.nodes.map((node) =>
    isDown(node) || pods.some((pod) => pod.name === node.name && mayVote(pod))
      ? node
      : { ...node, liveness: 'unavailable' },
  );
  const checked = { ...clusterState, nodes, wantedVoters: Math.min(clusterState.shardReplicas, ordinals.length) };
  const problems = clusterState.nodes
    .filter((node) => !isDown(node))
    .flatMap((node) => stopProblem(checked, node) ?? []);
  const unready = nodes.filter(
    ({ name, liveness }) => liveness === 'alive' && pods.some((pod) => pod.name === name && !pod.isReady),
  );
  return {
    waitingFor: problems[0],
    downPods: down.map((ordinal) => podName(intent.name, ordinal)),
    // A pod beyond `spec.replicas` is not counted, because the StatefulSet can shrink before the budget is updated.
    expectedDown: down.filter((ordinal) => ordinal < intent.replicas).length,
    // Kubernetes would evict all unready pods at once, but the check covers only one.
    needsUnreadyPod:
      (unready.length > 1 && problems.length > 0) || unready.some((node) => stopProblem(checked, node) !== undefined),
  };
}

/** A pod that serves only stale redirects has lost a leader, although its heartbeats and lag may not show that yet. */
function mayVote({ isDeleting, isReady, isProbeReady }: PodState): boolean {
  return !isDeleting && (isReady || isProbeReady !== true);
}

function isOutOfService(observed: Members, cluster: string, ordinal: number): boolean {
  const pod = podOf(observed, ordinal);
  if (pod !== undefined) return isDispensable(observed, pod);
  return nodesNamed(observed, podName(cluster, ordinal)).every(({ liveness }) => liveness !== 'alive');
}
