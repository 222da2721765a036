// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { ignoredVisits } from './ignored-visits.ts';

const isIgnored = ignoredVisits({ ignoreNetworks: ['192.0.2.0/24', '2001:db8::/32'], ignoreParameter: 'no-count' }, [
  '10.0.0.1',
]);
const head = (target: string, field = 'Accept: */*'): string => `GET ${target} HTTP/1.1\r\n${field}\r\n\r\n`;

test.each([
  ['/a?no-count', true],
  ['/a/b?qr&no-count=0&x', true],
  ['/a?x=%&no%2Dcount=', true],
  ['http://go.example/a?no-count', true],
  ['/no-count', false],
  ['/a?no-counter&x=no-count', false],
  ['/a?next=/b?no-count', false],
])('a visit to %s is ignored: %s', (target, expected) => {
  expect(isIgnored(head(target, 'Referer: https://example.com/?a&no-count'), '198.51.100.1')).toBe(expected);
});

test.each([
  ['::ffff:192.0.2.7', '', true],
  ['2001:db8::1', '', true],
  ['10.0.0.1', '198.51.100.1, 192.0.2.7:4000', true],
  ['10.0.0.1', '192.0.2.7, 198.51.100.1', false],
  ['198.51.100.1', '192.0.2.7', false],
  ['10.0.0.1', 'unknown', false],
  ['', '', false],
])('a visit from "%s" for "%s" is ignored: %s', (peer, forwardedFor, expected) => {
  expect(isIgnored(head('/a', `X-Forwarded-For: ${forwardedFor}`), peer)).toBe(expected);
});

test('by default, not even a parameter without a name is ignored', () => {
  expect(ignoredVisits({ ignoreNetworks: [], ignoreParameter: '' }, [])(head('/a?=1'), '192.0.2.7')).toBe(false);
});
