// SPDX-License-Identifier: Apache-2.0
// Membership changes are a reconciliation loop. The planner compares the cluster map with each group's actual Raft
// configuration, which is authoritative, and returns the next step.
//
// A new replica joins as a learner. Once it has caught up, one joint consensus change promotes it and removes the voter
// that it replaces. In all other cases, a voter is removed only if the group has too many voters. A leader must
// transfer leadership before it is removed.
//
// While too many nodes are DOWN, the brake is engaged. The planner then only updates the map and moves leadership off
// unresponsive nodes (P-I7).
import { defined } from '@shortlink/common/assert.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { ConfChangeSingle } from '../raft/model/conf-change.ts';
import { balanceLeaders, balanceReplicas, spreadReplicas } from './balance-plan.ts';
import type { ClusterMap, ReplicaInfo } from './cluster-map.ts';
import { Fleet } from './fleet.ts';
import type { PlacementConstraints } from './fleet.ts';
import { isCaughtUp, isReadyVoter, isVoter } from './group-view.ts';
import type { GroupObservation, GroupView } from './group-view.ts';
import type { ClusterLiveness } from './liveness.ts';
import { change, meta, removeLearner } from './membership-action.ts';
import type { PlannedAction } from './membership-action.ts';
import { replicasOf } from './meta-state.ts';
import { planReaders } from './reader-plan.ts';
import { homeOfGroup, nodesIn, regionNames, regionsOf, withoutReaders } from './regions.ts';
import { bestNode, surplusReplica } from './replica-choice.ts';

/** Returns at most one action per group. */
export function planMembership(
  map: ClusterMap,
  observations: readonly GroupObservation[],
  liveness: ClusterLiveness,
  constraints: PlacementConstraints = { paused: new Set(), full: new Set() },
): readonly PlannedAction[] {
  const fleets = regionNames(map).map((region) => new Fleet(map, liveness, constraints, region));
  const groups = observations.flatMap((observed): GroupView[] => {
    const planned = replicasOf(map, observed.shard);
    return planned === undefined ? [] : [{ shard: observed.shard, planned, observed }];
  });
  const steps = groups.flatMap((group) => planGroup(fleets, group) ?? []);
  if (steps.length > 0) return steps;
  const { homes } = regionsOf(map);
  const free = fleets.filter(({ isBraked }) => !isBraked);
  // Remove drained nodes from a read-only region even while its brake is engaged. If the whole region is lost, its
  // brake stays engaged until the region's last node is removed.
  const empty = fleets.filter(({ isBraked, region }) => !isBraked || !homes.includes(region)).flatMap(removeEmptyNodes);
  if (empty.length > 0) return empty;
  return free.flatMap((fleet) => balance(fleet, groups, constraints.isAnyHeld === true)).slice(0, 1);
}

/**
 * Plans the next change to a group. Changes to the voters in the home region take priority over changes to the readers
 * in the other regions.
 */
function planGroup(fleets: readonly Fleet[], group: GroupView): PlannedAction | undefined {
  // The leader leaves a joint configuration automatically, and accepts no other change until then.
  if (group.observed.confState.votersOutgoing.length > 0) return undefined;
  const followed = syncMapWithRaft(group);
  if (followed?.action.type === 'meta') return followed;
  const home = defined(
    fleets.find((fleet) => isHome(fleet, group)),
    'home of the group',
  );
  const voters = regionView(home, group);
  const transfer = transferFromUnfitNode(home, voters);
  if (home.isBraked || transfer !== undefined) return transfer;
  const step =
    followed ??
    enlistReader(home, group) ??
    advanceLearner(home, voters) ??
    addMissingReplica(home, voters) ??
    dropReplica(home, voters);
  if (step !== undefined || group.shard === metaShardId) return step;
  return fleets
    .filter((fleet) => fleet !== home)
    .flatMap((fleet) => planReaders(fleet, regionView(fleet, group)) ?? [])[0];
}

function isHome({ map, region }: Fleet, { shard }: GroupView): boolean {
  return homeOfGroup(map, shard) === region;
}

/**
 * Restricts a group to the replicas that this region is responsible for. The home region is responsible for all
 * replicas except readers. Every other region is responsible for the replicas on its own nodes.
 */
function regionView(fleet: Fleet, group: GroupView): GroupView {
  const { planned } = group;
  return {
    ...group,
    planned: isHome(fleet, group) ? withoutReaders(planned) : planned.filter(({ nodeId }) => fleet.has(nodeId)),
  };
}

/**
 * Turns a reader in the shard's new home region into a learner. The region's readers are the first replicas to be
 * promoted to voters, because they already have the shard's rows.
 */
function enlistReader(home: Fleet, { shard, planned }: GroupView): PlannedAction | undefined {
  const reader = planned.find(({ role, nodeId }) => role === 'reader' && home.has(nodeId));
  return reader && meta({ type: 'enlistReader', shard, replicaId: reader.id }, `reader ${reader.id} is in the home`);
}

/** Returns true if the group's next step only records a completed configuration change in the map. */
export function isMapBehind(group: GroupView): boolean {
  return syncMapWithRaft(group)?.action.type === 'meta';
}

/** Updates the map to match the group's committed Raft configuration, which is authoritative. */
function syncMapWithRaft(group: GroupView): PlannedAction | undefined {
  const { shard, planned, observed } = group;
  const { voters, learners } = observed.confState;
  for (const replica of planned) {
    if (replica.role === 'learner' && voters.includes(replica.id)) {
      return meta({ type: 'promoteReplica', shard, replicaId: replica.id }, `replica ${replica.id} is now a voter`);
    }
    if (replica.role === 'voter' && !voters.includes(replica.id) && !learners.includes(replica.id)) {
      return meta({ type: 'removeReplica', shard, replicaId: replica.id }, `replica ${replica.id} has left the group`);
    }
  }
  const stray = [...voters, ...learners].find((id) => planned.every((replica) => replica.id !== id));
  if (stray === undefined || voters.length + learners.length === 1) return undefined;
  return change(group, [{ type: 'removeNode', nodeId: stray }], `replica ${stray} is not planned`);
}

/**
 * Transfers leadership away from a node that is leaving or DOWN. The transfer happens before the replica is removed, so
 * that writes do not have to wait for an election.
 */
function transferFromUnfitNode(fleet: Fleet, group: GroupView): PlannedAction | undefined {
  const leader = group.planned.find((replica) => replica.id === group.observed.leader);
  if (leader === undefined || (fleet.keeps(leader.nodeId) && !fleet.isSilent(leader.nodeId))) return undefined;
  return planTransfer(fleet, group, `the leader's node ${leader.nodeId} ${describeUnfitNode(fleet, leader)}`);
}

/** Returns undefined if no other replica can take over the leadership. */
function planTransfer(fleet: Fleet, group: GroupView, reason: string): PlannedAction | undefined {
  const successor = group.planned.find((replica) => fleet.canLead(replica) && isReadyVoter(group, replica.id));
  if (successor === undefined) return undefined;
  return { action: { type: 'transfer', shard: group.shard, to: successor.id }, reason };
}

function advanceLearner(fleet: Fleet, group: GroupView): PlannedAction | undefined {
  const { planned, observed } = group;
  for (const replica of planned) {
    // Trust the Raft configuration, not the map. A stored map may list a voter as a learner.
    if (isVoter(group, replica.id)) continue;
    const isLearning = observed.confState.learners.includes(replica.id);
    // A learner on an unresponsive or full node would stall the group, so remove it and let another node take its
    // place.
    if (!fleet.keeps(replica.nodeId) || fleet.isSilent(replica.nodeId) || isBetterElsewhere(fleet, group, replica)) {
      return removeLearner(group, replica, `node ${replica.nodeId} ${describeUnfitNode(fleet, replica)}`);
    }
    if (!isLearning) {
      return change(
        group,
        [{ type: 'addLearnerNode', nodeId: replica.id }],
        `replica ${replica.id} starts as a learner`,
      );
    }
    if (isCaughtUp(group, replica.id)) return promote(fleet, group, replica);
  }
  return undefined;
}

/**
 * Returns true if a learner should be removed because its node's disk is full. The learner stays only if the group
 * would otherwise have too few replicas and no other node has disk space (P-I18).
 */
function isBetterElsewhere(fleet: Fleet, { planned }: GroupView, learner: ReplicaInfo): boolean {
  if (!fleet.isFull(learner.nodeId)) return false;
  const isSpare = planned.filter(({ nodeId }) => fleet.keeps(nodeId)).length > fleet.wantedReplicas;
  const other = bestNode(fleet, planned);
  return isSpare || (other !== undefined && !fleet.isFull(other.id));
}

/** Promotes a learner. If it replaces a voter, that voter is removed in the same configuration change. */
function promote(fleet: Fleet, group: GroupView, replica: ReplicaInfo): PlannedAction {
  const voters = group.planned.filter(({ id }) => isVoter(group, id));
  const staying = voters.filter(({ nodeId }) => fleet.keeps(nodeId));
  const { leader } = group.observed;
  const isSurplus =
    staying.length >= fleet.wantedReplicas || voters.some(({ id, nodeId }) => id !== leader && !fleet.keeps(nodeId));
  const grown = [...voters, replica];
  const leaving = isSurplus ? surplusReplica(fleet, grown, [leader, replica.id]) : undefined;
  // The leader is never removed directly. If the leader shares a failure domain with the learner, removing a different
  // voter would leave two replicas in that domain. In that case, transfer leadership first, so that the former leader
  // can be removed.
  const worsensSpread =
    leaving !== undefined &&
    fleet.keeps(leaving.nodeId) &&
    fleet.crowding(grown, leaving.nodeId) < fleet.crowding(grown, replica.nodeId);
  const transfer = worsensSpread
    ? planTransfer(fleet, group, `replica ${replica.id} will replace the leader`)
    : undefined;
  if (transfer !== undefined) return transfer;
  const changes: ConfChangeSingle[] = [{ type: 'addNode', nodeId: replica.id }];
  if (leaving !== undefined) changes.push({ type: 'removeNode', nodeId: leaving.id });
  return change(
    group,
    changes,
    `replica ${replica.id} has caught up${leaving === undefined ? '' : ` and replaces ${leaving.id}`}`,
  );
}

function addMissingReplica(fleet: Fleet, { shard, planned }: GroupView): PlannedAction | undefined {
  const staying = planned.filter((replica) => fleet.keeps(replica.nodeId));
  if (staying.length >= fleet.wantedReplicas) return undefined;
  const node = bestNode(fleet, planned);
  if (node === undefined) return undefined;
  return meta(
    { type: 'addReplica', shard, nodeId: node.id },
    `${staying.length} of ${fleet.wantedReplicas} replicas are on remaining nodes`,
  );
}

function dropReplica(fleet: Fleet, group: GroupView): PlannedAction | undefined {
  const voters = group.planned.filter((replica) => isVoter(group, replica.id));
  if (voters.length <= fleet.wantedReplicas) return undefined;
  const leaving = surplusReplica(fleet, voters, [group.observed.leader]);
  if (leaving === undefined) return undefined;
  // A draining replica is removed only after its replacement has joined, so that enough replicas remain.
  const remaining = voters.filter((replica) => replica !== leaving);
  if (remaining.filter(({ nodeId }) => fleet.keeps(nodeId)).length < fleet.wantedReplicas) return undefined;
  // The remaining voters must have a working quorum, or the group could not even add the removed voter back (P-I15).
  const working = remaining.filter(
    ({ id, nodeId }) => fleet.isAlive(nodeId) && (id === group.observed.leader || isCaughtUp(group, id)),
  );
  if (working.length * 2 <= remaining.length) return undefined;
  return change(
    group,
    [{ type: 'removeNode', nodeId: leaving.id }],
    `replica ${leaving.id} exceeds the desired replica count`,
  );
}

function removeEmptyNodes({ map, region }: Fleet): readonly PlannedAction[] {
  const groups = [map.meta, ...map.shards.map((shard) => shard.replicas)];
  return nodesIn(map, region)
    .filter(
      (node) =>
        node.state === 'draining' &&
        groups.every((replicas) => replicas.every((replica) => replica.nodeId !== node.id)),
    )
    .map((node) => meta({ type: 'removeNode', nodeId: node.id }, `node ${node.id} is drained`));
}

function balance(fleet: Fleet, all: readonly GroupView[], isAnyHeld: boolean): readonly PlannedAction[] {
  const groups = all
    .filter((group) => group.shard !== metaShardId || isHome(fleet, group))
    .map((group) => regionView(fleet, group));
  const shards = groups.filter(({ shard }) => shard !== metaShardId);
  const leader = balanceLeaders(
    fleet,
    shards.filter((group) => isHome(fleet, group)),
  );
  if (leader !== undefined)
    return [{ action: { type: 'transfer', shard: leader.shard, to: leader.to }, reason: leader.reason }];
  if (isAnyHeld || fleet.map.succession !== undefined) return [];
  // Balance replicas only after every group has reported its state, because a group that has not reported may be in the
  // middle of a membership change.
  const isSettled = all.length === fleet.map.shards.length + 1 && groups.every((group) => isComplete(fleet, group));
  const replica = isSettled ? (spreadReplicas(fleet, groups) ?? balanceReplicas(fleet, shards)) : undefined;
  if (replica === undefined) return [];
  const role = homeOfGroup(fleet.map, replica.shard) === fleet.region ? {} : { isReader: true };
  return [meta({ type: 'addReplica', shard: replica.shard, nodeId: replica.toNodeId, ...role }, replica.reason)];
}

function isComplete(fleet: Fleet, group: GroupView): boolean {
  const { planned } = group;
  if (!isHome(fleet, group))
    return (
      planned.length === fleet.wantedReaders &&
      planned.every(({ id, nodeId, role }) => role === 'reader' && isCaughtUp(group, id) && fleet.isFit(nodeId))
    );
  return (
    planned.length === fleet.wantedReplicas &&
    planned.every(({ id, nodeId, role }) => role === 'voter' && isVoter(group, id) && fleet.isFit(nodeId))
  );
}

function describeUnfitNode(fleet: Fleet, replica: ReplicaInfo): string {
  const node = fleet.map.nodes.find(({ id }) => id === replica.nodeId);
  if (node?.state === 'draining') return 'is draining';
  if (node?.isOut === true) return 'is OUT';
  if (!fleet.has(replica.nodeId)) return 'is outside the home region';
  if (fleet.isSilent(replica.nodeId)) return 'is DOWN';
  return fleet.isFull(replica.nodeId) ? 'has a full disk' : 'is not a member';
}
