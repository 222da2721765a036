// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { pathExample } from './path-example.ts';

test.each([
  ['example.com/docs', '', 'größe/a b#top', { url: 'https://example.com/docs/gr%C3%B6%C3%9Fe/a%20b' }],
  ['', ' example.com/?q={2} ', 'a/c++', { url: 'https://example.com/?q=c%2B%2B' }],
  ['example.com', 'example.com/{path}', '', { url: 'https://example.com/' }],
  ['', '', 'a', { problem: expect.stringContaining('Enter a destination') as string }],
  ['example.com', 'https://{1}.example.com', 'a', { problem: expect.stringContaining('after the host') as string }],
  ['example.com', 'http', 'a', { problem: expect.stringContaining('not a URL') as string }],
  ['example.com', '', '../a', { problem: expect.stringContaining('not redirected') as string }],
])(
  'for destination %j, template %j and path %j, previews the redirect or reports the problem',
  (url, urlTemplate, path, expected) => {
    expect(pathExample({ url, urlTemplate }, path)).toEqual(expected);
  },
);
