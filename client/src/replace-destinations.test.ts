// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import type { Link, Methods } from './api.gen.ts';
import { applyEdit, replaceInUrl, replacementOf } from './replace-destinations.ts';

test.each([
  ['a.example', 'b.example', 'http://a.example/x?u=a.example#y', 'http://b.example/x?u=a.example#y'],
  [' A.Example/ ', 'HTTPS://B.example:443\n', 'http://a.example./x/', 'https://b.example/x/'],
  ['a.example', 'b.example/$&', 'https://a.example/{1}?q={path}', 'https://b.example/$&/{1}?q={path}'],
  ['a.example', 'b.example/home.html', 'https://a.example/?x', 'https://b.example/home.html?x'],
  ['a.example/docs/', 'b.example', 'https://a.example/docs', 'https://b.example/'],
  ['a.example/docs', 'b.example/help', 'https://a.example/docs/', 'https://b.example/help/'],
  ['a.example/docs', 'a.example/docs/v1', 'https://a.example/docs/x', 'https://a.example/docs/v1/x'],
  ['a.example', 'https://a.example/en', 'http://a.example/en/x', 'https://a.example/en/x'],
  ['a.example/docs', 'a.example', 'https://a.example/docs/x', 'https://a.example/x'],
  ['bücher.example/ü', 'b.example/a b', 'https://xn--bcher-kva.example/%c3%bc/x', 'https://b.example/a%20b/x'],
  ['a.example:8080', '[2001:db8::1]:81', 'http://a.example:8080/', 'http://[2001:db8::1]:81/'],
])('replacing %j with %j changes %s to %s, also if it is repeated', (from, to, before, after) => {
  const replacement = replacementOf(from, to);
  expect(replaceInUrl(before, replacement)).toBe(after);
  expect(replaceInUrl(after, replacement)).toBe(after);
});

test.each([
  ['example.com', 'https://notexample.com/'],
  ['example.com', 'https://www.example.com/'],
  ['example.com', 'https://example.com.au/'],
  ['example.com', 'https://example.com:8443/'],
  ['example.com', 'https://other.example/?next=https://example.com/'],
  ['example.com', 'mailto:ann@example.com'],
  ['example.com', 'alias-of:example.com'],
  ['http://example.com', 'https://example.com/'],
  ['example.com/docs', 'https://example.com/docs-old'],
  ['example.com/docs', 'https://example.com/Docs'],
])('replacing %s leaves %s unchanged', (from, url) => {
  expect(replaceInUrl(url, replacementOf(from, 'new.example'))).toBe(url);
});

test.each([
  '',
  '/docs',
  '.example',
  'https:/a.example',
  'a b',
  'a.example,b.example',
  'ann@a.example',
  '*.example',
  'a.example/?x',
])('rejects %j', (text) => {
  expect(() => replacementOf('a.example', text)).toThrow(JSON.stringify(text));
});

test('an edit can require that the link is unused, but its undo does not', async () => {
  const updateLink = vi.fn<Methods['updateLink']>().mockResolvedValue({ revision: 2 } as Link);
  const api = { updateLink };
  const [before, after] = [{ url: 'https://a.example/' }, { url: 'https://b.example/' }];
  await applyEdit(api, await applyEdit(api, { code: 'idle', revision: 1, before, after }, '2030-01-01'));
  expect(updateLink.mock.calls.flat()).toEqual([
    { code: 'idle', ifRevision: 1, ifUnusedSince: '2030-01-01', body: after },
    { code: 'idle', ifRevision: 2, body: before },
  ]);
});
