// SPDX-License-Identifier: Apache-2.0
// Starts the second region of a simulated cluster, and moves shards between the home regions.
import { regionOfNode, withoutReaders } from '../../src/core/cluster/regions.ts';
import type { AdminRequest } from '../../src/ports/admin.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { Cluster } from './cluster.ts';
import type { RegionProfile } from './profile.ts';

const homes = ['eu', 'us'];

/** Starts the nodes of the second region. If `hasTwoHomes` is set, also makes that region a home region. */
export async function addRegion(cluster: Cluster, { hasTwoHomes }: RegionProfile): Promise<void> {
  for (const node of cluster.remotes) node.start();
  if (!hasTwoHomes) return;
  while (cluster.newestMap()?.regions?.homes.length !== homes.length) {
    await cluster.world.sleep(1_000_000);
    await tryRequest(cluster, cluster.nodes[0], { type: 'setRegions', homes });
  }
}

/**
 * Returns whether all nodes have joined and all replicas are placed. Each shard needs three voters in its home region,
 * and readers in the other region.
 */
export function isPlaced(cluster: Cluster, { hasTwoHomes }: RegionProfile): boolean {
  const map = cluster.newestMap();
  if (map?.nodes.length !== cluster.nodes.length || map.regions?.homes.length !== (hasTwoHomes ? 2 : 1)) return false;
  return map.shards.every(({ id, home = 'eu', replicas }) => {
    const readers = Math.min(2, home === 'eu' ? cluster.remotes.length : cluster.founders.length);
    return (
      replicas.every(({ nodeId, role }) => role === (regionOfNode(map, nodeId) === home ? 'voter' : 'reader')) &&
      withoutReaders(replicas).length === 3 &&
      replicas.length === 3 + readers &&
      cluster.replicasOf(id).filter(({ canRead }) => canRead).length === replicas.length
    );
  });
}

/** Moves a random shard to the other home region. Returns false if the cluster has only one home region. */
export function moveShard(cluster: Cluster, random: SimRandom): boolean {
  const map = cluster.newestMap();
  if (map?.regions?.homes.length !== homes.length) return false;
  const { id, home } = random.pick(map.shards);
  void tryRequest(cluster, random.pick(cluster.live), { type: 'setShardHome', shard: id, region: home ? 'eu' : 'us' });
  return true;
}

/**
 * Picks a random shard, and returns the leader's node plus all nodes of the other region. The shard's readers run in
 * that region.
 */
export function leaderAndReaders(cluster: Cluster, random: SimRandom): readonly SimNode[] {
  const shard = random.pick(cluster.newestMap()?.shards ?? []);
  const leader = cluster.live.find(({ process }) => process?.engine.replicas.leads(shard.id) === true);
  if (leader === undefined) return [];
  return [leader, ...(cluster.founders.includes(leader) ? cluster.remotes : cluster.founders)];
}

export async function tryRequest(cluster: Cluster, node: SimNode | undefined, request: AdminRequest): Promise<void> {
  const gateway = node && cluster.gatewayOf(node);
  await Promise.race([gateway?.admin(request).catch(() => undefined), gateway?.death]);
}
