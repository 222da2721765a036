// SPDX-License-Identifier: Apache-2.0
import { metaShardId } from '@shortlink/common/ids.ts';
import type { NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import { overlap } from '../placement/failure-domains.ts';
import { acceptsData } from './cluster-map.ts';
import type { ClusterMap, NodeInfo, ReplicaInfo } from './cluster-map.ts';
import { brakeIn } from './liveness.ts';
import type { ClusterLiveness } from './liveness.ts';
import { firstHome, nodesIn, regionOf, regionsOf } from './regions.ts';

/** The inputs that the meta group's leader uses to place replicas, in addition to the cluster map and node liveness. */
export interface PlacementConstraints {
  /** Replicas that are temporarily excluded from leadership transfers (P-I17). */
  readonly paused: ReadonlySet<ReplicaId>;
  /** Nodes that recently reported a full disk (P-I18). */
  readonly full: ReadonlySet<NodeId>;
  /** True while a node is on hold, as during a rolling update. */
  readonly isAnyHeld?: boolean | undefined;
  /** The weight of each shard, which is derived from the shard's load. A group that is not listed has weight 1. */
  readonly weights?: ReadonlyMap<ShardId, number> | undefined;
}

/** Determines which nodes of one region may keep or receive replicas, based on the cluster map and node liveness. */
export class Fleet {
  readonly map: ClusterMap;
  readonly region: string;
  /** True while the brake is engaged: so many nodes in the region are DOWN that replicas must not be moved. */
  readonly isBraked: boolean;
  readonly #nodes: ReadonlyMap<NodeId, NodeInfo>;
  readonly #alive: ReadonlySet<NodeId>;
  readonly #silent: ReadonlySet<NodeId>;
  readonly #paused: ReadonlySet<ReplicaId>;
  readonly #full: ReadonlySet<NodeId>;
  readonly #weights: PlacementConstraints['weights'];
  readonly #loads = new Map<NodeId, number>();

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
      liveness.nodes.filter(({ state, hasHeartbeat }) => state === 'ALIVE' && hasHeartbeat).map(({ id }) => id),
    );
    this.#silent = new Set(liveness.nodes.filter(({ isSilent }) => isSilent).map(({ id }) => id));
    for (const { id, replicas } of [{ id: metaShardId, replicas: map.meta }, ...map.shards])
      for (const { nodeId } of replicas) this.#loads.set(nodeId, this.loadOf(nodeId) + this.weightOf(id));
  }

  /** Returns true if replicas may stay on the node: it is in this region and is neither draining nor OUT. */
  keeps(id: NodeId): boolean {
    const node = this.#nodes.get(id);
    return node !== undefined && acceptsData(node) && this.has(id);
  }

  has(id: NodeId): boolean {
    return regionOf(this.map, this.#nodes.get(id)) === this.region;
  }

  /** Returns true if the node is ALIVE and may keep its replicas (see `keeps`). */
  isFit(id: NodeId): boolean {
    return this.keeps(id) && this.isAlive(id);
  }

  /**
   * Returns true if the node's disk is full. Such a node receives a replica only if the group needs another replica and
   * no other node can host one.
   */
  isFull(id: NodeId): boolean {
    return this.#full.has(id);
  }

  weightOf(shard: ShardId): number {
    return this.#weights?.get(shard) ?? 1;
  }

  /** Returns the total weight of the node's replicas, over all groups. */
  loadOf(id: NodeId): number {
    return this.#loads.get(id) ?? 0;
  }

  /** Returns true if leadership may be transferred to the replica. */
  canLead({ id, nodeId }: ReplicaInfo): boolean {
    return this.isFit(nodeId) && !this.#paused.has(id);
  }

  /**
   * Returns true if the node is ALIVE and the current meta group leader has received a heartbeat from it. The node may
   * be draining.
   */
  isAlive(id: NodeId): boolean {
    return this.#alive.has(id);
  }

  /** Returns true if the node has been unresponsive for so long that traffic should avoid it. */
  isSilent(id: NodeId): boolean {
    return this.#silent.has(id);
  }

  /**
   * Scores how many failure domains (zone and machine) the node shares with `replicas`. Replicas on nodes that may not
   * keep them (see `keeps`) are not counted.
   */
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
   * Returns the number of voters that a group should have, which is limited by the number of nodes in the region. OUT
   * nodes are included in that number, because they may return. Draining nodes are excluded.
   */
  get wantedReplicas(): number {
    return Math.max(1, Math.min(this.map.policy.shardReplicas, this.#activeNodes));
  }

  /** Returns the number of readers that this region should have for each shard whose home is elsewhere. */
  get wantedReaders(): number {
    return Math.min(regionsOf(this.map).readers, this.#activeNodes);
  }

  get #activeNodes(): number {
    return nodesIn(this.map, this.region).filter((node) => node.state === 'active').length;
  }
}
