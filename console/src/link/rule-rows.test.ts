// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { destinationsOf, hasUntaggedDestination, withoutOwnCampaign } from './campaign.ts';
import { blankRow, parseRules, partsOf, rowsText, rulesText, splitEvenly } from './rule-rows.ts';
import { variantsOf } from './variants.ts';

const url = 'https://example.com/';
const half = { percent: 50, url };

test('shows the last rules with only a percent as variants, and stores them unchanged unless a share is edited', () => {
  const rules = [half, { languages: ['de'], url }, half, { percent: 51, url }];
  expect(partsOf(rulesText(rules)).variants.map(({ share }) => share)).toEqual(['50', '26']);
  expect(parseRules(rulesText(rules))).toMatchObject(rules);
});

test('an even split of any size reads back with shares that total 100 and differ by at most 1', () => {
  for (let length = 1; length <= 20; length++) {
    const rules = parseRules(rowsText(splitEvenly(Array.from({ length }, () => ({ ...blankRow, url })))));
    const shares = variantsOf({ url, rules }).map(({ share }) => share);
    expect(shares.reduce((sum, share) => sum + share)).toBe(100);
    expect(Math.max(...shares) - Math.min(...shares)).toBeLessThanOrEqual(1);
  }
});

test.each([
  [{ share: '60' }, 'the shares total 110%'],
  [{ share: '' }, 'the share of Variant C'],
  [{ url: ' ' }, 'the URL of Variant C'],
])('rejects a variant with %j', (fields, message) => {
  const row = { ...blankRow, url, share: '50' };
  expect(() => parseRules(rowsText([row, { ...row, ...fields }]))).toThrow(message);
});

test('tags each variant with its letter, and other destinations with none', () => {
  const rules = [{ languages: ['de'], url }, half, half];
  const link = destinationsOf({
    url,
    utm: '?utm_content=ad-variant-a',
    expiredUrl: url,
    urlTemplate: '',
    rules: rulesText(rules),
  });
  const urls = [link.url, link.expiredUrl, ...(link.rules ?? []).map((rule) => rule.url)];
  expect(urls.map((one) => one?.split('=')[1])).toEqual(['ad-variant-a', 'ad', 'ad', 'ad-variant-b', 'ad-variant-c']);
  expect(withoutOwnCampaign(link)).toMatchObject({ url, rules });
  expect(hasUntaggedDestination(link)).toBe(false);
});
