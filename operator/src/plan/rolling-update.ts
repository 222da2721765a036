// SPDX-License-Identifier: Apache-2.0
import { shardName } from '@shortlink/common/admin/shard-name.ts';
import { planMutualTrust } from './certificate-renewal.ts';
import { isDispensable, isDown, readinessOf, restartProblem } from './disruption-check.ts';
import type { Intent } from './intent.ts';
import { hasLeft, nodeOf, ordinalOf, podOf } from './nodes-of-pods.ts';
import type { Observed, PodState, ClusterNode, ClusterShard, ClusterState } from './observed.ts';
import { planScaleDown } from './scale-down.ts';
import type { PlanPart, Step } from './step.ts';

/**
 * Plans rolling updates and restarts, replacing pods with an outdated template one at a time. Once the disruption check
 * passes, the operator holds the pod's node so that its data is not moved, transfers its leaderships, and deletes the
 * pod. `planHoldReleases` releases the hold when the new pod is ready.
 *
 * Pods are replaced in this order:
 * - unready pods, which serve no requests and may result from a bad template
 * - pods that lack peer connections
 * - the remaining pods, starting with those that lead the fewest shards
 * - the meta group leader
 *
 * Fenced pods are skipped, because they are being inspected.
 */
export function planRollingUpdate(observed: Observed, intent: Intent): PlanPart {
  const outdated = outdatedPods(observed, intent).filter((pod) => !isFenced(pod, intent));
  const terminating = outdated.find((pod) => pod.isDeleting);
  if (terminating !== undefined && !replacesBrokenPodNext(observed, intent))
    return { steps: [], waitingFor: `pod ${terminating.name} to terminate` };
  const queue = outdated
    .filter((pod) => !pod.isDeleting)
    .toSorted((a, b) => updateOrder(observed, intent, a) - updateOrder(observed, intent, b) || b.ordinal - a.ordinal);
  const [first] = queue;
  if (first === undefined) return awaitLastPod(observed, intent);
  const held = first.isReady
    ? (planMutualTrust(observed, intent) ?? awaitStoreCheck(observed, intent, first))
    : undefined;
  if (held !== undefined) return held;
  const problemOf = (pod: PodState): string | undefined =>
    isReplaceableBrokenPod(observed, intent, pod) ? undefined : restartProblem(observed, intent, pod.ordinal);
  const problem = problemOf(first);
  if (problem === undefined) return { steps: replacePod(observed, intent, first) };
  // Replacing a disconnected pod may restore the connection that the first pod is waiting for.
  const other = queue.find((pod) => brokenConnections(observed, intent, pod) > 0 && problemOf(pod) === undefined);
  if (other !== undefined) return { steps: replacePod(observed, intent, other) };
  return { steps: [], waitingFor: `${problem}, before pod ${first.name} is replaced` };
}

/** Only one pod gets a new object store until it has passed that node's check, so that a mistake costs one restart. */
function awaitStoreCheck(
  { pods }: Observed,
  { uncheckedStore, templateHash }: Intent,
  next: PodState,
): PlanPart | undefined {
  if (uncheckedStore === undefined || next.objectStoreUrl === uncheckedStore) return undefined;
  const first = pods.find((pod) => pod.isReady && pod.templateHash === templateHash);
  return (
    first && {
      steps: [],
      awaitsStoreCheck: true,
      waitingFor: `${uncheckedStore} to pass the check of pod ${first.name}`,
    }
  );
}

function brokenConnections(observed: Observed, { name }: Intent, { ordinal }: PodState): number {
  return nodeOf(observed, name, ordinal)?.disconnectedFrom?.length ?? 0;
}

/**
 * Returns the pods with an outdated template. It excludes the terminating pods of a deleted cluster, ready pods that a
 * scale-down is about to remove, and pods whose node has left the cluster, which are recreated when they are needed.
 */
export function outdatedPods(observed: Observed, intent: Intent): readonly PodState[] {
  const { rejections = [] } = planScaleDown(observed, intent);
  const isAboutToBeRemoved = ({ ordinal, isReady }: PodState): boolean =>
    isReady && ordinal >= intent.replicas && rejections.length === 0;
  return observed.pods.filter(
    (pod) =>
      pod.templateHash !== intent.templateHash &&
      pod.isLeftover !== true &&
      !isAboutToBeRemoved(pod) &&
      !hasLeft(observed, intent, pod.ordinal),
  );
}

/** Returns whether the next step of the rolling update replaces a broken pod. Other work may be waiting for that pod. */
export function replacesBrokenPodNext(observed: Observed, intent: Intent): boolean {
  const outdated = outdatedPods(observed, intent).filter((pod) => !isFenced(pod, intent));
  return (
    outdated.every((pod) => !pod.isDeleting || isStranded(observed, pod)) &&
    outdated.some((pod) => !pod.isDeleting && isReplaceableBrokenPod(observed, intent, pod))
  );
}

/** Returns whether the pod is on an unreachable machine, where it cannot terminate until an administrator intervenes. */
function isStranded({ kubeNodes }: Observed, { kubeNode }: PodState): boolean {
  return kubeNodes.some(({ name, isReady }) => name === kubeNode && !isReady);
}

function isReplaceableBrokenPod(observed: Observed, intent: Intent, pod: PodState): boolean {
  // Empty nodes may need the new template to form a cluster at all, for example if it corrects the backup bucket.
  const isUnformed = observed.clusterState === undefined && pod.isEmpty === true && !pod.isReady;
  return (isUnformed || isDispensable(observed, pod)) && !mayTemplateBeBad(observed, intent);
}

/**
 * Returns whether the new template may be preventing a pod from starting. If so, no further pod is created from that
 * template.
 */
function mayTemplateBeBad({ pods }: Observed, { templateHash }: Intent): boolean {
  return pods.some((pod) => pod.templateHash === templateHash && pod.isStopped && !pod.isReady && !pod.isFenced);
}

function isFenced(pod: PodState, { fencedPods }: Intent): boolean {
  return pod.isFenced || fencedPods.includes(pod.name);
}

/** Waits until the last replaced pod is ready. */
function awaitLastPod(observed: Observed, intent: Intent): PlanPart {
  const unready = observed.pods.find((pod) => !pod.isReady && !hasLeft(observed, intent, pod.ordinal));
  return unready === undefined ? { steps: [] } : { steps: [], waitingFor: readinessOf(unready) };
}

function updateOrder(observed: Observed, intent: Intent, pod: PodState): number {
  if (!pod.isReady) return Number.MIN_SAFE_INTEGER + (isDispensable(observed, pod) ? 0 : 1);
  const node = nodeOf(observed, intent.name, pod.ordinal);
  // If a pod's node is down, replace the pod early. The new template may fix its peer address, and no healthy pod can
  // restart until the node recovers.
  if (node !== undefined && isDown(node)) return Number.MIN_SAFE_INTEGER + 2;
  const broken = brokenConnections(observed, intent, pod);
  if (broken > 0) return -broken;
  const led = observed.clusterState?.shards.filter(({ leaderNodeId }) => leaderNodeId === node?.id) ?? [];
  return led.some(({ id }) => id === 0) ? Number.MAX_SAFE_INTEGER : led.length;
}

function replacePod(observed: Observed, intent: Intent, pod: PodState): Step[] {
  const node = nodeOf(observed, intent.name, pod.ordinal);
  const reason = `pod ${pod.name} uses an outdated template`;
  const { uid, resourceVersion } = pod;
  const deletion: Step = { action: { kind: 'deletePod', pod: pod.name, version: { uid, resourceVersion } }, reason };
  if (node === undefined || observed.clusterState === undefined) return [deletion];
  // A node that has already failed may never return. A hold would delay marking it OUT, and so the repair of its shards.
  const skipsHold = node.isHeld || isDown(node) || isStranded(observed, pod);
  const hold: Step[] = skipsHold
    ? []
    : [
        {
          action: { kind: 'holdNode', nodeId: node.id },
          reason: `${reason}, and its data must not be rebalanced during the restart`,
        },
      ];
  return [...hold, ...handOver(observed.clusterState, node), deletion];
}

/** Transfers a node's leaderships before the node stops, so that its shards do not have to wait for an election. */
function handOver(clusterState: ClusterState, node: ClusterNode): Step[] {
  return clusterState.shards.flatMap((shard) => {
    if (shard.leaderNodeId !== node.id) return [];
    const to = chooseNewLeader(clusterState, shard, node);
    if (to === undefined) return [];
    const reason = `${shardName(shard.id)} is led by ${node.name}, which is about to restart`;
    return [{ action: { kind: 'transferLeadership', shard: shard.id, toNodeId: to.id }, reason }];
  });
}

/** Picks the new leader: the best-connected live voter that leads the fewest shards, and then has the lowest lag. */
function chooseNewLeader(
  { nodes, shards }: ClusterState,
  shard: ClusterShard,
  from: ClusterNode,
): ClusterNode | undefined {
  const led = (id: string): number => shards.filter(({ leaderNodeId }) => leaderNodeId === id).length;
  const candidates = shard.replicas.flatMap(({ nodeId, isLearner, lagEntries }) => {
    const node = nodes.find(({ id }) => id === nodeId);
    const isEligible =
      node !== undefined && node.id !== from.id && !isLearner && node.liveness === 'alive' && !node.isDraining;
    if (!isEligible) return [];
    return [{ node, broken: node.disconnectedFrom?.length ?? 0, lag: lagEntries ?? Number.MAX_SAFE_INTEGER }];
  });
  const [best] = candidates.toSorted((a, b) => a.broken - b.broken || led(a.node.id) - led(b.node.id) || a.lag - b.lag);
  return best?.node;
}

/** Releases the hold on nodes whose replaced pods are ready. */
export function planHoldReleases(observed: Observed, intent: Intent): PlanPart {
  const steps = (observed.clusterState?.nodes ?? []).flatMap((node): Step[] => {
    const ordinal = ordinalOf(intent.name, node.name);
    const pod = ordinal === undefined ? undefined : podOf(observed, ordinal);
    const isBack = pod?.isReady === true && !pod.isDeleting && pod.templateHash === intent.templateHash;
    if (!node.isHeld || !isBack || node.liveness !== 'alive') return [];
    return [{ action: { kind: 'releaseNode', nodeId: node.id }, reason: `pod ${pod.name} is ready again` }];
  });
  return { steps };
}
