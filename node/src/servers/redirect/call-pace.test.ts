// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { CallPace } from './call-pace.ts';

const options = { minGapMs: 5, maxGapMs: 9, fullCodes: 20, busyCodesPerSecond: 1000 };

/**
 * Returns a CallPace that has recorded one call every 10 ms for 1000 ms. `codes` is the number of link codes in each
 * call.
 */
function paceWithBatchSize(codes: number): CallPace {
  const pace = new CallPace(options);
  for (let ms = 0; ms <= 1000; ms += 10) {
    pace.delayMs(codes, ms);
    pace.started(codes, ms);
  }
  return pace;
}

test('does not delay calls under low load', () => {
  const pace = paceWithBatchSize(9);
  expect(pace.delayMs(1, 1001)).toBe(0);
});

test('under high load, briefly delays a call until its batch is as large as recent batches', () => {
  const pace = paceWithBatchSize(11);
  expect(pace.delayMs(10, 1002)).toBe(3);
  expect(pace.delayMs(11, 1002)).toBe(0);
  expect(pace.delayMs(1, 1004)).toBe(1);
  expect(pace.delayMs(1, 1005)).toBe(0);
});

test('increases the delay with call latency, up to a limit', () => {
  const pace = paceWithBatchSize(11);
  for (let i = 0; i < 100; i++) pace.ended(4);
  expect(pace.delayMs(1, 1000)).toBeCloseTo(8);
  for (let i = 0; i < 100; i++) pace.ended(1000);
  expect(pace.delayMs(1, 1000)).toBe(9);
  for (let i = 0; i < 100; i++) pace.ended(0);
  expect(pace.delayMs(1, 1000)).toBe(5);
});

test('never delays a full batch', () => {
  const pace = paceWithBatchSize(40);
  expect(pace.delayMs(19, 1001)).toBe(4);
  expect(pace.delayMs(20, 1001)).toBe(0);
});

test('lowers the expected batch size when load drops', () => {
  const pace = paceWithBatchSize(40);
  for (let ms = 1000; ms <= 1110; ms += 5) {
    pace.delayMs(6, ms);
    pace.started(6, ms);
  }
  expect(pace.delayMs(5, 1111)).toBe(4);
  expect(pace.delayMs(6, 1111)).toBe(0);
});
