// SPDX-License-Identifier: Apache-2.0
// The main task of each screen. A task starts on its screen as an invited administrator, creates the data that it
// needs, and checks its effect on the node.
import { readFile } from 'node:fs/promises';
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import type { Screen } from '../../../console/src/shell/screens.ts';
import { startReceiver } from '../../harness/webhook-receiver.ts';
import type { Site } from './site.ts';
import { accountMenu, choose, expectAccessible, expectCodes, expectText, field, press } from './steps.ts';

const url = 'https://example.com/';

/** The type check fails until a new screen has a task. */
export const mainTasks: Readonly<Record<Screen['path'], (page: Page, site: Site) => Promise<void>>> = {
  '/': createAndFindLinks,
  '/overview': shareClicks,
  '/transfer': importAndExport,
  '/trash': restoreLink,
  '/people': invitePerson,
  '/teams': createTeam,
  '/domains': addDomain,
  '/audit': findEvent,
  '/cluster': checkHealth,
  '/api-keys': createServiceKey,
  '/webhooks': testWebhook,
  '/bans': banHost,
  '/personal-keys': createPersonalKey,
  '/devices': addDevice,
};

/** Opens an invitation or a device's URL in a new browser profile, and signs in. */
export async function join(site: Site, route: string): Promise<Page> {
  const page = await site.open(route);
  await press(page, 'Sign in');
  await accountMenu(page).waitFor();
  return page;
}

/** Returns the route of the URL that a dialog shows, and closes the dialog. */
async function takeRoute(page: Page, prefix: string): Promise<string> {
  const shown = await page.getByRole('dialog').getByText(`#${prefix}`).innerText();
  await press(page, 'Done');
  return new URL(shown).hash.slice(1);
}

async function createAndFindLinks(page: Page, site: Site): Promise<void> {
  const { keyboard } = page;
  const tabTo = async (label: string): Promise<void> => {
    const focused = field(page, label).and(page.locator(':focus'));
    // The Shorten button and the choice of a domain are before the code.
    for (let i = 0; i < 3 && (await focused.count()) === 0; i++) await keyboard.press('Tab');
    expect(await focused.count(), label).toBe(1);
  };
  // The second link starts wherever the first one has left the focus.
  for (const code of ['handbook', 'pricing']) {
    await keyboard.insertText(`example.com/${code}`);
    for (const [label, text] of Object.entries({ 'Custom code': code, Title: 'Read me', Tags: 'docs, staff,' })) {
      await tabTo(label);
      await keyboard.insertText(text);
    }
    await keyboard.press('Enter');
    await expectText(page, `/${code} is copied`);
    expect(await page.evaluate('navigator.clipboard.readText()')).toBe(`${site.cluster.node(0).redirect}/${code}`);
    expect(await site.api.getLink({ code })).toMatchObject({
      url: url + code,
      title: 'Read me',
      tags: ['docs', 'staff'],
    });
  }
  // A list with only the first link would look like the result of the search.
  await expectText(page, '1–2 of 2');
  await field(page, 'Search links').fill('handb');
  await expectCodes(page, ['handbook']);
  await expectAccessible(page);
}

async function shareClicks(page: Page, site: Site): Promise<void> {
  await site.api.createLink({ body: { code: 'poster', url, title: 'Spring poster' } });
  const at = new Date(Date.now() - 60_000).toISOString();
  await site.api.importClicks({ body: { code: 'poster', visits: [{ at, count: 1234 }] } });
  await page.reload();
  await page.getByRole('link', { name: 'Spring poster /poster 1,234' }).click();
  await press(page, 'Share');
  await press(page, 'Create URL');
  await expectText(await site.open(await takeRoute(page, '/shared/')), '1,234');
}

async function importAndExport(page: Page, site: Site): Promise<void> {
  const buffer = Buffer.from(`code,url\nmap,${url}map\nmenu,${url}menu\n`);
  await page.locator('input[type=file]').setInputFiles({ name: 'links.csv', mimeType: 'text/csv', buffer });
  await press(page, 'Import 2 links');
  await expectText(page, 'Imported 2 links');
  expect(await site.visit('menu')).toBe(`${url}menu`);
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'CSV')]);
  expect(await readFile(await download.path(), 'utf8')).toContain(`${url}map`);
}

async function restoreLink(page: Page, site: Site): Promise<void> {
  await site.api.createLink({ body: { code: 'deleted', url } });
  await site.api.deleteLink({ code: 'deleted' });
  await page.reload();
  await press(page, 'Restore /deleted');
  await expectText(page, 'Restored /deleted');
  expect(await site.visit('deleted')).toBe(url);
}

async function invitePerson(page: Page, site: Site): Promise<void> {
  await press(page, 'Invite person');
  await field(page, 'Name').fill('Bob Okafor');
  await field(page, 'Email address').fill('bob@example.com');
  await press(page, 'Invite');
  const invited = await join(site, await takeRoute(page, '/join/'));
  expect(await accountMenu(invited).innerText()).toContain('Bob Okafor');
}

async function createTeam(page: Page, site: Site): Promise<void> {
  await press(page, 'New team');
  await field(page, 'Name').fill('Growth');
  await press(page, 'Create team');
  await page.getByRole('row', { name: /^growth/ }).waitFor();
  expect((await site.api.listTeams()).teams).toMatchObject([{ name: 'growth' }]);
}

async function addDomain(page: Page, site: Site): Promise<void> {
  await press(page, 'New domain');
  await field(page, 'Host').fill('brand.example');
  await press(page, 'Add domain');
  await press(page, 'Done');
  await choose(page, 'Actions for brand.example', 'Brand');
  await field(page, 'Organization').fill('Nour & Co');
  // A browser treats the second Escape in a row differently.
  for (let i = 0; i < 2; i++) {
    const declined = page.waitForEvent('dialog').then(async (question) => question.dismiss());
    await Promise.all([declined, page.keyboard.press('Escape')]);
  }
  await press(page, 'Save');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  expect(await site.api.getDomainSite({ domain: 'brand.example' })).toMatchObject({ organization: 'Nour & Co' });
}

async function findEvent(page: Page, site: Site): Promise<void> {
  await site.api.createLink({ body: { code: 'audited', url } });
  await field(page, 'Link').fill('audited');
  await expect
    .poll(async () => page.locator('tbody tr').allInnerTexts(), { timeout: 30_000 })
    .toEqual([expect.stringContaining('/audited')]);
}

async function checkHealth(page: Page): Promise<void> {
  await expectText(page, 'Healthy.');
  await page.locator('summary', { hasText: 'Details' }).click();
  await page.getByRole('region', { name: 'Hash ring' }).waitFor();
}

/** Creates a key, and returns the identity that the node reports for it. */
async function createKey(page: Page, site: Site, name: string): Promise<Api.Session> {
  await press(page, 'New key');
  await field(page, 'Name').fill(name);
  await press(page, 'Create key');
  await page.getByRole('button', { name: 'Done' }).waitFor();
  const token = await page.getByRole('dialog').getByRole('code').first().innerText();
  await press(page, 'Done');
  await page.getByRole('row', { name }).waitFor();
  return connect({ nodes: [site.cluster.node(0).api], token }).api.getSession();
}

async function createServiceKey(page: Page, site: Site): Promise<void> {
  expect(await createKey(page, site, 'reporting')).toMatchObject({ name: 'reporting' });
}

async function createPersonalKey(page: Page, site: Site): Promise<void> {
  expect(await createKey(page, site, 'laptop')).toMatchObject({ creatorId: expect.stringMatching(/^user:/) });
}

async function testWebhook(page: Page): Promise<void> {
  using receiver = await startReceiver();
  await press(page, 'New webhook');
  await field(page, 'Receiver URL').fill(receiver.url);
  await press(page, 'Create webhook');
  receiver.secret = await page.getByText('whsec_').innerText();
  await press(page, 'Done');
  await press(page, `Test ${receiver.url}`);
  await expectText(page, 'Test event delivered: HTTP 204');
  // The receiver stops with this task.
  await choose(page, `Actions for ${receiver.url}`, 'Pause');
  await expectText(page, /^Paused$/);
}

async function banHost(page: Page, site: Site): Promise<void> {
  await site.api.createLink({ body: { code: 'phish', url: 'https://phishing.example/' } });
  await press(page, 'New ban');
  await field(page, 'Host').fill('phishing.example');
  await page.keyboard.press('Enter');
  await press(page, 'Ban and block 1 link');
  await expectText(page, 'Added the ban, and blocked 1 link');
  expect(await site.visit('phish')).toBe(404);
}

async function addDevice(page: Page, site: Site): Promise<void> {
  await press(page, 'Add device');
  const device = await join(site, await takeRoute(page, '/join/'));
  expect(await accountMenu(device).innerText()).toBe(await accountMenu(page).innerText());
}
