// SPDX-License-Identifier: Apache-2.0
// Checks what visitors and administrators see when a proxy serves the links at https://example.org/go.
import { once } from 'node:events';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { createRequire } from 'node:module';
import { defined } from '@shortlink/common/assert.ts';
import type { Browser, Page } from 'playwright-core';
import { expect } from 'vitest';
import { expectText, press, shorten, signIn } from '../../console/testing/steps.ts';
import { clientThrough, visitThrough } from '../../kubernetes/proxies/proxy-checks.ts';
import type { Proxy } from '../../kubernetes/proxies/proxy-checks.ts';

const website = 'https://example.org';
export const linksUrl = `${website}/go`;
const url = `${website}/golf`;

export async function createLinks(proxy: Proxy): Promise<void> {
  const { api } = clientThrough(proxy);
  await api.putDomain({ domain: 'default', body: { previewPage: true, rootUrl: `${website}/` } });
  const links = [
    { code: 'menu', url },
    { code: 'go/menu', url: `${url}/nested` },
    { code: 'menü.pdf', url },
    { code: 'old/menu', url: 'alias-of:menu' },
    { code: 'docs', url, forwardPath: true, forwardQuery: true },
    { code: 'secret', url, password: 'sesame' },
  ];
  for (const body of links) await api.createLink({ body });
  await expect(api.createLink({ body: { code: 'loop', url: `${linksUrl}/loop` } })).rejects.toThrow('service itself');
  // A domain with the website's host must not take over the printed URLs.
  await api.putDomain({ domain: 'example.org', body: {} });
  await api.createLink({ body: { code: 'menu@example.org', url: 'https://example.com/other' } });
}

export async function checkRoutes(proxy: Proxy, httpPort: number): Promise<void> {
  const outcomes = {
    [`${linksUrl}/menu`]: url,
    [`${linksUrl}/go/menu`]: `${url}/nested`,
    [`${linksUrl}/menü.pdf`]: url,
    [`${linksUrl}/docs/a%2Fb%20c%3F?d=%26`]: `${url}/a%2Fb%20c%3F?d=%26`,
    [`${linksUrl}/`]: `${website}/`,
    [`${linksUrl}/unknown`]: 404,
    [`${website}/gomenu`]: 418,
    [`${website}/menu`]: 418,
    'https://go.example.com/menu': url,
  };
  for (const [address, outcome] of Object.entries(outcomes)) {
    const { status, location } = await visitThrough(proxy, address);
    expect(location ?? status, address).toBe(outcome);
  }
  for (const host of ['go.example.com', 'localhost']) {
    const request = get({ host: '127.0.0.1', port: httpPort, path: '/a%2Fb?c', headers: { host }, agent: false });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    expect(response.resume().headers.location).toBe(`https://${host}/a%2Fb?c`);
  }
}

async function continueToDestination(page: Page): Promise<void> {
  await Promise.all([page.waitForResponse(url), page.getByText('Continue', { exact: true }).click()]);
}

export async function checkVisitorPages(browser: Browser): Promise<void> {
  await using context = await browser.newContext({ ignoreHTTPSErrors: true });
  // Together, the website's cookies exceed the node's limit for a header.
  await context.addCookies(['a', 'b', 'c'].map((name) => ({ name, value: 'x'.repeat(3000), url: website })));
  const page = await context.newPage();
  await page.goto(`${linksUrl}/secret`);
  await page.getByLabel('Password').fill('wrong');
  await press(page, 'Continue');
  await page.getByRole('alert').waitFor();
  await page.getByLabel('Password').fill('sesame');
  await continueToDestination(page);

  const preview = await context.newPage();
  await preview.goto(`${linksUrl}/old/menu+`);
  expect(preview.url()).toBe(`${linksUrl}/menu+`);
  await continueToDestination(preview);
}

export async function checkConsole(browser: Browser, proxy: Proxy): Promise<void> {
  await using context = await browser.newContext({ ignoreHTTPSErrors: true });
  const page = await context.newPage();
  await page.goto('https://localhost');
  await signIn(page, proxy.token);
  expect(await context.cookies()).toMatchObject([{ domain: 'localhost', secure: true, httpOnly: true }]);
  const shortUrl = await shorten(page, 'https://example.com/new');
  expect(shortUrl).toContain(`${linksUrl}/`);
  expect(await visitThrough(proxy, shortUrl)).toMatchObject({ location: 'https://example.com/new' });

  await using reader = await browser.newPage({ ignoreHTTPSErrors: true });
  const report = await clientThrough(proxy).api.createSharedReport({ body: { code: 'menu' } });
  await reader.goto(defined(report.url, 'URL of the report'));
  await expectText(reader, 'Clicks on the link /menu');
}

export async function checkQrCode(browser: Browser, { port, token }: Proxy): Promise<void> {
  const headers = { authorization: `Bearer ${token}` };
  const image = await fetch(`https://localhost:${port}/api/v1/links:qr?code=menu&format=png&pixels=300`, { headers });
  await using page = await browser.newPage();
  await page.setContent(`<img src="data:image/png;base64,${Buffer.from(await image.bytes()).toString('base64')}">`);
  await page.addScriptTag({ path: createRequire(import.meta.url).resolve('jsqr') });
  const text = await page.evaluate(`{
    const canvas = new OffscreenCanvas(300, 300).getContext('2d');
    canvas.drawImage(document.images[0], 0, 0);
    jsQR(canvas.getImageData(0, 0, 300, 300).data, 300, 300).data;
  }`);
  expect(text).toBe(`${linksUrl}/menu?qr`);
}
