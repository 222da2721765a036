// SPDX-License-Identifier: Apache-2.0
// Redirect statuses, case-insensitive domains, preview pages and prefetches, in a real browser.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';
import { adminToken, useSite } from './testing/site.ts';
import { expectAccessible, expectText, field, navigate, press, shorten, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });
const url = 'https://example.com/';
const shortUrl = (path: string): string => `${site.cluster.node(0).redirect}/${path}`;

/** Serves one page at every path, and returns its URL. */
async function serve(html: string): Promise<string> {
  const headers = { connection: 'close', 'content-type': 'text/html' };
  const server = createServer((_, response) => response.writeHead(200, headers).end(html));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

async function visitor(): Promise<Page> {
  return (await site.open('/', { userAgent: userAgents.chrome })).context().newPage();
}

async function capture(page: Page, name: string): Promise<void> {
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 900 });
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      const path = `.reports/redirect-settings/${name}-${width}-${colorScheme}.png`;
      await page.screenshot({ path, caret: 'initial', fullPage: true });
      await expectAccessible(page);
    }
  }
}

async function expectOneClick(code: string): Promise<void> {
  await eventually('the click', async () => (await site.api.getClicks({ code })).total > 0);
  expect(await site.api.getClicks({ code })).toMatchObject({ total: 1, previews: 0, bots: 0 });
}

test('sets a redirect status, after explaining its conflict with another option', async () => {
  await site.api.createLink({ body: { url, code: 'moved', maxVisits: 5, confirmVisit: false } });
  const page = await site.open('/links/moved?tab=settings');
  await signIn(page, adminToken);
  await field(page, 'Redirect status').selectOption('308 Permanent Redirect');
  await press(page, 'Save changes');
  await expectText(page, '“Redirect status” cannot be combined with “Visit limit”');
  await capture(page, 'status');
  await field(page, 'Visit limit').fill('');
  await press(page, 'Save changes');
  await expectText(page, 'Saved /moved');
  expect((await fetch(shortUrl('moved'), { redirect: 'manual' })).status).toBe(308);
});

test('a domain ignores case, protects other spellings from members, and serves preview pages', async () => {
  const destination = await serve('Arrived');
  const page = await site.open();
  await signIn(page, adminToken);
  await navigate(page, 'Domains');
  await press(page, 'Edit default');
  await page.getByRole('checkbox', { name: 'Ignore letter case' }).check();
  await page.getByRole('checkbox', { name: 'Preview pages' }).check();
  await capture(page, 'domain');
  await press(page, 'Save');
  await navigate(page, 'Links');
  await page.locator('input.lower-case').fill('Sale');
  expect(await shorten(page, `${destination}spring-sale?utm_source=poster&utm_medium=print`)).toBe(shortUrl('sale'));

  const { token } = await site.api.createApiKey({ body: { name: 'ann', role: 'member' } });
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const body = JSON.stringify({ url, code: 'SALE' });
  const response = await fetch(`${site.cluster.node(0).api}/api/v1/links`, { method: 'POST', headers, body });
  expect(await response.text()).toContain('would divert its visitors');

  const preview = await visitor();
  await preview.goto(shortUrl('SALE+'));
  await expectText(preview, destination);
  await capture(preview, 'preview');
  await preview.getByRole('link', { name: 'Continue' }).click();
  await expectText(preview, 'Arrived');
  await expectOneClick('sale');
});

test('a link that the browser has tried to prefetch opens, and counts once', async () => {
  await site.api.createLink({ body: { url: await serve('Arrived'), code: 'next' } });
  const rules = JSON.stringify({ prefetch: [{ source: 'list', urls: [shortUrl('next')] }] });
  const page = await visitor();
  await page.goto(
    await serve(`<script type="speculationrules">${rules}</script><a href="${shortUrl('next')}">Next</a>`),
  );
  const metrics = async (): Promise<string> => (await fetch(`${site.cluster.node(0).ops}/metrics`)).text();
  await eventually('the prefetch', async () => /result="prefetch".*\} 1/.test(await metrics()));
  await page.getByRole('link').click();
  await expectText(page, 'Arrived');
  await expectOneClick('next');
});
