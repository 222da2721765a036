// SPDX-License-Identifier: Apache-2.0
import type { Obstacle } from '@shortlink/common/error-reasons.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { belowMinimum, minimumLevel } from '@shortlink/common/levels.ts';
import { levelOf } from '../core/cluster/cluster-map.ts';
import type { ShardInfo } from '../core/cluster/cluster-map.ts';
import { regionOfNode, withoutReaders, writingRegion } from '../core/cluster/regions.ts';
import type { Peers } from '../ports/peers.ts';
import type { Formation } from './cluster/formation.ts';
import type { OwnDescription } from './cluster/own-description.ts';
import type { Volume } from './cluster/volume.ts';
import type { EngineHealth } from './contract/engine-api.ts';
import type { EngineConfig } from './contract/engine-config.ts';
import { departureTexts } from './host/departure.ts';
import type { QuorumLossDetector } from './host/quorum-loss-detector.ts';
import type { Replicas } from './host/replicas.ts';
import type { Router } from './host/router.ts';
import { ShardMachine } from './machines/shard-machine.ts';

export interface HealthDeps {
  readonly volume: Volume;
  readonly formation: Formation;
  readonly self: Pick<OwnDescription, 'regionProblem'>;
  readonly replicas: Replicas;
  readonly router: Router;
  readonly peers: Peers;
  readonly quorumLoss: QuorumLossDetector;
  readonly config: Pick<EngineConfig, 'staleMaxMs' | 'tickMs' | 'lacksObjectStore'>;
}

/** Returns the readiness check behind `/readyz`. A node is ready while it can reach a leader of every shard. */
export function healthCheck(deps: HealthDeps): () => EngineHealth {
  let wasReady = false;
  return () => {
    const { departure } = deps.replicas;
    if (departure !== undefined) {
      const shards = deps.volume.map?.shards ?? [];
      const servesStale = departure === 'survivor' && shards.every((shard) => canReadStale(deps, shard));
      return { ...blockedBy({ reason: 'salvaged', message: departureTexts[departure] }), servesStale };
    }
    const blocked = withoutMembership(deps) ?? withoutObjectStore(deps);
    if (blocked !== undefined) return blocked;
    const unreachable = requiredShards(deps).filter((shard) => !isReachable(deps, shard.id));
    const [first] = unreachable;
    const behind = wasReady || first !== undefined ? undefined : shardBelowMinimum(deps);
    if (behind !== undefined)
      return { ready: false, waitingFor: `shard ${behind.id} to reach feature level ${levelOf(deps.volume.map)}` };
    wasReady ||= first === undefined;
    if (first === undefined) return { ready: true, waitingFor: undefined };
    // Serve stale redirects only during an outage. A node that is still connecting after startup must not attract
    // traffic.
    const isOutage = wasReady || unreachable.some(({ id }) => deps.quorumLoss.has(id));
    return {
      ready: false,
      servesStale: isOutage && unreachable.every((shard) => canReadStale(deps, shard)),
      waitingFor: `a reachable leader for shard ${first.id}`,
    };
  };
}

/**
 * Returns the shards that must be reachable for this node to be ready. A node in a home region needs only that region's
 * shards. If it needed all shards, a network partition between two home regions would make the nodes in both regions
 * unready.
 */
function requiredShards({ volume: { map, nodeId } }: HealthDeps): readonly ShardInfo[] {
  if (map === undefined) return [];
  const region = regionOfNode(map, nodeId);
  const own = map.shards.filter((shard) => writingRegion(map, shard) === region);
  return own.length > 0 ? own : map.shards;
}

/**
 * Finds a shard that still rejects writes because its local replica is below the minimum feature level. The shards of a
 * new cluster start there too.
 */
function shardBelowMinimum(deps: HealthDeps): ShardInfo | undefined {
  return requiredShards(deps).find(({ id }) => {
    const replica = deps.replicas.byShard.get(id);
    return replica?.canRead === true && replica.machine instanceof ShardMachine && replica.machine.level < minimumLevel;
  });
}

function canReadStale({ replicas, peers, volume, quorumLoss, config }: HealthDeps, shard: ShardInfo): boolean {
  const { staleMaxMs, tickMs } = config;
  if (staleMaxMs === undefined || levelOf(volume.map) < minimumLevel) return false;
  const replica = replicas.byShard.get(shard.id);
  if (replica?.canRead === true) return replica.leases.ageMs <= staleMaxMs;
  // The replicas on other nodes have been stale for at least as long as the shard has had no leader.
  if (quorumLoss.ticksWithoutLeader(shard.id) * tickMs > staleMaxMs) return false;
  return shard.replicas.some(({ nodeId }) => peers.isConnected(nodeId));
}

/** Returns the health of a node that is not, or no longer, an active member. */
function withoutMembership({ formation, volume, self }: HealthDeps): EngineHealth | undefined {
  const { waitingFor, obstacle } = formation;
  if (waitingFor !== undefined) return { ready: false, waitingFor, obstacle };
  if (volume.map === undefined) return { ready: false, waitingFor: 'the first cluster map' };
  if (levelOf(volume.map) < minimumLevel) return { ready: false, waitingFor: belowMinimum };
  const { regionProblem } = self;
  if (regionProblem !== undefined) return blockedBy({ reason: 'wrongRegion', message: regionProblem.message });
  const own = volume.map.nodes.find((node) => node.id === volume.nodeId);
  if (own !== undefined && own.state !== 'draining') return undefined;
  const message =
    own === undefined
      ? 'this node was removed from the cluster; stop it, empty its data.dir and start it again to join as a new node'
      : 'this node is being removed from the cluster; use another node';
  return blockedBy({ reason: 'removed', message });
}

/** Only the configuration counts. A store that is unreachable may return, and local copies serve its chunks meanwhile. */
function withoutObjectStore({ config, replicas }: HealthDeps): EngineHealth | undefined {
  if (config.lacksObjectStore !== true) return undefined;
  for (const [id, { canRead, machine }] of replicas.byShard) {
    if (!canRead || !(machine instanceof ShardMachine) || machine.size().chunkBytes === 0) continue;
    const message = `shard ${id} has data in an object store, but this node has none configured; set objectStore.url to the cluster's store`;
    return blockedBy({ reason: 'noObjectStore', message });
  }
  return undefined;
}

function blockedBy(obstacle: Obstacle): EngineHealth {
  return { ready: false, waitingFor: `nothing: ${obstacle.message}`, obstacle };
}

function isReachable({ replicas, router, peers, volume }: HealthDeps, shard: ShardId): boolean {
  const replica = replicas.byShard.get(shard);
  const leader = router.leaderOf(shard);
  if (replica?.isLeader === true) return true;
  if (leader !== undefined) return peers.isConnected(leader);
  // An empty replica that is still being added does not serve yet, so requests go to the other replicas.
  if (replica !== undefined && replica.machine.appliedIndex > 0) return false;
  const known = volume.map?.shards.find((s) => s.id === shard)?.replicas ?? [];
  return withoutReaders(known).some((r) => peers.isConnected(r.nodeId));
}
