// SPDX-License-Identifier: Apache-2.0
// Derives node liveness from heartbeats. A node becomes SUSPECT after `ring.suspectAfterMs` without a heartbeat, and
// DOWN after `ring.downAfterMs`. When more than `ring.brakePercent` of a region's nodes are DOWN, the brake suspends
// data movement in that region. The nodes of one failed machine count as a single node.
import type { NodeId } from '@shortlink/common/ids.ts';
import { acceptsData } from './cluster-map.ts';
import type { ClusterMap, NodeInfo } from './cluster-map.ts';
import { isHome, regionOf } from './regions.ts';

/** Thresholds for the liveness of nodes. Times are measured from a node's last heartbeat. */
export interface RingSettings {
  readonly suspectAfterMs: number;
  readonly downAfterMs: number;
  readonly outAfterMs: number;
  /** While more than this percentage of the nodes is DOWN, nothing is moved. */
  readonly brakePercent: number;
}

/**
 * The meta group's leader derives ALIVE, SUSPECT and DOWN from heartbeats. A node becomes OUT only through an entry in
 * the meta group's log.
 */
export type Liveness = 'ALIVE' | 'SUSPECT' | 'DOWN' | 'OUT';

/** A node's heartbeats, as observed by the meta group leader. */
export interface HeartbeatHistory {
  /** The time since the last heartbeat, or since the leader started monitoring if none has arrived. */
  readonly silentMs: number;
  /** True if a heartbeat has arrived since the leader started monitoring. */
  readonly hasHeartbeat: boolean;
  /** The length of the current period in which heartbeats have arrived with no gap of `suspectAfterMs` or longer. */
  readonly steadyMs: number;
}

export interface NodeLiveness extends HeartbeatHistory {
  readonly id: NodeId;
  readonly state: Liveness;
  /**
   * True if no heartbeat has arrived for `downAfterMs`. This field distinguishes an OUT node that is still down from an
   * OUT node that is recovering.
   */
  readonly isSilent: boolean;
}

export interface ClusterLiveness {
  readonly nodes: readonly NodeLiveness[];
  /** The human-readable reason why data movement is suspended in the first home region, or undefined if it is not. */
  readonly brake: string | undefined;
  /** The brakes of the other regions. Each region counts only its own nodes. */
  readonly otherBrakes?: ReadonlyMap<string, string | undefined> | undefined;
}

export function brakeIn({ brake, otherBrakes }: ClusterLiveness, region: string): string | undefined {
  return otherBrakes?.has(region) === true ? otherBrakes.get(region) : brake;
}

/**
 * Returns true if no node in a home region is draining, SUSPECT or DOWN. Read-only regions are ignored, because if such
 * a region is lost entirely, its nodes stay DOWN and are never marked OUT.
 */
export function areHomesHealthy(map: ClusterMap, { nodes }: ClusterLiveness): boolean {
  const failing = new Set(nodes.filter(({ state }) => state === 'SUSPECT' || state === 'DOWN').map(({ id }) => id));
  return map.nodes.every(
    (node) => !isHome(map, regionOf(map, node)) || (node.state === 'active' && !failing.has(node.id)),
  );
}

/**
 * Derives the liveness of all nodes.
 *
 * @param historyOf returns the heartbeat history of a node.
 */
export function assessLiveness(
  nodes: readonly NodeInfo[],
  historyOf: (id: NodeId) => HeartbeatHistory,
  settings: RingSettings,
  firstHome = '',
): ClusterLiveness {
  const assessed = nodes.map((node): NodeLiveness => {
    const history = historyOf(node.id);
    const isSilent = history.silentMs >= settings.downAfterMs;
    return { id: node.id, ...history, isSilent, state: node.isOut ? 'OUT' : stateOf(history.silentMs, settings) };
  });
  const regions = Map.groupBy(nodes, ({ region }) => region ?? firstHome);
  const brakes = new Map([...regions].map(([region, members]) => [region, brakeOf(members, assessed, settings)]));
  const brake = brakes.get(firstHome);
  brakes.delete(firstHome);
  return { nodes: assessed, brake, ...(brakes.size > 0 && { otherBrakes: brakes }) };
}

export function stateOf(silentMs: number, { suspectAfterMs, downAfterMs }: RingSettings): Liveness {
  if (silentMs < suspectAfterMs) return 'ALIVE';
  return silentMs < downAfterMs ? 'SUSPECT' : 'DOWN';
}

/**
 * Returns the reason why the brake is engaged, if it is. When many nodes are DOWN at once, the cause is probably the
 * network or another shared component, and moving their data would only add load to the remaining nodes. OUT and
 * draining nodes are not counted, because their data is already meant to move.
 */
function brakeOf(
  nodes: readonly NodeInfo[],
  assessed: readonly NodeLiveness[],
  { brakePercent }: RingSettings,
): string | undefined {
  const counted = nodes.filter(acceptsData);
  const stateById = new Map(assessed.map(({ id, state }) => [id, state]));
  const down = counted.filter(({ id }) => stateById.get(id) === 'DOWN');
  // A failed machine is a single failure, however many nodes it ran, so its nodes count as one node. This rule applies
  // only to the failed machine with the most DOWN nodes, because the failure of several machines suggests a shared
  // cause.
  const machines = Map.groupBy(counted, ({ id, zone, machine }) => JSON.stringify([zone, machine ?? [id]]));
  const lostPerMachine = [...machines.values()]
    .filter((members) => members.every(({ id }) => stateById.get(id) !== 'ALIVE'))
    .map((members) => members.filter((node) => down.includes(node)).length);
  const discount = Math.max(1, ...lostPerMachine) - 1;
  if ((down.length - discount) * 100 <= brakePercent * (counted.length - discount)) return undefined;
  const names = down.map((node) => node.name).join(', ');
  return (
    `${down.length} of ${counted.length} nodes are DOWN (${names}), more than ${brakePercent} %: data movement is ` +
    'paused until nodes recover or are marked OUT'
  );
}
