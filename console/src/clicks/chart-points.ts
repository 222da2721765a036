// SPDX-License-Identifier: Apache-2.0
// Turns the series of the API into the points and labels of a chart.
import type { Api } from '@shortlink/client';
import { locale } from '../text/language.ts';
import { mondayOf } from './periods.ts';
import { dateIn } from './time-zone.ts';

type Unit = 'hour' | 'day' | 'week';

export interface Point {
  /** The starts of the first and last interval of the series that the point sums. */
  readonly firstMs: number;
  readonly lastMs: number;
  readonly clicks: number;
}

export interface ChartPoints {
  readonly unit: Unit;
  readonly points: readonly Point[];
  /** The same intervals of the previous period. It may be shorter. */
  readonly previous: readonly Point[];
}

type Series = readonly Api.ClickPoint[];

const dailyMaxDays = 120;
const launchPeakShare = 0.1;
const launchTotalShare = 0.05;

/** Drops intervals that have not begun, and groups a long period into calendar weeks. */
export function chartPoints(
  { series, period, previous }: Pick<Api.ClickStats, 'series' | 'period' | 'previous'>,
  nowMs: number,
): ChartPoints {
  const past = begun(series, nowMs);
  const unit = period.interval === 'day' && past.length > dailyMaxDays ? 'week' : period.interval;
  const keys = past.map(({ start }, i) =>
    unit === 'week' ? mondayOf(dateIn(period.timeZone ?? 'UTC', Date.parse(start))) : i,
  );
  const firsts = keys.flatMap((key, i) => (key === keys[i - 1] ? [] : i));
  const pointsOf = (all: readonly Api.ClickPoint[]): readonly Point[] =>
    firsts.flatMap((first, i) => pointOf(all.slice(first, firsts[i + 1] ?? past.length)) ?? []);
  return { unit, points: pointsOf(past), previous: pointsOf(previous?.series ?? []) };
}

/**
 * Estimates the index of the interval in which a campaign was launched, or -1 without clicks. Proof scans precede it: they
 * are few compared with both the busiest interval and the total. A link with steady clicks starts at its first one.
 */
export function launchIndex(series: Series): number {
  const peak = Math.max(0, ...series.map(({ clicks }) => clicks));
  const total = clicksIn(series);
  let reached = 0;
  return series.findIndex(({ clicks }) => {
    reached += clicks;
    return clicks > 0 && (clicks >= peak * launchPeakShare || reached >= total * launchTotalShare);
  });
}

/** Takes series that start at their launches, and ends all of them after the latest click of any. */
export function alignedSeries(all: readonly Series[], nowMs: number): readonly Series[] {
  const started = all.map((series) => begun(series, nowMs));
  const length = Math.max(1, ...started.map((series) => series.findLastIndex(hasClicks) + 1));
  return started.map((series) => series.slice(0, length));
}

/** Returns the number of intervals that every series has had since its launch, and the clicks of each in them. */
export function commonSpan(
  all: readonly Series[],
  nowMs: number,
): { readonly length: number; readonly clicks: readonly number[] } {
  const aligned = alignedSeries(all, nowMs);
  const length = Math.min(...aligned.map((series) => series.length));
  return { length, clicks: aligned.map((series) => clicksIn(series.slice(0, length))) };
}

/** Like `chartPoints`, for series that start together. Their weeks count from the launch. */
export function alignedPoints(all: readonly Series[], interval: 'hour' | 'day', nowMs: number): readonly ChartPoints[] {
  const aligned = alignedSeries(all, nowMs);
  const unit = aligned.some(({ length }) => length > dailyMaxDays) ? 'week' : interval;
  const size = unit === 'week' ? 7 : 1;
  return aligned.map((series) => {
    const groups = Map.groupBy(series, (_, i) => Math.floor(i / size));
    return { unit, points: [...groups.values()].flatMap((group) => pointOf(group) ?? []), previous: [] };
  });
}

function clicksIn(series: Series): number {
  return series.reduce((sum, { clicks }) => sum + clicks, 0);
}

function hasClicks({ clicks }: Api.ClickPoint): boolean {
  return clicks > 0;
}

function begun(series: Series, nowMs: number): Series {
  // The viewer's clock may be behind the cluster's.
  const end = series.findLastIndex((point) => hasClicks(point) || Date.parse(point.start) <= nowMs) + 1;
  return series.slice(0, Math.max(1, end));
}

function pointOf(group: Series): Point | undefined {
  const first = group[0];
  const last = group.at(-1);
  const clicks = clicksIn(group);
  return first && last && { firstMs: Date.parse(first.start), lastMs: Date.parse(last.start), clicks };
}

const day = { month: 'short', day: 'numeric' } as const;
const labelOptions = {
  hour: { ...day, hour: '2-digit', minute: '2-digit', hourCycle: 'h23' },
  day,
  week: { ...day, year: 'numeric' },
} as const;

export function labelFormat(unit: Unit, timeZone = 'UTC', hasYear = false): Intl.DateTimeFormat {
  return new Intl.DateTimeFormat(locale(), { ...labelOptions[unit], ...(hasYear && { year: 'numeric' }), timeZone });
}

/** Returns the top of an axis: a round multiple of four that is at least `value`. */
export function axisMax(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
  const tops = [1, 1.2, 1.6, 2, 2.4, 3.2, 4, 6, 8, 10, 12].map((step) => Math.round(step * unit));
  return tops.find((top) => top >= value && top % 4 === 0) ?? value;
}
