// SPDX-License-Identifier: Apache-2.0
// Changes the home regions of the cluster and of its shards. Only the map changes here; the membership planner then moves
// the replicas.
import { isRegionName, regionNameRule } from '@shortlink/common/admin/region-name.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { acceptsData } from './cluster-map.ts';
import type { ClusterMap, ShardInfo } from './cluster-map.ts';
import type { RegionChange } from './meta-commands.ts';
import { changed, rejected, unchanged } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';
import { firstHome, hasCodes, homeOf, nodesIn, regionNames, regionsOf } from './regions.ts';
import { describeResharding } from './resharding-steps.ts';

/**
 * Returns the reason why the change is invalid, or undefined if it is valid. This function does not check whether there
 * are enough shards, or whether a split or merge is running.
 */
export function validateRegionChange(map: ClusterMap, { homes, readers }: RegionChange): string | undefined {
  if (readers !== undefined && (readers < 1 || readers > limits.readersMax))
    return `readers must be 1 to ${limits.readersMax}, got ${readers}`;
  return homes && validateHomes(map, homes);
}

function validateHomes(map: ClusterMap, homes: readonly string[]): string | undefined {
  const [first] = homes;
  if (first === undefined || homes.length > limits.homesMax) return `a cluster has 1 to ${limits.homesMax} homes`;
  const invalid = homes.find((home) => !isRegionName(home));
  if (invalid !== undefined) return `${JSON.stringify(invalid)} is not a valid region name: ${regionNameRule}`;
  const twice = homes.find((home, i) => homes.indexOf(home) !== i);
  if (twice !== undefined) return `region ${twice} is listed twice`;
  const before = firstHome(map);
  const isNaming = before === '' && nodesIn(map, first).length === 0;
  const nameless = map.nodes.filter(({ region }) => region === undefined).map(({ name }) => name);
  if (first !== before && !isNaming && nameless.length > 0)
    return `region ${first} cannot become the first home while nodes have no node.region (${nameless.join(', ')}); list ${before === '' ? 'a name for their region' : before} first, or set their region`;
  const current = isNaming ? [first] : regionsOf(map).homes;
  // The meta group is always in the first home region. A region that becomes the first home therefore needs a capacity
  // check, even if that region is already one of the homes.
  const gaining = homes.filter((home) => !current.includes(home) || (home === first && !isNaming && first !== before));
  return gaining.map((home) => validateCapacity(map, home)).find((problem) => problem !== undefined);
}

/**
 * Checks that the region has enough nodes to be a home. Moving a group to the region must not reduce the group's number
 * of voters.
 */
function validateCapacity(map: ClusterMap, region: string): string | undefined {
  const known = regionNames(map).filter((name) => name !== '');
  if (!known.includes(region))
    return `no node is in region ${region}${known.length === 0 ? '' : `; the regions are ${known.join(', ')}`}`;
  const countIn = (name: string): number => nodesIn(map, name).filter(acceptsData).length;
  const needed = Math.min(map.policy.shardReplicas, Math.max(...regionsOf(map).homes.map(countIn)));
  if (countIn(region) >= needed) return undefined;
  return `region ${region} has too few nodes to be a home: it has ${countIn(region)}, and needs ${needed} for the voters of a shard`;
}

/** Returns whether a new home region would have no shard in which it can generate link codes. */
export function lacksShards(map: ClusterMap, homes: readonly string[]): boolean {
  const shards = assignHomes(map, homes).filter(hasCodes);
  return newHomes(map, homes).some((home) => !shards.some((shard) => (shard.home ?? homes[0]) === home));
}

/** Returns the shards whose home changes with this list of homes. */
export function movedShards(map: ClusterMap, homes: readonly string[]): readonly ShardInfo[] {
  const [first = ''] = homes;
  const assigned = assignHomes(map, homes);
  return map.shards.filter((shard, i) => (homeOf(map, shard) || first) !== (assigned[i]?.home ?? first));
}

export function setRegions(
  state: MetaState,
  map: ClusterMap,
  change: RegionChange & { readonly why: string },
): Outcome {
  const problem = validateRegionChange(map, change);
  if (problem !== undefined) return rejected(state, problem);
  const before = regionsOf(map);
  const { homes = before.homes, readers = before.readers } = change;
  const keepsHomes = homes.join() === before.homes.join();
  if (keepsHomes && readers === before.readers) return unchanged(state, map);
  if (!keepsHomes && map.succession !== undefined) return rejected(state, busy(map.succession));
  if (lacksShards(map, homes)) return rejected(state, 'there are too few shards for each home to get one; split one');
  const next = { ...map, regions: { homes, readers }, shards: assignHomes(map, homes) };
  const reason = `homes ${homes.join(', ')}; ${readers} readers: ${change.why}`;
  return changed(withEpochsFor(state, map, firstHome(next)), next, { kind: 'regionsChanged', reason });
}

export function setShardHome(
  state: MetaState,
  map: ClusterMap,
  { shard: id, region, why }: { readonly shard: ShardId; readonly region: string; readonly why: string },
): Outcome {
  const shard = map.shards.find((one) => one.id === id);
  if (shard === undefined) return rejected(state, `shard ${id} not found`);
  if (homeOf(map, shard) === region) return unchanged(state, map);
  if (map.succession?.from.includes(id) === true) return rejected(state, busy(map.succession));
  const problem = validateCapacity(map, region);
  if (problem !== undefined) return rejected(state, problem);
  if (!regionsOf(map).homes.includes(region))
    return rejected(state, `region ${region} is not a home; add it to the homes of the cluster first`);
  const shards = map.shards.map((one) => (one === shard ? withHome(one, region, firstHome(map)) : one));
  return changed(state, { ...map, shards }, { kind: 'homeChanged', shard: id, reason: `to ${region}: ${why}` });
}

function busy(resharding: NonNullable<ClusterMap['succession']>): string {
  return `the ${describeResharding(resharding)} is still running; wait for it or cancel it`;
}

function newHomes(map: ClusterMap, homes: readonly string[]): readonly string[] {
  const before = regionsOf(map).homes;
  return homes.filter((home, i) => !before.includes(home) && !(i === 0 && before[0] === ''));
}

/**
 * Reassigns shards to the given homes. A link shard is a shard whose range contains generated link codes. Each shard of
 * a removed home goes to the home with the fewest link shards. New homes then receive link shards from the homes that
 * have the most link shards. The shards given to new homes are taken from the end of the key space, because the first
 * shard also stores streams and API keys.
 */
function assignHomes(map: ClusterMap, homes: readonly string[]): readonly ShardInfo[] {
  const [first = ''] = homes;
  const assigned = new Map(map.shards.map((shard) => [shard, homeOf(map, shard) || first]));
  const linkShards = map.shards.filter(hasCodes);
  const shardsOf = (home = ''): readonly ShardInfo[] => linkShards.filter((shard) => assigned.get(shard) === home);
  const byCount = (names: readonly string[]): readonly string[] =>
    names.toSorted((a, b) => shardsOf(a).length - shardsOf(b).length);
  for (const [shard, home] of assigned) if (!homes.includes(home)) assigned.set(shard, byCount(homes)[0] ?? first);
  for (;;) {
    const [poorest] = byCount(newHomes(map, homes));
    const spare = shardsOf(byCount(homes).at(-1));
    const last = spare.at(-1);
    if (poorest === undefined || last === undefined || spare.length - shardsOf(poorest).length < 2) break;
    assigned.set(last, poorest);
  }
  return [...assigned].map(([shard, home]) => withHome(shard, home, first));
}

function withHome(shard: ShardInfo, home: string, first: string): ShardInfo {
  return { ...shard, home: home === first ? undefined : home };
}

/**
 * `operatorEpoch` always belongs to the first home region. When another region becomes the first home, its epoch moves
 * into that field, and the old value moves to `regionEpochs`.
 */
function withEpochsFor(state: MetaState, map: ClusterMap, first: string): MetaState {
  const before = firstHome(map);
  if (before === '' || before === first) return state;
  const others = (state.regionEpochs ?? []).filter(({ region }) => region !== first);
  return {
    ...state,
    operatorEpoch: state.regionEpochs?.find(({ region }) => region === first)?.epoch ?? 0,
    regionEpochs: [...others, { region: before, epoch: state.operatorEpoch }],
  };
}
