// SPDX-License-Identifier: Apache-2.0
// Checks whether nodes can leave the cluster, for a scale-down or `spec.drainedNodes`, and drains them.
import { shardName } from '@shortlink/common/admin/shard-name.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { sizeText } from '@shortlink/common/text/size-text.ts';
import { disruptionProblem } from './disruption-check.ts';
import type { Intent } from './intent.ts';
import { claimOf, isSuperseded, ordinalOf } from './nodes-of-pods.ts';
import type { ClusterNode, ClusterState, Observed } from './observed.ts';
import type { PlanPart, Step } from './step.ts';
import { hasOutdatedClass } from './target-class.ts';

/** The free space on the remaining nodes must exceed the leaving nodes' data by this fraction. */
const headroomFraction = 0.2;

/**
 * Returns why these nodes cannot leave, or undefined if they can.
 * @param remedy the advice to give if too few nodes would remain
 */
export function leaveRejection(
  clusterState: ClusterState,
  leaving: readonly ClusterNode[],
  remedy: string,
): string | undefined {
  const { shardReplicas } = clusterState;
  const staying = remainingNodes(clusterState, leaving);
  if (staying.length < shardReplicas)
    return `node ${namesOf(leaving)} cannot be removed: only ${counted(staying.length, 'node')} would remain for the ${shardReplicas} replicas of each shard; ${remedy}`;
  const needed = leaving.reduce((sum, node) => sum + (node.chunkBytes ?? 0), 0) * (1 + headroomFraction);
  const free = staying.reduce((sum, node) => sum + (node.diskFreeBytes ?? 0), 0);
  if (needed <= free) return undefined;
  return `node ${namesOf(leaving)} cannot be removed: its chunks need ${sizeText(needed)} on other nodes, where only ${sizeText(free)} are free; increase spec.storage.size`;
}

/** Removes one pod's nodes from the cluster, once the disruption check allows it. */
export function drainWhenSafe(
  observed: Observed,
  intent: Intent,
  leaving: readonly ClusterNode[],
  reason: string,
): PlanPart {
  const name = leaving[0]?.name ?? '';
  const ordinal = ordinalOf(intent.name, name) ?? 0;
  if (claimOf(observed, ordinal)?.nodeId === undefined)
    return { steps: [], waitingFor: `pod ${name} to be ready, so that the node on its volume can be identified` };
  const problem = disruptionProblem(observed, intent, ordinal);
  if (problem !== undefined) return { steps: [], waitingFor: `${problem}, before node ${name} is drained` };
  return { steps: leaving.map(({ id }) => ({ action: { kind: 'removeNode', nodeId: id }, reason })) };
}

/** Describes the data that leaving nodes still have to hand over. */
export function handoverOf({ shards }: ClusterState, leaving: readonly ClusterNode[]): string {
  const held = shards.filter(({ replicas }) => replicas.some(({ nodeId }) => leaving.some(({ id }) => id === nodeId)));
  const chunks = leaving.reduce((sum, { chunksHeld }) => sum + (chunksHeld ?? 0), 0);
  const what = [
    ...held.slice(0, 3).map(({ id }) => shardName(id)),
    ...(held.length > 3 ? [`${held.length - 3} more`] : []),
  ];
  const left = what.length > 0 ? what.join(', ') : chunks > 0 ? counted(chunks, 'chunk') : 'its clients';
  return `node ${namesOf(leaving)} to hand over ${left}`;
}

/** Waits for draining nodes that were replaced by new nodes with the same names. */
export function awaitReplacedNodes({ clusterState }: Observed): PlanPart {
  const draining = clusterState?.nodes.filter((node) => node.isDraining) ?? [];
  if (clusterState === undefined || draining.length === 0) return { steps: [] };
  return { steps: [], waitingFor: handoverOf(clusterState, draining) };
}

/**
 * Cancels the drain of nodes that the spec needs again. A node that was replaced by a new one with the same name
 * continues to drain, as does one whose volume is moving to another storage class.
 */
export function planCancelledDrains(observed: Observed, intent: Intent): PlanPart {
  const steps = (observed.clusterState?.nodes ?? []).flatMap((node): Step[] => {
    const ordinal = ordinalOf(intent.name, node.name);
    const isWanted = ordinal !== undefined && ordinal < intent.replicas && !intent.drainedPods.includes(node.name);
    if (!isWanted || !node.isDraining || isSuperseded(observed, node) || node.liveness !== 'alive') return [];
    const claim = claimOf(observed, ordinal);
    if (claim !== undefined && hasOutdatedClass(intent, claim)) return [];
    const reason = `node ${node.name} is needed again: spec.replicas is ${intent.replicas}, and it is not listed in spec.drainedNodes`;
    return [{ action: { kind: 'cancelRemoveNode', nodeId: node.id }, reason }];
  });
  return { steps };
}

/** Returns the members that remain after these nodes have left. */
function remainingNodes({ nodes }: ClusterState, leaving: readonly ClusterNode[]): readonly ClusterNode[] {
  return nodes.filter((node) => !node.isDraining && !leaving.includes(node));
}

function namesOf(nodes: readonly ClusterNode[]): string {
  return [...new Set(nodes.map(({ name }) => name))].join(', ');
}
