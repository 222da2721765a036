// SPDX-License-Identifier: Apache-2.0
// Plans leadership transfers and replica moves that balance the nodes. A shard's weight is 1 plus its load. A node's
// load is the total weight of the shards that it leads (for leader balancing) or hosts (for replica balancing). Every
// move reduces the sum of the squared node loads, so balancing terminates if the weights do not change (P-I16).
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

/** A shard moves only if its weight is at most this fraction of the load difference between the two nodes. */
const hysteresis = 0.8;

/**
 * Returns the gain of a move, which is half of the reduction in the sum of squared loads. Returns 0 if the move is not
 * worthwhile.
 */
function gainOf(weight: number, fromLoad: number, toLoad: number): number {
  const difference = fromLoad - toLoad;
  return weight <= hysteresis * difference ? weight * (difference - weight) : 0;
}

/** Plans the leadership transfer that best balances the leader load. */
export function balanceLeaders(fleet: Fleet, shards: readonly GroupView[]): LeaderMove | undefined {
  const loads = new Map<NodeId | undefined, number>();
  const load = (id: NodeId | undefined): number => loads.get(id) ?? 0;
  for (const group of shards) loads.set(leaderNode(group), load(leaderNode(group)) + fleet.weightOf(group.shard));
  let best: LeaderMove | undefined;
  let bestGain = 0;
  for (const group of shards) {
    const from = leaderNode(group);
    // Skip groups that have a learner. Otherwise leadership might be transferred to the replica that the learner is
    // meant to replace.
    if (from === undefined || group.planned.some(({ role }) => role === 'learner')) continue;
    for (const to of group.planned) {
      const gain = gainOf(fleet.weightOf(group.shard), load(from), load(to.nodeId));
      if (gain <= bestGain || !fleet.canLead(to) || !isReadyVoter(group, to.id)) continue;
      const reason = `node ${from} leads shards of weight ${load(from)}, node ${to.nodeId} of weight ${load(to.nodeId)}`;
      best = { shard: group.shard, to: to.id, reason };
      bestGain = gain;
    }
  }
  return best;
}

/**
 * Plans an extra replica if that improves a group's spread across zones or, failing that, across machines. The replica
 * in the most crowded failure domain is removed later. Load balancing never worsens the spread, so the moves terminate
 * (P-I16).
 */
export function spreadReplicas(fleet: Fleet, groups: readonly GroupView[]): ReplicaMove | undefined {
  for (const { shard, planned } of groups) {
    for (const from of planned) {
      const others = planned.filter((replica) => replica !== from);
      const crowding = fleet.crowding(others, from.nodeId);
      const isBetter = ({ id }: NodeInfo): boolean =>
        fleet.crowding(others, id) < crowding && others.every(({ nodeId }) => nodeId !== id);
      // These checks are cheaper than `bestNode` and rule out almost every group.
      if (crowding === 0 || !fleet.map.nodes.some(isBetter)) continue;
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
 * Plans a replica move to the least loaded node. A move first adds an extra replica on that node, and later removes one
 * of the shard's other replicas. The move is planned only if the node that loses a replica has a sufficiently higher
 * load than the target node. Heavy shards move first. Leaders are not moved.
 */
export function balanceReplicas(fleet: Fleet, shards: readonly GroupView[]): ReplicaMove | undefined {
  const loads = new Map<NodeId, number>(fleet.map.nodes.map((node) => [node.id, 0]));
  const load = (id: NodeId): number => loads.get(id) ?? 0;
  for (const { shard, planned } of shards)
    for (const { nodeId } of planned) loads.set(nodeId, load(nodeId) + fleet.weightOf(shard));
  const heaviestFirst = shards.toSorted((a, b) => fleet.weightOf(b.shard) - fleet.weightOf(a.shard));
  const targets = fleet.map.nodes
    .filter((node) => fleet.isFit(node.id) && !fleet.isFull(node.id))
    .toSorted((a, b) => load(a.id) - load(b.id) || (a.id < b.id ? -1 : 1));
  for (const to of targets) {
    for (const { shard, planned, observed } of heaviestFirst) {
      if (planned.some(({ nodeId }) => nodeId === to.id)) continue;
      const isWorthMoving = (id: NodeId): boolean => gainOf(fleet.weightOf(shard), load(id), load(to.id)) > 0;
      // This check is cheaper than `surplusReplica`, and rules out most moves in a balanced cluster.
      if (!planned.some(({ nodeId }) => isWorthMoving(nodeId))) continue;
      const grown = [...planned, { id: Number.MAX_SAFE_INTEGER, nodeId: to.id, role: 'voter' as const }];
      const from = surplusReplica(fleet, grown, [observed.leader])?.nodeId;
      if (from === undefined || !isWorthMoving(from)) continue;
      const reason = `node ${from} holds replicas of weight ${load(from)}, node ${to.id} of weight ${load(to.id)}`;
      return { shard, toNodeId: to.id, reason };
    }
  }
  return undefined;
}

function leaderNode({ planned, observed }: GroupView): NodeId | undefined {
  return planned.find((replica) => replica.id === observed.leader)?.nodeId;
}
