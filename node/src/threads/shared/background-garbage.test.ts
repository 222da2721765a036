// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { collectEarly } from './background-garbage.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each([
  { liveMib: 10, garbageMib: 11, collections: 0 },
  { liveMib: 10, garbageMib: 13, collections: 1 },
  { liveMib: 400, garbageMib: 150, collections: 0 },
  { liveMib: 400, garbageMib: 250, collections: 1 },
])('$garbageMib MiB of garbage beside $liveMib MiB cause $collections collections', (row) => {
  let mib = row.liveMib;
  const collect = vi.fn<() => void>(() => void (mib = row.liveMib));
  collectEarly(() => mib * 2 ** 20, collect);
  mib += row.garbageMib;
  vi.advanceTimersByTime(5000);
  expect(collect).toHaveBeenCalledTimes(row.collections);
});

test('live objects cause one collection, not a series', () => {
  const [sizes, collect] = [[0], vi.fn<() => void>()];
  collectEarly(() => sizes.pop() ?? 2 ** 30, collect);
  vi.advanceTimersByTime(5000);
  expect(collect).toHaveBeenCalledOnce();
});
