// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { CookieJar } from './cookie-jar.ts';

test('a cookie is not shared across a public suffix or an insecure connection', () => {
  const jar = new CookieJar();
  jar.store('https://shop.co.uk/', ['own=1', 'all=2; Domain=co.uk', 'safe=4; Secure']);
  expect(jar.headersFor('https://other.co.uk/')).toEqual({});
  expect(jar.headersFor('http://shop.co.uk/')).toEqual({ cookie: 'own=1' });
  expect(jar.headersFor('https://shop.co.uk/cart')).toEqual({ cookie: 'own=1; safe=4' });
});

test.each(['Max-Age=0', 'Expires=Thu, 01 Jan 1970 00:00:01 GMT'])('%s deletes a cookie', (attribute) => {
  const jar = new CookieJar();
  jar.store('https://shop.example/', ['session=1']);
  jar.store('https://shop.example/', [`session=deleted; ${attribute}`]);
  expect(jar.headersFor('https://shop.example/login')).toEqual({});
});

test('a cookie comes back to a path with a percent escape', () => {
  const jar = new CookieJar();
  const url = 'https://shop.example/sites/Our%20Team/home';
  jar.store(url, ['seen=1; Path=/sites/Our%20Team']);
  expect(jar.headersFor(url)).toEqual({ cookie: 'seen=1' });
});

test.each(['http://192.0.2.1/', 'http://[2001:db8::1]/', 'http://wiki/', 'http://wiki.internal/%'])(
  'the intranet address %s gets its cookie back',
  (url) => {
    const jar = new CookieJar();
    jar.store(url, ['a=1', '']);
    expect(jar.headersFor(url)).toEqual({ cookie: 'a=1' });
  },
);
