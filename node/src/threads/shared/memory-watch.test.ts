// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { watchMemory } from './memory-watch.ts';
import type { MemoryProbe } from './memory-watch.ts';

const mib = 2 ** 20;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function watch(limitMib: number) {
  const state = { processMib: 100, liveMib: 20, garbageMib: 0, collections: 0 };
  watchMemory(limitMib * mib, {
    processBytes: () => state.processMib * mib,
    threadBytes: () => (state.liveMib + state.garbageMib) * mib,
    collect: () => Object.assign(state, { garbageMib: 0, collections: state.collections + 1 }),
  });
  return (change: Partial<typeof state>): number => {
    Object.assign(state, change);
    vi.advanceTimersByTime(1000);
    return state.collections;
  };
}

test('a thread collects its garbage only while the process is near its limit', () => {
  const collectionsAfter = watch(512);
  expect(collectionsAfter({ garbageMib: 50, processMib: 300 })).toBe(0);
  expect(collectionsAfter({ processMib: 450 })).toBe(1);
  expect(collectionsAfter({ garbageMib: 10 })).toBe(2);
});

test('live objects cause one collection, not a series', () => {
  const collectionsAfter = watch(512);
  expect(collectionsAfter({ liveMib: 200, processMib: 500 })).toBe(1);
  expect(collectionsAfter({ garbageMib: 1 })).toBe(1);
});

test.each([
  [440, 'regular'],
  [460, 'last-resort'],
])('at %i of 512 MiB, the collection is %s', (processMib, flavor) => {
  const [collect, sizes] = [vi.fn<MemoryProbe['collect']>(), [20 * mib]];
  watchMemory(512 * mib, { processBytes: () => processMib * mib, threadBytes: () => sizes.pop() ?? 70 * mib, collect });
  vi.advanceTimersByTime(1000);
  expect(collect.mock.calls).toEqual([[flavor]]);
});

test('without a limit, no timer runs', () => {
  watch(0);
  expect(vi.getTimerCount()).toBe(0);
});
