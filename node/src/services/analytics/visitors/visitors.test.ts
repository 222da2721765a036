// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { userAgents } from '../../../../../e2e/harness/user-agents.ts';
import { preferredLanguage } from './language.ts';
import { referrerHost } from './referrer.ts';
import { sourceOf } from './sources.ts';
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
  ['Mozilla/5.0 (X11; Ubuntu; Linux i686; rv:24.0) Gecko/20100101 Firefox/24.0', 'preview', undefined, undefined],
  ['Mozilla/5.0 (X11; Ubuntu; Linux i686; rv:128.0) Gecko/20100101 Firefox/128.0', 'person', 'desktop', 'Firefox'],
  ['NetworkingExtension/8620.2.4.10.7 Network/4277.82.1 iOS/18.3', 'preview', undefined, undefined],
  ['ExampleBot/1 CFNetwork/1498 Darwin/23.6.0', 'bot', undefined, undefined],
  ['Viber', 'preview', undefined, undefined],
  ['WhatsApp/2.23.20.0 A', 'preview', undefined, undefined],
  ['facebookexternalhit/1.1 (+http://www.facebook.com/externalhit_uatext.php)', 'preview', undefined, undefined],
])('classifies the user agent "%s" as a %s', (userAgent, kind, device, browser) => {
  expect(classify([`uSER-aGENT: ${userAgent}`])).toMatchObject({ kind, device, browser });
});

test.each([
  'Mozilla/4.0 (compatible; ms-office; MSOffice 16)',
  'Mozilla/4.0 (compatible; MSIE 7.0; Windows NT 10.0; WOW64; Trident/7.0; .NET4.0C; ms-office)',
  'Microsoft Office/16.0 (Windows NT 10.0; Microsoft Outlook 16.0.1; Pro)',
  'Mozilla/5.0 (Macintosh; Intel Mac OS X) Word/14.20.0',
  'Outlook-iOS/709.2226530.prod.iphone (3.24.1)',
])('classifies a request from %s as a preview', (userAgent) => {
  expect(classify([`User-Agent: ${userAgent}`]).kind).toBe('preview');
});

test.each([
  'okhttp/4.12.0',
  'Java-http-client/17.0.2',
  'PostmanRuntime/7.39.0',
  'Apache-HttpClient/4.5.14 (Java/17.0.2)',
  'Python/3.11 aiohttp/3.9.1',
  'Faraday v2.7',
  'got (https://github.com/sindresorhus/got)',
  'got/8.3.2 (https://github.com/sindresorhus/got)',
])('counts a request from %s as a click', (userAgent) => {
  const visitor = classify([`User-Agent: ${userAgent}`]);
  expect(visitor).toMatchObject({ kind: 'person', browser: 'HTTP client' });
  expect(classify([`User-Agent: ${userAgent} examplebot`]).kind).toBe('bot');
});

test.each([
  'ShortlinkApp',
  'Wget/1.20.3 (linux-gnu)',
  'Mozilla/5.0 (Windows NT 10.0; Microsoft Windows 10.0.22631; en-US) PowerShell/7.4.1',
  'Shop/42 CFNetwork/1498.700.2 Darwin/23.6.0',
  'Daily%20News/42 CFNetwork/1498.700.2 Darwin/23.6.0',
  'Daily News/1.0 (com.example.news; build:1; iOS 18.3.0) Alamofire/5.9.1',
  'Dart/3.4 (dart:io)',
  'Ktor client',
  'ktor-client',
])('counts a request from the client %s as a click that matches no device rule', (userAgent) => {
  const visitor = classify([`User-Agent: ${userAgent}`]);
  expect(visitor).toMatchObject({ kind: 'person', browser: 'HTTP client', device: undefined, system: undefined });
});

const mac = 'Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 (KHTML, like Gecko)';

test.each([
  ['Shop/1.0 (iPhone; iOS 18.3; Scale/3.00)', ['mobile', 'ios']],
  ['Dalvik/2.1.0 (Linux; U; Android 14; Pixel 8 Build/AP2A.240805.005)', ['android']],
  [`${mac} CriOS/147 Version/11.1.1 Safari/605.1.15`, ['ios']],
  [`${mac} EdgiOS/131 Version/16.0 Safari/605.1.15`, ['ios']],
  [`${mac} FxiOS/133 Version/16.0 Safari/605.1.15`, ['tablet', 'ios']],
  [`${mac} Version/18.0 Safari/605.1.15`, ['desktop', 'macos']],
])('%s matches the device rules for %s', (userAgent, devices) => {
  expect(classifier.traitsOf(`GET /a HTTP/1.1\r\nUser-Agent: ${userAgent}\r\n\r\n`, 'peer').devices).toEqual(devices);
});

test('ignores the Referer header of a POST request', () => {
  const fields = ['Referer: https://s.example/a'];
  expect(classify(fields, 'POST')).toMatchObject({ hasReferrer: false, referrerHost: undefined });
  expect(classify(fields)).toMatchObject({ hasReferrer: true, referrerHost: 's.example' });
});

test.each([
  ['zh-CN,zh;q=0.9', ['zh', 'zh-cn', 'zh-hans', 'zh-hans-cn'], ['zh-hant', 'zh-tw']],
  ['zh-TW', ['zh-hant'], ['zh-hans']],
  ['zh-Hant', ['zh-tw'], ['zh-cn']],
  ['zh-Hant-HK', ['zh-hk', 'zh-hant'], ['zh-tw']],
  ['sr-Latn-RS', ['sr-rs', 'sr-latn'], ['sr-cyrl']],
  ['pt', ['pt'], ['pt-br']],
  ['nb-NO', ['no', 'no-no'], ['nn']],
  ['iw-IL', ['he', 'he-il', 'iw'], []],
  ['de-', ['de'], []],
])('Accept-Language "%s" matches equivalent language tags', (header, matching, others) => {
  const tags = preferredLanguage(header);
  expect([...matching, ...others].filter((tag) => tags.includes(tag))).toEqual(matching);
});

test('repeated Accept-Language headers are resolved once, because Intl.Locale costs more than a redirect', () => {
  const maximize = vi.spyOn(Intl.Locale.prototype, 'maximize');
  onTestFinished(() => maximize.mockRestore());
  const visitors = new VisitorClassifier({ countryOf: () => undefined });
  for (const tag of ['de-at', 'fr-ca', 'de-at', 'fr-ca'])
    expect(visitors.traitsOf(`GET /a HTTP/1.1\r\nAccept-Language: ${tag}\r\n\r\n`, 'peer').languages).toContain(tag);
  expect(maximize).toHaveBeenCalledTimes(2);
});

test('HEAD requests and browser prefetches do not count as clicks', () => {
  const agent = `User-Agent: ${userAgents.chrome}`;
  expect(classify([agent], 'HEAD').kind).toBe('bot');
  expect(classify([agent, 'Sec-Purpose: prefetch;prerender']).kind).toBe('preview');
  expect(classify([`User-Agent: ${userAgents.slack}`], 'HEAD').kind).toBe('preview');
});

test('passes all X-Forwarded-For headers to the geolocator in order, and ignores headers with similar names', () => {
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
])('extracts the host from the referrer %s (expected: %s)', (header, host) => {
  expect(referrerHost(header)).toBe(host);
});

test('for any header value, browser names and referrer hosts are short and contain no special characters', () => {
  const text = fc.stringMatching(/^(?:Mozilla\/5\.0 \(|https:\/\/)?[ -~\u00A0-\u00FF]{0,400}$/, { size: 'large' });
  fc.assert(
    fc.property(text, (value) => {
      const { browser = 'a', referrerHost: host = 'a' } = classify([`User-Agent: ${value}`, `Referer: ${value}`]);
      expect(browser).toMatch(/^\w[\w .-]{0,40}$/);
      expect(host).toMatch(/^[a-z0-9][a-z0-9._-]{0,59}$/);
    }),
  );
});

test.each([
  ['/a?qr', true],
  ['/a?utm_source=x&qr=&b', true],
  ['/a?qr=other', false],
  ['/a?sqr', false],
  ['/qr', false],
])('checks whether a request for %s is a QR code scan (expected: %s)', (target, isScan) => {
  expect(classifier.classify(`GET ${target} HTTP/1.1\r\nReferer: /b?qr \r\n\r\n`, 'peer').isScan).toBe(isScan);
});

const android = (model: string, suffix = ''): string =>
  `User-Agent: Mozilla/5.0 (Linux; Android 14; ${model}) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Mobile Safari/537.36${suffix}`;
const iPhone = (suffix: string): string =>
  `User-Agent: Mozilla/5.0 (iPhone; CPU iPhone OS 17_4 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) ${suffix}`;

test.each([
  [iPhone('GoogleLens/310.0 Mobile/21E219 Safari/604.1 [WebViewInline]'), 'ios'],
  [iPhone('Mobile/21E219 DailyNews/3.1'), 'ios'],
  [android('K; wv', ' MicroMessenger/8.0 Process/tools'), 'android'],
  [android('Discovery 5'), 'android'],
])('counts a click despite the name of the app or device in %s', (field, system) => {
  const visitor = classify([field]);
  expect(visitor).toMatchObject({ kind: 'person', system });
});

test.each([
  android('K; wv', ' ExampleBot/1.0'),
  android('ExampleBot/1.0'),
  android('Discovery 5', ' Chrome-Lighthouse'),
])('recognizes the bot in %s', (field) => expect(classify([field]).kind).toBe('bot'));

test.each([
  [' MetaIAB Facebook', 'Facebook'],
  [' Barcelona 355.0.0 Android', 'Threads'],
  [' WA4A/2.25', 'WhatsApp'],
  [' [WAiOS/2.25]', 'WhatsApp'],
  ['Snapchat12.1', 'Snapchat'],
])('attributes a web view that ends in "%s" to %s', (suffix, app) => {
  expect(classify([android('K; wv', suffix)]).app).toBe(app);
});

test.each([
  ['pinterest.de', 'Pinterest'],
  ['pinterest.com.au', 'Pinterest'],
  ['pinterest.example.de', 'pinterest.example.de'],
  ['com.instagram.barcelona', 'Threads'],
  ['com.snapchat.android', 'Snapchat'],
  ['com.microsoft.office.outlook', 'Outlook'],
])('attributes the referrer %s to %s', (host, source) => {
  expect(sourceOf(host)).toBe(source);
});
