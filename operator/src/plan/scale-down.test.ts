// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { actions, node, observe, plan } from './testing/examples.ts';

const three = [node(0), node(1), node(2)];

describe('a scale-down to fewer nodes than chunks should have copies', () => {
  const left = (moving: number) => observe(4, {}, { nodes: three, chunks: { total: 30, underReplicated: 30, moving } });

  it('ends when the nodes that stay have all copies that they can have', () => {
    expect(plan(left(5))).toMatchObject({ steps: [], waitingFor: '30 chunks to have all copies on other nodes' });
    expect(actions(plan(left(0)))).toEqual(['setReplicas 3']);
  });
});
