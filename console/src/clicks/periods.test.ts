// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import {
  daysOfWeek,
  beyondAllTime,
  missesClicks,
  periodOf,
  portablePeriod,
  previousByOf,
  spanText,
  weekOf,
} from './periods.ts';

/** Sunday evening in Los Angeles, and Monday in Berlin. */
const nowMs = Date.parse('2030-04-01T03:00:00Z');

test.each([
  ['days=yesterday&tz=America/Los_Angeles', '2030-03-30', '2030-03-30', 'hour'],
  ['days=week&tz=America/Los_Angeles', '2030-03-25', '2030-03-31', 'day'],
  ['days=week&tz=Europe/Berlin', '2030-04-01', '2030-04-01', 'hour'],
  ['days=last-week&tz=Europe/Berlin', '2030-03-25', '2030-03-31', 'day'],
  ['days=last-month&tz=America/Los_Angeles', '2030-02-01', '2030-02-28', 'day'],
  ['days=last-month&tz=Europe/Berlin', '2030-03-01', '2030-03-31', 'day'],
  ['days=custom&from=2030-03-09&to=2030-03-02&tz=UTC', '2030-03-02', '2030-03-09', 'day'],
  ['days=custom&from=2020-01-01&to=2030-01-04&tz=UTC', '2027-01-01', '2030-01-04', 'day'],
  ['days=custom&from=soon&to=2030-13-45&tz=Mars/Olympus', '2030-03-03', '2030-04-01', 'day'],
])('%s selects %s to %s by %s', (query, from, to, interval) => {
  expect(periodOf(new URLSearchParams(query), nowMs)).toMatchObject({ from, to, interval });
});

test.each([
  ['days=week', 'week'],
  ['days=month', 'month'],
  ['days=last-month', 'month'],
  ['days=7', undefined],
  ['days=quarter', 'quarter'],
  ['days=last-quarter', 'quarter'],
  ['days=last-year', 'year'],
  ['days=7&previous=year', 'year'],
  ['days=730&previous=year', undefined],
  ['days=custom&from=2029-10-01&to=2029-12-31&previous=quarter', 'quarter'],
  ['days=custom&from=2030-02-01&to=2030-02-28', undefined],
  ['days=custom&from=2030-02-01&to=2030-02-20&previous=week', undefined],
])('%s is compared by %s, also when it is shared and read later', (query, by) => {
  const params = new URLSearchParams(`${query}&tz=Europe/Berlin`);
  const period = periodOf(params, nowMs);
  const shared = new URLSearchParams(portablePeriod(params, nowMs, true));
  expect(periodOf(shared, Date.parse('2031-01-01'))).toEqual(period);
  expect([previousByOf(params, period), previousByOf(shared, period)]).toEqual([by, by]);
});

test('a period that ends within a day states the time', () => {
  const from = '2026-12-30T23:00Z';
  expect(spanText({ from, to: '2026-12-31T06:00Z' }, 'Europe/Berlin')).toBe('Dec 31, 2026, until 07:00');
  expect(spanText({ from, to: '2026-12-31T23:00Z' }, 'Europe/Berlin')).toBe('Dec 31, 2026');
});

test('All time states its limit whenever it may lack clicks, also with filters and in comparisons', () => {
  const params = new URLSearchParams('days=all');
  const whole = { total: 2, period: { clicks: 2 } };
  const partial = { ...whole, total: 5 };
  const caveats = ['totalsUnfiltered' as const];
  const limit = 'imported without a date or older than 1,100 days';
  expect(beyondAllTime(params, [whole])).toEqual([]);
  expect(beyondAllTime(new URLSearchParams(), [partial])).toEqual([]);
  expect(beyondAllTime(params, [partial])).toEqual([`3 clicks ${limit}`]);
  for (const all of [[{ ...partial, caveats }], [{ ...whole, caveats, hidesTotals: true }], [whole, partial]])
    expect(beyondAllTime(params, all)).toEqual([`any clicks ${limit}`]);
});

test.each([
  [0, { total: 1604 }, true],
  [3, { total: 1604 }, true],
  [50, { total: 1604 }, false],
  [0, { total: 0 }, false],
  [0, { total: 90, importedClicks: 90 }, false],
  [0, { total: 0, hidesTotals: true }, true],
  [3, { total: 1604, caveats: ['totalsUnfiltered'] }, false],
] as const)('a period with %i clicks of %o misses them: %s', (clicks, totals, expected) => {
  expect(missesClicks({ ...totals, period: { clicks } })).toBe(expected);
});

test('an ISO week converts to its days and back', () => {
  expect(daysOfWeek('2026-W53')).toEqual(['2026-12-28', '2027-01-03']);
  expect(daysOfWeek('2026-w01')).toEqual(['2025-12-29', '2026-01-04']);
  expect(['2027-W53', '2027-W00', '0002-W01', ''].flatMap((text) => daysOfWeek(text) ?? [])).toEqual([]);
  expect(weekOf({ from: '2025-12-29', to: '2026-01-04' })).toBe('2026-W01');
  expect(weekOf({ from: '2025-12-30', to: '2026-01-05' })).toBe('');
});
