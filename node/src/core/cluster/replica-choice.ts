// SPDX-License-Identifier: Apache-2.0
// Chooses the node that gets a new replica, and the replica to remove when a group has too many replicas.
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { NodeInfo, ReplicaInfo } from './cluster-map.ts';
import type { Fleet } from './fleet.ts';

/**
 * Returns the best node for a new replica. In order of priority, it prefers nodes with disk space, the least crowded
 * zone and machine, the lowest load, and the smallest ID.
 */
export function bestNode(fleet: Fleet, planned: readonly ReplicaInfo[]): NodeInfo | undefined {
  const crowd = ({ id }: NodeInfo): number => fleet.crowding(planned, id);
  const load = ({ id }: NodeInfo): number => fleet.loadOf(id);
  const fullness = ({ id }: NodeInfo): number => Number(fleet.isFull(id));
  return fleet.map.nodes
    .filter((node) => fleet.isFit(node.id) && planned.every((replica) => replica.nodeId !== node.id))
    .sort((a, b) => fullness(a) - fullness(b) || crowd(a) - crowd(b) || load(a) - load(b) || (a.id < b.id ? -1 : 1))[0];
}

/**
 * Returns the replica to remove when a group has too many. Replicas on draining or OUT nodes are chosen first, starting
 * with unresponsive nodes. Ties are broken by the most crowded zone and machine, then the highest node load, then the
 * newest replica.
 *
 * @param excluded replicas that must stay, such as the leader.
 */
export function surplusReplica(
  fleet: Fleet,
  replicas: readonly ReplicaInfo[],
  excluded: readonly ReplicaId[],
): ReplicaInfo | undefined {
  const crowd = ({ nodeId }: ReplicaInfo): number => fleet.crowding(replicas, nodeId);
  const load = ({ nodeId }: ReplicaInfo): number => fleet.loadOf(nodeId);
  const use = ({ nodeId }: ReplicaInfo): number => (fleet.keeps(nodeId) ? 2 : Number(fleet.isAlive(nodeId)));
  return replicas
    .filter((replica) => !excluded.includes(replica.id))
    .toSorted((a, b) => use(a) - use(b) || crowd(b) - crowd(a) || load(b) - load(a) || b.id - a.id)[0];
}
