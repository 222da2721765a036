// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { firstVariantOf, percentsOfShares, sharesOfRules, splitWarning } from './ab-tests.ts';

const rulesOf = (percents: readonly number[]) => percents.map((percent) => ({ percent }));

test('every split into three variants reads back as it was entered', () => {
  const wrong = [];
  for (let b = 1; b < 100; b++)
    for (let c = 1; b + c <= 100; c++)
      if (sharesOfRules(rulesOf(percentsOfShares([b, c]))).join() !== `${b},${c}`) wrong.push([b, c]);
  expect(wrong).toEqual([]);
  expect(percentsOfShares([25, 25, 25])).toEqual([25, 33, 50]);
});

test('rounded shares never exceed 100', () => {
  expect(sharesOfRules(rulesOf([50, 50, 50, 100, 50]))).toEqual([50, 25, 13, 12, 0]);
});

test('warns only about percents that look like shares of all visits', () => {
  expect(splitWarning(rulesOf([70, 30]))).toMatch(/receive 70%, 9% and the link's URL 21%.* to 70, 100$/);
  for (const percents of [
    [50, 50],
    [33, 33],
    [33, 33, 33],
  ])
    expect(splitWarning(rulesOf(percents))).toBeDefined();
  for (const percents of [[50], [100], [33, 50], [70, 100]]) expect(splitWarning(rulesOf(percents))).toBeUndefined();
  expect(splitWarning([{ percent: 50, devices: ['ios'] }, { percent: 50 }])).toBeUndefined();
});

test('the variants start after the last rule that has a condition', () => {
  expect(firstVariantOf(rulesOf([30, 50]))).toBe(0);
  expect(firstVariantOf([{ percent: 10 }, { percent: 20, countries: ['DE'] }, { percent: 50 }])).toBe(2);
});
