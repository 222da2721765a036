// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { corsHeaders, mayUseCookies } from './cors.ts';
import { noTokenCookie, tokenCookie } from './token-cookie.ts';

it('a wildcard origin matches only subdomains with the same scheme and port', () => {
  const allowed = ['https://app.example.com', 'https://a.b.example.com'];
  const others = [
    'https://example.com',
    'https://myexample.com',
    'http://a.example.com',
    'https://a.example.com:1',
    'null',
  ];
  const matches = (origin: string): boolean =>
    'access-control-allow-origin' in corsHeaders(['https://*.example.com'], { origin });
  expect([...allowed, ...others].filter(matches)).toEqual(allowed);
});

it('recognizes a same-origin page behind a proxy that replaces Host', () => {
  const headers = { origin: 'https://a.example', host: 'node:8084' };
  expect(mayUseCookies(['*'], { ...headers, 'sec-fetch-site': 'same-origin' })).toBe(true);
  expect(mayUseCookies(['*'], { ...headers, 'sec-fetch-site': 'same-site' })).toBe(false);
  expect(mayUseCookies(['*'], { ...headers, 'x-forwarded-host': 'a.example' })).toBe(false);
});

it('sets a cross-site cookie only over HTTPS', () => {
  const headers: Record<string, string> = { 'sec-fetch-site': 'cross-site' };
  const target = { header: (name: string) => headers[name], isTls: false, nowMs: 0 };
  expect(() => tokenCookie({ token: 't', expiresAtMs: 1 }, target)).toThrow('use HTTPS');
  expect(noTokenCookie(target)).toContain('Max-Age=0');
  headers['x-forwarded-proto'] = 'https';
  expect(tokenCookie({ token: 't', expiresAtMs: 1 }, target)).toContain('Secure; SameSite=None');
});
