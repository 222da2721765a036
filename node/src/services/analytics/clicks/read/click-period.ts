// SPDX-License-Identifier: Apache-2.0
// Determines the period of a statistics query. A period consists of whole days in the caller's time zone.
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Days } from '../../click-storage/click-series.ts';
import { quarterMs } from '../../click-storage/combinations.ts';
import { LocalDays } from './local-days.ts';

export type Interval = 'hour' | 'day';

/** A calendar date, given as its midnight in UTC, or an instant, which must be a boundary of a local day. */
export interface DayOrTime {
  readonly ms: number;
  readonly isDate: boolean;
}

export interface PeriodQuery {
  readonly from?: DayOrTime | undefined;
  /** Inclusive. */
  readonly to?: DayOrTime | undefined;
  readonly interval: Interval;
  /** Defaults to UTC. */
  readonly timeZone?: string | undefined;
  /** How much earlier the previous period is. Defaults to the calendar unit that the period is, or else to its days. */
  readonly previousBy?: 'days' | 'week' | 'month' | 'quarter' | 'year' | undefined;
}

/** `toMs` is exclusive. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Intervals extends Span {
  /** The start of each hour or day. */
  readonly starts: readonly number[];
}

export interface Period extends Intervals {
  readonly interval: Interval;
  readonly timeZone: string;
  /** If the period has not ended, this span ends at the day and hour that the period has reached. */
  readonly previous: Intervals;
}

const periodDays = { hour: { usual: 2, max: 92 }, day: { usual: 30, max: 1100 } } as const;
const monthsIn = { month: 1, quarter: 3, year: 12 } as const;
const utcDays = new LocalDays('UTC');

/** @throws ServiceError invalid */
export function periodOf(query: PeriodQuery, nowMs: number): Period {
  const { from, to, interval, timeZone = 'UTC' } = query;
  const local = new LocalDays(timeZone);
  const { usual, max } = periodDays[interval];
  const end = utcDays.dayOf(lastDayOf(query, nowMs).ms) + 1;
  const first = from === undefined ? Math.max(0, end - usual) : firstDayOf(from, local);
  const days = end - first;
  if (days < 1)
    throw new ServiceError('invalid', `from must not be after ${to === undefined ? 'today' : 'to'}`, { field: 'from' });
  if (days > max) {
    const message = `the period has ${days} days, but the maximum by ${interval} is ${max}; request it in parts`;
    throw new ServiceError('invalid', message, { field: 'from' });
  }
  const intervals = (span: Days, untilMs = Infinity): Intervals => {
    const fromMs = local.startOf(span.first);
    const toMs = Math.max(fromMs, Math.min(local.startOf(span.end), untilMs));
    const starts =
      interval === 'day'
        ? Array.from({ length: span.end - span.first }, (_, i) => local.startOf(span.first + i))
        : Array.from({ length: Math.ceil((toMs - fromMs) / hourMs) }, (_, i) => fromMs + i * hourMs);
    return { fromMs, toMs, starts: starts.filter((ms) => ms < toMs) };
  };
  const { previousBy = unitOf({ first, end }) } = query;
  const previous = previousDays({ first, end }, previousBy);
  const today = local.dayOf(nowMs);
  const begunHours = Math.floor((nowMs - local.startOf(today)) / hourMs) + 1;
  // Counting days would miss the date after a leap day, or after months of different lengths.
  const isByDate = previousBy === 'quarter' || previousBy === 'year';
  const reachedDay = isByDate ? monthsBefore(today, monthsIn[previousBy]) : previous.first + today - first;
  const reachedMs = today < end ? local.startOf(reachedDay) + begunHours * hourMs : Infinity;
  return { ...intervals({ first, end }), interval, timeZone, previous: intervals(previous, reachedMs) };
}

/** @throws ServiceError invalid if the time is within a day */
function firstDayOf({ ms, isDate }: DayOrTime, local: LocalDays): number {
  if (isDate) return utcDays.dayOf(ms);
  if (local.startOf(local.dayOf(ms)) !== ms) throw withinDay('from');
  return local.dayOf(ms);
}

/**
 * Returns the date of a period's last day. A time must be the end of a day, or so recent that no later quarter hour has
 * clicks yet.
 * @throws ServiceError invalid
 */
export function lastDayOf({ to, timeZone = 'UTC' }: Pick<PeriodQuery, 'to' | 'timeZone'>, nowMs: number): DayOrTime {
  if (to?.isDate === true) return to;
  const local = new LocalDays(timeZone);
  const ms = to?.ms ?? nowMs;
  // Both 23:59:59 and the following midnight end a day.
  const nextDay = local.dayOf(ms + 1000);
  const endsDay = to !== undefined && ms <= local.startOf(nextDay);
  if (!endsDay && ms < nowMs - quarterMs) throw withinDay('to');
  return { ms: (endsDay ? nextDay - 1 : local.dayOf(ms)) * dayMs, isDate: true };
}

function withinDay(field: 'from' | 'to'): ServiceError {
  const message = `${field} must be a date, such as 2030-01-31, or a midnight in timeZone, because a period consists of whole days`;
  return new ServiceError('invalid', message, { field });
}

/** Returns the calendar unit that consists of exactly these days, or else `days`. */
function unitOf({ first, end }: Days): NonNullable<PeriodQuery['previousBy']> {
  const start = new Date(first * dayMs);
  const isUnit = (months: number): boolean =>
    start.getUTCDate() === 1 && start.getUTCMonth() % months === 0 && monthsBefore(first, -months) === end;
  return (['month', 'quarter', 'year'] as const).find((unit) => isUnit(monthsIn[unit])) ?? 'days';
}

/** @throws ServiceError invalid if they would overlap the period */
function previousDays({ first, end }: Days, by: NonNullable<PeriodQuery['previousBy']>): Days {
  const earlier = (day: number): number => {
    if (by === 'days') return day - (end - first);
    return by === 'week' ? day - 7 : monthsBefore(day, monthsIn[by]);
  };
  if (earlier(end) <= first) return { first: earlier(first), end: earlier(end) };
  throw new ServiceError('invalid', `previousBy=${by} needs a period of at most one ${by}`, { field: 'previousBy' });
}

/** A date that the earlier month lacks becomes the exclusive end of that month. */
function monthsBefore(day: number, months: number): number {
  const date = new Date(day * dayMs);
  const year = date.getUTCFullYear();
  const month = date.getUTCMonth() - months;
  return Math.min(Date.UTC(year, month, date.getUTCDate()), Date.UTC(year, month + 1, 1)) / dayMs;
}

/** Returns the number of the quarter hour that starts at a boundary. Every time zone in use has whole quarter hours. */
export function quarterOf(boundaryMs: number): number {
  return Math.round(boundaryMs / quarterMs);
}
