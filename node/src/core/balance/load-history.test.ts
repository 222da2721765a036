// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { planMembership } from '../cluster/membership-plan.ts';
import { FakeGroups } from '../cluster/testing/fake-groups.ts';
import { formed, nodeInfo, run } from '../cluster/testing/maps.ts';
import { LoadHistory } from './load-history.ts';
import { testBalancing } from './testing/settings.ts';

const minuteMs = 60_000;

/** A balanced cluster whose shards report a load once a minute. */
class LoadedCluster {
  readonly groups: FakeGroups;
  history = new LoadHistory(testBalancing);
  #nowMs = 0;

  constructor(nodes: number, shards: number) {
    this.groups = new FakeGroups(formed({ nodes, shards }));
    this.groups.settle();
  }

  /** Returns the number of steps that the balancer took. */
  run(minutes: number, writesOf: (shard: number, minute: number) => number, isComplete = true): number {
    const before = this.groups.history.length;
    for (let minute = 0; minute < minutes; minute++) {
      const idle = { hotBytes: 0, chunkBytes: 0, bytesPerSecond: 0, isComplete };
      const reports = this.groups.map.shards.map(
        ({ id }) => [id, { ...idle, writesPerSecond: writesOf(id, minute) }] as const,
      );
      this.history.record(new Map(reports), (this.#nowMs += minuteMs));
      this.groups.weights = this.history.weights();
      this.groups.settle();
    }
    return this.groups.history.length - before;
  }

  ledBy(node: string): number[] {
    return this.groups.map.shards.map(({ id }) => id).filter((id) => this.groups.leaderNode(id) === node);
  }
}

describe('balancing by load (P-I16)', () => {
  /** Creates a cluster in which one node leads two busy shards, and then runs the balancer for one minute. */
  function clusterWithBusyShards(): { cluster: LoadedCluster; busy: number[]; load: (shard: number) => number } {
    const cluster = new LoadedCluster(3, 9);
    const busy = cluster.ledBy('n0').slice(0, 2);
    const load = (shard: number): number => (busy.includes(shard) ? 2000 : 0);
    cluster.run(1, load);
    return { cluster, busy, load };
  }

  it('moves leaders until each busy shard is the only shard that its node leads, and then stops', () => {
    const { cluster, busy, load } = clusterWithBusyShards();
    for (const shard of busy) expect(cluster.ledBy(cluster.groups.leaderNode(shard) ?? '')).toEqual([shard]);
    expect(cluster.run(120, load)).toBe(0);
  });

  it('moves nothing if measurements are incomplete, the cluster is idle, or the load history was reset', () => {
    const { cluster, load } = clusterWithBusyShards();
    expect(cluster.run(90, () => 0, false)).toBe(0);
    expect(cluster.run(12 * 60, () => 0)).toBe(0);
    cluster.history = new LoadHistory(testBalancing);
    expect(cluster.run(10, load)).toBe(0);
  });

  it('does not react to load that alternates between shards every five minutes', () => {
    const cluster = new LoadedCluster(3, 6);
    const alternating = (shard: number, minute: number): number =>
      shard % 2 === Math.floor(minute / 5) % 2 ? 2000 : 0;
    cluster.run(10, alternating);
    expect(cluster.run(180, alternating)).toBe(0);
  });

  it('rebalances after the load has permanently shifted to other shards', () => {
    const { cluster } = clusterWithBusyShards();
    const crowded = ['n0', 'n1', 'n2'].map((node) => cluster.ledBy(node)).find((led) => led.length > 2) ?? [];
    const busy = crowded.slice(0, 3);
    cluster.run(90, (shard) => (busy.includes(shard) ? 2000 : 0));
    expect(new Set(busy.map((shard) => cluster.groups.leaderNode(shard))).size).toBe(3);
  });

  it('moves replicas off a node that hosts several busy shards, but never onto a draining node', () => {
    const cluster = new LoadedCluster(7, 7);
    const { groups } = cluster;
    const heldBy = (node: string): number[] =>
      groups.map.shards.filter(({ replicas }) => replicas.some(({ nodeId }) => nodeId === node)).map(({ id }) => id);
    const busy = heldBy('n0').slice(0, 2);
    groups.state = run(groups.state, { type: 'setNodeState', nodeId: 'n6', state: 'draining' });
    cluster.run(1, (shard) => (busy.includes(shard) ? 2000 : 0));
    const counts = groups.map.nodes.map(({ id }) => heldBy(id).filter((shard) => busy.includes(shard)).length);
    expect(counts).toEqual([1, 1, 1, 1, 1, 1]);
  });

  it('moves no replica while any node is on hold', () => {
    const groups = new FakeGroups(formed({ nodes: 3, shards: 3 }));
    groups.settle();
    groups.state = run(groups.state, { type: 'putNode', node: nodeInfo('n3') });
    const constraints = { paused: new Set<number>(), full: groups.full, isAnyHeld: true };
    expect(planMembership(groups.map, groups.observe(), groups.liveness(), constraints)).toEqual([]);
    expect(groups.plan()).toHaveLength(1);
  });

  it('with 10 nodes, 64 shards and any load, transfers leaders until no transfer would improve the balance', () => {
    const loads = fc.array(fc.oneof(fc.nat(200), fc.nat(6000)), { minLength: 64, maxLength: 64 });
    fc.assert(
      fc.property(loads, (writes) => {
        const cluster = new LoadedCluster(10, 64);
        cluster.run(1, (shard) => writes[shard - 1] ?? 0);
        cluster.groups.expectVoters(3);
        const { weights, map } = cluster.groups;
        const total = (node = ''): number => cluster.ledBy(node).reduce((sum, id) => sum + (weights.get(id) ?? 0), 0);
        for (const { id, replicas } of map.shards) {
          const spread =
            total(cluster.groups.leaderNode(id)) - Math.min(...replicas.map(({ nodeId }) => total(nodeId)));
          expect(0.8 * spread).toBeLessThan(weights.get(id) ?? 0);
        }
      }),
      { numRuns: 3 },
    );
  });
});
