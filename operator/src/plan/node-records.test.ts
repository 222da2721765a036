// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { actions, claim, node, observe, plan, pod } from './testing/examples.ts';

const restarting = [pod(0), pod(1, { isReady: false }), pod(2)];

describe('a claim whose volume was emptied', () => {
  const claims = [claim(0), claim(1, { nodeId: 'wiped' }), claim(2)];
  const old = node(1, { id: 'wiped', isDraining: true, liveness: 'down' });

  it("is annotated with the new node's ID once the pod is ready, whether or not the old node was removed", () => {
    const record = ['recordNode data-links-1 n1 c'];
    expect(actions(plan(observe(3, { claims })))).toEqual(record);
    expect(actions(plan(observe(3, { claims }, { nodes: [node(0), old, node(1), node(2)] })))).toEqual(record);
    expect(actions(plan(observe(3, { claims, pods: restarting })))).toEqual([]);
  });

  it("is not deleted when the new node's drain is cancelled (K-I8)", () => {
    const nodes = [node(0), node(1, { isDraining: true }), node(2)];
    expect(actions(plan(observe(3, { claims }, { nodes })))).toEqual(['cancelRemoveNode n1']);
  });

  it('does not cause the new node to be marked OUT during a restart', () => {
    const nodes = [node(0), node(1, { liveness: 'suspect', isHeld: true }), node(2)];
    for (const all of [nodes, [...nodes, old]])
      expect(actions(plan(observe(3, { claims, pods: restarting }, { nodes: all })))).toEqual([]);
  });

  it("keeps the new node's ID while the old node is marked OUT", () => {
    expect(actions(plan(observe(3, {}, { nodes: [node(0), old, node(1), node(2)] })))).toEqual(['markNodeOut wiped']);
  });
});

describe('a claim that records an unknown node', () => {
  const nodes = [node(0), node(2)];
  const recorded = (clusterId: string | undefined) => [claim(0), claim(1, { clusterId }), claim(2)];

  it.each([
    ['old', 'volume data-links-1 is kept: it holds data of cluster old, not of cluster c;'],
    [
      undefined,
      'volume data-links-1 is kept: cluster c has no member with its node ID n1, and the claim has no cluster ID annotation;',
    ],
  ])('is kept and reported if its recorded cluster ID is "%s" (K-I8)', (clusterId, words) => {
    const wanted = plan(observe(3, { claims: recorded(clusterId), pods: restarting }, { nodes }));
    expect(wanted).toMatchObject({ steps: [], rejections: [expect.stringContaining(words)] });
    const leftover = observe(1, { claims: recorded(clusterId).slice(0, 2) }, { shardReplicas: 1 });
    expect(plan(leftover, { replicas: 1 })).toMatchObject({ steps: [], rejections: [expect.stringContaining(words)] });
  });

  it('is kept if its pod reports that it belongs to another cluster', () => {
    const foreignPods = [{ name: 'links-1', clusterId: 'old' }];
    expect(actions(plan(observe(3, {}, { nodes, foreignPods })))).toEqual([]);
  });

  it('keeps its node ID while its pod belongs to another cluster, even if a member has the same name', () => {
    const claims = [claim(0), claim(1, { nodeId: 'b1', clusterId: 'b' }), claim(2)];
    expect(actions(plan(observe(3, { claims }, { foreignPods: [{ name: 'links-1', clusterId: 'b' }] })))).toEqual([]);
  });

  it('gets its missing cluster ID annotation if its pod is drained, and does not block a scale-down', () => {
    const drained = observe(3, { claims: recorded(undefined), pods: restarting }, { nodes });
    expect(actions(plan(drained, { drainedPods: ['links-1'] }))).toEqual(['recordNode data-links-1 n1 c']);
    const other = observe(3, { claims: recorded('old'), pods: restarting }, { nodes });
    expect(plan(other, { drainedPods: ['links-1'] })).toMatchObject({ steps: [], rejections: [] });
    const claims = [claim(0), claim(1), claim(2), claim(3, { clusterId: undefined })];
    expect(actions(plan(observe(4, { claims }, { nodes: [node(0), node(1), node(2)] })))).toEqual(['setReplicas 3']);
  });
});

describe('a claim with a node ID but no cluster ID', () => {
  it('is annotated with the cluster ID while its node is a member, even if the node is down or draining', () => {
    const claims = [claim(0), claim(1, { clusterId: undefined }), claim(2)];
    const nodes = [node(0), node(1, { isDraining: true, liveness: 'down' }), node(2)];
    expect(actions(plan(observe(3, { claims, pods: restarting }, { nodes })))).toEqual([
      'recordNode data-links-1 n1 c',
    ]);
  });
});
