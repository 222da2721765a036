// SPDX-License-Identifier: Apache-2.0
// Tests search and bulk actions in the link list and in the trash.
import { readFileSync } from 'node:fs';
import type { Api } from '@shortlink/client';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';
import { useSite } from './testing/site.ts';
import { expectAccessible, expectCodes, expectText, field, navigate, press } from './testing/steps.ts';

const site = useSite({ authentication: false });
const url = 'https://example.com/';
const create = async (code: string, more: Partial<Api.NewLink> = {}) =>
  site.api.createLink({ body: { url, code, ...more } });
const count = async (tag: string, ...status: Api.LinkStatus[]) =>
  (await site.api.searchLinks({ tag: [tag], status, limit: 1, includeTotal: true })).total;

async function createMany(tag: string, length: number): Promise<void> {
  const links = Array.from({ length }, (_, i) => ({ url, code: `${tag}${i}`, tags: [tag] }));
  await site.api.importLinks({ body: { links } });
}

async function downloaded(page: Page, item: string): Promise<string> {
  await press(page, 'Export');
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('menuitem', { name: item }).click(),
  ]);
  return readFileSync(await download.path(), 'utf8');
}

test('an expired link in the cold tier can be listed, exported and revived, and is not in the trash', async () => {
  const expiresAt = new Date(Date.now() + 8000).toISOString();
  await create('sale', { title: 'Spring sale', tags: ['spring'], expiresAt });
  const visits = [{ at: new Date().toISOString(), count: 37, userAgent: userAgents.chrome }];
  await site.api.importClicks({ body: { code: 'sale', visits } });
  await site.api.uploadShards();
  await create('running', { tags: ['spring'] });
  await eventually('the link to expire', async () => (await count('spring', 'expired')) === 1);
  await eventually('the upload', async () =>
    (await site.api.listChunks()).shards.some(({ chunks }) => chunks.length > 0),
  );
  const page = await site.open('/?tag=spring');
  await expectCodes(page, ['running', 'sale']);
  await field(page, 'Status').selectOption('Expired');
  await expectCodes(page, ['sale']);
  const [, row, end] = (await downloaded(page, 'CSV')).split('\r\n');
  expect([row, end]).toEqual([expect.stringMatching(`^sale,,${url},Spring sale,spring,.*,37,.*${expiresAt}`), '']);
  await navigate(page, 'Trash');
  await expectText(page, 'The trash is empty');
  await page.goBack();
  await page.getByRole('link', { name: '/sale' }).click();
  await expectText(page, 'It keeps its statistics and settings');
  await expectText(page, /^37$/);
  await press(page, 'Change expiry');
  await field(page, 'New expiry').fill('2090-01-01');
  expect(await field(page, 'New expiry at').inputValue()).toBe('23:59');
  await press(page, 'Save expiry');
  await expectText(page, 'Changed the expiry of /sale');
  expect((await site.api.getLink({ code: 'sale' })).expiresAt).toMatch(/^2090-01-0/);
});

test('restores the page number and scroll position when the user returns to the link list', async () => {
  await createMany('c', 130);
  const page = await site.open('/?q=c1');
  await expectText(page, '1–41 of 41');
  expect(await page.getByRole('listitem').getByRole('link').first().innerText()).toMatch(/\/c1$/);
  await page.goto('console#/?tag=c&page=2');
  await expectText(page, '51–100 of 130');
  await press(page, 'Next');
  await expectText(page, '101–130 of 130');
  const link = page.getByRole('listitem').getByRole('link').nth(20);
  for (const back of [
    async () => page.goBack(),
    async () => page.getByRole('link', { name: 'Back to links' }).click(),
  ]) {
    await link.scrollIntoViewIfNeeded();
    const position = await page.evaluate<number>('scrollY');
    expect(position).toBeGreaterThan(0);
    await link.click();
    await page.getByRole('link', { name: 'Back to links' }).waitFor();
    await back();
    await expectText(page, '101–130 of 130');
    expect(await page.evaluate('scrollY')).toBe(position);
  }
  await page.goto('console#/?tag=c&page=9');
  await expectText(page, '1–50 of 130');
});

test('rows in the link list show visit counts, a "Domain removed" badge and right-to-left text', async () => {
  await site.api.putDomain({ domain: 'old.example', body: {} });
  await create('orphan', { domain: 'old.example', tags: ['rows'] });
  await site.api.deleteDomain({ domain: 'old.example' });
  await create('once', { maxVisits: 1, confirmVisit: false, tags: ['rows'] });
  await create('five', { maxVisits: 5, confirmVisit: false, tags: ['rows'], url: `${url}שלום`, title: 'שלום!' });
  for (const code of ['once', 'five', 'five'])
    await fetch(`${site.cluster.node(0).redirect}/${code}`, {
      redirect: 'manual',
      headers: { 'user-agent': userAgents.chrome },
    });
  const page = await site.open('/?tag=rows');
  for (const text of ['2 of 5 visits', 'example.com/שלום', 'Domain removed']) await expectText(page, text);
  await page.getByRole('listitem').getByText('Used up').waitFor();
  expect(await page.getByRole('button', { name: /^Copy/ }).count()).toBe(1);
  await expectAccessible(page);
  await field(page, 'Status').selectOption('Active');
  await expectCodes(page, ['five', 'orphan']);
  await page.goto('console#/?domain=old.example');
  await expectCodes(page, ['orphan']);
});

test('a bulk delete can be stopped or undone, and deleted links can be restored in bulk', async () => {
  await createMany('mass', 60);
  await create('bystander');
  const page = await site.open('/?tag=mass');
  const deleteAll = async (): Promise<void> => {
    await field(page, 'Select all').check();
    await press(page, 'Select all 60');
    await expectText(page, '60 selected');
    for (const name of ['Delete', 'Delete 60 links']) await press(page, name);
  };
  const gate = Promise.withResolvers<void>();
  await page.route(/\/links\/mass/, async (route) => gate.promise.then(async () => route.continue()));
  await deleteAll();
  await expectText(page, 'Deleted 0 of 60 links');
  await press(page, 'Stop');
  gate.resolve();
  await expectText(page, 'Deleted 4 links. Stopped with 56 links left');
  await press(page, 'Undo');
  await expectText(page, '1–50 of 60');
  await deleteAll();
  await expectText(page, 'Deleted 60 links');
  await site.api.deleteLink({ code: 'bystander' });
  await page.goto('console#/trash');
  await expectText(page, '30 days left');
  await field(page, 'Search the trash').fill('mass');
  await expectText(page, '1–50 of 60');
  await field(page, 'Select all').check();
  for (const name of ['Select all 60', 'Restore 60 links']) await press(page, name);
  await expectText(page, 'Restored 60 links');
  expect([await count('mass'), await site.visit('bystander')]).toEqual([60, 410]);
  await press(page, 'Undo');
  await expect.poll(async () => count('mass', 'deleted'), { timeout: 30_000 }).toBe(60);
});

test('renaming or removing a tag updates every link that has the tag', async () => {
  await create('t1', { tags: ['fal', 'keep'] });
  await create('t2', { tags: ['fal', 'fall'] });
  const expired = { url, code: 't3', tags: ['fal'], expiresAt: '2020-01-01T00:00:00Z', expiredUrl: url };
  await site.api.importLinks({ body: { links: [expired] } });
  const page = await site.open('/?tag=fal');
  for (const name of ['Tag', 'Manage tags', 'Rename fal']) await press(page, name);
  await field(page, 'New name').fill(' Fall');
  await press(page, 'Rename tag');
  await expectText(page, 'Renamed the tag of 3 links');
  await expectCodes(page, ['t3', 't2', 't1']);
  expect([await count('fal'), await count('fall'), await count('fall', 'expired')]).toEqual([0, 3, 1]);
  for (const name of ['Tag', 'Manage tags', 'Remove fall', 'Remove tag']) await press(page, name);
  await expectText(page, 'Removed the tag from 3 links');
  expect((await site.api.getLink({ code: 't1' })).tags).toEqual(['keep']);
});

test('Shift-click selects a range of links, which the user can then compare or untag', async () => {
  for (let i = 0; i < 6; i++) await create(`r${i}`, { tags: ['range'] });
  const page = await site.open('/?tag=range');
  const compare = page.getByRole('link', { name: 'Compare' });
  await field(page, 'Select /r4').check();
  await field(page, 'Select /r2').click({ modifiers: ['Shift'] });
  expect(await compare.getAttribute('href')).toBe('#/overview?compare=r4&compare=r3&compare=r2');
  await press(page, 'Edit tags');
  await page.getByRole('group', { name: 'Tags to remove' }).getByRole('button', { name: 'range' }).click();
  await expectAccessible(page);
  await press(page, 'Save tags');
  await expectCodes(page, ['r5', 'r1', 'r0']);
});

test('filters by owner, transfers the matching links and undoes the transfer', async () => {
  for (const code of ['left1', 'left2']) await create(code, { creatorId: 'leaver' });
  const page = await site.open();
  for (const name of ['Owner', 'leaver 2']) await press(page, name);
  await expectCodes(page, ['left2', 'left1']);
  await field(page, 'Select all').check();
  await press(page, 'Transfer');
  await field(page, 'New owner').selectOption('Another creator ID…');
  await field(page, 'New owner: creator ID').fill('heir');
  await page.keyboard.press('Enter');
  await expectText(page, 'Transferred 2 links to heir');
  await expectText(page, 'No matching links');
  await press(page, 'Undo');
  await expectCodes(page, ['left2', 'left1']);
});

test('sets and removes the expiry of the selected links, including an expired one', async () => {
  await create('e1', { tags: ['ending'] });
  const expired = { url, code: 'e2', tags: ['ending'], expiresAt: '2020-01-01T00:00:00Z', expiredUrl: `${url}over` };
  await site.api.importLinks({ body: { links: [expired] } });
  const page = await site.open('/?tag=ending', { timezoneId: 'UTC' });
  expect(await page.getByRole('link', { name: 'View analytics' }).getAttribute('href')).toBe('#/overview?tag=ending');
  await expectText(page, '1–2 of 2');
  await field(page, 'Select all').check();
  for (const name of ['Expiry', 'Never expire', 'Remove expiry']) await press(page, name);
  await expectText(page, 'Changed the expiry of 2 links');
  expect(await site.visit('e2')).toBe(url);
  await page.reload();
  await field(page, 'Select all').check();
  await press(page, 'Expiry');
  await field(page, 'New expiry').fill('2090-03-31');
  await field(page, 'New expiry at').fill('18:00');
  await press(page, 'Save expiry');
  await expectText(page, 'Changed the expiry of 2 links');
  for (const code of ['e1', 'e2'])
    expect((await site.api.getLink({ code })).expiresAt).toBe('2090-03-31T18:00:00.000Z');
});

test('on a phone-sized screen, the first link is in the upper half, and the filters open on request', async () => {
  await create('high');
  const page = await site.open('/', { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });
  // The visits of earlier tests would put Needs attention above the list.
  await page.route(/attention/, async (route) => route.fulfill({ json: { entries: [] } }));
  await page.reload();
  expect((await page.getByRole('link', { name: '/high' }).boundingBox())?.y).toBeLessThan(422);
  await press(page, 'Filters');
  await field(page, 'Status').selectOption('Scheduled');
  await expectText(page, 'No matching links');
});

test('on a phone-sized screen, a link can be deleted from its row menu', async () => {
  await create('phone');
  const page = await site.open('/?q=phone', { viewport: { width: 390, height: 844 } });
  await press(page, 'Actions for /phone');
  await page.getByRole('menuitem', { name: 'Delete' }).click();
  await expectText(page, 'Deleted /phone');
});
