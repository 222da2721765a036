// SPDX-License-Identifier: Apache-2.0
// The periods that the statistics can show. They consist of whole days in the chosen time zone.
import type { Api } from '@shortlink/client';
import { dayMs } from '@shortlink/common/durations.ts';
import { clicksText, locale, t } from '../text/language.ts';
import type { Text } from '../text/language.ts';
import { dateIn, zoneOf } from './time-zone.ts';

export interface Period {
  readonly from: string;
  /** Inclusive. */
  readonly to: string;
  readonly interval: 'hour' | 'day';
  readonly timeZone: string;
}

/** The parameters of the route that select a period. */
export const periodParams = ['days', 'from', 'to', 'tz', 'previous'];

/** The first and last date. */
type Days = readonly [from: string, to: string];

const hourlyMaxDays = 3;
const shownMinDays = 7;
const idleMaxDays = 30;
/** A finished campaign still gets a few late clicks. */
const lateClicksMaxShare = 0.01;
/** The API's limit. */
export const periodMaxDays = 1100;

export function addDays(date: string, days: number): string {
  return new Date(Date.parse(date) + days * dayMs).toISOString().slice(0, 10);
}

/** Weeks start on Monday, as in ISO 8601. */
export function mondayOf(date: string): string {
  return addDays(date, -((new Date(date).getUTCDay() + 6) % 7));
}

/** Returns the ISO week that consists of exactly these days, such as 2030-W09, or an empty string. */
export function weekOf({ from, to }: Pick<Period, 'from' | 'to'>): string {
  if (from !== mondayOf(from) || to !== addDays(from, 6)) return '';
  const year = addDays(from, 3).slice(0, 4);
  const week = 1 + (Date.parse(from) - Date.parse(mondayOf(`${year}-01-04`))) / (7 * dayMs);
  return `${year}-W${String(week).padStart(2, '0')}`;
}

/** Returns undefined if the text is not an ISO week. Some browsers show a text field instead of a picker. */
export function daysOfWeek(text: string): Days | undefined {
  const [name, year, week] = /^(2\d{3})-W(\d\d)$/.exec(text.trim().toUpperCase()) ?? [];
  if (name === undefined) return undefined;
  const from = addDays(mondayOf(`${year}-01-04`), 7 * (Number(week) - 1));
  const to = addDays(from, 6);
  return weekOf({ from, to }) === name ? [from, to] : undefined;
}

const startOfMonths =
  (count: number) =>
  (date: string): string => {
    const month = Number(date.slice(5, 7));
    return `${date.slice(0, 4)}-${String(month - ((month - 1) % count)).padStart(2, '0')}-01`;
  };
const startOf = { month: startOfMonths(1), quarter: startOfMonths(3), year: startOfMonths(12) };
const lastDays =
  (count: number) =>
  (today: string): Days => [addDays(today, 1 - count), today];
/** The unit of the calendar that ends before the current one starts. */
const preceding =
  (firstOf: (date: string) => string) =>
  (today: string): Days => [firstOf(addDays(firstOf(today), -1)), addDays(firstOf(today), -1)];

/** By the value of the route's `days`. */
export const presets: readonly (readonly [key: string, label: Text, daysOf: (today: string) => Days])[] = [
  ['1', 'Today', lastDays(1)],
  ['yesterday', 'Yesterday', preceding(String)],
  ['2', 'Last 2 days', lastDays(2)],
  ['7', 'Last 7 days', lastDays(7)],
  ['week', 'This week', (today) => [mondayOf(today), today]],
  ['last-week', 'Last week', preceding(mondayOf)],
  ['30', 'Last 30 days', lastDays(30)],
  ['month', 'This month', (today) => [startOf.month(today), today]],
  ['last-month', 'Last month', preceding(startOf.month)],
  ['90', 'Last 90 days', lastDays(90)],
  ['quarter', 'This quarter', (today) => [startOf.quarter(today), today]],
  ['last-quarter', 'Last quarter', preceding(startOf.quarter)],
  ['365', 'Last 12 months', lastDays(365)],
  ['year', 'This year', (today) => [startOf.year(today), today]],
  ['last-year', 'Last year', preceding(startOf.year)],
  ['730', 'Last 2 years', lastDays(730)],
  ['all', 'All time', lastDays(periodMaxDays)],
  ['custom', 'Custom range', lastDays(30)],
];

/** Returns the key of the preset that a route selects. */
export function presetOf(params: URLSearchParams): string {
  return presets.find(([key]) => params.has('days', key))?.[0] ?? '30';
}

/** A custom range that is reversed is put in order, and one that is too long keeps its end. */
export function periodOf(params: URLSearchParams, nowMs: number): Period {
  const timeZone = zoneOf(params);
  const preset = presetOf(params);
  const days = presets.find(([key]) => key === preset)?.[2](dateIn(timeZone, nowMs)) ?? [];
  const given = (name: string): string | undefined => {
    const text = params.get(name) ?? '';
    return preset === 'custom' && /^\d{4}-\d\d-\d\d$/.test(text) && Date.parse(text) >= 0 ? text : undefined;
  };
  const [first = '', to = ''] = [given('from') ?? days[0], given('to') ?? days[1]].toSorted();
  const earliest = addDays(to, 1 - periodMaxDays);
  const from = first < earliest ? earliest : first;
  return { from, to, interval: addDays(to, -hourlyMaxDays) < from ? 'hour' : 'day', timeZone };
}

export type PreviousBy = 'week' | 'month' | 'quarter' | 'year';

/** Whether the same dates one year earlier do not overlap the period. */
export function fitsInYear({ from, to }: Period): boolean {
  return `${Number(to.slice(0, 4)) - 1}${to.slice(4)}` < from;
}

/**
 * Weeks are compared by weekday, and longer units by date. The route's `previous` selects the year before, or names the
 * unit from which a custom range was fixed.
 */
export function previousByOf(params: URLSearchParams, period: Period): PreviousBy | undefined {
  if (params.has('previous', 'year') && fitsInYear(period)) return 'year';
  const { from, to } = period;
  const preset = presetOf(params);
  const named = preset === 'custom' ? params.get('previous') : preset.replace('last-', '');
  if (named === 'week' && from === mondayOf(to)) return named;
  return (['month', 'quarter', 'year'] as const).find((unit) => unit === named && from === startOf[unit](to));
}

export function isYearEarlier({ period, previous }: Pick<Api.ClickStats, 'period' | 'previous'>): boolean {
  if (previous === undefined) return false;
  return [365, 366].includes(Math.round((Date.parse(period.from) - Date.parse(previous.from)) / dayMs));
}

/** Returns the parameters that show another viewer the same period: its present dates if `isFixed`, or its preset. */
export function portablePeriod(params: URLSearchParams, nowMs: number, isFixed: boolean): Record<string, string> {
  const period = periodOf(params, nowMs);
  const { from, to, timeZone: tz } = period;
  const previous = previousByOf(params, period);
  if (isFixed) return { days: 'custom', from, to, tz, ...(previous && { previous }) };
  return { days: presetOf(params), tz, ...(previous === 'year' && { previous }) };
}

/**
 * For All time, drops the days before the first click of any of `all`, and a long idle time after their last. It keeps
 * at least a week.
 */
export function withoutIdleDays(
  params: URLSearchParams,
  stats: Api.ClickStats,
  all: readonly Api.ClickStats[] = [stats],
): Api.ClickStats {
  if (presetOf(params) !== 'all') return stats;
  const hasClicks = stats.series.map((_, i) => all.some(({ series }) => series[i]?.clicks));
  const first = hasClicks.findIndex((has, i) => has || i >= hasClicks.length - shownMinDays);
  const afterLast = Math.max(hasClicks.lastIndexOf(true) + 1, first + shownMinDays);
  const end = hasClicks.length - afterLast > idleMaxDays ? afterLast : hasClicks.length;
  const from = stats.series[first]?.start ?? stats.period.from;
  const to = stats.series[end]?.start ?? stats.period.to;
  return { ...stats, series: stats.series.slice(first, end), period: { ...stats.period, from, to } };
}

interface Totals extends Pick<Api.SharedStats, 'total' | 'importedClicks' | 'caveats' | 'hidesTotals'> {
  readonly period: { readonly clicks: number };
}

/** Whether the period misses nearly all clicks. Imported totals have no date, so no other period would show them. */
export function missesClicks({ total, importedClicks = 0, period, caveats = [], hidesTotals }: Totals): boolean {
  const dated = total - importedClicks;
  if (period.clicks === 0) return dated > 0 || hidesTotals === true;
  return !caveats.includes('totalsUnfiltered') && period.clicks < dated * lateClicksMaxShare;
}

/** Describes the clicks that All time may lack. Their number is known only for one total that has the same filters. */
export function beyondAllTime(params: URLSearchParams, all: readonly Totals[]): readonly string[] {
  const lacking = all.find(({ total, period, hidesTotals }) => hidesTotals === true || total > period.clicks);
  if (presetOf(params) !== 'all' || lacking === undefined) return [];
  const { total, period, caveats = [] } = lacking;
  const isKnown = all.length === 1 && !caveats.includes('totalsUnfiltered');
  const clicks = isKnown ? clicksText(total - period.clicks) : t('any clicks');
  if (caveats.includes('retention')) return [t('{clicks} imported without a date or no longer kept', { clicks })];
  return [t('{clicks} imported without a date or older than {days} days', { clicks, days: periodMaxDays })];
}

/** Formats the days of a period of the API, whose end is exclusive, and the time if it ends within a day. */
export function spanText({ from, to }: Record<'from' | 'to', string>, timeZone = 'UTC'): string {
  const toMs = Date.parse(to);
  const days = new Intl.DateTimeFormat(locale(), { dateStyle: 'medium', timeZone }).formatRange(
    Date.parse(from),
    toMs - 1,
  );
  if (dateIn(timeZone, toMs) !== dateIn(timeZone, toMs - 1)) return days;
  const time = new Intl.DateTimeFormat(locale(), { timeZone, timeStyle: 'short', hourCycle: 'h23' }).format(toMs);
  return t('{dates}, until {time}', { dates: days, time });
}

/** Returns the whole UTC days that overlap a period of the API. */
export function utcDaysOf({ from, to }: Record<'from' | 'to', string>): Record<'from' | 'to', string> {
  return { from: dateIn('UTC', Date.parse(from)), to: addDays(dateIn('UTC', Date.parse(to) - 1), 1) };
}
