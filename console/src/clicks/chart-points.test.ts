// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { expect, test } from 'vitest';
import { alignedPoints, axisMax, chartPoints, commonSpan, launchIndex } from './chart-points.ts';
import { launchOf } from './launch.ts';

const dayMs = 86_400_000;
const days = (counts: readonly number[]) => ({
  period: { interval: 'day', from: new Date(0).toISOString() } as Api.ClickPeriod,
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

function aligned(...all: readonly (readonly number[])[]) {
  const series = all.map((counts) => launchOf(days(counts), null).stats.series);
  return alignedPoints(series, 'day', Infinity).map(({ points }) => points.map(({ clicks }) => clicks));
}

test('aligned series start at their launches, and one that is still running is shorter', () => {
  expect(aligned([0, 5, 0, 2, 0, 0], [0, 0, 0, 0, 7, 1], [0, 0, 0, 0, 0, 0])).toEqual([
    [5, 0, 2],
    [7, 1],
    [0, 0, 0],
  ]);
});

test('long aligned series have whole weeks from the launch', () => {
  expect(aligned([0, 0, ...Array<number>(140).fill(1)])).toEqual([Array<number>(20).fill(7)]);
});

const repeated = (length: number, clicks: number) => Array<number>(length).fill(clicks);

test.each([
  ['one proof scan 20 days early', [1, ...repeated(19, 0), 400, 300, 200], 20],
  ['several rounds of proofs, and a small campaign', [2, 0, 1, 0, 45, 30], 4],
  ['proofs before a campaign with a long tail', [3, 0, 0, 400, 200, ...repeated(300, 1)], 3],
  ['a launch in the evening', [0, 60, 400, 200], 1],
  ['steady clicks for years', [0, ...repeated(1000, 10)], 1],
  ['rare clicks', [0, 1, ...repeated(30, 0), 2, 0, 1], 1],
  ['a late spike, which does not hide the weeks before it', [...repeated(50, 20), 400], 3],
  ['no clicks', [0, 0], -1],
])('the launch is found with %s', (_, counts, index) => {
  expect(launchIndex(days(counts).series)).toBe(index);
});

test('a running campaign is compared over the days that it has had, without proof scans or future days', () => {
  const finished = [1, 0, 50, 40, 30, 20, 0, 0, 0, 0];
  const running = [0, 0, 0, 0, 1, 0, 60, 45, 0, 0];
  const all = [finished, running, repeated(10, 0)].map((counts) => launchOf(days(counts), null).stats.series);
  expect(commonSpan(all, 7 * dayMs)).toEqual({ length: 2, clicks: [90, 105, 0] });
});

test.each([
  [null, '1970-01-04', true, 2],
  ['1970-01-02', '1970-01-02', false, 4],
  ['1970-01-06', '1970-01-04', true, 2],
  ['1969-12-31', '1970-01-04', true, 2],
  ['soon', '1970-01-04', true, 2],
])('with the correction %s, the launch is on %s', (correction, date, isEstimate, length) => {
  const launch = launchOf(days([1, 0, 2, 400, 90]), correction);
  expect(launch).toMatchObject({ date, isEstimate, stats: { series: { length } } });
});
