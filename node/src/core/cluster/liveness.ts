// SPDX-License-Identifier: Apache-2.0
// Decides when a node is SUSPECT or DOWN (`ring.suspectAfterMs`, `ring.downAfterMs`), and when nothing may move because
// too many nodes are DOWN (`ring.brakePercent`).
import type { NodeId } from '@shortlink/common/ids.ts';
import { takesData } from './cluster-map.ts';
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
 * The meta group's leader derives ALIVE, SUSPECT and DOWN from heartbeats; OUT is decided by an entry of the meta
 * group.
 */
export type Liveness = 'ALIVE' | 'SUSPECT' | 'DOWN' | 'OUT';

/** The heartbeats of a node, as the meta group's leader has received them. */
export interface HeartbeatHistory {
  /** Time since the last heartbeat, or since the leader began to listen. */
  readonly silentMs: number;
  /** True if a heartbeat has arrived since the leader began to listen. */
  readonly isHeard: boolean;
  /** How long heartbeats have arrived without a gap of `suspectAfterMs`. */
  readonly steadyMs: number;
}

export interface NodeLiveness extends HeartbeatHistory {
  readonly id: NodeId;
  readonly state: Liveness;
  /** True after a silence of `downAfterMs`. A node that is OUT may be silent or already on its way back. */
  readonly isSilent: boolean;
}

export interface ClusterLiveness {
  readonly nodes: readonly NodeLiveness[];
  /** The reason why nothing is moved in the first home, as a text; undefined while moves are permitted. */
  readonly brake: string | undefined;
  /** The same for the other regions, each of which counts only its own nodes. */
  readonly otherBrakes?: ReadonlyMap<string, string | undefined> | undefined;
}

export function brakeIn({ brake, otherBrakes }: ClusterLiveness, region: string): string | undefined {
  return otherBrakes?.has(region) === true ? otherBrakes.get(region) : brake;
}

/** Returns whether no node of a home is draining or failing. A lost read-only region never goes OUT, and does not count. */
export function areHomesHealthy(map: ClusterMap, { nodes }: ClusterLiveness): boolean {
  const failing = new Set(nodes.filter(({ state }) => state === 'SUSPECT' || state === 'DOWN').map(({ id }) => id));
  return map.nodes.every(
    (node) => !isHome(map, regionOf(map, node)) || (node.state === 'active' && !failing.has(node.id)),
  );
}

/**
 * Derives the liveness of all nodes.
 * @param heardOf returns the heartbeats of a node.
 */
export function assessLiveness(
  nodes: readonly NodeInfo[],
  heardOf: (id: NodeId) => HeartbeatHistory,
  settings: RingSettings,
  firstHome = '',
): ClusterLiveness {
  const judged = nodes.map((node): NodeLiveness => {
    const heard = heardOf(node.id);
    const isSilent = heard.silentMs >= settings.downAfterMs;
    return { id: node.id, ...heard, isSilent, state: node.isOut ? 'OUT' : stateOf(heard.silentMs, settings) };
  });
  const regions = Map.groupBy(nodes, ({ region }) => region ?? firstHome);
  const brakes = new Map([...regions].map(([region, members]) => [region, brakeOf(members, judged, settings)]));
  const brake = brakes.get(firstHome);
  brakes.delete(firstHome);
  return { nodes: judged, brake, ...(brakes.size > 0 && { otherBrakes: brakes }) };
}

function stateOf(silentMs: number, { suspectAfterMs, downAfterMs }: RingSettings): Liveness {
  if (silentMs < suspectAfterMs) return 'ALIVE';
  return silentMs < downAfterMs ? 'SUSPECT' : 'DOWN';
}

/**
 * Returns why the brake is on. If too many nodes are DOWN at once, the cause is probably the network or another shared
 * part, and moving their data would only load the remaining nodes. Nodes that are OUT or draining do not count, because
 * those were decided.
 */
function brakeOf(
  nodes: readonly NodeInfo[],
  judged: readonly NodeLiveness[],
  { brakePercent }: RingSettings,
): string | undefined {
  const counted = nodes.filter(takesData);
  const down = counted.filter((node) => judged.some(({ id, state }) => id === node.id && state === 'DOWN'));
  if (down.length * 100 <= brakePercent * counted.length) return undefined;
  const names = down.map((node) => node.name).join(', ');
  return (
    `${down.length} of ${counted.length} nodes are DOWN (${names}), more than ${brakePercent} %: data movement is ` +
    'paused until nodes recover or are marked OUT'
  );
}
