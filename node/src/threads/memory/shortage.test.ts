// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { Shortage } from './shortage.ts';

const mib = 2 ** 20;

test('a shortage shrinks the heaps, and is lasting only if the request has not fitted for 20 seconds', () => {
  const shrink = vi.fn<() => void>();
  const shortage = new Shortage(shrink);
  const isLasting = (nowMs: number): boolean => shortage.isLasting(40 * mib, nowMs);
  expect([0, 100, 19_000, 20_000].map((nowMs) => isLasting(nowMs))).toEqual([false, false, false, true]);
  expect(shrink).toHaveBeenCalledTimes(2);
  shortage.observe(39 * mib, 21_000);
  expect(isLasting(21_000)).toBe(true);
  shortage.observe(60 * mib, 22_000);
  shortage.observe(0, 42_000);
  expect(isLasting(42_000)).toBe(false);
  shortage.observe(0, 43_000);
  expect(isLasting(43_000)).toBe(true);
  expect(isLasting(110_000)).toBe(false);
});

test('a chunked body that always outgrows the spare memory is not retried forever', () => {
  const shortage = new Shortage(() => {});
  const results = [0, 10_000, 20_000].map((nowMs) => {
    shortage.observe(20 * mib, nowMs);
    shortage.observe(15 * mib, nowMs);
    return shortage.isLasting(15.5 * mib, nowMs);
  });
  expect(results).toEqual([false, false, true]);
});

test('the rejection of a smaller request does not restart the wait of a larger one', () => {
  const shortage = new Shortage(() => {});
  shortage.isLasting(40 * mib, 0);
  shortage.observe(30 * mib, 20_000);
  expect(shortage.isLasting(10 * mib, 20_000)).toBe(false);
  expect(shortage.isLasting(40 * mib, 20_000)).toBe(true);
});

test('the heaps shrink when the spare memory runs out, but not again while it stays short or soon afterwards', () => {
  let shrinks = 0;
  const shortage = new Shortage(() => shrinks++);
  const counts = [1, -1, 1, -1, -1, -1, -1, 1, -1].map((spareBytes, i) => {
    shortage.observe(spareBytes, i * 5000);
    return shrinks;
  });
  expect(counts).toEqual([0, 1, 1, 1, 1, 1, 1, 1, 2]);
});
