// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { World } from '../world/world.ts';
import { SimThread } from './sim-thread.ts';

test('a short pause does not end a longer one', () => {
  const process = { isAlive: true, pausedUntilUs: 0, failed: () => expect.unreachable() };
  const thread = new SimThread(new World({ seed: 1 }), process, 1);
  thread.pause(4000);
  thread.pause(100);
  expect(thread.pausedUntilUs).toBe(4000);
});
