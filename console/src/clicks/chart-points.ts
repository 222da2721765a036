// SPDX-License-Identifier: Apache-2.0
// Turns the series of the API into the points and labels of a chart.
import type { Api } from '@shortlink/client';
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

const dailyMaxDays = 120;

/** Drops intervals that have not begun, and groups a long period into calendar weeks. */
export function chartPoints(
  { series, period, previous }: Pick<Api.ClickStats, 'series' | 'period' | 'previous'>,
  nowMs: number,
): ChartPoints {
  // The viewer's clock may be behind the cluster's.
  const end = series.findLastIndex(({ start, clicks }) => clicks > 0 || Date.parse(start) <= nowMs) + 1;
  const past = series.slice(0, Math.max(1, end));
  const unit = period.interval === 'day' && past.length > dailyMaxDays ? 'week' : period.interval;
  const keys = past.map(({ start }, i) =>
    unit === 'week' ? mondayOf(dateIn(period.timeZone ?? 'UTC', Date.parse(start))) : i,
  );
  const firsts = keys.flatMap((key, i) => (key === keys[i - 1] ? [] : i));
  const pointsOf = (all: readonly Api.ClickPoint[]): readonly Point[] =>
    firsts.flatMap((first, i) => {
      const group = all.slice(first, firsts[i + 1] ?? past.length);
      const [firstMs = 0, lastMs = 0] = [group[0], group.at(-1)].map((one) => Date.parse(one?.start ?? ''));
      return group.length === 0 ? [] : { firstMs, lastMs, clicks: group.reduce((sum, { clicks }) => sum + clicks, 0) };
    });
  return { unit, points: pointsOf(past), previous: pointsOf(previous?.series ?? []) };
}

const day = { month: 'short', day: 'numeric' } as const;
const labelOptions = {
  hour: { ...day, hour: '2-digit', minute: '2-digit', hourCycle: 'h23' },
  day,
  week: { ...day, year: 'numeric' },
} as const;

export function labelFormat(unit: Unit, timeZone = 'UTC'): Intl.DateTimeFormat {
  return new Intl.DateTimeFormat('en', { ...labelOptions[unit], timeZone });
}

/** Returns the top of an axis: a round multiple of four that is at least `value`. */
export function axisMax(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
  const tops = [1, 1.2, 1.6, 2, 2.4, 3.2, 4, 6, 8, 10, 12].map((step) => Math.round(step * unit));
  return tops.find((top) => top >= value && top % 4 === 0) ?? value;
}
