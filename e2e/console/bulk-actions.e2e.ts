// SPDX-License-Identifier: Apache-2.0
// A bulk action affects only the links that the user saw and meant.
import type { Api } from '@shortlink/client';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';
import { useSite } from './testing/site.ts';
import { capture, expectCodes, expectText, field, press } from './testing/steps.ts';

const site = useSite({ authentication: false });
const url = 'https://example.com/';
const create = async (code: string, tag: string, more: Partial<Api.NewLink> = {}) =>
  site.api.createLink({ body: { url, code, tags: [tag], ...more } });

async function createMany(tag: string, length: number): Promise<void> {
  await site.api.createLinks({
    body: { links: Array.from({ length }, (_, i) => ({ url, code: tag + i, tags: [tag] })) },
  });
}

async function pressAll(page: Page, ...names: readonly string[]): Promise<void> {
  for (const name of names) await press(page, name);
}

test('links that came into use after they were selected as unused are skipped and named', async () => {
  await createMany('idle', 60);
  await create('secret', 'idle', { password: 'open sesame' });
  const unusedSince = new Date(Date.now() + 1).toISOString();
  const page = await site.open(`/?tag=idle&unused=${unusedSince}`);
  await expectText(page, '1–50 of 61');
  await field(page, 'Select all').check();
  await press(page, 'Select all 61');
  await expectText(page, '61 selected');
  await press(page, 'Delete');
  for (const code of ['idle7', 'secret']) await site.visit(code, userAgents.chrome);
  const unused = async () => (await site.api.searchLinks({ tag: ['idle'], unusedSince, includeTotal: true })).total;
  await eventually('the visits to be counted', async () => (await unused()) === 59);
  await press(page, 'Delete 61 links');
  await capture(page, 'unused-skipped', 'Deleted 59 links');
  expect((await page.getByRole('list', { name: 'Problems' }).getByRole('listitem').allInnerTexts()).toSorted()).toEqual(
    [expect.stringMatching(/^\/idle7: .* has had a visitor/), expect.stringMatching(/^\/secret: .* was requested/)],
  );
  expect(await site.visit('idle7')).toBe(url);
});

test('the rows of the previous filter cannot be selected while the next ones load', async () => {
  await create('busy', 'slow');
  const page = await site.open('/?tag=slow');
  await field(page, 'Select /busy').check();
  const gate = Promise.withResolvers<void>();
  await page.route(/unusedSince/, async (route) => gate.promise.then(async () => route.continue()));
  await field(page, 'Activity').selectOption('Unused 90 days');
  await page.locator('.list[inert]').waitFor();
  await field(page, 'Select all').dispatchEvent('click');
  expect(await page.getByRole('button', { name: 'Delete' }).count()).toBe(0);
  gate.resolve();
  await expectText(page, 'No matching links');
});

test('a selection survives clearing one page, and opening a link', async () => {
  await createMany('kept', 55);
  const page = await site.open('/?tag=kept');
  await field(page, 'Select all').check();
  await pressAll(page, 'Select all 55', 'Next');
  await page.getByRole('list', { name: 'Links' }).getByRole('listitem').nth(5).waitFor({ state: 'detached' });
  await field(page, 'Select all').uncheck();
  await expectText(page, '50 selected');
  await page.getByRole('list', { name: 'Links' }).getByRole('link').first().click();
  await page.getByRole('link', { name: 'Back to links' }).click();
  await capture(page, 'selection-elsewhere', '50 selected');
  await press(page, 'Clear the selection');
  await expectText(page, '51–55 of 55');
});

test('Undo restores an alias after its target, and names the link that had expired', async () => {
  const expired = { url, code: 'over', tags: ['undo'], expiresAt: '2020-01-01T00:00:00Z' };
  await site.api.importLinks({ body: { links: [expired] } });
  await create('target', 'undo');
  await create('alias', 'undo', { url: 'alias-of:target' });
  const page = await site.open('/?tag=undo');
  // Without an order, the alias would arrive first.
  await page.route(/links:restore/, async (route) => {
    if (route.request().postData()?.includes('target') === true) await page.waitForTimeout(300);
    await route.continue();
  });
  await expectCodes(page, ['alias', 'target', 'over']);
  await field(page, 'Select all').check();
  await pressAll(page, 'Delete', 'Delete 3 links', 'Undo');
  await expectText(page, 'Restored 2 links. Could not change /over: Its expiry has passed');
  await expectCodes(page, ['alias', 'target']);
});

test('an administrator unblocks the selected links', async () => {
  for (const code of ['spam1', 'spam2']) {
    await create(code, 'spam');
    await site.api.blockLink({ body: { code } });
  }
  const page = await site.open('/?tag=spam');
  await field(page, 'Select all').check();
  await pressAll(page, 'Unblock', 'Unblock 2 links');
  await expectText(page, 'Unblocked 2 links');
  expect(await site.visit('spam1')).toBe(url);
  await press(page, 'Undo');
  await expectText(page, 'Blocked 2 links');
  expect(await site.visit('spam2')).toBe(404);
});

test('Campaign changes the edited values of the selected links, and keeps the others', async () => {
  const tagged = (source: string, campaign: string) => `${url}?utm_source=${source}&utm_campaign=${campaign}`;
  for (const source of ['mail', 'print']) await create(source, 'sale', { url: tagged(source, 'spring26') });
  const urls = async () => Promise.all(['mail', 'print'].map(async (code) => site.visit(code)));
  const page = await site.open('/?tag=sale');
  await field(page, 'Select all').check();
  await capture(page, 'bulk-bar', '2 selected');
  await page.locator('.list-header').getByRole('button', { name: 'Campaign' }).click();
  const campaign = page.getByRole('dialog').getByLabel('Campaign', { exact: true });
  expect(await campaign.inputValue()).toBe('spring26');
  await campaign.fill('spring27');
  await capture(page, 'bulk-campaign', 'utm_campaign=spring27');
  await press(page, 'Change 2 links');
  await expectText(page, 'Changed 2 links');
  expect(await urls()).toEqual([tagged('mail', 'spring27'), tagged('print', 'spring27')]);
  await press(page, 'Undo');
  await expectText(page, 'Restored 2 links');
  expect(await urls()).toEqual([tagged('mail', 'spring26'), tagged('print', 'spring26')]);
});

test('Campaign skips a link that came into use after it was selected as unused', async () => {
  await createMany('stale', 3);
  const unusedSince = new Date(Date.now() + 1).toISOString();
  const page = await site.open(`/?tag=stale&unused=${unusedSince}`);
  await field(page, 'Select all').check();
  await expectText(page, '3 selected');
  await page.locator('.list-header').getByRole('button', { name: 'Campaign' }).click();
  await page.getByRole('dialog').getByLabel('Campaign', { exact: true }).fill('archive');
  await site.visit('stale1', userAgents.chrome);
  const unused = async () => (await site.api.searchLinks({ tag: ['stale'], unusedSince })).links.length;
  await eventually('the visit to be counted', async () => (await unused()) === 2);
  await press(page, 'Change 3 links');
  await expectText(page, 'Changed 2 links');
  expect(await site.visit('stale1')).toBe(url);
});
