// SPDX-License-Identifier: Apache-2.0
// Repeating an action is safe, several changes can be undone, and a destructive action names what it affects.
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { join } from './testing/main-tasks.ts';
import { adminToken, useSite } from './testing/site.ts';
import { choose, expectText, field, photograph, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true, set: ['events.keepDays=1', 'webhooks.allowedNetworks=127.0.0.1'] });
const url = 'https://example.com/';

async function open(route: string): Promise<Page> {
  const page = await site.open(route);
  await signIn(page, adminToken);
  return page;
}

test('one selection gets tags and a campaign, and both are undone', async () => {
  const links = Array.from({ length: 60 }, (_, i) => ({ url, code: `many${i}`, tags: ['many'] }));
  await site.api.createLinks({ body: { links } });
  const stored = async () => {
    const page = await site.api.searchLinks({ tag: ['many'], limit: 100 });
    return [...new Set(page.links.map((link) => `${link.url} ${link.tags?.join()}`))];
  };
  const page = await open('/?tag=many');
  const job = (text: string) => page.locator('.job', { hasText: text });
  const bar = page.locator('.list-header');
  await field(page, 'Select all').check();
  for (const name of ['Select all 60', 'Edit tags']) await press(page, name);
  await field(page, 'Tags to add').fill('spring');
  await press(page, 'Save tags');
  await expectText(page, 'Changed the tags of 60 links');
  await bar.getByRole('button', { name: 'Campaign' }).click();
  await page.getByRole('dialog').getByLabel('Campaign', { exact: true }).fill('sale');
  await press(page, 'Change 60 links');
  await expectText(page, 'Changed 60 links');
  expect(await stored()).toEqual([`${url}?utm_campaign=sale many,spring`]);
  await bar.getByText('60 selected').waitFor();

  for (const [name, viewport] of Object.entries({
    phone: { width: 390, height: 844 },
    desktop: { width: 1280, height: 800 },
  })) {
    await page.setViewportSize(viewport);
    await page.evaluate('scrollTo(0, document.body.scrollHeight)');
    await page.screenshot({ path: `.reports/console/notifications-${name}.png` });
    const [pager, notifications] = await Promise.all(
      ['nav[aria-label=Pages]', '.notifications'].map(async (one) => page.locator(one).boundingBox()),
    );
    expect(Number(pager?.y) + Number(pager?.height)).toBeLessThanOrEqual(Number(notifications?.y) + 1);
    for (const control of ['Next', 'Edit tags'])
      await page.getByRole('button', { name: control }).click({ trial: true });
  }

  await job('Changed the tags').getByRole('button', { name: 'Undo' }).click();
  await job('Could not change 60 links').getByRole('status').getByText('undo the later change first').waitFor();
  await job('Changed 60 links').getByRole('button', { name: 'Undo' }).click();
  await job('Restored 60 links').getByRole('button', { name: 'Dismiss' }).click();
  await press(page, 'Try again');
  await expectText(page, 'Restored 60 links');
  expect(await stored()).toEqual([`${url} many`]);
});

test('a link that is deleted or transferred on its own page leaves the selection', async () => {
  const links = ['stays', 'deleted', 'moved'].map((code) => ({ url, code, tags: ['trio'] }));
  await site.api.createLinks({ body: { links } });
  const page = await open('/?tag=trio');
  await expectText(page, '1–3 of 3');
  await field(page, 'Select all').check();
  await page.goto('console/#/links/deleted');
  await choose(page, 'More actions', 'Delete');
  await expectText(page, 'Deleted /deleted');
  await page.goto('console/#/links/moved');
  await choose(page, 'More actions', 'Transfer');
  await field(page, 'New owner').selectOption('Another creator ID…');
  await field(page, 'New owner: creator ID').fill('shop');
  await page.keyboard.press('Enter');
  await expectText(page, 'Transferred /moved');
  await page.goto('console/#/?tag=trio');
  await expectText(page, '1 selected');
});

test('Undo keeps a password that was changed later', async () => {
  await site.api.createLink({ body: { url, code: 'locked', password: 'the first one' } });
  const page = await open('/?q=locked');
  await choose(page, 'Actions for /locked', 'Disable');
  await expectText(page, 'Disabled /locked');
  const { revision } = await site.api.updateLink({ code: 'locked', body: { password: 'the second one' } });
  await press(page, 'Undo');
  await expectText(page, 'Could not change /locked');
  expect(await site.api.getLink({ code: 'locked' })).toMatchObject({ revision });
});

test('Shorten makes one link if its response is lost and the user tries again', async () => {
  const page = await open('/');
  await page.route('**/api/v1/links', async (route) => {
    expect((await route.fetch()).ok()).toBe(true);
    // The client does not retry if the pause exceeds its deadline.
    await route.fulfill({ status: 504, headers: { 'retry-after': '60' } });
  });
  await field(page, 'Long URL').fill(`${url}once`);
  await press(page, 'Shorten');
  await page.getByRole('form').getByRole('alert').waitFor();
  await page.unrouteAll();
  await press(page, 'Shorten');
  await expectText(page, 'copied to your clipboard');
  expect((await site.api.searchLinks({ url: `${url}once` })).links).toHaveLength(1);
});

test('restoring a version first shows everything that it changes', async () => {
  const { revision } = await site.api.createLink({ body: { url, code: 'versions' } });
  await site.api.updateLink({ code: 'versions', body: { url: `${url}second` } });
  await site.api.updateLink({ code: 'versions', body: { title: 'Menu', tags: ['food'], cardTitle: 'Lunch' } });
  const page = await open('/links/versions?tab=history');
  await press(page, `Restore revision ${revision}`);
  await photograph(page, 'restore-preview', 'Restore this version?');
  const removed = await page.getByRole('dialog').getByRole('deletion').allInnerTexts();
  expect(removed).toEqual([`${url}second`, 'Menu', 'food', 'Lunch']);
  await press(page, 'Restore version');
  await expectText(page, 'Restored /versions');
  expect(await site.visit('versions')).toBe(url);
});

test('a new invitation asks before it ends the one that was sent', async () => {
  const { token } = await site.api.inviteUser({
    body: { name: 'Bob Okafor', email: 'bob@example.com', role: 'member' },
  });
  const page = await open('/people');
  await choose(page, 'Actions for Bob Okafor', 'New invitation');
  await expectText(page, 'Its URL stops working');
  await press(page, 'Cancel');
  await join(site, `/join/${token}`);
});

test('deleting an owner, or transferring their links, names their webhook and the links that stay', async () => {
  await site.api.inviteUser({ body: { name: 'Cy Novak', email: 'cy@example.com', role: 'member' } });
  await site.api.setTeam({ name: 'sales', body: {} });
  for (const [name, creatorId, screen] of [
    ['Cy Novak', 'cy@example.com', '/people'],
    ['sales', 'team:sales', '/teams'],
  ] as const) {
    const create = async () => (await site.api.createLink({ body: { url, creatorId } })).code;
    await create();
    await site.api.blockLink({ body: { code: await create() } });
    await site.api.deleteLink({ code: await create() });
    const receiver = `${site.cluster.node(0).redirect}${screen}`;
    await site.api.createWebhook({ body: { url: receiver, creatorId, types: ['link.purged'] } });
    const page = await open(screen);
    await choose(page, `Actions for ${name}`, 'Delete');
    const named = page.getByRole('dialog').getByText(receiver);
    await expectText(page, 'A transfer skips 1 blocked link and 1 link in the trash');
    expect(await named.innerText()).toBe(receiver);
    await photograph(page, 'delete-owner', receiver);
    await press(page, 'Transfer links');
    await expectText(page, 'Transfers 1 link, and skips');
    await named.waitFor();
  }
});

test('People marks a banned person, whose error names them', async () => {
  const { token } = await site.api.inviteUser({ body: { name: 'Di Spam', email: 'di@example.com', role: 'member' } });
  const banned = await join(site, `/join/${token}`);
  await site.api.putBan({ kind: 'owner', value: 'di@example.com' });
  await field(banned, 'Long URL').fill(url);
  await press(banned, 'Shorten');
  await expectText(banned, 'banned the owner Di Spam');
  await (await open('/people')).getByRole('row', { name: /^Di Spam Banned/ }).waitFor();
});
