// SPDX-License-Identifier: Apache-2.0
import { setImmediate as nextIteration } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { atIterationEnd } from './port-channel.ts';

test('atIterationEnd runs its callback after the current task, and runs nested callbacks in the same iteration', async () => {
  const order: string[] = [];
  atIterationEnd(() => {
    atIterationEnd(() => order.push('nested'));
    order.push('outer');
  });
  await Promise.resolve();
  expect(order).toEqual([]);
  await nextIteration();
  expect(order).toEqual(['outer', 'nested']);
});
