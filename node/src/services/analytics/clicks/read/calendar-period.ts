// SPDX-License-Identifier: Apache-2.0
// Converts the name of a period to its dates. Weeks start on Monday, and are numbered as in ISO 8601.
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Days } from '../../click-storage/click-series.ts';
import type { PeriodQuery } from './click-period.ts';
import { LocalDays } from './local-days.ts';

export interface NamedPeriod extends Pick<PeriodQuery, 'from' | 'to' | 'timeZone'> {
  readonly period?: string | undefined;
}

const form = /^(?<year>2\d{3})(?:[- ]?Q(?<quarter>[1-4])|-(?<month>0[1-9]|1[0-2])|[- ]?W(?<week>\d\d))?$/i;

const relativePeriods = new Map<string, (today: number) => Days>([
  ['yesterday', (today) => ({ first: today - 1, end: today })],
  ['last-week', (today) => weekOf(today - 7)],
]);

/** Returns whether the dates of a period depend on the time of the request. */
export function isRelativePeriod(period = ''): boolean {
  return relativePeriods.has(period.toLowerCase());
}

/** Sets `from` and `to` if the query names a period. @throws ServiceError invalid */
export function withCalendarDates<Query extends NamedPeriod>(query: Query, nowMs: number): Query {
  const { period, timeZone = 'UTC' } = query;
  if (period === undefined) return query;
  if ((query.from ?? query.to) !== undefined) throw invalid('specify either period or from and to, not both');
  const { first, end } =
    relativePeriods.get(period.toLowerCase())?.(new LocalDays(timeZone).dayOf(nowMs)) ?? daysOf(period);
  return { ...query, from: { ms: first * dayMs, isDate: true }, to: { ms: (end - 1) * dayMs, isDate: true } };
}

function daysOf(period: string): Days {
  const { year, quarter, month, week } = form.exec(period)?.groups ?? {};
  if (year === undefined)
    throw invalid(
      'period must be yesterday, last-week, or a year, quarter, month or week, such as 2026, 2026-Q1, 2026-03 or 2026-W09',
    );
  if (week !== undefined) return isoWeek(Number(year), Number(week));
  const months = quarter ? 3 : month ? 1 : 12;
  const endMonth = months * Number(quarter ?? month ?? 1);
  return { first: Date.UTC(Number(year), endMonth - months) / dayMs, end: Date.UTC(Number(year), endMonth) / dayMs };
}

function isoWeek(year: number, week: number): Days {
  const firstMonday = (of: number): number => weekOf(Date.UTC(of, 0, 4) / dayMs).first;
  const weeks = (firstMonday(year + 1) - firstMonday(year)) / 7;
  if (week < 1 || week > weeks) throw invalid(`${year} has the weeks W01 to W${weeks}`);
  return weekOf(firstMonday(year) + 7 * (week - 1));
}

/** Day 0 was a Thursday. */
function weekOf(day: number): Days {
  const first = day - ((day + 3) % 7);
  return { first, end: first + 7 };
}

function invalid(message: string): ServiceError {
  return new ServiceError('invalid', message, { field: 'period' });
}
