// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, test } from 'vitest';
import { watchEventLoop } from './event-loop-watchdog.ts';

test('reports each time that the event loop is blocked for longer than the limit', async () => {
  const clock = new ManualClock();
  const seen: number[] = [];
  const stop = watchEventLoop(clock, 10_000, (blockedMs) => seen.push(blockedMs));
  await clock.advance(60_000);
  expect(seen).toEqual([]);
  clock.block(9000);
  await clock.advance(5000);
  expect(seen).toEqual([]);
  clock.block(11_500);
  await clock.advance(5000);
  expect(seen).toEqual([10_500]);
  stop();
  expect(clock.timers).toBe(0);
});
