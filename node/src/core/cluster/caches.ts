// SPDX-License-Identifier: Apache-2.0
// Defines caches as the cluster map records them, and chooses their owners.
import type { NodeId } from '@shortlink/common/ids.ts';
import { isFlag, isText } from '@shortlink/common/shape.ts';
import type { VariantOf } from '@shortlink/common/shape.ts';
import { acceptsData, isCacheDefinition } from './cluster-map.ts';
import type { CacheInfo, ClusterMap } from './cluster-map.ts';
import type { ClusterLiveness, NodeLiveness } from './liveness.ts';
import { firstHome, nodesIn } from './regions.ts';

/**
 * A change of a cache's owner. The change is a compare-and-set: it takes effect only if the cache's current `claim`
 * equals `replaces`.
 */
const ownerChange = { name: isText, replaces: isText, nodeId: isText };

export type CacheCommand = VariantOf<'type', typeof cacheCommands>;
export const cacheCommands = {
  /** Creates a cache, or changes its size and database. */
  putCache: { cache: isCacheDefinition },
  deleteCache: { name: isText },
  /** Proposed by the leader of the meta group when the owner has failed. */
  assignCache: ownerChange,
  /**
   * Proposed by the node that will serve the cache. `keepsContents` is true if the previous owner has handed over the
   * contents.
   */
  claimCache: { ...ownerChange, claim: isText, keepsContents: isFlag },
};

/**
 * If a node's connection has closed, its process has probably been killed. The node's caches then fail over after this
 * long without a heartbeat, even if the node is not yet SUSPECT.
 */
const disconnectedSilenceMs = 3000;

export function cacheNamed(map: ClusterMap | undefined, name: string): CacheInfo | undefined {
  return map?.caches?.find((cache) => cache.name === name);
}

/**
 * Returns the nodes that may own a cache, sorted by the total size of their caches, smallest first. Only nodes in the
 * first home region qualify, because an owner depends on the meta group, which is located there.
 */
export function ownerCandidates(map: ClusterMap): readonly NodeId[] {
  const { caches = [] } = map;
  const bytesOf = (id: NodeId): number =>
    caches.reduce((sum, { owner, sizeBytes }) => sum + (owner === id ? sizeBytes : 0), 0);
  return nodesIn(map, firstHome(map))
    .filter(acceptsData)
    .map(({ id }) => id)
    .sort((a, b) => bytesOf(a) - bytesOf(b));
}

/** Returns the commands that reassign the caches of failed nodes to live nodes. */
export function planCacheOwners(
  map: ClusterMap,
  { nodes }: ClusterLiveness,
  isConnected: (node: NodeId) => boolean,
): readonly CacheCommand[] {
  const hasFailed = ({ id, state, silentMs }: NodeLiveness): boolean =>
    state !== 'ALIVE' || (silentMs >= disconnectedSilenceMs && !isConnected(id));
  const survivors = nodes.filter((node) => !hasFailed(node));
  const orphans = map.caches?.filter(({ owner }) => !survivors.some(({ id }) => id === owner)) ?? [];
  if (orphans.length === 0) return [];
  const candidates = ownerCandidates(map).filter(
    (candidate) => isConnected(candidate) && survivors.some(({ id, hasHeartbeat }) => id === candidate && hasHeartbeat),
  );
  return orphans.flatMap(({ name, claim }, i) => {
    const nodeId = candidates[i % candidates.length];
    return nodeId === undefined ? [] : [{ type: 'assignCache', name, replaces: claim, nodeId }];
  });
}
