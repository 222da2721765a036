// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import { overlap } from '../placement/failure-domains.ts';
import { takesData } from './cluster-map.ts';
import type { ClusterMap, NodeInfo, ReplicaInfo } from './cluster-map.ts';
import { brakeIn } from './liveness.ts';
import type { ClusterLiveness } from './liveness.ts';
import { firstHome, nodesIn, regionOf, regionsOf } from './regions.ts';

/** What the leader of the meta group knows beside the map and the liveness of the nodes. */
export interface PlacementConstraints {
  /** Replicas that are offered no leadership at the moment (P-I17). */
  readonly paused: ReadonlySet<ReplicaId>;
  /** Nodes that have had no room for rows on their disks lately (P-I18). */
  readonly full: ReadonlySet<NodeId>;
  /** True while a node is on hold, as during a rolling update. */
  readonly isAnyHeld?: boolean | undefined;
  /** The weight of each shard, by its load. Groups that are not listed weigh 1. */
  readonly weights?: ReadonlyMap<ShardId, number> | undefined;
}

/** Tells which nodes of one region may keep or get replicas, from the cluster map and the liveness of the nodes. */
export class Fleet {
  readonly map: ClusterMap;
  readonly region: string;
  /** True while too many nodes of the region are DOWN to move replicas. */
  readonly isBraked: boolean;
  readonly #nodes: ReadonlyMap<NodeId, NodeInfo>;
  readonly #alive: ReadonlySet<NodeId>;
  readonly #silent: ReadonlySet<NodeId>;
  readonly #paused: ReadonlySet<ReplicaId>;
  readonly #full: ReadonlySet<NodeId>;
  readonly #weights: PlacementConstraints['weights'];

  constructor(
    map: ClusterMap,
    liveness: ClusterLiveness,
    { paused, full, weights }: PlacementConstraints,
    region: string = firstHome(map),
  ) {
    this.map = map;
    this.region = region;
    this.isBraked = brakeIn(liveness, region) !== undefined;
    this.#paused = paused;
    this.#full = full;
    this.#weights = weights;
    this.#nodes = new Map(map.nodes.map((node) => [node.id, node]));
    this.#alive = new Set(
      liveness.nodes.filter(({ state, isHeard }) => state === 'ALIVE' && isHeard).map(({ id }) => id),
    );
    this.#silent = new Set(liveness.nodes.filter(({ isSilent }) => isSilent).map(({ id }) => id));
  }

  /** Returns true if replicas may stay on the node, because it is in the region, and neither draining nor OUT. */
  keeps(id: NodeId): boolean {
    const node = this.#nodes.get(id);
    return node !== undefined && takesData(node) && this.has(id);
  }

  has(id: NodeId): boolean {
    return regionOf(this.map, this.#nodes.get(id)) === this.region;
  }

  /** Returns true if the node is ALIVE, and its replicas may stay. */
  isFit(id: NodeId): boolean {
    return this.keeps(id) && this.isAlive(id);
  }

  /** Returns true if the node gets only those replicas that a group lacks, and that no other node can take. */
  isFull(id: NodeId): boolean {
    return this.#full.has(id);
  }

  weightOf(shard: ShardId): number {
    return this.#weights?.get(shard) ?? 1;
  }

  /** Returns true if the replica may be offered a leadership. */
  canLead({ id, nodeId }: ReplicaInfo): boolean {
    return this.isFit(nodeId) && !this.#paused.has(id);
  }

  /** Returns true if the node is ALIVE, and this leader of the meta group has heard it. It may be draining. */
  isAlive(id: NodeId): boolean {
    return this.#alive.has(id);
  }

  /** Returns true if the node has been silent for so long that traffic should go elsewhere. */
  isSilent(id: NodeId): boolean {
    return this.#silent.has(id);
  }

  /** Returns how crowded the zone and the machine of a node are with those of the replicas that may stay. */
  crowding(replicas: readonly ReplicaInfo[], id: NodeId): number {
    const node = this.#nodes.get(id);
    let sum = 0;
    for (const { nodeId } of replicas) {
      const other = this.#nodes.get(nodeId);
      if (node !== undefined && other !== undefined && this.keeps(nodeId)) sum += overlap(node, other);
    }
    return sum;
  }

  /**
   * Returns the number of voters that a group should have. Nodes that are OUT count, because they may return; draining
   * nodes do not.
   */
  get wantedReplicas(): number {
    return Math.max(1, Math.min(this.map.policy.shardReplicas, this.#activeNodes));
  }

  /** Returns the number of readers that a shard with another home should have here. */
  get wantedReaders(): number {
    return Math.min(regionsOf(this.map).readers, this.#activeNodes);
  }

  get #activeNodes(): number {
    return nodesIn(this.map, this.region).filter((node) => node.state === 'active').length;
  }
}
