// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseDestination } from '../../services/links/fields/allowed-urls.ts';
import { Responses } from './responses.ts';

const schemes = ['http', 'https', 'tel', 'sms', 'mailto', 'app'];
const policy = { schemes: new Set(schemes), ownHosts: new Set<string>() };
const clock = { nowMs: () => 0, monotonicMs: () => 0 };
const responses = new Responses({ status: 302, maxAgeSeconds: 30, clock });

function locationOf(url: string): string | undefined {
  return /\r\nLocation: (.*)\r\n/.exec(responses.redirect(url, undefined, false) ?? '')?.[1];
}

test.each([
  ['tel:+1 555 0100', 'tel:+1%20555%200100'],
  ['sms:+1 555?body=a b', 'sms:+1%20555?body=a%20b'],
  ['mailto:a@example.org, b@example.org', 'mailto:a@example.org,%20b@example.org'],
])('the redirect to %j has a percent-encoded Location', (input, location) => {
  const destination = parseDestination(input, policy);
  expect(destination.ok && locationOf(destination.url)).toBe(location);
});

test('every valid destination URL produces a redirect', () => {
  const parts = fc.constantFrom(
    'a',
    ' ',
    '"',
    '<',
    '%',
    '%20',
    'ü',
    '\u{1f600}',
    '?',
    '#',
    '/',
    '//',
    ':',
    '@',
    '[',
    '\\',
    '|',
  );
  const rest = fc.oneof(fc.string({ unit: parts, maxLength: 12 }), fc.string({ unit: 'binary', maxLength: 12 }));
  fc.assert(
    fc.property(fc.constantFrom(...schemes), rest, (scheme, text) => {
      const destination = parseDestination(`${scheme}:${text}`, policy);
      if (destination.ok) expect(locationOf(destination.url)).toMatch(/^[!-~]+$/);
    }),
    { numRuns: 5000 },
  );
});

test.each([
  [{}, true, undefined],
  [{ noindex: false, corsOrigin: '*' }, false, '*'],
  [{ corsOrigin: 'https://App.example.com:443/' }, true, 'https://app.example.com'],
])('with %j, noindex on redirects is %s, and every response allows the origin %s', (headers, noindex, origin) => {
  const configured = new Responses({ status: 301, maxAgeSeconds: 30, clock, headers });
  const url = 'https://example.com/';
  const request = { isHead: false, close: false };
  const redirects = [
    configured.redirect(url, undefined, false),
    configured.redirect(url, 5000, false),
    configured.temporaryRedirect(url, request),
  ];
  const pages = [configured.page(404, request), configured.form('askPassword', request)];
  for (const response of redirects) expect(response?.includes('X-Robots-Tag: noindex')).toBe(noindex);
  for (const response of pages) expect(response).toContain('X-Robots-Tag: noindex');
  for (const response of [...redirects, ...pages])
    expect(/^Access-Control-Allow-Origin: (.*)$/m.exec(String(response))?.[1]).toBe(origin);
});
