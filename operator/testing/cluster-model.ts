// SPDX-License-Identifier: Apache-2.0
import { assert, defined } from '@shortlink/common/assert.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import type { CacheDefinition, RegionPolicy } from '../src/ports/cluster-api.ts';
import { LevelModel } from './level-model.ts';

export interface ModelNode {
  readonly id: string;
  readonly name: string;
  /** The node's region. It is empty if the node is in the first region and was started without the region option. */
  readonly region: string;
  isDraining: boolean;
  liveness: 'alive' | 'down' | 'out';
  isHeld: boolean;
  /** The highest feature level that the node supports. */
  supports: number;
}

export interface ModelShard {
  readonly id: number;
  /** The IDs of the nodes that hold a replica. */
  replicas: readonly string[];
  leader: string | undefined;
  /** The shard's home region. Undefined means the first region. */
  home?: string | undefined;
}

const shardReplicas = 3;
/** The feature level that nodes support unless a test overrides it. */
export const usualLevel = newestLevel;

/** A model of members, replicas and leaders, reduced to what an operator can observe. It makes one change at a time. */
export class ClusterModel {
  readonly shardReplicas = shardReplicas;
  readonly nodes: ModelNode[] = [];
  readonly shards: ModelShard[] = [];
  readonly forgotten = new Set<string>();
  readonly level = new LevelModel();
  readonly caches = new Map<string, CacheDefinition>();
  /** Undefined until a node has a region. */
  regions: RegionPolicy | undefined;
  /** Operator epochs of all regions but the first. */
  readonly regionEpochs = new Map<string, number>();
  /** The pairs of nodes that cannot reach each other. */
  partitions: readonly (readonly string[])[] = [];
  mapEpoch = 0;
  operatorEpoch = 0;
  uploads = 0;
  #ids = 0;

  node(id: string): ModelNode {
    return defined(
      this.nodes.find((node) => node.id === id),
      `node ${id}`,
    );
  }

  putCache({ name, sizeBytes, database }: CacheDefinition): void {
    const isTaken = [...this.caches.values()].some((one) => one.name !== name && one.database === database);
    assert(database === undefined || !isTaken, `database ${database} must not be used by another cache`);
    this.caches.set(name, { name, sizeBytes, database });
  }

  /**
   * Adds a node. If a node with the same name exists, the model assumes that the old node has lost its volume, and
   * drains the old node.
   */
  join(name: string, supports = usualLevel, region = ''): string {
    const id = `node-${this.#ids++}`;
    for (const node of this.nodes) if (node.name === name) node.isDraining = true;
    this.nodes.push({ id, name, region, isDraining: false, liveness: 'alive', isHeld: false, supports });
    if (this.nodes.length === shardReplicas && this.shards.length === 0) this.#form();
    this.mapEpoch++;
    return id;
  }

  regionOf({ region }: Pick<ModelNode, 'region'>): string {
    return region || (this.regions?.homes[0] ?? '');
  }

  homeOf({ home }: ModelShard): string {
    return this.regionOf({ region: home ?? '' });
  }

  /** Assigns shards to home regions round-robin. The meta group stays in the first region. */
  setRegions({ homes, readers }: RegionPolicy): void {
    const [before = '', first = ''] = [this.regions?.homes[0], homes[0]];
    if (before !== '' && before !== first) {
      this.regionEpochs.set(before, this.operatorEpoch);
      this.operatorEpoch = this.regionEpochs.get(first) ?? 0;
    }
    this.regions = { homes, readers };
    for (const shard of this.shards) shard.home = homes[shard.id % homes.length];
    this.mapEpoch++;
  }

  /** Moves one voter to its shard's home region. Returns whether a voter was moved. */
  moveHome(): boolean {
    for (const shard of this.shards) {
      const isHome = (node: ModelNode): boolean => this.regionOf(node) === this.homeOf(shard);
      const from = shard.replicas.find((id) => !isHome(this.node(id)));
      const to = this.nodes.find((one) => isHome(one) && one.liveness === 'alive' && !shard.replicas.includes(one.id));
      if (from === undefined || to === undefined || !this.hasQuorum(shard)) continue;
      shard.replicas = shard.replicas.map((id) => (id === from ? to.id : id));
      if (shard.leader === from) shard.leader = to.id;
      this.mapEpoch++;
      return true;
    }
    return false;
  }

  #form(): void {
    const replicas = this.nodes.map(({ id }) => id);
    this.level.form(this.nodes);
    for (let id = 0; id < 4; id++) this.shards.push({ id, replicas, leader: replicas[id % replicas.length] });
  }

  /**
   * Moves one replica off a draining or OUT node, or removes a draining node that has no replicas. Returns whether
   * anything changed.
   */
  drain(): boolean {
    for (const node of this.nodes) {
      if (!node.isDraining && node.liveness !== 'out') continue;
      const shard = this.shards.find(({ replicas }) => replicas.includes(node.id));
      if (shard === undefined) {
        if (!node.isDraining) continue;
        this.nodes.splice(this.nodes.indexOf(node), 1);
        this.forgotten.add(node.id);
        this.mapEpoch++;
        return true;
      }
      const to = this.nodes.find(
        (one) =>
          !one.isDraining &&
          one.liveness === 'alive' &&
          !shard.replicas.includes(one.id) &&
          this.regionOf(one) === this.homeOf(shard),
      );
      if (to === undefined || !this.hasQuorum(shard)) continue;
      shard.replicas = shard.replicas.map((id) => (id === node.id ? to.id : id));
      if (shard.leader === node.id) shard.leader = undefined;
      this.mapEpoch++;
      return true;
    }
    return false;
  }

  elect(): boolean {
    let isChanged = false;
    for (const shard of this.shards) {
      const isAlive = this.nodes.some(({ id, liveness }) => id === shard.leader && liveness === 'alive');
      if (isAlive && this.hasQuorum(shard)) continue;
      const leader = this.hasQuorum(shard) ? this.#alive(shard)[0] : undefined;
      isChanged ||= leader !== shard.leader;
      shard.leader = leader;
    }
    return isChanged;
  }

  disconnectedFrom(id: string): readonly string[] {
    return this.partitions.filter((pair) => pair.includes(id)).flatMap((pair) => pair.filter((peer) => peer !== id));
  }

  /** Returns whether some voter reaches a majority, optionally without one node. */
  hasQuorum(shard: ModelShard, without?: string): boolean {
    const alive = this.#alive(shard).filter((id) => id !== without);
    const reachedBy = (id: string) => alive.filter((peer) => !this.disconnectedFrom(id).includes(peer));
    return alive.some((id) => reachedBy(id).length > shard.replicas.length / 2);
  }

  #alive({ replicas }: ModelShard): string[] {
    return replicas.filter((id) => this.nodes.some((node) => node.id === id && node.liveness === 'alive'));
  }

  assertQuorums(when: string): void {
    for (const shard of this.shards) assert(this.hasQuorum(shard), `K-I9: shard ${shard.id} has no quorum ${when}`);
  }
}
