// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { periodOf } from './click-period.ts';

const date = (text: string) => ({ ms: Date.parse(text), isDate: true });
const iso = (ms: number): string => new Date(ms).toISOString().slice(0, 16);
const later = Date.parse('2030-01-01');

test.each([
  ['America/Los_Angeles', '2024-03-10', '2024-03-10T08:00', 23],
  ['Europe/Berlin', '2024-10-27', '2024-10-26T22:00', 25],
  // These zones change their clocks at midnight.
  ['America/Santiago', '2024-09-08', '2024-09-08T04:00', 23],
  ['America/Santiago', '2024-04-06', '2024-04-06T03:00', 25],
  ['America/Havana', '2024-11-03', '2024-11-03T04:00', 25],
  ['Pacific/Kiritimati', '2024-06-01', '2024-05-31T10:00', 24],
  ['Asia/Kathmandu', '2024-06-01', '2024-05-31T18:15', 24],
])('in the time zone %s, the day %s starts at %s UTC and has %i hours', (timeZone, day, start, hours) => {
  const { fromMs, starts } = periodOf({ from: date(day), to: date(day), interval: 'hour', timeZone }, later);
  expect([iso(fromMs), starts.length]).toEqual([start, hours]);
});

test('extends the period to the end of the local day, but ends the previous period at the current time of day', () => {
  const query = { from: date('2024-06-01'), interval: 'day', timeZone: 'America/Los_Angeles' } as const;
  const { toMs, previous } = periodOf(query, Date.parse('2024-06-03T02:30Z'));
  expect([toMs, previous.fromMs, previous.toMs].map(iso)).toEqual([
    '2024-06-03T07:00',
    '2024-05-30T07:00',
    '2024-06-01T03:00',
  ]);
});

test.each([
  ['week', '2026-12-28', '2026-12-31', '2026-12-31T06:10Z', '2026-12-20T23:00', '2026-12-24T07:00'],
  ['month', '2026-11-01', '2026-11-30', '2026-12-31T06:10Z', '2026-09-30T22:00', '2026-10-31T23:00'],
  // The clocks change on October 25, and both periods still end at 08:00 local time.
  ['month', '2026-11-01', '2026-11-30', '2026-11-30T06:10Z', '2026-09-30T22:00', '2026-10-30T07:00'],
  ['month', '2027-03-01', '2027-03-30', '2027-03-30T06:10Z', '2027-01-31T23:00', '2027-02-28T23:00'],
  ['month', '2027-01-01', '2027-01-10', '2027-03-30T06:10Z', '2026-11-30T23:00', '2026-12-10T23:00'],
  ['quarter', '2026-04-01', '2026-06-30', '2027-01-01T06:10Z', '2025-12-31T23:00', '2026-03-31T22:00'],
  ['year', '2029-02-01', '2029-02-28', '2029-06-01T06:10Z', '2028-01-31T23:00', '2028-02-29T23:00'],
  ['year', '2029-01-01', '2029-12-31', '2029-03-10T06:10Z', '2027-12-31T23:00', '2028-03-10T07:00'],
] as const)('by %s, %s to %s in Berlin is compared at %s with %s to %s UTC', (previousBy, from, to, now, ...span) => {
  const query = { from: date(from), to: date(to), interval: 'day', timeZone: 'Europe/Berlin', previousBy } as const;
  const { previous } = periodOf(query, Date.parse(now));
  expect([previous.fromMs, previous.toMs].map(iso)).toEqual(span);
});

test('rejects a previous period that would overlap the period', () => {
  expect(() => periodOf({ interval: 'day', previousBy: 'week' }, later)).toThrow('at most one week');
});
