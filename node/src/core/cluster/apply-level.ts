// SPDX-License-Identifier: Apache-2.0
// Raises the cluster's feature level, and determines which nodes must support the new level.
import { assert } from '@shortlink/common/assert.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { newestLevel, releaseFor } from '@shortlink/common/levels.ts';
import { clockLevel } from '../stored-levels.ts';
import { levelOf, mapVersionAt } from './cluster-map.ts';
import type { ClusterMap } from './cluster-map.ts';
import { changed, rejected, unchanged } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';
import { withHostsRetired } from './retired-hosts.ts';

/**
 * Returns the sorted IDs of the nodes that must support a new feature level. Every node must support it unless the node
 * is OUT.
 */
export function levelMembers(map: ClusterMap): readonly NodeId[] {
  return map.nodes
    .filter((node) => !node.isOut)
    .map((node) => node.id)
    .toSorted();
}

/** Returns true if `members` still matches the result of `levelMembers`. */
export function areLevelMembers(map: ClusterMap, members: readonly NodeId[]): boolean {
  return levelMembers(map).join() === members.toSorted().join();
}

/** Raises the level permanently. Nodes that do not support it cannot read the data that is written afterwards. */
export function raiseLevel(
  state: MetaState,
  map: ClusterMap,
  { to, members, why }: { readonly to: number; readonly members: readonly NodeId[]; readonly why: string },
): Outcome {
  if (to <= levelOf(map)) return unchanged(state, map);
  if (!areLevelMembers(map, members))
    return rejected(state, 'cluster membership changed after the feature level check');
  // Assert only after the checks above, so that a command that has no effect cannot crash a replica.
  assert(to <= newestLevel, `the cluster was raised to level ${to}: this node needs ${releaseFor(to)}`);
  return changed(state, atLevel(map, to, state.timeMs), { kind: 'levelRaised', reason: `to ${to}: ${why}` });
}

/** Returns the map at a higher level. `timeMs` is the cluster's time. */
export function atLevel(map: ClusterMap, level: number, timeMs: number): ClusterMap {
  const { clock = { recordedMs: Math.floor(timeMs) } } = map;
  return withHostsRetired({ ...map, version: mapVersionAt(level), level, ...(level >= clockLevel && { clock }) });
}
