// SPDX-License-Identifier: Apache-2.0
// All voters of a group are in its home region, so a write commits without leaving that region. Every other region has
// readers: Raft learners that are never promoted, and that serve redirects under read leases. A cluster without regions
// is treated as having a single home region with an empty name, so the same placement code works with and without
// regions. See docs/spec/regions.md.
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { codeSpace } from '../links/codes/code-space.ts';
import { findShard } from './cluster-map.ts';
import type { ClusterMap, NodeInfo, Regions, ReplicaInfo, ShardInfo } from './cluster-map.ts';

type WithRegions = Pick<ClusterMap, 'regions'>;

/**
 * The default for a cluster without regions. With two readers, a region still serves redirects locally while one of its
 * nodes restarts.
 */
const unnamed: Regions = { homes: [''], readers: 2 };

export function regionsOf(map: WithRegions): Regions {
  return map.regions ?? unnamed;
}

export function firstHome(map: WithRegions): string {
  return regionsOf(map).homes[0] ?? '';
}

export function regionOf(map: WithRegions, node: { readonly region?: string | undefined } | undefined): string {
  return node?.region ?? firstHome(map);
}

export function regionOfNode(map: ClusterMap, id: NodeId | undefined): string {
  return map.regions === undefined
    ? ''
    : regionOf(
        map,
        map.nodes.find((node) => node.id === id),
      );
}

export function homeOf(map: WithRegions, shard: Pick<ShardInfo, 'home'> | undefined): string {
  return shard?.home ?? firstHome(map);
}

/** Returns the home of a shard or of the meta group. */
export function homeOfGroup(map: ClusterMap, shard: ShardId): string {
  return map.regions === undefined ? '' : homeOf(map, findShard(map, shard));
}

/**
 * Returns the region that has a majority of a shard's voters. This is the shard's home, except during a move to another
 * home.
 */
export function writingRegion(map: ClusterMap, shard: ShardInfo): string {
  if (map.regions === undefined) return '';
  const voters = shard.replicas.filter(({ role }) => role === 'voter').map(({ nodeId }) => regionOfNode(map, nodeId));
  const hasMajority = (region: string): boolean => 2 * voters.filter((one) => one === region).length > voters.length;
  return voters.find(hasMajority) ?? homeOf(map, shard);
}

export function isHome(map: WithRegions, region: string): boolean {
  return regionsOf(map).homes.includes(region);
}

/** Returns whether a node is outside the home of a group. */
export function isRemote(map: ClusterMap | undefined, shard: ShardId, node: NodeId | undefined): boolean {
  return map !== undefined && regionOfNode(map, node) !== homeOfGroup(map, shard);
}

/** Returns the home regions in their configured order, followed by the other regions that have nodes. */
export function regionNames(map: ClusterMap): readonly string[] {
  return [...new Set([...regionsOf(map).homes, ...map.nodes.map((node) => regionOf(map, node)).sort()])];
}

export function nodesIn(map: ClusterMap, region: string): readonly NodeInfo[] {
  return map.nodes.filter((node) => regionOf(map, node) === region);
}

export function isReader(map: ClusterMap | undefined, shard: ShardId, node: NodeId): boolean {
  const replicas = map?.regions && findShard(map, shard)?.replicas;
  return replicas?.some(({ nodeId, role }) => nodeId === node && role === 'reader') === true;
}

export function withoutReaders(replicas: readonly ReplicaInfo[]): readonly ReplicaInfo[] {
  return replicas.filter(({ role }) => role !== 'reader');
}

/** Returns whether any generated link codes fall into the shard. Checking four-character codes is sufficient. */
export function hasCodes(shard: ShardInfo): boolean {
  return codeSpace(shard, 4).count > 0n;
}

/** Returns "region eu", or a description if the region has no name. */
export function describeRegion(region: string): string {
  return region === '' ? 'the first home region' : `region ${region}`;
}
