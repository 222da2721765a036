// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { publicOrigin, publicPrefix } from './public-url.ts';

it.each<[Record<string, string>, string]>([
  [{}, 'http://node:8081'],
  [{ 'x-forwarded-proto': 'HTTPS, http', 'x-forwarded-host': 'a.example, b' }, 'https://a.example'],
  [{ forwarded: 'for=x;Proto=https;host="[::1]:8443", proto=http' }, 'https://[::1]:8443'],
  [{ 'x-forwarded-prefix': '/a/b/' }, 'http://node:8081/a/b'],
  [{ 'x-forwarded-prefix': '//other.example' }, 'http://node:8081'],
])('derives the public URL from %j', (headers, url) => {
  const request = { isTls: false, header: (name: string) => (name === 'host' ? 'node:8081' : headers[name]) };
  expect(`${publicOrigin(request)}${publicPrefix(request)}`).toBe(url);
});
