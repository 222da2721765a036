// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Ticker } from './ticker.ts';

const tickMs = 100;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  // Restore the mocks first. Otherwise, Vitest would remove the setTimeout spy at the end of this file, and thereby
  // reinstall the fake setTimeout for later files.
  vi.restoreAllMocks();
  vi.useRealTimers();
});

/** Starts a ticker whose engine records each tick and its time. */
function start() {
  const engine = {
    isIdle: false,
    ticks: [] as [atMs: number, ticks: number][],
    tick: (ticks: number) => void engine.ticks.push([performance.now() - startMs, ticks]),
  };
  const startMs = performance.now();
  return { engine, ticker: new Ticker(engine, { checkIdle: () => engine.isIdle }, tickMs) };
}

test('delivers ticks in pairs to an idle engine, and one at a time to an active engine', () => {
  const { engine, ticker } = start();
  vi.advanceTimersByTime(200);
  engine.isIdle = true;
  vi.advanceTimersByTime(300);
  engine.isIdle = false;
  vi.advanceTimersByTime(300);
  ticker.stop();
  vi.advanceTimersByTime(300);
  expect(engine.ticks).toEqual([
    [100, 1],
    [200, 1],
    [300, 1],
    [500, 2],
    [700, 2],
    [800, 1],
  ]);
});

test('schedules an overdue tick with a delay of 0, because Node.js warns about negative delays', () => {
  const { engine, ticker } = start();
  engine.isIdle = true;
  vi.advanceTimersByTime(250);
  const schedule = vi.spyOn(globalThis, 'setTimeout');
  ticker.wake();
  expect(schedule.mock.calls.map(([, delayMs]) => delayMs)).toEqual([0]);
  ticker.stop();
});

test('wake() resumes single ticks, so idling does not delay failure detection', () => {
  const { engine, ticker } = start();
  engine.isIdle = true;
  vi.advanceTimersByTime(130);
  ticker.wake();
  vi.advanceTimersByTime(70);
  expect(engine.ticks.at(-1)).toEqual([200, 1]);
  vi.advanceTimersByTime(150);
  ticker.wake();
  vi.advanceTimersByTime(1);
  expect(engine.ticks.at(-1)).toEqual([350, 1]);
  ticker.stop();
});
