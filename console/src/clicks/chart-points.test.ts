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

test('a long period is grouped into weeks, and the most recent week is always complete', () => {
  const { unit, points } = chartPoints(days(Array.from({ length: 143 }, () => 1)), 200 * dayMs);
  expect([unit, points.length, points[0]?.clicks, points.at(-1)?.clicks]).toEqual(['week', 21, 3, 7]);
});

test('the axis maximum is rounded up to a multiple of four', () => {
  expect([0, 5, 9, 13, 99, 2401].map(axisMax)).toEqual([4, 8, 12, 16, 100, 3200]);
});
