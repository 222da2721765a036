// SPDX-License-Identifier: Apache-2.0
import { gunzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { ConsoleSite, shortUrlBase } from './console-site.ts';

const bundle = { 'index.html': '<meta content="%SETTINGS%">', 'console.js': 'run()', 'inter.woff2': '/wCA' };
const settings = {
  shortUrlBase: 'https://go/"',
  historyDays: 30,
  goLinkDomains: [],
  hasCountryDatabase: false,
  redirectMaxAgeSeconds: 30,
  fetchesTitles: false,
};
const site = new ConsoleSite(
  async () => bundle,
  () => settings,
);
const get = async (path: string, headers = {}, from = site) => from.respond(path, { method: 'GET', headers });

test('serves the page with the encoded settings and a strict Content-Security-Policy', async () => {
  const page = await get('/console/');
  const [, content = ''] = String(page?.bytes).split('"');
  expect(JSON.parse(decodeURIComponent(content))).toEqual(settings);
  expect(page?.headers['content-security-policy']).toMatch(/^default-src 'none';.* frame-ancestors 'none'/);
  expect(page?.headers['content-security-policy']).not.toMatch(/unsafe|\*|data:/);
});

test.each([
  ['br, gzip', 'gzip'],
  ['gzip;q=0.05', 'gzip'],
  ['gzip; q=0.0, br', undefined],
  ['identity', undefined],
])('for Accept-Encoding "%s", the Content-Encoding header is %s', async (accepted, encoding) => {
  const { headers, bytes = '' } = (await get('/console/console.js', { 'accept-encoding': accepted })) ?? {};
  expect(headers?.['content-encoding']).toBe(encoding);
  expect(String(encoding === undefined ? bytes : gunzipSync(bytes))).toBe('run()');
});

test('serves a font as binary data', async () => {
  expect(await get('/console/inter.woff2')).toMatchObject({
    headers: { 'content-type': 'font/woff2' },
    bytes: Buffer.of(0xff, 0, 0x80),
  });
});

test('responds 304 until the content changes', async () => {
  let current = settings;
  const changing = new ConsoleSite(
    async () => bundle,
    () => current,
  );
  const condition = { 'if-none-match': (await get('/console/'))?.headers['etag'] };
  expect(await get('/console/', condition, changing)).toMatchObject({ status: 304 });
  current = { ...settings, hasCountryDatabase: true };
  expect(await get('/console/', condition, changing)).toMatchObject({ status: 200 });
});

test.each(['../package.json', 'constructor', 'src/main.tsx'])('does not serve %s', async (name) => {
  expect(await get(`/console/${name}`)).toBeUndefined();
});

test.each([
  ['https://go.example.com', '0.0.0.0:8080', 'https://go.example.com'],
  ['', '[::1]:7400', 'http://[::1]:7400'],
  ['', '0.0.0.0:8080', ':8080'],
  ['', '[::]:8080', ':8080'],
])('with public URL "%s" and redirect address %s, the base of short URLs is %s', (publicUrl, address, base) => {
  expect(shortUrlBase(publicUrl, address)).toBe(base);
});

test('rejects a POST request with 405', async () => {
  expect(await site.respond('/console/', { method: 'POST', headers: {} })).toMatchObject({ status: 405 });
});

test('loads the bundle on first use, retries after a failure, and then caches the files', async () => {
  const load = vi.fn<() => Promise<typeof bundle>>(async () => bundle).mockRejectedValueOnce(new Error('build failed'));
  const lazy = new ConsoleSite(load, () => settings);
  expect(load).not.toHaveBeenCalled();
  await expect(get('/console/', {}, lazy)).rejects.toThrow('build failed');
  await Promise.all([get('/console/', {}, lazy), get('/console/console.js', {}, lazy)]);
  expect(load).toHaveBeenCalledTimes(2);
});
