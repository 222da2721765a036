// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { actions, node, observe, plan, pod } from './testing/examples.ts';

describe('nodes in spec.drainedNodes', () => {
  const four = { replicas: 4, drainedPods: ['links-1'] };

  it('are removed from the cluster one at a time, but their pods are not deleted', () => {
    expect(actions(plan(observe(4), four))).toEqual(['removeNode n1']);
    const draining = observe(4, {}, { nodes: [node(0), node(1, { isDraining: true }), node(2), node(3)] });
    expect(plan(draining, { ...four, drainedPods: ['links-1', 'links-2'] })).toMatchObject({
      steps: [],
      waitingFor: 'node links-1 to hand over the meta group, shard 1',
    });
    const left = observe(
      4,
      { pods: [pod(0), pod(1, { isReady: false }), pod(2), pod(3)] },
      { nodes: [node(0), node(2), node(3)] },
    );
    expect(plan(left, four)).toMatchObject({ steps: [], waitingFor: undefined, rejections: [] });
    const highest = observe(
      4,
      { pods: [pod(0), pod(1), pod(2), pod(3, { isReady: false })] },
      { nodes: [node(0), node(1), node(2)] },
    );
    expect(plan(highest, { ...four, drainedPods: ['links-3'] })).toMatchObject({ steps: [], waitingFor: undefined });
  });

  it('are not removed if too little redundancy or disk space would remain', () => {
    const rejected = plan(observe(3), { drainedPods: ['links-1'] });
    expect(rejected.steps).toEqual([]);
    expect(rejected.rejections).toEqual([
      expect.stringContaining('node links-1 cannot be removed: only 2 nodes would remain'),
    ]);
    const full = [0, 1, 2, 3].map((i) => node(i, { chunkBytes: 5000, diskFreeBytes: 1000 }));
    expect(plan(observe(4, {}, { nodes: full }), four).rejections[0]).toContain('need 5.9 KiB on other nodes');
    const unhealthy = observe(4, { pods: [pod(0, { isReady: false }), pod(1), pod(2), pod(3)] });
    expect(plan(unhealthy, four)).toMatchObject({ steps: [], waitingFor: expect.stringContaining('links-0') });
  });

  it('if a drain is cancelled, the node keeps its data, unless it has already been removed', () => {
    const draining = observe(4, {}, { nodes: [node(0), node(1, { isDraining: true }), node(2), node(3)] });
    expect(actions(plan(draining, { replicas: 4 }))).toEqual(['cancelRemoveNode n1']);
    const left = observe(4, {}, { nodes: [node(0), node(2), node(3)] });
    expect(actions(plan(left, { replicas: 4 }))).toEqual(['deleteClaim data-links-1', 'deletePod links-1']);
  });

  it('after a drained node has left the cluster, it does not block a rolling update or the next drain', () => {
    const nodes = [node(0), node(2), node(3)];
    const replicas = nodes.map(({ id }) => ({ nodeId: id, isLearner: false, lagEntries: 0 }));
    const shards = [0, 1].map((id) => ({ id, leaderNodeId: 'n0', replicas }));
    const pods = [pod(0, { templateHash: 'old' }), pod(1, { templateHash: 'old', isReady: false }), pod(2), pod(3)];
    expect(actions(plan(observe(4, { pods }, { nodes, shards }), four))).toContain('deletePod links-0');
    const done = [pod(0), pod(1, { templateHash: 'old', isReady: false }), pod(2), pod(3)];
    expect(plan(observe(4, { pods: done }, { nodes }), four)).toMatchObject({ steps: [], waitingFor: undefined });
    const five = observe(5, { pods: [...done, pod(4)] }, { nodes: [...nodes, node(4)], shards });
    expect(actions(plan(five, { replicas: 5, drainedPods: ['links-1', 'links-2'] }))).toEqual(['removeNode n2']);
  });
});
