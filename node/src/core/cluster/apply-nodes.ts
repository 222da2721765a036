// SPDX-License-Identifier: Apache-2.0
// Adds, drains and removes nodes in the cluster map, and marks them OUT or recovered.
import type { NodeId } from '@shortlink/common/ids.ts';
import { firstLevel, releaseFor } from '@shortlink/common/levels.ts';
import { isSameDescription, levelOf, liveShards, acceptsData } from './cluster-map.ts';
import type { ClusterMap, NodeDescription, NodeInfo } from './cluster-map.ts';
import type { MetaCommand } from './meta-commands.ts';
import { changed, isHeld, recordEvent, rejected, unchanged } from './meta-state.ts';
import type { MetaState, NewEvent, Outcome } from './meta-state.ts';
import { describeRegion, firstHome, isHome, nodesIn, regionOf, regionOfNode, regionsOf } from './regions.ts';

interface Change {
  readonly nodeId: NodeId;
  readonly why: string;
}

/** Returns true for the commands that `validateMetaCommand` can reject. */
export function needsCheck({ type }: MetaCommand): boolean {
  return type === 'putNode' || type === 'removeNode';
}

/**
 * Returns the reason why a command is invalid for this state, or undefined if it is valid. The leader runs these checks
 * before proposing the command. They cannot run when the command is applied, because logs contain entries that were
 * committed without them, and those must keep their effects (P-I14).
 */
export function validateMetaCommand({ map }: MetaState, command: MetaCommand): string | undefined {
  if (map === undefined) return undefined;
  if (command.type === 'removeNode') {
    const isKept = map.nodes.some((n) => n.id === command.nodeId && n.state === 'active');
    return isKept ? `node ${command.nodeId} is not draining` : undefined;
  }
  if (command.type !== 'putNode') return undefined;
  const { node, isUpdate } = command;
  const known = map.nodes.find((n) => n.id === node.id);
  if (known === undefined) return isUpdate === true ? `node ${node.id} is no longer a cluster member` : undefined;
  const successor = activeNodeWithSameName(map, node);
  if (successor === undefined || isSameDescription(known, node)) return undefined;
  return `cannot update node ${node.id}: node ${successor.id} has taken its name ${node.name}`;
}

/** Adds a node or updates its description. Admission has already been checked (see admit-node.ts). */
export function putNode(
  state: MetaState,
  map: ClusterMap,
  {
    node,
    supportedLevel = firstLevel,
  }: { readonly node: NodeDescription; readonly supportedLevel?: number | undefined },
): Outcome {
  const known = map.nodes.find((n) => n.id === node.id);
  const level = levelOf(map);
  // The level may have been raised since the node was admitted. Unlike admission, this check ignores the minimum level,
  // because a replayed entry must have the effect that it had at first.
  if (known === undefined && supportedLevel < level)
    return rejected(
      state,
      `the cluster is at feature level ${level}, but this node supports only level ${supportedLevel}: ` +
        `upgrade it to ${releaseFor(level)}`,
    );
  const problem = validateNodeRegion(map, node);
  if (problem !== undefined) return rejected(state, problem.message);
  const next: NodeInfo = { ...node, state: known?.state ?? 'active', isOut: known?.isOut ?? false };
  if (known !== undefined && isSameDescription(known, next)) return unchanged(state, map);
  // If a different node already has this name, that older node has lost its volume and cannot return, so it is drained.
  const replaced = activeNodeWithSameName(map, node);
  const others = map.nodes
    .filter((n) => n.id !== node.id)
    .map((n) => (n.name === node.name ? { ...n, state: 'draining' as const } : n));
  const nodes = [...others, next].sort((a, b) => (a.id < b.id ? -1 : 1));
  const outcome = changed(state, { ...withRegionOf(map, node), nodes }, eventOf(known, node));
  if (replaced === undefined) return outcome;
  const reason = `node ${node.id} has taken its name ${node.name}`;
  return { ...outcome, state: recordEvent(outcome.state, { kind: 'nodeDraining', nodeId: replaced.id, reason }) };
}

/** Returns the reason why a node with this region cannot join or remain in the cluster, or undefined if it can. */
export function validateNodeRegion(
  map: ClusterMap,
  node: Pick<NodeDescription, 'id' | 'name' | 'region'>,
): { readonly reason: 'RegionChanged' | 'NameTaken'; readonly message: string } | undefined {
  const region = regionOf(map, node);
  const known = map.nodes.find(({ id }) => id === node.id);
  if (known !== undefined) {
    const listed = regionOf(map, known);
    const namesHome = listed === '' && nodesIn(map, region).length === 0;
    if (namesHome || listed === region) return undefined;
    const mismatch =
      listed === ''
        ? `is in the first home region, but its node.region is ${region}, which is another region`
        : `is a member of region ${listed}, but its node.region is ${node.region ?? 'not set'}`;
    const message = `node ${node.name} ${mismatch}; restore the option, or remove the node and empty its data.dir`;
    return { reason: 'RegionChanged', message };
  }
  const sameName = map.nodes.find((other) => other.name === node.name && regionOf(map, other) !== region);
  if (sameName === undefined) return undefined;
  const message = `the name ${node.name} belongs to a node in ${describeRegion(regionOf(map, sameName))}; choose another node.name`;
  return { reason: 'NameTaken', message };
}

/**
 * Updates the map's regions for a node that reports a region. If the first home region has no name yet and the node is
 * already a member of it, the reported region becomes its name. A joining node cannot name the first home region.
 */
function withRegionOf(map: ClusterMap, { id, region }: NodeDescription): ClusterMap {
  if (region === undefined) return map;
  const namesHome = nodesIn(map, '').some((node) => node.id === id);
  return { ...map, regions: namesHome ? { ...regionsOf(map), homes: [region] } : regionsOf(map) };
}

function eventOf(known: NodeInfo | undefined, node: NodeDescription): NewEvent | undefined {
  const reason = `${node.name}${placementText(node)}`;
  if (known === undefined) return { kind: 'nodeJoined', nodeId: node.id, reason: `as ${reason}` };
  // No event is logged if only the token verification key has changed, because every node publishes its key soon after
  // the cluster forms.
  const isKeyOnly = isSameDescription({ ...known, tokenKey: node.tokenKey }, node);
  return isKeyOnly ? undefined : { kind: 'nodeChanged', nodeId: node.id, reason };
}

export function setNodeState(
  state: MetaState,
  map: ClusterMap,
  { nodeId, state: next, why }: Change & { readonly state: NodeInfo['state'] },
): Outcome {
  const known = map.nodes.find((n) => n.id === nodeId);
  if (known === undefined) return rejected(state, `node ${nodeId} not found`);
  if (known.state === next) return unchanged(state, map);
  if (next === 'draining' && isLast(map, nodeId)) {
    const region = regionOf(map, known);
    if (region === firstHome(map))
      return rejected(state, `node ${nodeId} is the last active node${inHome(map)}; add another node first`);
    return rejected(
      state,
      `node ${nodeId} is the last active node of home ${region}; remove ${region} from the homes first`,
    );
  }
  const successor = activeNodeWithSameName(map, known);
  if (next === 'active' && successor !== undefined)
    return rejected(
      state,
      `cannot cancel the drain of node ${nodeId}: node ${successor.id} has taken its name ${known.name}`,
    );
  const event: NewEvent = { kind: next === 'draining' ? 'nodeDraining' : 'nodeKept', nodeId, reason: why };
  return changed(state, withNode(map, { ...known, state: next }), event);
}

export function removeNode(state: MetaState, map: ClusterMap, { nodeId, why }: Change): Outcome {
  if (!map.nodes.some((n) => n.id === nodeId)) return unchanged(state, map);
  const holding = [map.meta, ...liveShards(map).map((s) => s.replicas)].some((rs) =>
    rs.some((r) => r.nodeId === nodeId),
  );
  if (holding) return rejected(state, `node ${nodeId} still holds replicas; drain it first`);
  if (map.caches?.some(({ owner }) => owner === nodeId) === true)
    return rejected(state, `node ${nodeId} has not handed over its caches yet`);
  const nodes = map.nodes.filter((n) => n.id !== nodeId);
  const event: NewEvent = { kind: 'nodeRemoved', nodeId, reason: why };
  return changed(withoutHold(state, nodeId), { ...map, nodes }, event);
}

/** Marks a node OUT after it has been unavailable for too long, so that its replicas and chunks move to other nodes. */
export function markOut(
  state: MetaState,
  map: ClusterMap,
  { nodeId, ringEpoch, why }: Change & { readonly ringEpoch: number },
): Outcome {
  if (ringEpoch !== map.ringEpoch)
    return rejected(state, `the ring has changed: its epoch is ${map.ringEpoch}, not ${ringEpoch}`);
  if (isHeld(state.holds, nodeId, state.timeMs)) return rejected(state, `node ${nodeId} is held`);
  return putOut(state, map, { nodeId, why });
}

/** Marks a node OUT without checking the ring epoch or holds. */
export function putOut(state: MetaState, map: ClusterMap, { nodeId, why }: Change): Outcome {
  const known = map.nodes.find((n) => n.id === nodeId);
  if (known === undefined) return rejected(state, `node ${nodeId} not found`);
  if (known.isOut) return unchanged(state, map);
  if (isLast(map, nodeId)) return rejected(state, `node ${nodeId} is the last node that can store data`);
  const event: NewEvent = { kind: 'nodeOut', nodeId, reason: why };
  return changed(withoutHold(state, nodeId), withNode(map, { ...known, isOut: true }), event);
}

export function markBack(state: MetaState, map: ClusterMap, { nodeId, why }: Change): Outcome {
  const known = map.nodes.find((n) => n.id === nodeId);
  if (known?.isOut !== true) return unchanged(state, map);
  return changed(state, withNode(map, { ...known, isOut: false }), { kind: 'nodeBack', nodeId, reason: why });
}

export function withoutHold(state: MetaState, nodeId: NodeId): MetaState {
  if (state.holds.every((hold) => hold.nodeId !== nodeId)) return state;
  return { ...state, holds: state.holds.filter((hold) => hold.nodeId !== nodeId) };
}

function activeNodeWithSameName(map: ClusterMap, { id, name }: NodeDescription): NodeInfo | undefined {
  return map.nodes.find((n) => n.id !== id && n.name === name && n.state === 'active');
}

/** Returns true if the node is in a home region that has no other node able to store data. */
function isLast(map: ClusterMap, nodeId: NodeId): boolean {
  const region = regionOfNode(map, nodeId);
  return isHome(map, region) && nodesIn(map, region).every((n) => n.id === nodeId || !acceptsData(n));
}

function inHome(map: ClusterMap): string {
  return map.regions === undefined ? '' : ` of ${describeRegion(firstHome(map))}`;
}

function withNode(map: ClusterMap, node: NodeInfo): ClusterMap {
  return { ...map, nodes: map.nodes.map((n) => (n.id === node.id ? node : n)) };
}

function placementText({ region, zone, machine, weight }: NodeDescription): string {
  return `${region === undefined ? '' : `, region ${region}`}${zone === '' ? '' : `, zone ${zone}`}${machine === undefined ? '' : `, machine ${machine}`}, weight ${weight}`;
}
