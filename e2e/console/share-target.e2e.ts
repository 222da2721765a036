// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { startProfile } from '../harness/browser.ts';
import { adminToken, useSite } from './testing/site.ts';
import { capture, expectText, field, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });
const url = 'https://news.example/a?b=1&c=%2B#top';

/** Opens the URL that a browser builds from the manifest's share target (https://w3c.github.io/web-share-target/). */
async function share(page: Page, data: Readonly<Record<string, string>>): Promise<void> {
  const manifest = await (await page.context().newCDPSession(page)).send('Page.getAppManifest');
  const { action, method, params } = JSON.parse(String(manifest.data)).share_target;
  expect(method).toBe('GET');
  const target = new URL(action, manifest.url);
  for (const [name, value] of Object.entries(data)) target.searchParams.set(params[name], value);
  await page.goto(target.href);
}

test('Chromium accepts the manifest, and can install the console', async ({ skip }) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-profile-'));
  await using profile = await startProfile(skip, folder.path);
  const page = await profile.newPage();
  const home = `${site.cluster.node(0).api}/console/`;
  await page.goto(home);
  const devtools = await profile.newCDPSession(page);
  expect(await devtools.send('Page.getAppManifest')).toMatchObject({
    errors: [],
    manifest: { scope: home, startUrl: home },
  });
  expect(await devtools.send('Page.getInstallabilityErrors')).toEqual({ installabilityErrors: [] });
});

test('a shared page fills in the form after a sign-in, and becomes a link only when it is confirmed', async () => {
  const page = await site.open('/', { hasTouch: true, isMobile: true, viewport: { width: 390, height: 844 } });
  await share(page, { title: 'Thé & 100%', text: `Have a look: ${url}` });
  await signIn(page, adminToken);
  await expect.poll(async () => field(page, 'Long URL').inputValue()).toBe(url);
  expect(await field(page, 'Title').inputValue()).toBe('Thé & 100%');
  await capture(page, 'shared-url', 'No links yet');
  expect((await site.api.searchLinks({})).links).toEqual([]);
  expect(await field(page, 'Search links').count()).toBe(0);
  await press(page, 'Shorten');
  await expect.poll(async () => (await site.api.searchLinks({})).links).toMatchObject([{ url, title: 'Thé & 100%' }]);
  await field(page, 'Search links').waitFor();
  await page.reload();
  expect(await field(page, 'Long URL').inputValue()).toBe('');
  await press(page, 'Shorten from any page');
  await capture(page, 'shorten-anywhere', 'On Android');
});

test('a viewer who shares a page learns why there is no form', async () => {
  const { token } = await site.api.createApiKey({ body: { name: 'reader', role: 'viewer' } });
  const page = await site.open();
  await signIn(page, token);
  await share(page, { url });
  await expectText(page, 'Your role cannot create links');
});

test('pasted words do not become part of a destination unless the user says so', async () => {
  const page = await site.open();
  await signIn(page, adminToken);
  const destinations = async () => (await site.api.searchLinks({ q: 'news.example' })).links.map((link) => link.url);
  await field(page, 'Long URL').fill('https://news.example/e via @someone');
  await press(page, 'Shorten');
  await expectText(page, 'Remove “via @someone”');
  await press(page, 'No, leave it out');
  await press(page, 'Shorten');
  await expect.poll(destinations).toContain('https://news.example/e');
  await field(page, 'Long URL').fill('https://news.example/annual report.pdf');
  await press(page, 'Yes, keep it');
  await press(page, 'Shorten');
  await expect.poll(destinations).toContain('https://news.example/annual%20report.pdf');
});
