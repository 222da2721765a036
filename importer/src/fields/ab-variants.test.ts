// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';

const url = 'https://example.com/a';
const b = 'https://example.com/b';
const c = 'https://example.com/c';
const testVariants = [
  { url, percentage: 30 },
  { url: b, percentage: 70 },
];
const json = (fields: object): string => JSON.stringify([{ key: 'x', url, ...fields }]);

test.each([
  [{ testVariants, testStartedAt: '2020-01-01T00:00:00Z' }, [{ percent: 70, url: b }]],
  [
    { testVariants, ios: c },
    [
      { devices: ['ios'], url: c },
      { percent: 70, url: b },
    ],
  ],
  [
    { testVariants, url: c },
    [
      { percent: 30, url },
      { percent: 100, url: b },
    ],
  ],
  [
    { ab_variants: [b, c].map((one) => ({ url: one, weight: 25 })) },
    [
      { percent: 25, url: b },
      { percent: 33, url: c },
    ],
  ],
  [{ splitURL: b, splitPercent: '20 %' }, [{ percent: 20, url: b }]],
])('imports the running test %j', async (fields, rules) => {
  expect(await read(json(fields))).toMatchObject([{ rules }]);
});

test.each([
  { testVariants, testCompletedAt: '2020-01-01T00:00:00Z' },
  { testVariants: null, testCompletedAt: null },
  { testVariants: [] },
  { splitURL: null, splitPercent: 50 },
])('imports a plain link for %j', async (fields) => {
  expect(await read(json(fields))).toEqual([{ code: 'x', url }]);
});

test('warns that a scheduled end is not imported', async () => {
  expect((await readRows(json({ testVariants, testCompletedAt: '2999-01-01T00:00:00Z' }))).rows).toMatchObject([
    { link: { rules: [{ percent: 70 }] }, warnings: ['the A/B test does not end automatically on 2999-01-01'] },
  ]);
});

test.each([
  { testVariants: [...testVariants, ...testVariants] },
  { testVariants: [{ url: b }] },
  { testVariants: [{ percentage: 5 }] },
  { testVariants: 'two' },
  { splitURL: b, splitPercent: -1 },
  { splitURL: b, splitPercent: 0.2 },
])('rejects %j, unless the test is ignored', async (fields) => {
  expect((await readRows(json(fields))).rows).toMatchObject([
    { message: expect.stringContaining('A/B test') as string },
  ]);
  expect(await read(json(fields), { columns: { variants: '', splitUrl: '' } })).toEqual([{ code: 'x', url }]);
});

test('warns if it has to assume a share', async () => {
  expect((await readRows(json({ splitURL: b }))).rows).toMatchObject([
    { link: { rules: [{ percent: 50 }] }, warnings: [expect.stringContaining('no percentage')] },
  ]);
});
