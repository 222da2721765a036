// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { applyMetaCommand } from './apply-meta.ts';
import type { ClusterMap } from './cluster-map.ts';
import { planMembership } from './membership-plan.ts';
import { replicasOf } from './meta-state.ts';
import { FakeGroups } from './testing/fake-groups.ts';
import { formed, nodeInfo, run } from './testing/maps.ts';

describe('the membership plan', () => {
  it('plans nothing for a fully replicated cluster once its leaders are balanced', () => {
    const cluster = new FakeGroups(formed({ nodes: 3, shards: 3 }));
    cluster.settle();
    expect(cluster.plan()).toEqual([]);
  });

  it('spreads the leaders of the shards over the nodes', () => {
    const cluster = new FakeGroups(formed({ nodes: 3, shards: 6 }));
    cluster.settle();
    const led = new Map<string, number>();
    for (const shard of cluster.map.shards) {
      const node = shard.replicas.find((replica) => replica.id === cluster.leaders.get(shard.id))?.nodeId ?? '';
      led.set(node, (led.get(node) ?? 0) + 1);
    }
    expect([...led.values()].sort((a, b) => a - b)).toEqual([2, 2, 2]);
  });

  it('grows each group from one voter to three as nodes join, and adds each new replica as a learner first', () => {
    const cluster = new FakeGroups(formed({ nodes: 1, shards: 2 }));
    for (const id of ['n1', 'n2'])
      cluster.state = applyMetaCommand(cluster.state, { type: 'putNode', node: nodeInfo(id) }).state;
    cluster.settle();
    for (const shard of cluster.shards()) {
      expect(cluster.voters.get(shard)).toHaveLength(3);
      expect(cluster.learners.get(shard)).toHaveLength(0);
      expect(replicasOf(cluster.map, shard)?.every((replica) => replica.role === 'voter')).toBe(true);
    }
  });

  it('drains a node by replacing its voters through joint consensus, and then removes the node', () => {
    const state = applyMetaCommand(formed({ nodes: 3, shards: 4 }), { type: 'putNode', node: nodeInfo('n3') }).state;
    const cluster = new FakeGroups(
      applyMetaCommand(state, { type: 'setNodeState', nodeId: 'n0', state: 'draining' }).state,
    );
    cluster.settle();
    expect(cluster.map.nodes.map((node) => node.id)).toEqual(['n1', 'n2', 'n3']);
    for (const shard of cluster.shards()) expect(cluster.voters.get(shard)).toHaveLength(3);
    const swap = cluster.history.filter((line) => line.includes('"addNode"') && line.includes('"removeNode"'));
    expect(swap.length).toBe(5);
  });

  it('if a draining node has no replacement, reduces the number of voters to the number of active nodes', () => {
    const cluster = new FakeGroups(
      applyMetaCommand(formed({ nodes: 3, shards: 2 }), { type: 'setNodeState', nodeId: 'n2', state: 'draining' })
        .state,
    );
    cluster.settle();
    expect(cluster.map.nodes).toHaveLength(2);
    for (const shard of cluster.shards()) expect(cluster.voters.get(shard)).toHaveLength(2);
  });

  it.each(['stalled', 'noHeartbeatYet', 'silent'] as const)(
    'keeps a draining voter to preserve the quorum while another voter is unavailable (case: %s; P-I15)',
    (absence) => {
      const cluster = new FakeGroups(formed({ nodes: 3, shards: 1 }));
      cluster[absence].add('n1');
      cluster.state = run(cluster.state, { type: 'setNodeState', nodeId: 'n2', state: 'draining' });
      cluster.settle();
      cluster.expectVoters(3);
      cluster[absence].clear();
      cluster.settle();
      cluster.expectVoters(2);
    },
  );

  it.each([
    ['n1', 'n2'],
    ['n2', 'n1'],
  ])('removes the failed node %s before the live node %s when both are draining', (dead, living) => {
    const cluster = new FakeGroups(formed({ nodes: 3, shards: 1 }));
    cluster.silent.add(dead);
    for (const nodeId of [dead, living])
      cluster.state = run(cluster.state, { type: 'setNodeState', nodeId, state: 'draining' });
    cluster.settle();
    cluster.expectVoters(1);
  });

  it('abandons a learner whose disk is full, if another node has space (P-I18)', () => {
    const cluster = new FakeGroups(formed({ nodes: 3, shards: 1 }));
    for (const id of ['n3', 'n4']) cluster.state = run(cluster.state, { type: 'putNode', node: nodeInfo(id) });
    cluster.state = run(cluster.state, { type: 'setNodeState', nodeId: 'n2', state: 'draining' });
    for (const { action } of cluster.plan()) cluster.act(action);
    const holders = () =>
      [cluster.map.meta, ...cluster.map.shards.map(({ replicas }) => replicas)].flat().map(({ nodeId }) => nodeId);
    expect(holders()).toContain('n3');
    cluster.full.add('n3');
    cluster.settle();
    cluster.expectVoters(3);
    expect(new Set(holders())).toEqual(new Set(['n0', 'n1', 'n4']));
  });

  it('drains two of three nodes at once, because a draining voter still counts toward the quorum', () => {
    const cluster = new FakeGroups(formed({ nodes: 3, shards: 2 }));
    for (const nodeId of ['n0', 'n2'])
      cluster.state = run(cluster.state, { type: 'setNodeState', nodeId, state: 'draining' });
    cluster.settle();
    cluster.expectVoters(1);
  });

  it('leaves three voters in each group if a drain is cancelled halfway', () => {
    const state = applyMetaCommand(formed({ nodes: 3, shards: 1 }), { type: 'putNode', node: nodeInfo('n3') }).state;
    const cluster = new FakeGroups(
      applyMetaCommand(state, { type: 'setNodeState', nodeId: 'n0', state: 'draining' }).state,
    );
    for (const { action } of cluster.plan()) cluster.act(action);
    cluster.state = applyMetaCommand(cluster.state, { type: 'setNodeState', nodeId: 'n0', state: 'active' }).state;
    cluster.settle();
    expect(cluster.map.nodes.every((node) => node.state === 'active')).toBe(true);
    for (const shard of cluster.shards()) expect(cluster.voters.get(shard)?.length).toBe(3);
  });

  it('places new replicas in zones where the shard has no replica yet', () => {
    let state = formed({ nodes: 2, shards: 1, zones: ['a', 'b'] });
    for (const node of [nodeInfo('m', 'a'), nodeInfo('z', 'c')])
      state = applyMetaCommand(state, { type: 'putNode', node }).state;
    const cluster = new FakeGroups(state);
    cluster.settle();
    const zones = (cluster.map.shards[0]?.replicas ?? []).map(
      (replica) => cluster.map.nodes.find((node) => node.id === replica.nodeId)?.zone,
    );
    expect(new Set(zones)).toEqual(new Set(['a', 'b', 'c']));
  });

  it('does not change a group that is in a joint configuration, and does not promote a lagging learner', () => {
    const cluster = new FakeGroups(formed({ nodes: 3, shards: 1 }));
    const joint = cluster.observe().map((o) => ({ ...o, confState: { ...o.confState, votersOutgoing: [1] } }));
    expect(
      planMembership(cluster.map, joint, cluster.liveness()).filter(({ action }) => action.type === 'confChange'),
    ).toEqual([]);
    cluster.state = applyMetaCommand(formed({ nodes: 1, shards: 1 }), { type: 'putNode', node: nodeInfo('n1') }).state;
    const alone = new FakeGroups(cluster.state);
    for (let i = 0; i < 2; i++) for (const { action } of alone.plan()) alone.act(action);
    const behind = alone.observe().map((o) => ({ ...o, commit: 100_000 }));
    const promoted = planMembership(alone.map, behind, alone.liveness()).some(
      ({ action }) => action.type === 'confChange' && action.changes.some((c) => c.type === 'addNode'),
    );
    expect(promoted).toBe(false);
  });

  it('moves replicas to a new node until the replica counts are balanced', () => {
    const cluster = new FakeGroups(formed({ nodes: 3, shards: 4 }));
    cluster.settle();
    cluster.state = run(cluster.state, { type: 'putNode', node: nodeInfo('n3') });
    cluster.settle();
    const loads = cluster.map.nodes.map(({ id }) => shardReplicasOn(cluster.map, id));
    expect(loads.reduce((sum, load) => sum + load, 0)).toBe(12);
    // Leader replicas are not moved, so the most and least loaded nodes may differ by two replicas instead of one.
    expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(2);
    expect(loads[3]).toBeGreaterThanOrEqual(2);
    cluster.expectVoters(3);
    const before = cluster.history.length;
    cluster.settle();
    expect(cluster.history).toHaveLength(before);
  });

  it('does not place two replicas in one zone to balance the load', () => {
    const cluster = new FakeGroups(formed({ nodes: 3, shards: 4, zones: ['a', 'b', 'c'] }));
    cluster.settle();
    cluster.state = run(cluster.state, { type: 'putNode', node: nodeInfo('n3', 'a') });
    cluster.settle();
    for (const { replicas } of cluster.map.shards)
      expect(new Set(replicas.map(({ nodeId }) => cluster.zoneOf(nodeId))).size).toBe(3);
    expect(shardReplicasOn(cluster.map, 'n3')).toBe(2);
  });
});

function shardReplicasOn(map: ClusterMap, nodeId: string): number {
  return map.shards.filter(({ replicas }) => replicas.some((replica) => replica.nodeId === nodeId)).length;
}

describe('repair', () => {
  it("promotes a learner and removes the OUT node's voter in one joint configuration change (P-I8)", () => {
    const cluster = new FakeGroups(formed({ nodes: 5, shards: 4 }));
    cluster.settle();
    cluster.failAndMarkOut('n0');
    cluster.settle();
    expect(cluster.replicasOn('n0')).toBe(0);
    cluster.expectVoters(3);
    const swaps = cluster.history.filter((line) => line.includes('"addNode"') && line.includes('"removeNode"'));
    expect(swaps.length).toBeGreaterThanOrEqual(3);
    expect(cluster.map.nodes.map(({ id }) => id)).toContain('n0');
  });

  it('keeps three live voters per group as five nodes shrink to three, one at a time', () => {
    const cluster = new FakeGroups(formed({ nodes: 5, shards: 6 }));
    cluster.settle();
    for (const id of ['n0', 'n3']) {
      cluster.failAndMarkOut(id);
      cluster.settle();
      cluster.expectVoters(3);
      expect(cluster.replicasOn(id)).toBe(0);
    }
  });

  it("keeps a failed node's voter until a replacement node joins", () => {
    const cluster = new FakeGroups(formed({ nodes: 3, shards: 2 }));
    cluster.settle();
    cluster.failAndMarkOut('n1');
    cluster.settle();
    cluster.expectVoters(3);
    expect(cluster.replicasOn('n1')).toBe(3);
    cluster.state = run(cluster.state, { type: 'putNode', node: nodeInfo('n9') });
    cluster.settle();
    cluster.expectVoters(3);
    expect(cluster.replicasOn('n1')).toBe(0);
    expect(cluster.replicasOn('n9')).toBe(3);
  });

  it('moves nothing while the brake is on, and resumes when the brake is off (P-I7)', () => {
    const cluster = new FakeGroups(formed({ nodes: 5, shards: 4 }));
    cluster.settle();
    cluster.failAndMarkOut('n0');
    for (let i = 0; i < 3; i++) for (const { action } of cluster.plan()) cluster.act(action);
    const held = cluster.history.length;
    cluster.brake = 'too many are down';
    const voters = JSON.stringify([...cluster.voters, ...cluster.learners]);
    cluster.settle();
    expect(JSON.stringify([...cluster.voters, ...cluster.learners])).toBe(voters);
    expect(cluster.history.slice(held).filter((line) => !/promoteReplica|removeReplica|transfer/.test(line))).toEqual(
      [],
    );
    cluster.brake = undefined;
    cluster.settle();
    expect(cluster.replicasOn('n0')).toBe(0);
    cluster.expectVoters(3);
  });

  it('moves leadership off a DOWN node, and neither adds nor removes replicas on that node', () => {
    const cluster = new FakeGroups(formed({ nodes: 5, shards: 5 }));
    cluster.settle();
    cluster.silent.add('n2');
    cluster.settle();
    for (const shard of cluster.shards()) expect(cluster.leaderNode(shard)).not.toBe('n2');
    expect(cluster.history.filter((line) => !line.includes('transfer'))).toEqual([]);
    const other = new FakeGroups(formed({ nodes: 5, shards: 1 }));
    other.silent.add('n3');
    other.failAndMarkOut('n0');
    other.settle();
    other.expectVoters(3);
    expect(other.replicasOn('n3')).toBe(0);
    expect(other.replicasOn('n4')).toBe(2);
  });

  it('chooses another node if the learner’s node stops sending heartbeats', () => {
    const cluster = new FakeGroups(formed({ nodes: 5, shards: 1 }));
    cluster.failAndMarkOut('n0');
    for (let i = 0; i < 2; i++) for (const { action } of cluster.plan()) cluster.act(action);
    const learner = cluster.map.shards[0]?.replicas.find(({ role }) => role === 'learner')?.nodeId ?? '';
    expect(learner).not.toBe('');
    cluster.silent.add(learner);
    cluster.settle();
    cluster.expectVoters(3);
    expect(cluster.map.shards[0]?.replicas.map(({ nodeId }) => nodeId)).not.toContain(learner);
  });

  it('assigns nothing to nodes that have not sent a heartbeat yet', () => {
    const cluster = new FakeGroups(formed({ nodes: 4, shards: 1 }));
    cluster.noHeartbeatYet.add('n3');
    cluster.failAndMarkOut('n1');
    cluster.settle();
    expect(cluster.replicasOn('n3')).toBe(0);
    cluster.noHeartbeatYet.clear();
    cluster.settle();
    expect(cluster.replicasOn('n3')).toBe(2);
  });

  it('leaves three voters in each group if a failed node recovers while its replicas are being moved', () => {
    const cluster = new FakeGroups(formed({ nodes: 4, shards: 3 }));
    cluster.settle();
    cluster.failAndMarkOut('n0');
    for (let i = 0; i < 4; i++) for (const { action } of cluster.plan()) cluster.act(action);
    cluster.silent.clear();
    cluster.state = run(cluster.state, { type: 'markBack', nodeId: 'n0' });
    cluster.settle();
    cluster.expectVoters(3);
    for (const shard of cluster.shards())
      expect(replicasOf(cluster.map, shard)?.every(({ role }) => role === 'voter')).toBe(true);
  });
});
