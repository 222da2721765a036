// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { useSite } from './testing/site.ts';
import { choose, expectAccessible, expectText, field, navigate, press } from './testing/steps.ts';

const site = useSite({
  authentication: false,
  set: ['links.publicUrl=https://go.example.com', 'redirect.organization=First'],
});
const apple = '{"applinks":{"details":[{"appIDs":["ABCDE12345.com.example.app"],"components":[{"/":"/*"}]}]}}';
const heading = 'كلمة المرور مطلوبة';
const logo =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 44 20" fill="#7a1fa2"><script>console.log("logo script")</script><path d="M0 20L10 0l10 20z"/><circle cx="34" cy="10" r="10"/></svg>';
const fileOf = (svg: string) => ({ name: 'logo.svg', mimeType: 'image/svg+xml', buffer: Buffer.from(svg) });
const stored = async () => site.api.getDomainSite({ domain: 'default' });

test('a domain gets its own pages and app links, which survive a rename and a crash', { tags: ['smoke'] }, async () => {
  const page = await site.open();
  const logged: string[] = [];
  page.context().on('console', (message) => void logged.push(message.text()));
  await navigate(page, 'Domains');
  await choose(page, 'Actions for default', 'Brand');
  const preview = page.locator('.page-preview');
  await preview.getByText('First').waitFor();
  await field(page, 'Organization').fill('Nour <b> & Co');
  await field(page, 'Contact').fill('example.com/help');
  await field(page, 'Color').fill('7a1fa2');
  await page.locator('input[type=file]').setInputFiles(fileOf(logo));
  await field(page, 'Language').selectOption({ label: 'Arabic' });
  await field(page, 'Heading').fill(heading);
  await field(page, 'Field label').fill('كلمة المرور');
  await field(page, 'Button').fill('متابعة');
  await field(page, 'Contact link').fill('تواصل مع {name}');
  await preview.locator('[dir=rtl]').getByText('تواصل مع Nour <b> & Co').waitFor();
  await page.screenshot({ path: '.reports/console/domain-pages.png' });
  await expectAccessible(page);
  expect(await stored()).toEqual({});
  await press(page, 'Save');

  await choose(page, 'Actions for default', 'App links');
  await field(page, 'Android association file').fill(apple);
  await press(page, 'Save');
  await page.getByText('must be a JSON array of statements').waitFor();
  await field(page, 'Android association file').fill('');
  await field(page, 'Apple association file').fill(apple);
  await page.screenshot({ path: '.reports/console/domain-apps.png' });
  await press(page, 'Save');
  await page.getByRole('dialog').waitFor({ state: 'detached' });

  await site.api.createLink({ body: { code: 'locked', url: 'https://example.com/', password: 'p' } });
  await site.api.renameDomain({ domain: 'default', body: { primaryHost: 'new.example' } });
  const node = site.cluster.node(0);
  await node.kill();
  await node.startUntilReady();
  const file = await fetch(`${node.redirect}/.well-known/apple-app-site-association`, { redirect: 'manual' });
  expect([file.status, file.headers.get('content-type'), await file.text()]).toEqual([200, 'application/json', apple]);
  const visitor = await (await site.open('/', { userAgent: userAgents.chrome, locale: 'ar-EG' })).context().newPage();
  visitor.on('console', (message) => void logged.push(message.text()));
  await visitor.setViewportSize({ width: 390, height: 700 });
  await visitor.goto(`${node.redirect}/locked`);
  await expectText(visitor, heading);
  await visitor.screenshot({ path: '.reports/visitors/right-to-left.png', caret: 'initial' });
  expect(await visitor.locator('img').getAttribute('src')).toContain(btoa(logo));
  expect(await visitor.getByRole('link').getAttribute('href')).toBe('https://example.com/help');
  expect(logged.join()).not.toMatch(/logo script|Content Security/);
  await expectAccessible(visitor);
});

test('on a phone, a large logo is scaled down, and a language is chosen by its tag', async () => {
  await site.api.putDomain({ domain: 'shop.example', body: {} });
  const page = await site.open('/', { viewport: { width: 360, height: 1500 }, colorScheme: 'dark' });
  await navigate(page, 'Domains');
  await choose(page, 'Actions for shop.example', 'Brand');
  await page.locator('input[type=file]').setInputFiles(fileOf(logo.padEnd(200_000)));
  await field(page, 'Page').selectOption({ label: 'Expired' });
  await field(page, 'Language').selectOption({ label: 'Another language…' });
  await field(page, 'Language tag').fill('pt_br');
  await field(page, 'Advice').fill('Peça outro.');
  await page.locator('.page-preview').getByText('Peça outro.').waitFor();
  await page.screenshot({ path: '.reports/console/domain-pages-phone.png' });
  await expectAccessible(page);
  await press(page, 'Save');
  await expect
    .poll(async () => site.api.getDomainSite({ domain: 'shop.example' }))
    .toEqual({ logo: expect.stringMatching(/^data:image\/webp.{100,65000}$/), texts: 'pt-BR.askSender: Peça outro.' });
  // A printed QR code needs this many pixels.
  const { logo: scaled } = await site.api.getDomainSite({ domain: 'shop.example' });
  const bytes = JSON.stringify([...Buffer.from(String(scaled).split(',')[1] ?? '', 'base64')]);
  expect(
    await page.evaluate(`createImageBitmap(new Blob([Uint8Array.from(${bytes})])).then(({ width }) => width)`),
  ).toBe(512);
});
