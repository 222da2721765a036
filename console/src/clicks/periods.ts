// SPDX-License-Identifier: Apache-2.0
// The periods that the statistics can show, and the labels of their values.

export interface PeriodQuery {
  readonly from: string;
  readonly interval: 'hour' | 'day';
}

export const periods = {
  '2': 'Since yesterday',
  '7': 'Last 7 days',
  '30': 'Last 30 days',
  '90': 'Last 90 days',
  '365': 'Last 12 months',
  '730': 'Last 2 years',
};
export const defaultPeriod = '30';

const dayMs = 86_400_000;
const hourlyMaxDays = 7;

export function periodQuery(days: number, nowMs: number): PeriodQuery {
  const from = new Date(nowMs - (days - 1) * dayMs).toISOString().slice(0, 10);
  return { from, interval: days <= hourlyMaxDays ? 'hour' : 'day' };
}

const pointFormats = {
  day: new Intl.DateTimeFormat('en', { timeZone: 'UTC', dateStyle: 'medium' }),
  hour: new Intl.DateTimeFormat('en', {
    timeZone: 'UTC',
    month: 'short',
    day: 'numeric',
    hour: '2-digit',
    minute: '2-digit',
    hourCycle: 'h23',
  }),
};

export function pointLabel(start: string, interval: PeriodQuery['interval']): string {
  return pointFormats[interval].format(new Date(start));
}

/** Returns the top of an axis: a round, even number that is at least `value`. */
export function axisMax(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
  return (
    [1, 1.2, 1.6, 2, 3, 4, 6, 8, 10].map((step) => step * unit).find((top) => top >= value && top % 2 === 0) ?? value
  );
}
