// SPDX-License-Identifier: Apache-2.0
// Decides when a lost volume or node is replaced, and when a node counts as OUT without the usual delay.
import { podName } from '../desired/names.ts';
import { disruptionProblem, isDispensable } from './disruption-check.ts';
import type { Intent } from './intent.ts';
import { claimOf, isForgotten, isSuperseded, ordinalOf, podOf } from './nodes-of-pods.ts';
import type { ClaimState, ClusterNode, Observed } from './observed.ts';
import type { Part, Step } from './step.ts';

/**
 * Replaces volumes that are lost for good: claim and pod are deleted and created anew, empty, and a new node takes the
 * place of the old one. A pod may still run and serve although its claim is declared lost; such pods are replaced one
 * at a time, like any healthy pod.
 */
export function planLostVolumes(observed: Observed, intent: Intent): Part {
  const lost = observed.claims.filter(({ isLost }) => isLost);
  const replace = (claim: ClaimState): Step[] => recreate(observed, claim, `the volume of ${claim.name} is lost`);
  // Volumes whose pods do not serve come first: other steps may wait for those pods.
  const unused = lost.filter(({ ordinal }) => {
    const pod = podOf(observed, ordinal);
    return pod === undefined || isDispensable(observed, pod);
  });
  if (unused.length > 0) return { steps: unused.flatMap(replace) };
  const [claim] = lost;
  if (claim === undefined) return { steps: [] };
  const problem = disruptionProblem(observed, intent, claim.ordinal);
  if (problem !== undefined)
    return { steps: [], waitingFor: `${problem}, before the lost volume ${claim.name} is replaced` };
  return { steps: replace(claim) };
}

/**
 * Gives a pod an empty volume when the cluster has forgotten its node, which cannot come back, and the pod is wanted
 * again.
 */
export function planForgottenNodes(observed: Observed, intent: Intent): Part {
  const forgotten = observed.claims.filter(
    ({ ordinal }) =>
      ordinal < intent.replicas &&
      !intent.drainedPods.includes(podName(intent.name, ordinal)) &&
      isForgotten(observed, intent.name, ordinal),
  );
  return deleteOwnClaims(observed, intent, forgotten, (claim) =>
    recreate(observed, claim, `it holds the data of node ${claim.nodeId ?? ''}, which was removed from the cluster`),
  );
}

/**
 * Deletes those claims of unknown nodes that are of this cluster, and names the others (K-I8). A cluster does not know
 * the nodes of another one either, such as of the one that it was rebuilt from.
 */
export function deleteOwnClaims(
  { clusterState }: Observed,
  { name }: Intent,
  claims: readonly ClaimState[],
  deletion: (claim: ClaimState) => Step[],
): Part {
  if (clusterState === undefined) return { steps: [] };
  const { clusterId, strangers = [] } = clusterState;
  const steps: Step[] = [];
  const refusals: string[] = [];
  for (const claim of claims) {
    const pod = podName(name, claim.ordinal);
    const owner = strangers.find((one) => one.name === pod)?.clusterId ?? claim.clusterId;
    const doubt =
      owner === undefined
        ? `cluster ${clusterId} has no member with its node ID ${claim.nodeId ?? ''}, and the claim has no cluster ID annotation`
        : `it holds data of cluster ${owner}, not of cluster ${clusterId}`;
    const remedy = `if its data is not needed, delete the claim, and pod ${pod} if there is one`;
    if (owner === clusterId) steps.push(...deletion(claim));
    else if (!claim.isDeleting) refusals.push(`volume ${claim.name} is kept: ${doubt}; ${remedy}`);
  }
  return { steps, refusals };
}

/** Deletes claim and pod; the StatefulSet creates both again. */
export function recreate(observed: Observed, claim: ClaimState, reason: string): Step[] {
  const { name, uid, resourceVersion } = claim;
  const steps: Step[] = [];
  if (!claim.isDeleting)
    steps.push({ action: { kind: 'deleteClaim', claim: name, version: { uid, resourceVersion } }, reason });
  const pod = podOf(observed, claim.ordinal);
  if (pod !== undefined && !pod.isDeleting) {
    const version = { uid: pod.uid, resourceVersion: pod.resourceVersion };
    steps.push({ action: { kind: 'deletePod', pod: pod.name, version }, reason });
  }
  return steps;
}

/**
 * Marks nodes OUT whose volume does not exist any more, so that the cluster replaces them without the usual delay. Only
 * nodes recorded on claims count as evidence: a claim that names no node yet may be the very volume of the missing
 * node.
 */
export function planNodesOut(observed: Observed, intent: Intent): Part {
  const steps = (observed.clusterState?.nodes ?? []).flatMap((node): Step[] => {
    if (node.liveness !== 'suspect' && node.liveness !== 'down') return [];
    const reason = lossOf(observed, intent, node);
    return reason === undefined ? [] : [{ action: { kind: 'markNodeOut', nodeId: node.id }, reason }];
  });
  return { steps };
}

/** Returns what proves that the volume of a node is gone; undefined when it may still exist. */
function lossOf(observed: Observed, { name, isSuspended }: Intent, node: ClusterNode): string | undefined {
  const ordinal = ordinalOf(name, node.name);
  if (ordinal === undefined || isSuspended) return undefined;
  if (observed.claims.some(({ nodeId }) => nodeId === node.id)) return undefined;
  const claim = claimOf(observed, ordinal);
  if (claim === undefined) return `the volume of node ${node.name} (${node.id}) no longer exists`;
  // Without a successor, the record may be that of an earlier node on the same, emptied volume.
  if (claim.nodeId === undefined || !isSuperseded(observed, node)) return undefined;
  return `the volume of node ${node.name} (${node.id}) was replaced by the volume of node ${claim.nodeId}`;
}

/**
 * Returns what the user can do about a pod on a machine that does not answer; undefined when there is none. The
 * operator deletes nothing by force, since the processes of that machine may still run. Pods of a machine that was
 * deleted from Kubernetes are deleted by Kubernetes itself.
 */
export function unreachableAdvice({ pods, kubeNodes, quorumLoss }: Observed): string | undefined {
  for (const pod of pods) {
    const machine = kubeNodes.find(({ name }) => name === pod.kubeNode);
    if (machine === undefined || machine.isReady) continue;
    // Without quorum, the data of a deleted volume cannot be replicated again.
    const alternative = quorumLoss === undefined ? ', or force-delete the pod and its volume claim' : '';
    return `machine ${machine.name} of pod ${pod.name} is unreachable: make sure that it is powered off, then taint it with node.kubernetes.io/out-of-service=nodeshutdown:NoExecute${alternative}`;
  }
  return undefined;
}
