// SPDX-License-Identifier: Apache-2.0
// Applies `spec.regions` in the first region, and `spec.region.leave` in the others.
import { shardName } from '@shortlink/common/admin/shard-name.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import type { Intent } from './intent.ts';
import { handoverOf } from './leaving-nodes.ts';
import type { Observed, RegionsState } from './observed.ts';
import type { PlanPart } from './step.ts';

/**
 * Sets the home regions and the number of read replicas. No part of the change is applied while any new home region has
 * too few nodes. Otherwise, if the user mistyped the name of an existing home region, a partial change would remove
 * that region from the homes.
 */
export function planRegions({ clusterState }: Observed, { regions: wanted }: Intent): PlanPart {
  const current = clusterState?.regions;
  // Do nothing while the first region has no name. Its nodes receive the name through a rolling update.
  if (wanted === undefined || current === undefined || current.homes[0] === '') return { steps: [] };
  const { homes, readers } = wanted;
  const isApplied = readers === current.readers && homesKey(homes) === homesKey(current.homes);
  if (isApplied || newHomeProblem(current, homes) !== undefined) return { steps: [] };
  if (clusterState?.isResharding === true)
    return { steps: [], waitingFor: 'the running split or merge to finish, before spec.regions is applied' };
  return { steps: [{ action: { kind: 'setRegions', homes, readers }, reason: 'spec.regions has changed' }] };
}

/**
 * Returns a key for comparing lists of homes. The first home must match, but the order of the others does not matter.
 */
function homesKey([first, ...others]: readonly string[]): string {
  return [first, ...others.toSorted()].join();
}

/** Describes the first new region in `homes` that has too few nodes to become a home. */
export function newHomeProblem(
  { all, homes: current, homeSize }: RegionsState,
  homes: readonly string[],
): string | undefined {
  for (const home of homes.filter((name) => !current.includes(name))) {
    const nodes = all.find(({ name }) => name === home)?.nodes.filter(({ isDraining }) => !isDraining) ?? [];
    if (nodes.length < homeSize)
      return `spec.regions is not applied: region ${home} has ${counted(nodes.length, 'node')}, and a home needs ${homeSize}`;
  }
  return undefined;
}

/** Removes all nodes of the region at once. The region hosts no voters by then, so no quorum depends on these nodes. */
export function planLeave({ clusterState, detachment }: Observed): PlanPart {
  if (detachment?.kind === 'removed' || detachment?.kind === 'rejected') return { steps: [] };
  if (clusterState?.regions === undefined)
    return { steps: [], waitingFor: 'a connection to the first region, so that this region can leave' };
  const { regions, shards, nodes } = clusterState;
  if (regions.homes.includes(regions.own))
    return { steps: [], waitingFor: `${regions.own} to be removed from spec.regions.homes in the first region` };
  const [shard] = shards;
  if (shard !== undefined) return { steps: [], waitingFor: `${shardName(shard.id)} to move to its new home` };
  const staying = nodes.filter(({ isDraining }) => !isDraining);
  if (staying.length === 0) return { steps: [], waitingFor: handoverOf(clusterState, nodes) };
  return {
    steps: staying.map(({ id }) => ({
      action: { kind: 'removeNode', nodeId: id },
      reason: 'spec.region.leave is true',
    })),
  };
}
