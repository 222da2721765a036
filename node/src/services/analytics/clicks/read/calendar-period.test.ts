// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { withCalendarDates } from './calendar-period.ts';
import type { NamedPeriod } from './calendar-period.ts';

/** It is still Sunday in UTC, but already Monday in Berlin. */
const nowMs = Date.parse('2027-01-03T23:30Z');

function datesOf(query: NamedPeriod): string {
  const { from, to } = withCalendarDates(query, nowMs);
  return [from, to].map((day) => new Date(day?.ms ?? 0).toISOString().slice(0, 10)).join(' ');
}

test.each([
  ['yesterday', 'UTC', '2027-01-02 2027-01-02'],
  ['Yesterday', 'Europe/Berlin', '2027-01-03 2027-01-03'],
  ['last-week', 'UTC', '2026-12-21 2026-12-27'],
  ['last-week', 'Europe/Berlin', '2026-12-28 2027-01-03'],
  ['2026-W01', 'UTC', '2025-12-29 2026-01-04'],
  ['2026-W53', 'UTC', '2026-12-28 2027-01-03'],
  ['2027w01', 'Asia/Tokyo', '2027-01-04 2027-01-10'],
  ['2024-02', 'UTC', '2024-02-01 2024-02-29'],
])('%s in %s is %s', (period, timeZone, dates) => {
  expect(datesOf({ period, timeZone })).toBe(dates);
});

test.each([
  ['2027-W53', '2027 has the weeks W01 to W52'],
  ['2026-W00', '2026 has the weeks W01 to W53'],
  ['2026-W1', 'such as'],
  ['constructor', 'must be yesterday'],
])('rejects %s', (period, message) => {
  expect(() => datesOf({ period })).toThrow(message);
});
