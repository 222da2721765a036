// SPDX-License-Identifier: Apache-2.0
// The main tasks, with only a keyboard.
import type { Locator, Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { expectCodes, expectText, field } from './testing/steps.ts';

const site = useSite({ authentication: true });
const url = 'https://example.com/';
const stopsMax = 80;

/** Presses a key until the element has the focus. */
async function reach(page: Page, target: Locator, key = 'Tab'): Promise<void> {
  await target.waitFor();
  const focused = target.and(page.locator(':focus'));
  for (let i = 0; i < stopsMax && (await focused.count()) === 0; i++) await page.keyboard.press(key);
  expect(await focused.count(), String(target)).toBe(1);
}

async function activate(page: Page, role: 'button' | 'link' | 'tab', name: string, key?: string): Promise<void> {
  await reach(page, page.getByRole(role, { name, exact: true }), key);
  await page.keyboard.press('Enter');
}

async function enter(page: Page, label: string, text: string): Promise<void> {
  await reach(page, field(page, label));
  await page.keyboard.type(text);
}

test('a user creates, tags, deletes, restores and shares a link, and invites a colleague', async () => {
  const page = await site.open();
  const { keyboard } = page;
  await enter(page, 'API key or token', `${adminToken}\n`);
  await enter(page, 'Long URL', url);
  await enter(page, 'Custom code', 'keys\n');
  await expectCodes(page, ['keys']);

  await enter(page, 'Select all', ' ');
  await activate(page, 'button', 'Edit tags');
  await enter(page, 'Tags to add', 'typed,\n');
  await expectText(page, 'Changed the tags of /keys');
  await activate(page, 'button', 'Delete');
  await expectText(page, 'Deleted /keys');
  await keyboard.press('Control+z');
  await expectText(page, 'Restored /keys');

  await reach(page, page.getByRole('list', { name: 'Links' }).getByRole('link').first());
  await keyboard.press('Enter');
  await reach(page, page.getByRole('tab', { name: 'Analytics' }));
  await activate(page, 'tab', 'Settings', 'ArrowRight');
  await enter(page, 'Title', 'By keyboard\n');
  await expectText(page, 'Saved /keys');
  expect(await site.api.getLink({ code: 'keys' })).toMatchObject({ url, title: 'By keyboard', tags: ['typed'] });

  await activate(page, 'link', 'Analytics', 'Shift+Tab');
  await page.getByRole('heading', { name: 'Analytics', level: 1 }).waitFor();
  await reach(page, field(page, 'Filter by tag'));
  await keyboard.press('ArrowDown');
  await page.waitForURL(/tag=typed/);
  await activate(page, 'button', 'Share', 'Shift+Tab');
  await expectText(page, /Covers 1 link/);
  await activate(page, 'button', 'Create URL');
  await expectText(page, '#/shared/');
  await keyboard.press('Escape');

  await activate(page, 'link', 'People', 'Shift+Tab');
  await expectText(page, 'No people yet');
  await activate(page, 'button', 'Invite person');
  await enter(page, 'Name', 'Ann Lee');
  await enter(page, 'Email address', 'ann@example.com\n');
  await expectText(page, '#/join/');
});
