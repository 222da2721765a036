// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { expiryClockMs, LeaseBoard } from './lease-board.ts';

const timeMs = 1_800_000_000_123;
const publishedMs = 4000;

it('exposes a lease to other threads until it expires', () => {
  const mine = new LeaseBoard();
  const theirs = new LeaseBoard(structuredClone(mine.words));
  expect(theirs.read(7)).toBeUndefined();
  mine.publish(7, { number: 3, endMs: 5000.7, slot: 2, timeMs, publishedMs });
  const lease = theirs.read(7);
  expect(lease).toMatchObject({ number: 3, slot: 2, timeMs });
  expect(lease && expiryClockMs(lease, 4250)).toBe(timeMs + 250);
  expect(lease && theirs.holds(lease, 7, 4999)).toBe(true);
  expect(lease && theirs.holds(lease, 7, 4999.1)).toBe(false);
});

it('a lease stays valid when it is renewed, but not when it is replaced, withdrawn or evicted', () => {
  const board = new LeaseBoard();
  const lease = { number: 3, endMs: 5000, slot: 2, timeMs, publishedMs };
  board.publish(7, lease);
  const seen = board.read(7);
  if (seen === undefined) throw new Error('the published lease is missing');
  board.publish(7, { ...lease, endMs: 6000 });
  expect(board.holds(seen, 7, 5500)).toBe(true);
  board.publish(7, { ...lease, number: 4, endMs: 9000 });
  expect(board.holds(seen, 7, 5500)).toBe(false);
  board.publish(7, lease);
  board.withdraw(7);
  expect(board.holds(seen, 7, 4000)).toBe(false);
  expect(board.read(7)).toBeUndefined();
  // Both shards map to the same position on the board.
  board.publish(7 + 2 ** 11, lease);
  expect(board.read(7)).toBeUndefined();
  expect(board.holds(seen, 7, 4000)).toBe(false);
  board.withdraw(7);
  expect(board.read(7 + 2 ** 11)).toBeDefined();
});

it('checks lease expiry correctly when the clock exceeds 32 bits', () => {
  const board = new LeaseBoard();
  for (const nowMs of [2 ** 31 - 1, 2 ** 32 - 1, 40 * 2 ** 31]) {
    board.publish(1, { number: 1, endMs: nowMs + 100, slot: 1, timeMs, publishedMs });
    const lease = board.read(1);
    expect(lease && board.holds(lease, 1, nowMs + 99)).toBe(true);
    expect(lease && board.holds(lease, 1, nowMs + 100)).toBe(false);
  }
});

it('reports how long ago a published lease expired', () => {
  const board = new LeaseBoard();
  expect(board.lapsedMs(1, 5000)).toBeUndefined();
  board.publish(1, { number: 1, endMs: 5000, slot: 1, timeMs, publishedMs });
  expect(board.lapsedMs(1, 4999)).toBeUndefined();
  expect(board.lapsedMs(1, 8000)).toBe(3000);
  board.withdraw(1);
  expect(board.lapsedMs(1, 8000)).toBeUndefined();
});
