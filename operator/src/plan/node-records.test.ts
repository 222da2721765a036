// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { actions, claim, node, observe, plan, pod } from './testing/examples.ts';

const restarting = [pod(0), pod(1, { isReady: false }), pod(2)];

describe('a claim whose volume was emptied', () => {
  const claims = [claim(0), claim(1, { nodeId: 'wiped' }), claim(2)];
  const old = node(1, { id: 'wiped', isDraining: true, liveness: 'down' });

  it('records the new node once its pod is ready, whether or not the old one is forgotten', () => {
    const record = ['recordNode data-links-1 n1'];
    expect(actions(plan(observe(3, { claims })))).toEqual(record);
    expect(actions(plan(observe(3, { claims }, { nodes: [node(0), old, node(1), node(2)] })))).toEqual(record);
    expect(actions(plan(observe(3, { claims, pods: restarting })))).toEqual([]);
  });

  it('is not deleted when the drain of the new node is taken back (K-I8)', () => {
    const nodes = [node(0), node(1, { isDraining: true }), node(2)];
    expect(actions(plan(observe(3, { claims }, { nodes })))).toEqual(['cancelRemoveNode n1']);
  });

  it('is no reason to give up the new node while it restarts', () => {
    const nodes = [node(0), node(1, { liveness: 'suspect', isHeld: true }), node(2)];
    for (const all of [nodes, [...nodes, old]])
      expect(actions(plan(observe(3, { claims, pods: restarting }, { nodes: all })))).toEqual([]);
  });

  it('keeps the record of the new node, and the old one is given up', () => {
    expect(actions(plan(observe(3, {}, { nodes: [node(0), old, node(1), node(2)] })))).toEqual(['markNodeOut wiped']);
  });
});
