// SPDX-License-Identifier: Apache-2.0
// Checks every visitor page at two widths in both themes, and saves screenshots to .reports/visitors.
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';
import { useSite } from './testing/site.ts';
import { expectAccessible, expectText, field, press } from './testing/steps.ts';

const logo =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 60 20"><path d="M0 20L10 0l10 20zM24 0h14v20H24z"/><circle cx="51" cy="10" r="9" fill="#f5b400"/></svg>';
const site = useSite({
  authentication: false,
  nodes: 2,
  set: [
    'redirect.organization=Müller & Partner',
    'redirect.contactUrl=mailto:help@example.com',
    `redirect.logo=data:image/svg+xml;base64,${btoa(logo)}`,
    // This color has too little contrast for text on a light background.
    'redirect.accentColor=#f5b400',
    'redirect.texts=de.continue: Los geht’s',
    'redirect.goLinkDomains=go.example',
    'redirect.missesPerMinute=20',
    'redirect.trustedProxies=127.0.0.1',
    'api.publicUrl=https://links.example.com',
  ],
});
const viewports = { phone: { width: 390, height: 700 }, desktop: { width: 1280, height: 700 } };
const url = 'https://example.com/';

async function capture(page: Page, name: string, expectedText: string): Promise<void> {
  await expectText(page, expectedText);
  for (const [width, viewport] of Object.entries(viewports)) {
    await page.setViewportSize(viewport);
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({ path: `.reports/visitors/${name}-${width}-${colorScheme}.png`, caret: 'initial' });
      await expectAccessible(page);
    }
  }
}

test('every visitor page is accessible and loads no additional resources', async () => {
  const { api, cluster } = site;
  const { redirect } = cluster.node(0);
  await api.putDomain({ domain: 'go.example', body: {} });
  const expiresAt = new Date(Date.now() + 2000).toISOString();
  const links = {
    expired: { expiresAt },
    early: { validFrom: '2999-01-01T00:00:00Z' },
    used: { maxVisits: 1, confirmVisit: false },
    locked: { password: 'p' },
    confirm: { confirmVisit: true },
  };
  for (const [code, options] of Object.entries({ ...links, deleted: {}, blocked: {} }))
    await api.createLink({ body: { url, code, ...options } });
  await api.deleteLink({ code: 'deleted' });
  await api.blockLink({ body: { code: 'blocked' } });
  expect(await site.visit('used')).toBe(url);
  await eventually('the link to expire', async () => (await site.visit('expired')) === 410);

  const page = await (await site.open('/', { userAgent: userAgents.chrome })).context().newPage();
  const problems: string[] = [];
  page.on(
    'request',
    (request) =>
      void (request.isNavigationRequest() || request.url().startsWith('data:') || problems.push(request.url())),
  );
  page.on('console', (message) => void (message.text().includes('Content Security') && problems.push(message.text())));
  const show = async (name: string, address: string, status: number, text: string): Promise<void> => {
    expect((await page.goto(new URL(address, redirect).href))?.status(), name).toBe(status);
    await capture(page, name, text);
  };
  // The browser cannot resolve the go-link domain, so the test proxies its requests to the node.
  const go = 'http://go.example';
  await page.route(`${go}/**`, async (route) => {
    const headers = { ...(await route.request().allHeaders()), host: 'go.example' };
    await route.fulfill({ response: await route.fetch({ url: route.request().url().replace(go, redirect), headers }) });
  });
  await show('not-found', '/unknown', 404, 'Link not found');
  await show('scheduled', '/early', 404, 'Not available yet');
  await show('expired', '/expired', 410, 'has expired');
  await show('used-up', '/used', 410, 'is used up');
  await show('deleted', '/deleted', 410, 'has been removed');
  await show('blocked', '/blocked', 404, 'has been blocked');
  await show('bad-request', '/100%', 400, 'cannot be opened');
  await show('go-root', go, 404, 'Browse links');
  await show('go-unknown', `${go}/Lunch`, 404, 'Create this link');
  await show('go-markup', `${go}/<b>${'long'.repeat(40)}`, 404, '<b>long');
  await show('confirm', '/confirm', 200, 'Open this link?');
  for (const [locale, text] of Object.entries({ 'de-AT': 'Los geht’s', ja: 'パスワードが必要です' })) {
    const translated = await (await site.open('/', { locale })).context().newPage();
    await translated.goto(`${redirect}/locked`);
    await capture(translated, `password-${locale}`, text);
  }
  await show('password', '/locked', 200, 'Enter the password');
  await field(page, 'Password').fill('wrong');
  await press(page, 'Continue');
  await capture(page, 'wrong-password', 'The password is incorrect');
  const guess = async (i: number) => fetch(`${redirect}/locked`, { method: 'POST', body: `password=${i}` });
  await field(page, 'Password').fill('wrong');
  for (let i = 0; i < 30 && (await guess(i)).status !== 429; i++);
  await press(page, 'Continue');
  await capture(page, 'too-many-attempts', 'Too many attempts');

  const headers = { 'x-forwarded-for': '192.0.2.1' };
  await page.setExtraHTTPHeaders(headers);
  await eventually(
    'the rate limit on unknown codes to be reached',
    async () => (await fetch(`${redirect}/unknown`, { headers })).status === 429,
  );
  await show('rate-limited', '/unknown', 429, 'Too many requests');
  await page.setExtraHTTPHeaders({});
  await cluster.node(1).kill();
  await eventually('the cluster to lose its quorum', async () => (await site.visit('used')) === 503);
  await show('unavailable', '/used', 503, 'Temporarily unavailable');
  expect(problems).toEqual([]);
});
