// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { ManualClock } from './manual-clock.ts';

test('timers fire in order at their due times, and their callbacks may start further timers', async () => {
  const clock = new ManualClock();
  const seen: string[] = [];
  const note = (name: string) => () => seen.push(`${name}@${clock.monotonicMs()}`);
  clock.after(20, note('b'));
  clock.after(10, () => {
    note('a')();
    clock.after(5, note('c'));
  });
  const cancel = clock.after(12, note('cancelled'));
  cancel();
  await clock.advance(19);
  expect(seen).toEqual(['a@10', 'c@15']);
  await clock.advance(1);
  expect(seen).toEqual(['a@10', 'c@15', 'b@20']);
  expect(clock.timers).toBe(0);
});

test('a timer that becomes due while the event loop is blocked fires late', async () => {
  const clock = new ManualClock(5000);
  const firedAt: number[] = [];
  clock.after(100, () => firedAt.push(clock.nowMs()));
  clock.block(300);
  expect(firedAt).toEqual([]);
  await clock.advance(0);
  expect(firedAt).toEqual([5300]);
});
