// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { actions, node, observe, plan, pod } from './testing/examples.ts';

const three = [node(0), node(1), node(2)];

describe('a scale-down to fewer nodes than the chunk redundancy', () => {
  const left = (moving: number) => observe(4, {}, { nodes: three, chunks: { total: 30, underReplicated: 30, moving } });

  it('completes once the remaining nodes hold as many chunk copies as they can', () => {
    expect(plan(left(5))).toMatchObject({ steps: [], waitingFor: '30 chunks to be fully replicated on other nodes' });
    expect(actions(plan(left(0)))).toEqual(['setReplicas 3']);
  });
});

describe('a broken pod during a scale-down', () => {
  const broken = { templateHash: 'old', isReady: false, isStopped: true, problem: 'OOMKilled' };
  const down = [node(0), node(1, { liveness: 'down' }), node(2)];
  const remedy = ['transferLeadership 1 n2', 'deletePod links-1'];
  // A draining node is not ready but still votes.
  const leaving = pod(3, { templateHash: 'old', isReady: false });
  const pods = [pod(0), pod(1, broken), pod(2), leaving];

  it('gets the corrected template during and after the drain', () => {
    expect(actions(plan(observe(4, { pods }, { nodes: [...down, node(3, { isDraining: true })] })))).toEqual(remedy);
    expect(actions(plan(observe(4, { pods }, { nodes: down })))).toEqual(remedy);
  });

  it('gets the corrected template even while an old node with the same name is draining', () => {
    const nodes = [...down, node(1, { id: 'lost', isDraining: true, liveness: 'out' })];
    expect(actions(plan(observe(3, { pods: pods.slice(0, 3) }, { nodes })))).toEqual(remedy);
  });

  it('is not replaced if its node is alive, or if pods with the new template also fail', () => {
    const draining = node(3, { isDraining: true });
    expect(actions(plan(observe(4, { pods }, { nodes: [...three, draining] })))).toEqual([]);
    const bad = pods.with(2, pod(2, { ...broken, templateHash: 'new' }));
    expect(actions(plan(observe(4, { pods: bad }, { nodes: [...down, draining] })))).toEqual([]);
  });
});
