// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { replicasOf } from '../../core/cluster/meta-state.ts';
import { withoutReaders } from '../../core/cluster/regions.ts';
import type { Peers } from '../../ports/peers.ts';
import type { Replicas } from './replicas.ts';

/** An election that takes longer than so many election timeouts finds no majority. */
const patienceTimeouts = 3;

export interface LostMajoritiesOptions {
  readonly replicas: Replicas;
  readonly peers: Pick<Peers, 'isConnected'>;
  readonly map: () => ClusterMap | undefined;
  readonly electionTicks: number;
}

/**
 * Decides when a shard without a leader counts as one without a majority, as far as this node can tell. Then requests are refused
 * at once, instead of after their whole time limit. Clients wait through an election, which is shorter.
 */
export class LostMajorities {
  readonly #options: LostMajoritiesOptions;
  /** For how many ticks shards have had no leader; those that have one are missing. */
  readonly #ticks = new Map<ShardId, number>();
  /** Shards without a leader of which this node reaches a majority of the replicas. */
  readonly #reached = new Set<ShardId>();

  constructor(options: LostMajoritiesOptions) {
    this.#options = options;
  }

  has(shard: ShardId): boolean {
    return this.#options.replicas.departure !== undefined || this.ticksWithout(shard) >= this.#patienceTicks;
  }

  /** Returns for how long the shard has had no leader or, without a local replica, no reachable voter. */
  ticksWithout(shard: ShardId): number {
    return this.#ticks.get(shard) ?? 0;
  }

  tick(ticks: number): void {
    const { replicas, map } = this.#options;
    for (const { shard, lead, reads } of replicas.byShard.values()) {
      const wasLost = this.has(shard);
      // Whoever hears from a majority again waits for an election first.
      this.#count(shard, lead !== 0 || this.#reachesAgain(shard), ticks);
      // Those that wait try again, and are refused or find another replica.
      if (!wasLost && this.has(shard)) reads.failAll('the shard has no leader');
    }
    // Of the other shards this node knows only whether it reaches a replica.
    for (const { id, replicas: places } of map()?.shards ?? [])
      if (!replicas.byShard.has(id))
        this.#count(
          id,
          withoutReaders(places).some(({ nodeId }) => this.#options.peers.isConnected(nodeId)),
          ticks,
        );
  }

  get #patienceTicks(): number {
    return patienceTimeouts * this.#options.electionTicks;
  }

  /** True once when the replicas that can be reached, this one included, have become a majority. */
  #reachesAgain(shard: ShardId): boolean {
    const { map, peers, replicas } = this.#options;
    const clusterMap = map();
    const all = (clusterMap === undefined ? undefined : replicasOf(clusterMap, shard)) ?? [];
    const places = withoutReaders(all);
    const own = replicas.byShard.get(shard)?.replicaId;
    const isReader = all.some(({ id, role }) => id === own && role === 'reader');
    const others = places.filter(({ nodeId }) => peers.isConnected(nodeId)).length;
    const reaches = 2 * (others + Number(!isReader)) > places.length;
    const isNew = reaches && !this.#reached.has(shard);
    if (reaches) this.#reached.add(shard);
    else this.#reached.delete(shard);
    return isNew;
  }

  #count(shard: ShardId, isWell: boolean, ticks: number): void {
    if (isWell) this.#ticks.delete(shard);
    else this.#ticks.set(shard, (this.#ticks.get(shard) ?? 0) + ticks);
  }
}
