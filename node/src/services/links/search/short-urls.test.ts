// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { withCodes } from './short-urls.ts';

const bases = { publicUrl: 'https://example.com/s', ownHosts: new Set(['s.example', '127.0.0.1:7400']) };
const domains = [
  { name: 'go.example', aliases: ['go'] },
  { name: 'default', aliases: ['old.example'] },
];

it.each([
  ['https://s.example/lunch', 'lunch'],
  ['menu S.example/lunch?utm_source=mail#top', 'menu lunch'],
  ['http://127.0.0.1:7400/a/b', 'a/b'],
  ['https://example.com/s/lunch', 'lunch'],
  ['go/lunch', 'lunch@go.example'],
  ['https://old.example/lunch', 'lunch'],
])('rewrites the search text "%s" to "%s"', (text, expected) => {
  expect(withCodes(text, bases, domains)).toBe(expected);
});

it.each(['https://example.com/shop', 'example.com/s/', 'https://s.example/', 'go', '127.0.0.1:80/a', 'a:b'])(
  'leaves the search text "%s" unchanged',
  (text) => {
    expect(withCodes(text, bases, domains)).toBe(text);
  },
);

it('removes the path of a public URL whose host is also a former host', () => {
  const moved = [{ name: 'default', aliases: [], formerHosts: ['example.com'] }];
  expect(withCodes('example.com/s/lunch example.com/menu', bases, moved)).toBe('lunch menu');
});

it('keeps the path of the public URL in the default domain if another domain has its host', () => {
  const shared = [{ name: 'example.com', aliases: [] }];
  expect(withCodes('example.com/s/lunch example.com/menu', bases, shared)).toBe('lunch menu@example.com');
});
