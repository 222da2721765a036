// SPDX-License-Identifier: Apache-2.0
import { metaShardId } from '@shortlink/common/ids.ts';
import { expect } from 'vitest';
import type { ClusterMap, NodeInfo } from '../../core/cluster/cluster-map.ts';
import type { MetaCommand, MetaResult } from '../../core/cluster/meta-commands.ts';
import { replicasOf } from '../../core/cluster/meta-state.ts';
import type { LeaderView } from '../cluster/ring-watch.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { Engine } from '../engine.ts';
import { formedCluster } from './engine-client.ts';
import type { TestCluster } from './test-cluster.ts';

/** A node becomes SUSPECT after ten ticks without a heartbeat. */
const ring = { suspectAfterMs: 1_000, downAfterMs: 3_000, outAfterMs: 6_000, brakePercent: 34 };
const fastRingConfig: Partial<EngineConfig> = { ring };
export const outTicks = 200;

/** A cluster in which a test can stop and start nodes. */
export class RingFleet {
  readonly cluster: TestCluster;
  readonly #stopped = new Set<Engine>();

  constructor(cluster: TestCluster) {
    this.cluster = cluster;
  }

  static async of(nodes: number, more: Partial<EngineConfig> = {}, seed?: number): Promise<RingFleet> {
    const fleet = new RingFleet(await formedCluster(nodes, { ...fastRingConfig, ...more }, seed));
    await fleet.cluster.run(30);
    return fleet;
  }

  get living(): readonly Engine[] {
    return this.cluster.engines.filter((engine) => !this.#stopped.has(engine));
  }

  get leader(): Engine {
    const leader = this.living.find((engine) => engine.ring.view() !== undefined);
    if (leader === undefined) throw new Error('the meta group has no leader');
    return leader;
  }

  get view(): LeaderView | undefined {
    return this.living.map((engine) => engine.ring.view()).find((view) => view !== undefined);
  }

  get map(): ClusterMap {
    const maps = this.living.flatMap((engine) => engine.volume.map ?? []);
    return maps.toSorted((a, b) => b.epoch - a.epoch)[0] ?? expect.fail('no map');
  }

  index(engine: Engine): number {
    return this.cluster.engines.indexOf(engine);
  }

  /** A node that does not lead the meta group. */
  get other(): Engine {
    return this.living.find((engine) => engine !== this.leader) ?? expect.fail('no other node');
  }

  async kill(engine: Engine): Promise<void> {
    this.#stopped.add(engine);
    await this.cluster.stop(this.index(engine));
  }

  node(engine: Engine): NodeInfo | undefined {
    return this.map.nodes.find(({ id }) => id === engine.nodeId);
  }

  stateOf(engine: Engine): string | undefined {
    return this.view?.liveness.nodes.find(({ id }) => id === engine.nodeId)?.state;
  }

  kinds(): string[] {
    return (this.view?.state.events ?? []).map(({ kind }) => kind);
  }

  async propose(command: MetaCommand): Promise<MetaResult> {
    let result: MetaResult | undefined;
    void this.leader.member.driver.propose(command).then((response) => (result = response));
    await this.cluster.until('a response from the meta group', () => result !== undefined);
    return result ?? expect.fail('no result');
  }

  /**
   * Returns true if every Raft group has `voters` voters on running nodes. Both the cluster map and the group's Raft
   * configuration are checked.
   */
  isFullyReplicated(voters: number): boolean {
    const living = new Set(this.living.map((engine) => engine.nodeId));
    return [metaShardId, ...this.map.shards.map(({ id }) => id)].every((shard) => {
      const planned = replicasOf(this.map, shard) ?? [];
      const leader = this.living.map((e) => e.host.replicasByShard.get(shard)).find((replica) => replica?.isLeader);
      const confState = leader?.machine.confState;
      return (
        planned.length === voters &&
        planned.every(({ nodeId, role }) => role === 'voter' && living.has(nodeId)) &&
        confState?.votersOutgoing.length === 0 &&
        confState.voters.toSorted().join() ===
          planned
            .map(({ id }) => id)
            .toSorted()
            .join()
      );
    });
  }
}
