// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { intervalOfSchedule } from './backup-interval.ts';

it.each([
  [undefined, undefined],
  ['0 3 * * *', undefined],
  ['*/5 * * * *', undefined],
  ['0 3 * * MON-FRI', '73h'],
  ['0 3 * * SUN', '169h'],
  ['@weekly', '169h'],
  ['@monthly', '745h'],
  ['@yearly', '8760h'],
  ['0 3 30 2 *', undefined],
  ['99 3 * * *', undefined],
])('the schedule %s gives the interval %s', (schedule, interval) => {
  expect(intervalOfSchedule(schedule)).toBe(interval);
});
