// SPDX-License-Identifier: Apache-2.0
// Decides when leaderships and replicas of shards move to other nodes to balance the load.
import type { NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import type { NodeInfo } from './cluster-map.ts';
import type { Fleet } from './fleet.ts';
import { isReadyVoter } from './group-view.ts';
import type { GroupView } from './group-view.ts';
import { bestNode, surplusReplica } from './replica-choice.ts';

export interface LeaderMove {
  readonly shard: ShardId;
  readonly to: ReplicaId;
  readonly reason: string;
}

export interface ReplicaMove {
  readonly shard: ShardId;
  readonly toNodeId: NodeId;
  readonly reason: string;
}

/**
 * Plans at most one leadership transfer in each round, and only if it makes the numbers of leaders more equal.
 * Otherwise leaders would move back and forth.
 */
export function balanceLeaders(fleet: Fleet, shards: readonly GroupView[]): LeaderMove | undefined {
  const ledByNode = new Map<NodeId, number>();
  for (const group of shards) {
    const node = leaderNode(group);
    if (node !== undefined) ledByNode.set(node, (ledByNode.get(node) ?? 0) + 1);
  }
  for (const group of shards) {
    const from = leaderNode(group);
    // The new leader might be the replica that the learner is to replace.
    if (from === undefined || group.planned.some(({ role }) => role === 'learner')) continue;
    const led = ledByNode.get(from) ?? 0;
    const to = group.planned.find(
      (replica) =>
        fleet.canLead(replica) && isReadyVoter(group, replica.id) && (ledByNode.get(replica.nodeId) ?? 0) <= led - 2,
    );
    if (to !== undefined) return { shard: group.shard, to: to.id, reason: `node ${from} leads ${led} shards` };
  }
  return undefined;
}

/**
 * Plans one more replica if moving one there spreads the group better over zones or, failing that, over machines. The
 * surplus replica is then the most crowded one. Balancing the load never makes the spread worse, so the moves end (P-I16).
 */
export function spreadReplicas(fleet: Fleet, groups: readonly GroupView[]): ReplicaMove | undefined {
  for (const { shard, planned } of groups) {
    for (const from of planned) {
      const others = planned.filter((replica) => replica !== from);
      const crowding = fleet.crowding(others, from.nodeId);
      const isBetter = ({ id }: NodeInfo): boolean =>
        fleet.crowding(others, id) < crowding && others.every(({ nodeId }) => nodeId !== id);
      // Cheaper than choosing a node, and rules out almost every group.
      if (!fleet.map.nodes.some(isBetter)) continue;
      const to = bestNode(fleet, others);
      if (to === undefined || fleet.isFull(to.id) || !isBetter(to)) continue;
      return {
        shard,
        toNodeId: to.id,
        reason: `the replica on node ${from.nodeId} shares a zone or machine with another`,
      };
    }
  }
  return undefined;
}

/**
 * Plans one more replica for the node that has the fewest. The shard's surplus replica, which is dropped later, must
 * then be on a node with at least two more. Each such move makes the load more equal, so the moves end. Leaders are not
 * moved.
 */
export function balanceReplicas(fleet: Fleet, shards: readonly GroupView[]): ReplicaMove | undefined {
  const loads = new Map<NodeId, number>(fleet.map.nodes.map((node) => [node.id, 0]));
  for (const { planned } of shards) for (const { nodeId } of planned) loads.set(nodeId, (loads.get(nodeId) ?? 0) + 1);
  const load = (id: NodeId): number => loads.get(id) ?? 0;
  const targets = fleet.map.nodes
    .filter((node) => fleet.isFit(node.id) && !fleet.isFull(node.id))
    .toSorted((a, b) => load(a.id) - load(b.id) || (a.id < b.id ? -1 : 1));
  for (const to of targets) {
    for (const { shard, planned, observed } of shards) {
      if (planned.some(({ nodeId }) => nodeId === to.id)) continue;
      const grown = [...planned, { id: Number.MAX_SAFE_INTEGER, nodeId: to.id, role: 'voter' as const }];
      const from = surplusReplica(fleet, grown, [observed.leader])?.nodeId;
      if (from === undefined || load(from) < load(to.id) + 2) continue;
      const reason = `node ${from} holds ${load(from)} replicas of shards, node ${to.id} ${load(to.id)}`;
      return { shard, toNodeId: to.id, reason };
    }
  }
  return undefined;
}

function leaderNode({ planned, observed }: GroupView): NodeId | undefined {
  return planned.find((replica) => replica.id === observed.leader)?.nodeId;
}
