// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { chosenIn, filters, hrefWith } from './filters.ts';

const at = (query: string) => ({ path: '/overview', params: new URLSearchParams(query) });

test('selecting and removing a link keeps the other filters, and another selection of links replaces it', () => {
  expect(hrefWith(at('days=7&tag=a&utmSource=b&os=ios'), { link: 'c' })).toBe(
    '#/overview?days=7&tag=a&utmSource=b&os=ios&link=c',
  );
  expect(hrefWith(at('tag=a&domain=b&link=c'), { link: '' })).toBe('#/overview?tag=a&domain=b');
  expect(hrefWith(at('link=c&os=ios'), { tag: 'a&b', os: '' })).toBe('#/overview?tag=a%26b');
});

test("filters that a screen lacks, or that conflict with the route's link, are ignored", () => {
  const { params } = at('link=c&tag=a&os=ios&country=');
  expect(chosenIn(params, ['link', 'tag', 'country'])).toEqual({ link: 'c' });
  expect(chosenIn(params, ['tag', 'os'])).toEqual({ tag: 'a', os: 'ios' });
});

test('a malformed country in the route is shown as text', () => {
  expect(['de', 'unknown', 'Germany!'].map(filters.country.labelOf)).toEqual(['Germany', 'Unknown', 'Germany!']);
});
