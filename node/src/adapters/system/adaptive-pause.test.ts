// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { AdaptivePause } from './adaptive-pause.ts';
import type { ThreadTimes } from './adaptive-pause.ts';

/** Simulates a thread. The test advances the thread's CPU time and wall clock. */
function thread() {
  const times = { cpuMs: 100, wallMs: 1000 };
  const pause = new AdaptivePause((): ThreadTimes => ({ ...times }));
  const work = async (cpuMs: number, wallMs: number): Promise<number> => {
    times.cpuMs += cpuMs;
    times.wallMs += wallMs;
    const dueMs = pause.dueMs();
    await pause.take();
    return dueMs;
  };
  return { work };
}

it('a thread does not pause if it never waits for a core', async () => {
  const { work } = thread();
  expect(await work(5, 5)).toBe(0);
  expect(await work(5, 5)).toBe(0);
});

it('a thread pauses for as long as it waited for a core, up to three times the CPU time that it used', async () => {
  const { work } = thread();
  expect(await work(5, 9)).toBe(4);
  expect(await work(2, 100)).toBe(6);
});
