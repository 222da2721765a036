// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { planMembership } from './membership-plan.ts';
import { replicasOf } from './meta-state.ts';
import { FakeGroups } from './testing/fake-groups.ts';
import { formed, nodeInfo, run } from './testing/maps.ts';

function nodesOf(cluster: FakeGroups, shard: number): string[] {
  return (replicasOf(cluster.map, shard) ?? []).map(({ nodeId }) => nodeId);
}

/** Returns the number of zones that each group spans. */
function zoneCounts(cluster: FakeGroups): number[] {
  return cluster.shards().map((shard) => new Set(nodesOf(cluster, shard).map((id) => cluster.zoneOf(id))).size);
}

/**
 * Runs the plan to completion. Learners take several rounds to catch up, so the planner takes other steps in the
 * meantime.
 */
function settleSlowly(cluster: FakeGroups, afterRound?: () => void): void {
  for (let round = 0; round < 2_000; round++) {
    const observations = cluster.observe().map((group) => {
      const late = round % 4 === 0 ? [] : group.confState.learners;
      return { ...group, progress: group.progress.filter(({ id }) => !late.includes(id)) };
    });
    const actions = planMembership(cluster.map, observations, cluster.liveness());
    if (actions.length === 0 && round % 4 === 0) return;
    for (const { action } of actions) cluster.act(action);
    afterRound?.();
  }
  throw new Error(`the plan did not converge; last actions: ${cluster.history.slice(-6).join(' ')}`);
}

describe('replicas that share a zone (P-I16)', () => {
  it('are spread over all zones again when a failed zone recovers, even in the meta group', () => {
    const cluster = new FakeGroups(formed({ nodes: 6, shards: 2, zones: ['a', 'b', 'c', 'a', 'b', 'c'] }));
    for (const id of ['n2', 'n5']) cluster.failAndMarkOut(id);
    cluster.settle();
    expect(zoneCounts(cluster)).toEqual([2, 2, 2]);
    cluster.silent.clear();
    for (const nodeId of ['n2', 'n5']) cluster.state = run(cluster.state, { type: 'markBack', nodeId });
    cluster.settle();
    expect(zoneCounts(cluster)).toEqual([3, 3, 3]);
    cluster.expectVoters(3);
  });

  it('are not moved while the unused zone has no ALIVE node, or while data movement is paused', () => {
    const cluster = new FakeGroups(formed({ nodes: 3, shards: 1, zones: ['a', 'a', 'b'] }));
    cluster.state = run(cluster.state, { type: 'putNode', node: nodeInfo('n3', 'c') });
    cluster.noHeartbeatYet.add('n3');
    expect(cluster.plan()).toEqual([]);
    cluster.noHeartbeatYet.clear();
    cluster.brake = 'too many are down';
    expect(cluster.plan()).toEqual([]);
  });

  it('are spread over as many zones as possible after any sequence of node joins, departures and zone changes', () => {
    const zones = fc.constantFrom('a', 'b', 'c', '');
    const event = fc.record({ kind: fc.constantFrom('join', 'drain', 'return', 'move'), pick: fc.nat(), zone: zones });
    const founders = fc.array(zones, { minLength: 3, maxLength: 7 });
    fc.assert(
      fc.property(founders, fc.integer({ min: 1, max: 8 }), fc.array(event, { maxLength: 5 }), (at, shards, events) => {
        const cluster = new FakeGroups(formed({ nodes: at.length, shards, zones: at }));
        for (const [i, { kind, pick, zone }] of events.entries()) {
          const { nodes } = cluster.map;
          const nodeId = kind === 'join' ? `m${i}` : (nodes[pick % nodes.length]?.id ?? '');
          if (kind === 'return') {
            cluster.failAndMarkOut(nodeId);
            settleSlowly(cluster);
            cluster.silent.clear();
            cluster.state = run(cluster.state, { type: 'markBack', nodeId });
          } else if (kind !== 'drain') {
            cluster.state = run(cluster.state, { type: 'putNode', node: nodeInfo(nodeId, zone) });
          } else if (nodes.length > 3) {
            cluster.state = run(cluster.state, { type: 'setNodeState', nodeId, state: 'draining' });
          }
          settleSlowly(cluster);
          cluster.expectVoters(3);
          const possible = Math.min(3, new Set(cluster.map.nodes.map((node) => node.zone)).size);
          expect(zoneCounts(cluster)).toEqual(cluster.shards().map(() => possible));
        }
      }),
    );
  });
});

describe('replicas that share a machine (P-I16)', () => {
  /** For each group, returns the number of machines that host its voters. */
  function machineCounts(cluster: FakeGroups): number[] {
    const machineOf = (id: string) => cluster.map.nodes.find((node) => node.id === id)?.machine;
    return cluster.shards().map((shard) => {
      const voters = replicasOf(cluster.map, shard)?.filter(({ id }) => cluster.voters.get(shard)?.includes(id));
      return new Set(voters?.map(({ nodeId }) => machineOf(nodeId))).size;
    });
  }

  const machineZones = fc.oneof(
    fc.constant<string[]>([]),
    fc.array(fc.constantFrom('a', 'b', 'c'), { minLength: 5, maxLength: 5 }),
  );
  const machines = (minLength: number) => fc.array(fc.nat(4), { minLength, maxLength: 6 });

  it('move to separate machines once nodes report their machines, and stay apart during a scale-up', () => {
    fc.assert(
      fc.property(
        machineZones,
        machines(3),
        machines(0),
        fc.integer({ min: 1, max: 8 }),
        (zones, old, added, shards) => {
          const cluster = new FakeGroups(
            formed({ nodes: old.length, shards, zones: old.map((at) => zones[at] ?? '') }),
          );
          const put = (id: string, at: number): void => {
            cluster.state = run(cluster.state, {
              type: 'putNode',
              node: { ...nodeInfo(id, zones[at]), machine: `m${at}` },
            });
          };
          const expectBestSpread = (): void => {
            settleSlowly(cluster);
            cluster.expectVoters(3);
            const possible = (domain: 'zone' | 'machine') =>
              Math.min(3, new Set(cluster.map.nodes.map((node) => node[domain])).size);
            expect(new Set(machineCounts(cluster))).toEqual(new Set([possible('machine')]));
            expect(new Set(zoneCounts(cluster))).toEqual(new Set([possible('zone')]));
          };
          for (const [i, at] of old.entries()) put(`n${i}`, at);
          expectBestSpread();

          const before = Math.min(...machineCounts(cluster));
          for (const [i, at] of added.entries()) put(`new${i}`, at);
          settleSlowly(cluster, () => expect(Math.min(...machineCounts(cluster))).toBeGreaterThanOrEqual(before));
          expectBestSpread();
        },
      ),
      // Both examples end with five nodes on three machines, and have no zones. The first example reaches this layout
      // through a scale-up, and the second starts with it.
      {
        examples: [
          [[], [0, 1, 2], [0, 1], 4],
          [[], [0, 1, 2, 0, 1], [], 4],
        ],
      },
    );
  });
});

describe('a shard with a learner', () => {
  /**
   * Returns a cluster in which shard 1 is moving a replica from n0 to a learner on n3. Both nodes are in the same zone.
   */
  function moving(): FakeGroups {
    const cluster = new FakeGroups(formed({ nodes: 3, shards: 3, zones: ['a', 'b', 'c'] }));
    cluster.settle();
    cluster.state = run(
      cluster.state,
      { type: 'putNode', node: nodeInfo('n3', 'a') },
      { type: 'addReplica', shard: 1, nodeId: 'n3' },
    );
    for (const { action } of cluster.plan()) cluster.act(action);
    return cluster;
  }

  function lead(cluster: FakeGroups, shard: number, node: string): void {
    cluster.leaders.set(shard, replicasOf(cluster.map, shard)?.find(({ nodeId }) => nodeId === node)?.id ?? 0);
  }

  it('still spans all zones if the replica that is being replaced becomes the leader', () => {
    const cluster = moving();
    lead(cluster, 1, 'n0');
    for (let round = 0; round < 4; round++) {
      for (const { action } of cluster.plan()) cluster.act(action);
      expect(zoneCounts(cluster)).toEqual([3, 3, 3, 3]);
    }
    expect(nodesOf(cluster, 1).toSorted()).toEqual(['n1', 'n2', 'n3']);
  });

  it('keeps its leader while the leaders of other shards move to balance the load', () => {
    const cluster = moving();
    cluster.stalled.add('n3');
    for (const shard of [1, 2, 3]) lead(cluster, shard, 'n1');
    cluster.settle();
    expect([1, 2, 3].map((shard) => cluster.leaderNode(shard))).toEqual(['n1', 'n0', 'n2']);
  });
});

it('the work of a plan grows only linearly with the number of shards', () => {
  const weightLookups = (shards: number): number => {
    const groups = new FakeGroups(formed({ nodes: 8, shards }));
    groups.settle();
    const lookups = vi.spyOn(groups.weights, 'get');
    groups.plan();
    return lookups.mock.calls.length;
  };
  expect(weightLookups(64)).toBeLessThan(5 * weightLookups(16));
});
