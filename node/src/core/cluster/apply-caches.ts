// SPDX-License-Identifier: Apache-2.0
// Stores cache definitions and owners in the cluster map (docs/spec/caches.md).
import { defined } from '@shortlink/common/assert.ts';
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { cacheNamed, ownerCandidates } from './caches.ts';
import type { CacheCommand } from './caches.ts';
import type { CacheDefinition, CacheInfo, ClusterMap } from './cluster-map.ts';
import { changed, rejected, unchanged } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';

export function applyCacheCommand(state: MetaState, map: ClusterMap, command: CacheCommand): Outcome {
  if (command.type === 'putCache') return putCache(state, map, command.cache);
  const cache = cacheNamed(map, command.name);
  if (command.type === 'deleteCache')
    return cache === undefined ? unchanged(state, map) : changed(state, withoutCache(map, cache.name), undefined);
  if (cache?.claim !== command.replaces)
    return rejected(state, `cache ${command.name} has a new owner, or was deleted`);
  const { nodeId } = command;
  if (!map.nodes.some(({ id }) => id === nodeId)) return rejected(state, `node ${nodeId} not found`);
  if (command.type === 'assignCache') return changed(state, withCache(map, assigned(map, cache, nodeId)), undefined);
  const epoch = command.keepsContents ? cache.epoch : map.epoch + 1;
  return changed(state, withCache(map, { ...cache, owner: nodeId, claim: command.claim, epoch }), undefined);
}

/**
 * Adds the cache definitions to the map of a restored cluster, and assigns each cache to a node. The caches start
 * empty.
 */
export function withRestoredCaches(initial: ClusterMap, caches: readonly CacheDefinition[] = []): ClusterMap {
  return caches.reduce((map, { name, sizeBytes, database }) => {
    const owner = defined(ownerCandidates(map)[0], 'a node of a new cluster');
    return withCache(map, assigned(map, { name, sizeBytes, database }, owner));
  }, initial);
}

function putCache(state: MetaState, map: ClusterMap, { name, sizeBytes, database }: CacheDefinition): Outcome {
  const others = withoutCache(map, name).caches ?? [];
  const rival = others.find((other) => database !== undefined && other.database === database);
  if (rival !== undefined) return rejected(state, `database ${database} is already assigned to cache ${rival.name}`);
  const known = cacheNamed(map, name);
  if (known?.sizeBytes === sizeBytes && known.database === database) return unchanged(state, map);
  if (known !== undefined) return changed(state, withCache(map, { ...known, sizeBytes, database }), undefined);
  if (others.length >= cacheLimits.count)
    return rejected(state, `the limit of ${cacheLimits.count} caches has been reached; delete one first`);
  const [owner] = ownerCandidates(map);
  if (owner === undefined) return rejected(state, 'no node is available to own the cache');
  return changed(state, withCache(map, assigned(map, { name, sizeBytes, database }, owner)), undefined);
}

/**
 * Assigns the cache to an owner, with a placeholder claim that no process holds. The cache is not served until the new
 * owner replaces the placeholder with its own claim.
 */
function assigned(map: ClusterMap, cache: CacheDefinition, owner: NodeId): CacheInfo {
  const epoch = map.epoch + 1;
  return { ...cache, owner, epoch, claim: `assigned-${epoch}` };
}

function withoutCache(map: ClusterMap, name: string): ClusterMap {
  return { ...map, caches: map.caches?.filter((cache) => cache.name !== name) };
}

function withCache(map: ClusterMap, cache: CacheInfo): ClusterMap {
  const caches = [...(withoutCache(map, cache.name).caches ?? []), cache];
  return { ...map, caches: caches.sort((a, b) => (a.name < b.name ? -1 : 1)) };
}
