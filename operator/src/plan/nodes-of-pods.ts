// SPDX-License-Identifier: Apache-2.0
// Finds the pod, the volume claim and the node that belong together, and tells which nodes have left the cluster.
import { podName } from '../desired/names.ts';
import type { Intent } from './intent.ts';
import type { ClaimState, Observed, PodState, ClusterNode } from './observed.ts';

type Members = Pick<Observed, 'statefulSet' | 'pods' | 'claims' | 'clusterState'>;

/** The ordinal in the name of a pod; undefined when the pod is not one of this cluster. */
export function ordinalOf(cluster: string, name: string): number | undefined {
  const digits = name.startsWith(`${cluster}-`) ? name.slice(cluster.length + 1) : '';
  return /^(?:0|[1-9]\d{0,5})$/.test(digits) ? Number(digits) : undefined;
}

export function podOf({ pods }: Observed, ordinal: number): PodState | undefined {
  return pods.find((pod) => pod.ordinal === ordinal);
}

export function claimOf({ claims }: Members, ordinal: number): ClaimState | undefined {
  return claims.find((claim) => claim.ordinal === ordinal);
}

/**
 * All nodes of this name. There are two after the loss of a volume: the old node keeps its name until the cluster
 * forgets it.
 */
export function nodesNamed({ clusterState }: Members, name: string): readonly ClusterNode[] {
  return clusterState?.nodes.filter((node) => node.name === name) ?? [];
}

/**
 * The node whose data the pod's volume holds: the only node of that name that is not being drained, or else the one
 * recorded on the claim. The record comes second, since a volume may be emptied while its claim stays.
 */
export function nodeOf(observed: Observed, cluster: string, ordinal: number): ClusterNode | undefined {
  const named = nodesNamed(observed, podName(cluster, ordinal));
  const staying = named.filter((one) => !one.isDraining);
  const recorded = claimOf(observed, ordinal)?.nodeId;
  return staying.length === 1 ? staying[0] : named.find(({ id }) => id === recorded);
}

/** Returns whether a new node has taken the name of this one. */
export function isSuperseded(observed: Observed, node: ClusterNode): boolean {
  return nodesNamed(observed, node.name).some((other) => other.id !== node.id && !other.isDraining);
}

/**
 * Returns whether the cluster has forgotten the node whose data the pod's volume holds. While it knows any node of that
 * name, the record on the claim may be outdated.
 */
export function isForgotten(observed: Members, name: string, ordinal: number): boolean {
  const nodeId = claimOf(observed, ordinal)?.nodeId;
  const isKnown = nodesNamed(observed, podName(name, ordinal)).length > 0;
  return nodeId !== undefined && !isKnown && observed.clusterState?.nodes.every(({ id }) => id !== nodeId) === true;
}

/**
 * Returns whether the pod's node has left the cluster as the spec asks, while the pod still exists. Such a pod is not
 * waited for.
 */
export function hasLeft(observed: Observed, { name, replicas, drainedPods }: Intent, ordinal: number): boolean {
  const isToLeave = ordinal >= replicas || drainedPods.includes(podName(name, ordinal));
  return isToLeave && isForgotten(observed, name, ordinal);
}

/**
 * Counts the drained pods that are not ready because their nodes have left the cluster. Not those above `replicas`: once the
 * StatefulSet shrinks, Kubernetes does not expect them any more, however long they take to end.
 */
export function countDrainedPods(observed: Members, intent: Pick<Intent, 'name' | 'replicas' | 'drainedPods'>): number {
  const expected = Math.min(intent.replicas, observed.statefulSet?.replicas ?? 0);
  return observed.pods.filter(
    ({ name, ordinal, isReady }) =>
      ordinal < expected &&
      intent.drainedPods.includes(name) &&
      !isReady &&
      isForgotten(observed, intent.name, ordinal),
  ).length;
}

/**
 * Returns whether the pod is not wanted any more and its node never joined the cluster. Such a pod is not waited for.
 */
export function neverJoined(observed: Observed, { name, replicas }: Intent, ordinal: number): boolean {
  return (
    ordinal >= replicas &&
    observed.clusterState !== undefined &&
    nodesNamed(observed, podName(name, ordinal)).length === 0
  );
}
