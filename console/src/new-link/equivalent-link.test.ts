// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { isEquivalent } from './equivalent-link.ts';

const url = 'https://example.com/';

test.each([
  { forwardQuery: true },
  { redirectStatus: 301 },
  { expiresAt: '2080-01-01T00:00:00.000Z' },
  { rules: [{ percent: 5, url }] },
])('both links must have %j', (option) => {
  expect(isEquivalent({ url, title: 'Old', ...option }, { url, ...option })).toBe(true);
  expect(isEquivalent({ url, ...option }, { url })).toBe(false);
  expect(isEquivalent({ url }, { url, ...option })).toBe(false);
});

test('a link with a password or a visit limit is equivalent to no other', () => {
  expect(isEquivalent({ url, hasPassword: true }, { url })).toBe(false);
  expect(isEquivalent({ url }, { url, password: 'secret' })).toBe(false);
  expect(isEquivalent({ url, maxVisits: 1 }, { url, maxVisits: 1 })).toBe(false);
});
