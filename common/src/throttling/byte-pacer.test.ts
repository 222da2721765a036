// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { ManualClock } from '../testing/manual-clock.ts';
import { BytePacer } from './byte-pacer.ts';

it('the pacer schedules each reservation after the earlier ones, and gives no credit for idle time', () => {
  const time = new ManualClock();
  const pacer = new BytePacer(time, 1000);
  expect([pacer.reserve(500), pacer.reserve(250), pacer.reserve(100)]).toEqual([0, 500, 750]);
  time.block(800);
  expect(pacer.reserve(100)).toBe(50);
  time.block(60_000);
  expect([pacer.reserve(2000), pacer.reserve(1)]).toEqual([0, 2000]);
});
