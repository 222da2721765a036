// SPDX-License-Identifier: Apache-2.0
// Annotates volume claims with the node whose data they hold, and pods with their zone and fence state.
import { podName } from '../desired/names.ts';
import type { Intent } from './intent.ts';
import { nodeOf, podOf } from './nodes-of-pods.ts';
import { noZone } from './observed.ts';
import type { ClaimState, Observed, PodState } from './observed.ts';
import type { PlanPart, Step } from './step.ts';

/**
 * Records the node ID and cluster ID on each volume claim. This must happen while the node is running, because the
 * operator cannot read the IDs from the volume later. Only volumes with this record are ever deleted. A wiped volume
 * holds a new node and gets a new record.
 */
export function planNodeRecords(observed: Observed, intent: Intent): PlanPart {
  if (observed.clusterState === undefined) return { steps: [] };
  const { clusterId, foreignPods = [] } = observed.clusterState;
  const dueNodeOf = (claim: ClaimState): string | undefined => {
    const pod = podName(intent.name, claim.ordinal);
    if (foreignPods.some(({ name }) => name === pod)) return undefined;
    const node = nodeOf(observed, intent.name, claim.ordinal);
    // A claim can have a node ID without a cluster ID. If the node was drained, add that ID so that the volume can be
    // deleted. By draining the node, the user declared that its data is not needed.
    if (node === undefined)
      return claim.clusterId === undefined && intent.drainedPods.includes(pod) ? claim.nodeId : undefined;
    const isServing = podOf(observed, claim.ordinal)?.isReady === true && node.liveness === 'alive';
    const isDue = node.id === claim.nodeId ? claim.clusterId !== clusterId : isServing;
    return isDue ? node.id : undefined;
  };
  const steps = observed.claims.flatMap((claim): Step[] => {
    const nodeId = dueNodeOf(claim);
    if (nodeId === undefined) return [];
    const reason = `it holds the data of node ${nodeId}`;
    return [{ action: { kind: 'recordNode', claim: claim.name, nodeId, clusterId }, reason }];
  });
  return { steps };
}

/**
 * Annotates pods with two facts that they cannot discover themselves: whether the node is fenced, and the machine's
 * zone. The zone is known only after scheduling, and finding it requires permission to read Nodes. Fencing needs no
 * disruption check, because the user explicitly requested this node's outage.
 */
export function planPodAnnotations({ pods, kubeNodes }: Observed, { fencedPods }: Intent): PlanPart {
  const steps = pods.flatMap((pod): Step[] => {
    const { name, uid, resourceVersion, kubeNode } = pod;
    const zone = zoneOf(pod, kubeNodes);
    const isFenced = fencedPods.includes(name);
    const reasons: string[] = [];
    if (zone !== undefined && zone !== pod.zone)
      reasons.push(zone === noZone ? 'its machine has no known zone' : `its machine ${kubeNode} is in zone ${zone}`);
    if (isFenced !== pod.isFenced)
      reasons.push(isFenced ? 'it is listed in spec.fencedNodes' : 'it is no longer listed in spec.fencedNodes');
    if (reasons.length === 0 || pod.isDeleting) return [];
    const version = { uid, resourceVersion };
    const action = { kind: 'annotatePod', pod: name, version, zone, isFenced } as const;
    return [{ action, reason: reasons.join(', and '), isRoutine: zone === noZone && isFenced === pod.isFenced }];
  });
  return { steps };
}

/**
 * Returns a pod's zone. If the pod's machine has no zone label or the operator lacks permission to read Nodes, the pod
 * keeps any zone that it was already assigned. If the pod has no zone yet, the result is `noZone`, so that the node
 * stops waiting for a zone.
 */
function zoneOf({ kubeNode, zone }: PodState, kubeNodes: Observed['kubeNodes']): string | undefined {
  if (kubeNode === undefined) return zone;
  const machine = kubeNodes.find(({ name }) => name === kubeNode);
  const isSettled = machine !== undefined || kubeNodes.length === 0;
  return machine?.zone ?? zone ?? (isSettled ? noZone : undefined);
}
