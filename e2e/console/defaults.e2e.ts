// SPDX-License-Identifier: Apache-2.0
// The console of a cluster without single sign-on, a country database or go links.
import { expect, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { adminToken, useSite } from './testing/site.ts';
import { capture, expectText, field, navigate, openTab, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true, set: ['links.publicUrl=https://go.example.com'] });
const url = 'https://example.com/';

async function open(route: string) {
  const page = await site.open(route);
  await signIn(page, adminToken);
  return page;
}

test('a row gives a long destination more room than its tags', async () => {
  const tags = ['autumn-campaign-europe', 'print-and-outdoor', 'retail'];
  await site.api.createLink({ body: { url, code: 'home', tags: ['web'] } });
  await site.api.createLink({
    body: { url: url + 'collection/'.repeat(20), code: 'autumn', title: 'Autumn poster', tags },
  });
  await site.api.updateLink({ code: 'home', body: { disabled: true } });
  const page = await open('/');
  const row = page.getByRole('listitem').filter({ hasText: 'Autumn poster' });
  const widthOf = async (selector: string) => Number((await row.locator(selector).boundingBox())?.width);
  for (const width of [390, 900, 1160, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    expect(await widthOf('.destination'), `at ${width} px`).toBeGreaterThan(await widthOf('.link-labels'));
  }
  await field(page, 'Select all').check();
  await capture(page, 'long-rows', '2 selected');
});

test('unused features are hidden, and errors name fields by their labels', async () => {
  await site.api.createLink({ body: { url, code: 'plain' } });
  await site.visit('plain', userAgents.chrome);
  const page = await open('/links/plain');
  await expectText(page, 'Browsers');
  expect(await page.getByText('Countries').count()).toBe(0);
  await page.screenshot({ path: '.reports/console/without-countries.png', fullPage: true });
  await openTab(page, 'Settings');
  await page.getByText('Access and schedule').click();
  expect(await page.getByText('Paths and templates').count()).toBe(0);
  await field(page, 'Fallback URL').fill('ftp://example.com/');
  await press(page, 'Save changes');
  await expectText(page, '“Fallback URL” has the scheme ftp');
  await press(page, 'Discard');

  await navigate(page, 'Teams');
  await page.getByRole('button', { name: 'New team' }).first().click();
  await field(page, 'Name').waitFor();
  expect(await page.getByRole('dialog').getByRole('textbox').count()).toBe(1);
  await page.screenshot({ path: '.reports/console/first-team.png' });
  await press(page, 'Cancel');

  await navigate(page, 'API keys');
  await page.getByRole('button', { name: 'New key' }).first().click();
  await expect.poll(async () => page.getByRole('radio').count()).toBe(4);
  await page.screenshot({ path: '.reports/console/roles.png' });
  await press(page, 'More roles');
  await page.getByRole('radio', { name: 'Auditor' }).check();
});

test('shortening a short URL offers a duplicate, which keeps the typed code', async () => {
  await site.api.createLink({ body: { url: `${url}menu`, code: 'menu' } });
  const page = await open('/');
  await field(page, 'Long URL').fill('https://go.example.com/menu?qr');
  await field(page, 'Custom code').fill('lunch');
  await press(page, 'Shorten');
  await expectText(page, 'This is the short URL of');
  await page.screenshot({ path: '.reports/console/duplicate-offer.png' });
  await press(page, 'Duplicate');
  await press(page, 'Shorten');
  await expect.poll(async () => site.visit('lunch')).toBe(`${url}menu`);
});

test('an import warns about query parameters once, and offers to update the links that differ', async () => {
  const page = await open('/transfer');
  const upload = async (version: number): Promise<void> => {
    const rows = ['a', 'b', 'c'].map((code) => `${code},${url}?v=${version},true\n`);
    const buffer = Buffer.from(`code,url,forwardQuery\n${rows.join('')}`);
    await page.locator('input[type=file]').setInputFiles({ name: 'links.csv', mimeType: 'text/csv', buffer });
  };
  await upload(1);
  await expectText(page, 'For 3 links, a visitor cannot override');
  expect(await page.getByText('cannot override').count()).toBe(1);
  await press(page, 'Import 3 links');
  await expectText(page, 'Imported 3 links');
  await upload(2);
  await expectText(page, 'The file differs from 3 existing links');
  expect(await page.getByText('need attention').count()).toBe(0);
  await page.screenshot({ path: '.reports/console/update-offer.png', fullPage: true });
  await press(page, 'Preview an update');
  await expectText(page, 'Destination (3)');
  await press(page, 'Import 3 links');
  await expect.poll(async () => site.visit('a')).toBe(`${url}?v=2`);
});

test('an import rejects an unknown word instead of disabling a link', async () => {
  const page = await open('/transfer');
  const upload = async (word: string): Promise<void> => {
    const buffer = Buffer.from(`code,url,disabled\nflagged,${url},${word}\n`);
    await page.locator('input[type=file]').setInputFiles({ name: 'links.csv', mimeType: 'text/csv', buffer });
  };
  await upload('false');
  await press(page, 'Import 1 link');
  await expectText(page, 'Imported 1 link');
  await upload('phishing');
  await expectText(page, 'is neither true nor false');
  await expectText(page, '0 links ready to import');
});
