// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { CookieJar } from './cookie-jar.ts';

test('a cookie is not shared across a public suffix, another path or an insecure connection', () => {
  const jar = new CookieJar();
  jar.store('https://shop.co.uk/', ['own=1', 'all=2; Domain=co.uk', 'cart=3; Path=/cart', 'safe=4; Secure']);
  expect(jar.headersFor('https://other.co.uk/')).toEqual({});
  expect(jar.headersFor('http://shop.co.uk/')).toEqual({ cookie: 'own=1' });
  expect(jar.headersFor('https://shop.co.uk/cart')).toEqual({ cookie: 'cart=3; own=1; safe=4' });
});

test.each(['http://192.0.2.1/', 'http://[2001:db8::1]/', 'http://wiki/', 'http://wiki.internal/%'])(
  'the intranet address %s gets its cookie back',
  (url) => {
    const jar = new CookieJar();
    jar.store(url, ['a=1', '']);
    expect(jar.headersFor(url)).toEqual({ cookie: 'a=1' });
  },
);
