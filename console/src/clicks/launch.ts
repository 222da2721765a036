// SPDX-License-Identifier: Apache-2.0
// The launch of a compared subject. It is estimated from the clicks of all time, unless the user has corrected it.
import type { Api } from '@shortlink/client';
import { launchIndex } from './chart-points.ts';
import { addDays } from './periods.ts';
import { dateIn } from './time-zone.ts';

type DailyStats = Pick<Api.ClickStats, 'series' | 'period'>;

export interface Launch<Stats = Api.ClickStats> {
  /** Undefined for a subject without clicks. */
  readonly date: string | undefined;
  readonly isEstimate: boolean;
  /** The dates that a correction can have. */
  readonly range: Readonly<Record<'min' | 'max', string>>;
  /** Its series starts on the day of the launch. */
  readonly stats: Stats;
}

/** The parameter of the route that has the corrected date. */
export function launchParam(subjectId: string): string {
  return `launch:${subjectId}`;
}

export function launchOf<Stats extends DailyStats>(allTime: Stats, correction: string | null): Launch<Stats> {
  const { series, period } = allTime;
  const min = dateIn(period.timeZone ?? 'UTC', Date.parse(period.from));
  const dates = series.map((_, i) => addDays(min, i));
  const corrected = correction === null ? -1 : dates.indexOf(correction);
  const index = corrected === -1 ? launchIndex(series) : corrected;
  return {
    date: dates[index],
    isEstimate: corrected === -1,
    range: { min, max: dates.at(-1) ?? min },
    stats: { ...allTime, series: series.slice(Math.max(0, index)) },
  };
}
