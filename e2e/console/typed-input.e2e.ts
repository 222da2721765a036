// SPDX-License-Identifier: Apache-2.0
// No form saves while it ignores something that was typed, and changing one filter keeps the others.
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { choose, expectText, field, photograph, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true, set: ['events.keepDays=1', 'webhooks.allowedNetworks=127.0.0.1'] });
const url = 'https://example.com/';

async function open(route: string): Promise<Page> {
  const page = await site.open(route, { timezoneId: 'UTC' });
  await signIn(page, adminToken);
  return page;
}

/** The browser points to a field by focusing it. */
async function expectPointedTo(page: Page, label: string): Promise<void> {
  await field(page, label).and(page.locator(':focus:invalid')).waitFor();
}

test('a time without a date is today’s, and half a date stops the form, also from a closed section', async () => {
  const page = await open('/');
  await field(page, 'Long URL').fill(url);
  await field(page, 'Custom code').fill('dated');
  await press(page, 'Options');
  const section = page.getByText('Access and schedule');
  await section.click();
  await field(page, 'Starts').pressSequentially('12');
  await section.click();
  await press(page, 'Shorten');
  await expectPointedTo(page, 'Starts');
  await press(page, 'Options');
  await expectPointedTo(page, 'Starts');
  expect(await site.visit('dated')).toBe(404);

  await field(page, 'Starts').fill('2020-01-01');
  await field(page, 'Expires at').fill('23:59');
  const today = await field(page, 'Expires').inputValue();
  for (const name of ['Options', 'Shorten']) await press(page, name);
  await expectText(page, '/dated is');
  expect(await site.api.getLink({ code: 'dated' })).toMatchObject({ expiresAt: `${today}T23:59:00.000Z` });

  await page.goto('console/#/links/dated?tab=settings');
  await field(page, 'Expires').fill('');
  await field(page, 'Title').focus();
  await expect.poll(async () => field(page, 'Expires at').inputValue()).toBe('');
});

test('Never and Discard erase half a date', async () => {
  await site.api.createLink({ body: { url, code: 'halved' } });
  const page = await open('/links/halved?tab=settings');
  for (const name of ['Never expire', 'Discard']) {
    await field(page, 'Title').fill('Draft');
    await field(page, 'Expires').pressSequentially('12');
    await press(page, name);
    await field(page, 'Title').fill(name);
    await press(page, 'Save changes');
    await expect.poll(async () => (await site.api.getLink({ code: 'halved' })).title).toBe(name);
  }
});

test('a typed code is kept for the one URL of a message, and is rejected for several', async () => {
  const page = await open('/');
  await field(page, 'Custom code').fill('menu');
  await field(page, 'Long URL').fill(`${url}lunch\n${url}dinner`);
  await press(page, 'Shorten 2 URLs');
  await photograph(page, 'code-for-several', 'A custom code belongs to one URL, not 2');
  await field(page, 'Long URL').fill(`Hi,\nhere is the menu ${url}e6\nJ.Smith`);
  await page.keyboard.press('Enter');
  await expectText(page, '/menu is');
  expect(await site.visit('menu')).toBe(`${url}e6`);
});

test('a webhook needs the owner that it is limited to', async () => {
  await site.api.setTeam({ name: 'sales', body: {} });
  const page = await open('/webhooks');
  await press(page, 'New webhook');
  await expectText(page, 'Only links with the option “Report clicks” cause link.clicked');
  await field(page, 'Receiver URL').fill(`${site.cluster.node(0).redirect}/hook`);
  await field(page, 'Links of').selectOption('Another creator ID…');
  for (const blank of ['', ' ']) {
    await field(page, 'Links of: creator ID').fill(blank);
    await press(page, 'Create webhook');
    await expectPointedTo(page, 'Links of: creator ID');
  }
  for (const [name, error] of Object.entries({ sales: 'team:sales', 'bob@example.com': 'matches no person' })) {
    await field(page, 'Links of: creator ID').fill(name);
    await press(page, 'Create webhook');
    await page.getByRole('alert').getByText(error).waitFor();
  }
  expect((await site.api.listWebhooks()).webhooks).toEqual([]);
});

test('the form of a webhook says that a new URL needs the Authorization header again', async () => {
  const receiver = `${site.cluster.node(0).redirect}/hook`;
  await site.api.createWebhook({ body: { url: receiver, types: ['link.purged'], authorization: 'Bearer token' } });
  const page = await open('/webhooks');
  await choose(page, `Actions for ${receiver}`, 'Edit');
  await expectText(page, 'Leave it empty to keep the current header');
  await field(page, 'Receiver URL').fill(`${receiver}/moved`);
  await expectText(page, 'enter the header again, or remove it');
});

test('a color that is none stops a save and a download', async () => {
  await site.api.putDomain({ domain: 'brand.example', body: {} });
  await site.api.createLink({ body: { url, code: 'colored' } });
  const page = await open('/domains');
  await choose(page, 'Actions for brand.example', 'Brand');
  await field(page, 'Color').fill('zzz');
  await press(page, 'Save');
  await expectPointedTo(page, 'Color');
  await field(page, 'Organization').focus();
  await photograph(page, 'invalid-color', 'Enter a color such as');
  await field(page, 'Color').fill('123');
  await press(page, 'Save');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  expect(await site.api.getDomainSite({ domain: 'brand.example' })).toMatchObject({ accentColor: '#112233' });

  await page.goto('console/#/links/colored');
  await press(page, 'QR code');
  await field(page, 'Color').fill('zzz');
  await press(page, 'Download PNG');
  await expectPointedTo(page, 'Color');
  await press(page, 'Done');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
});

test('Analytics keeps its filters around a selected link, and rejects a launch in the future', async () => {
  await site.api.putDomain({ domain: 'shop.example', body: {} });
  for (const [campaign, domain] of Object.entries({ shoes: 'shop.example', other: undefined })) {
    const link = { url: `${url}?utm_campaign=${campaign}`, code: campaign, tags: ['sale'], domain };
    const { code } = await site.api.createLink({ body: link });
    await site.api.importClicks({ body: { code, visits: [{ at: new Date().toISOString() }] } });
  }
  const page = await open('/overview?domain=shop.example&tag=sale');
  await page.getByRole('link', { name: /^shop.example\/shoes/ }).click();
  const filters = page.getByRole('group', { name: 'Filters' });
  await filters.getByRole('link', { name: /^Link/ }).click();
  await page.waitForURL(/\?domain=shop.example&tag=sale$/);
  await press(page, 'Campaign');
  const menu = page.getByRole('dialog', { name: 'Filter by campaign' });
  await menu.getByText('shoes').waitFor();
  expect(await menu.innerText()).not.toContain('other');

  await page.goto('console/#/overview?compareCampaign=shoes&compareCampaign=other&align=first');
  await field(page, 'Launch of Campaign shoes').fill('2999-01-01');
  await field(page, 'Alignment').focus();
  await photograph(page, 'invalid-launch', /or earlier/);
});

test('the dialog for a new key gives advice that it can follow', async () => {
  const page = await open('/api-keys');
  await press(page, 'New key');
  await field(page, 'Name').fill('nobody@example.com');
  await press(page, 'Create key');
  expect(await page.getByRole('alert').innerText()).toMatch(/choose a name that is not an address\.$/);
});

test('a card without a title previews with the host, and a question about a column shows the columns', async () => {
  const page = await open('/');
  await field(page, 'Long URL').fill('cards.example/page');
  await press(page, 'Options');
  await page.getByText('Social card').click();
  await field(page, 'Card description').fill('Our menu');
  await page.getByRole('figure', { name: 'Card preview' }).getByText('cards.example').waitFor();

  await page.goto('console/#/transfer');
  const upload = async (csv: string): Promise<void> =>
    page
      .locator('input[type=file]')
      .setInputFiles({ name: 'links.csv', mimeType: 'text/csv', buffer: Buffer.from(csv) });
  await upload(`Kód,Odkaz,Štítky,Uwagi\njaro,${url}a,akce,ano\nleto,${url}b,akce,ne\n`);
  await expectText(page, '2 links ready to import');
  await upload(`Kód,Odkaz,Oddělení\njaro,${url}a,1. patro\nleto,${url}b,1. patro\n`);
  await page.getByRole('group', { name: 'Other columns' }).waitFor();
});
