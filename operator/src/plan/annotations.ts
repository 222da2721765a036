// SPDX-License-Identifier: Apache-2.0
// Annotates volume claims with the node whose data they hold, and running pods with their zone and whether they are fenced.
import type { Intent } from './intent.ts';
import { nodeOf, podOf } from './nodes-of-pods.ts';
import { noZone } from './observed.ts';
import type { Observed, PodState } from './observed.ts';
import type { Part, Step } from './step.ts';

/**
 * Records on each claim which node's data its volume holds, and of which cluster. It has to be done while the node is
 * seen: later the volume alone does not tell, and only volumes with this record are ever deleted. An emptied volume holds
 * a new node, and gets a new record.
 */
export function planNodeRecords(observed: Observed, { name }: Intent): Part {
  if (observed.clusterState === undefined) return { steps: [] };
  const { clusterId } = observed.clusterState;
  const steps = observed.claims.flatMap((claim): Step[] => {
    const node = nodeOf(observed, name, claim.ordinal);
    if (node === undefined) return [];
    const isServing = podOf(observed, claim.ordinal)?.isReady === true && node.liveness === 'alive';
    const isDue = node.id === claim.nodeId ? claim.clusterId !== clusterId : isServing;
    const reason = `it holds the data of node ${node.id}`;
    return isDue ? [{ action: { kind: 'recordNode', claim: claim.name, nodeId: node.id, clusterId }, reason }] : [];
  });
  return { steps };
}

/**
 * Annotates pods with what they cannot find out themselves: the zone of their machine, which is known only once they are scheduled
 * and only to accounts that may read machines; and whether their node is fenced. Fencing needs no disruption check: the user
 * asks for the outage of exactly this node.
 */
export function planPodAnnotations({ pods, kubeNodes }: Observed, { fencedPods }: Intent): Part {
  const steps = pods.flatMap((pod): Step[] => {
    const { name, uid, resourceVersion, kubeNode } = pod;
    const zone = zoneOf(pod, kubeNodes);
    const isFenced = fencedPods.includes(name);
    const reasons: string[] = [];
    if (zone !== undefined && zone !== pod.zone)
      reasons.push(zone === noZone ? 'it need not wait for a zone' : `its machine ${kubeNode} is in zone ${zone}`);
    if (isFenced !== pod.isFenced)
      reasons.push(isFenced ? 'spec.fencedNodes names it' : 'spec.fencedNodes does not name it any more');
    if (reasons.length === 0 || pod.isDeleting) return [];
    const version = { uid, resourceVersion };
    return [{ action: { kind: 'annotatePod', pod: name, version, zone, isFenced }, reason: reasons.join(', and ') }];
  });
  return { steps };
}

/**
 * Returns the zone of a pod. It is `noZone` when its machine has no zone label, or when the operator may not read machines:
 * the node would wait for a zone that never comes. A pod keeps the zone that it was told.
 */
function zoneOf({ kubeNode, zone }: PodState, kubeNodes: Observed['kubeNodes']): string | undefined {
  if (kubeNode === undefined) return zone;
  const machine = kubeNodes.find(({ name }) => name === kubeNode);
  const isSettled = machine !== undefined || kubeNodes.length === 0;
  return machine?.zone ?? zone ?? (isSettled ? noZone : undefined);
}
