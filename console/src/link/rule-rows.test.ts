// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { rowsOf, rulesText, sharesOf } from './rule-rows.ts';

test('each share applies to the visitors that the earlier rules leave, and rules with conditions are left out', () => {
  const url = 'https://example.com/';
  const rules = [
    { percent: 50, url },
    { percent: 10, languages: ['de'], url },
    { percent: 50, url },
  ];
  expect(sharesOf(rowsOf(rulesText(rules)))).toEqual([
    { name: 'Rule 1', percent: 50 },
    { name: 'Rule 3', percent: 25 },
    { name: 'Destination', percent: 25 },
  ]);
});
