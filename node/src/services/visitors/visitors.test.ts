// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { userAgents } from '../../../../e2e/harness/user-agents.ts';
import { referrerHost } from './referrer.ts';
import { VisitorClassifier } from './visitors.ts';

const classifier = new VisitorClassifier({ countryOf: (peer, forwardedFor) => `${peer}|${forwardedFor}` });

function classify(fields: readonly string[], method = 'GET') {
  return classifier.classify([`${method} /a HTTP/1.1`, 'Host: a', ...fields, '', ''].join('\r\n'), 'peer');
}

test.each([
  [userAgents.chrome, 'person', 'desktop', 'Chrome'],
  [userAgents.android, 'person', 'mobile', 'Chrome'],
  [userAgents.iPhone, 'person', 'mobile', 'Safari'],
  [userAgents.iPad, 'person', 'tablet', 'Safari'],
  [userAgents.firefox, 'person', 'desktop', 'Firefox'],
  [`${userAgents.chrome} Edg/140.0.0.0`, 'person', 'desktop', 'Microsoft Edge'],
  ['curl/8.5.0', 'person', undefined, 'HTTP client'],
  ['Wget/1.20.3 (linux-gnu)', 'person', undefined, 'HTTP client'],
  ['', 'person', undefined, undefined],
  ['Mozilla/5.0 (Unheard; Of) Invented/1.0 Thing/2', 'person', undefined, undefined],
  [userAgents.googlebot, 'bot', undefined, undefined],
  ['curl/8.5.0 uptime-monitor', 'bot', undefined, undefined],
  [userAgents.slack, 'preview', undefined, undefined],
  ['WhatsApp/2.23.20.0 A', 'preview', undefined, undefined],
  ['facebookexternalhit/1.1 (+http://www.facebook.com/externalhit_uatext.php)', 'preview', undefined, undefined],
])('%s is a %s', (userAgent, kind, device, browser) => {
  expect(classify([`uSER-aGENT: ${userAgent}`])).toMatchObject({ kind, device, browser });
});

test('HEAD requests and prefetches by a browser are not clicks', () => {
  const agent = `User-Agent: ${userAgents.chrome}`;
  expect(classify([agent], 'HEAD').kind).toBe('bot');
  expect(classify([agent, 'Sec-Purpose: prefetch;prerender']).kind).toBe('preview');
  expect(classify([`User-Agent: ${userAgents.slack}`], 'HEAD').kind).toBe('preview');
});

test('all X-Forwarded-For lines reach the geolocator in order, and similar fields do not', () => {
  const fields = ['X-Forwarded-For:a', 'Cookie: X-Forwarded-For:x', 'X-X-Forwarded-For:y', 'x-forwarded-for:b'];
  expect(classify(fields).country).toBe('peer|,a,b');
});

test.each([
  ['https://WWW.Example.com:8443/path?secret=1#x', 'example.com'],
  ['https://user:password@news.example./', 'news.example'],
  ['android-app://com.google.android.gm/', 'com.google.android.gm'],
  ['https://xn--bcher-kva.example', 'xn--bcher-kva.example'],
  ['http://192.0.2.1/', undefined],
  ['http://3221225985/', undefined],
  ['http://[2001:db8::1]/', undefined],
  [`https://${'a'.repeat(60)}.example/`, undefined],
  ['https://=cmd|calc/', undefined],
  ['https://<script>alert(1)</script>/', undefined],
  ['example.com', undefined],
])('the referrer %s has the host %s', (header, host) => {
  expect(referrerHost(header)).toBe(host);
});

test('no header produces a name that is long or has special characters', () => {
  const text = fc.stringMatching(/^(?:Mozilla\/5\.0 \(|https:\/\/)?[ -~\u00A0-\u00FF]{0,400}$/, { size: 'large' });
  fc.assert(
    fc.property(text, (value) => {
      const { browser = 'a', referrerHost: host = 'a' } = classify([`User-Agent: ${value}`, `Referer: ${value}`]);
      expect(browser).toMatch(/^\w[\w .-]{0,40}$/);
      expect(host).toMatch(/^[a-z0-9][a-z0-9._-]{0,59}$/);
    }),
  );
});
