// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { sharedRoute } from './shared-url.ts';

const url = 'https://news.example/a?b=1&c=%2B#top';

test.each([
  [
    { url, text: 'See https://other.example/', title: 'Thé & 100%' },
    { url, title: 'Thé & 100%' },
  ],
  [{ text: url, title: '' }, { url }],
  [{ text: `"As https://other.example/ says"\n${url}` }, { url: `https://other.example/ ${url}` }],
  [{ text: `Read ${url} in our app: https://app.example/get` }, { url: `${url} https://app.example/get` }],
  [{ text: `【${url}】` }, { url }],
  [{ text: 'A fine article', title: url }, { url }],
  [{ text: `Read this (${url}).` }, { url }],
  [{ text: `見て：${url}。どう？` }, { url }],
  [{ title: url }, { url }],
  [{ text: 'See https://wiki.example/Go_(game).' }, { url: 'https://wiki.example/Go_(game)' }],
  [{ text: 'https://wiki.example/Yahoo!' }, { url: 'https://wiki.example/Yahoo!' }],
  [{ text: 'example.com/menu' }, { url: 'example.com/menu' }],
  [
    { text: url, title: '😀'.repeat(200) },
    { url, title: '😀'.repeat(128) },
  ],
])('sharing %j fills in %j', (shared, expected) => {
  const route = sharedRoute(new URLSearchParams(shared));
  expect(route).toBe(`#/?${new URLSearchParams(expected)}`);
});

test('other parameters share nothing', () => {
  expect(sharedRoute(new URLSearchParams('utm_source=mail&text='))).toBeUndefined();
});
