// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { expect, test } from 'vitest';
import { axisMax, chartPoints } from './chart-points.ts';

const dayMs = 86_400_000;
const days = (counts: readonly number[]) => ({
  period: { interval: 'day' } as Api.ClickPeriod,
  series: counts.map((clicks, i) => ({ start: new Date(i * dayMs).toISOString(), clicks })),
});

test('the chart omits data points in the future', () => {
  expect(chartPoints(days([1, 0, 0, 0]), dayMs).points).toHaveLength(2);
});

test('a long period is grouped into calendar weeks, and the previous period into the same days', () => {
  const ones = days(Array.from({ length: 143 }, () => 1));
  const previous = { from: '', to: '', clicks: 20, series: days(Array.from({ length: 10 }, () => 2)).series };
  const chart = chartPoints({ ...ones, previous }, 200 * dayMs);
  // The first day of 1970 is a Thursday.
  expect([chart.unit, chart.points.map(({ clicks }) => clicks).join('')]).toEqual(['week', `4${'7'.repeat(19)}6`]);
  expect(chart.previous.map(({ clicks }) => clicks)).toEqual([8, 12]);
});

test('the axis maximum is rounded up to a multiple of four', () => {
  expect([0, 5, 9, 13, 99, 2401].map(axisMax)).toEqual([4, 8, 12, 16, 100, 3200]);
});
