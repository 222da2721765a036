// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { node, observe, plan, pod } from './testing/examples.ts';

const newerFields = [{ field: 'spec.limits.idleTimeout', release: '0.11' }];
const nodes = ['0.10.1', '0.11.0', undefined].map((version, i) => node(i, { version }));

it('if some nodes are too old for a spec field, the plan rejects the field and names the required release', () => {
  const made = plan(observe(3, {}, { nodes }), { newerFields });
  expect(made).toMatchObject({ steps: [], progress: undefined, waitingFor: undefined });
  expect(made.rejections).toEqual([
    'spec.limits.idleTimeout needs release 0.11 or later, and has no effect on links-0 (0.10.1): change spec.image',
  ]);
  expect(plan(observe(3, {}, { nodes })).rejections).toEqual([]);
});

it('if the pods of the old nodes are about to be replaced, the plan accepts a newer field', () => {
  const pods = [pod(0, { templateHash: 'old' }), pod(1), pod(2)];
  expect(plan(observe(3, { pods }, { nodes }), { newerFields }).rejections).toEqual([]);
});
