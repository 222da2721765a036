// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { mergeWarnings } from './merge-warnings.ts';

const first = 'a1'.repeat(12);
const other = 'b2'.repeat(12);
const preview = { user: { id: first }, holdings: { domains: ['brand.example'] } };

test.each([
  [`the browsers of Ann (user:${first}) are signed out`, 'the browsers of Ann (the first person) are signed out'],
  [`the role of Ann (user:${other}) changes`, 'the role of Ann (the other person) changes'],
  ['the API key CI (2026) (0123456789abcdef) keeps the role admin', 'the API key CI (2026) keeps the role admin'],
])('"%s" is shown without its ID', (warning, shown) => {
  expect(mergeWarnings({ ...preview, warnings: [warning] }, [{ name: 'brand.example' }])).toEqual([shown]);
});

test('an ID that the administrator must copy is kept', () => {
  const warnings = [`the operator manages the domain brand.example; add user:${first} to its creators there`];
  expect(mergeWarnings({ ...preview, warnings }, [{ name: 'brand.example', managed: true }])).toEqual(warnings);
});
