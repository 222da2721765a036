// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { shortageOf } from './disk-shortage.ts';
import { indexBudget } from './index-budget.ts';

const gib = 2 ** 30;
const automatic = { data: { minFreeBytes: 0 }, streams: { minFreeBytes: 0 } };

function budgetOf(size: number, free: number, database: number, log = 0) {
  const files = { databaseBytes: database * gib, logBytes: log * gib };
  const { maxBytes, ...rest } = indexBudget(
    'search',
    files,
    { sizeBytes: size * gib, freeBytes: free * gib },
    automatic,
  );
  return { max: maxBytes / gib, ...rest };
}

test('an index may use its share of the volume, less what other data has taken', () => {
  expect(budgetOf(20, 19, 0)).toEqual({ max: 10, mustGiveWay: false, isLogFull: false });
  expect(budgetOf(20, 7, 0).max).toBe(3);
  expect(budgetOf(20, 4, 3)).toMatchObject({ max: 3, mustGiveWay: false });
});

test.each([
  ['the default', automatic],
  ['a larger', { ...automatic, data: { minFreeBytes: 6 * gib } }],
])('with %s reserve, an index gives way before any write is rejected', (_, limits) => {
  const files = { databaseBytes: gib, logBytes: 0 };
  const space = { sizeBytes: 20 * gib, freeBytes: 19 * gib };
  while (!indexBudget('clickIndex', files, space, limits).mustGiveWay) space.freeBytes -= gib / 8;
  expect(shortageOf({ ...space, freeBytes: space.freeBytes - gib / 2 }, limits)).toBeUndefined();
});

test('an index that was rebuilt within its budget does not give way again', () => {
  for (const free of [0, 1, 2.5, 3.5, 5]) {
    const { max } = budgetOf(20, free, 0);
    expect(budgetOf(20, Math.max(0, free - max), max).mustGiveWay).toBe(false);
  }
});

test('a small index keeps working on a large disk that others have almost filled', () => {
  expect(budgetOf(1000, 6, 0.2)).toMatchObject({ max: 5 / 16, mustGiveWay: false });
});

test('a large log causes a commit instead of a rebuild', () => {
  expect(budgetOf(20, 2.5, 3, 1.5)).toEqual({ max: 3, mustGiveWay: false, isLogFull: true });
});

test('the click index may use 1 GiB of a small volume that has the space', () => {
  const space = { sizeBytes: 2 * gib, freeBytes: 2 * gib };
  expect(indexBudget('clickIndex', { databaseBytes: 0, logBytes: 0 }, space, automatic).maxBytes).toBe(gib);
});
