// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { choose, expectAccessible, expectText, field, openTab, press } from './testing/steps.ts';

const site = useSite({ authentication: false, set: ['links.publicUrl=https://go.example.com'] });
const url = 'https://example.com/';
const create = async (code: string, more: Partial<Api.NewLink> = {}) =>
  site.api.createLink({ body: { url, code, ...more } });

async function submitForm(code: string, password = ''): Promise<number> {
  const body = new URLSearchParams({ password });
  return (await fetch(`${site.cluster.node(0).redirect}/${code}`, { method: 'POST', body, redirect: 'manual' })).status;
}

test('leaving the new password field empty keeps the current password', async () => {
  await create('locked', { password: 'old' });
  const page = await site.open('/links/locked?tab=settings');
  await press(page, 'Change the password');
  await page.keyboard.type('x');
  await page.keyboard.press('Backspace');
  await field(page, 'Title').fill('Still locked');
  await press(page, 'Save changes');
  await expectText(page, 'Saved /locked');
  expect([await submitForm('locked'), await submitForm('locked', 'old')]).toEqual([200, 303]);

  await press(page, 'Remove the password');
  await expectText(page, 'Saving removes the password.');
  await press(page, 'Keep the password');
  await press(page, 'Change the password');
  await field(page, 'New password').fill('new');
  await press(page, 'Save changes');
  await page.getByRole('button', { name: 'Save changes' }).waitFor({ state: 'detached' });
  expect(await submitForm('locked', 'new')).toBe(303);
});

test('asks for confirmation before restoring a version that has no password', async () => {
  const { revision } = await create('versions');
  await site.api.updateLink({ code: 'versions', body: { password: 'secret' } });
  const page = await site.open('/links/versions?tab=history');
  await press(page, `Restore revision ${revision}`);
  await expectText(page, 'Restoring removes the password.');
  expect(await site.visit('versions')).toBe(200);
  await press(page, 'Restore version');
  await expect.poll(async () => site.visit('versions')).toBe(url);
});

test('previewing a link does not count toward its visit limit, and the page shows how many visits have been used', async () => {
  await create('twice', { maxVisits: 2 });
  const page = await site.open('/links/twice');
  await expectText(page, '0 of 2 visits');
  expect(await page.getByRole('link', { name: 'Preview' }).getAttribute('href')).toBe(url);
  expect(await page.locator('a[href*="go.example.com"]').count()).toBe(0);
  for (const _ of [1, 2]) await submitForm('twice');
  await page.reload();
  await expectText(page, '2 of 2 visits');
  await expectText(page, 'Used up');
});

test('an expired link keeps its statistics, and can be edited and revived with a new expiry', async () => {
  const { revision } = await create('over', { expiresAt: new Date(Date.now() + 3000).toISOString() });
  await site.api.importClicks({ body: { code: 'over', visits: [{ at: new Date().toISOString(), count: 7 }] } });
  await expect.poll(async () => site.visit('over'), { timeout: 30_000 }).toBe(410);
  const page = await site.open('/links/over');
  await expectText(page, /This link expired on .* It keeps its statistics and settings/);
  await expectText(page, 'Sources');
  await openTab(page, 'Settings');
  await field(page, 'Title').fill('Autumn fair');
  await press(page, 'Save changes');
  await expectText(page, 'Saved /over');
  expect(await site.visit('over')).toBe(410);
  await press(page, 'Change expiry');
  await field(page, 'New expiry').fill('2090-01-01');
  await press(page, 'Save expiry');
  await expectText(page, 'Active');
  expect((await site.api.getLink({ code: 'over' })).expiresAt).toMatch(/^2090/);

  await openTab(page, 'History');
  await press(page, `Restore revision ${revision}`);
  await field(page, 'New expiry').fill('2091-01-01');
  await press(page, 'Restore version');
  await expect.poll(async () => (await site.api.getLink({ code: 'over' })).expiresAt).toMatch(/^2091/);
});

test.each([1280, 390])(
  'in a viewport that is %i pixels wide, the Edit action focuses the destination field and keeps it in view',
  async (width) => {
    const code = `edit${width}`;
    await create(code);
    const page = await site.open(`/?q=${code}`, { viewport: { width, height: 800 } });
    await (width > 900 ? press(page, `Edit /${code}`) : choose(page, `Actions for /${code}`, 'Edit'));
    const destination = field(page, 'Destination').and(page.locator(':focus'));
    const box = await destination.boundingBox();
    expect(box?.y).toBeLessThan(600);
    await page.waitForResponse(/links\/edit/);
    expect(await destination.boundingBox()).toEqual(box);
  },
);

test('edits the UTM values of a destination, and rejects a destination that contains two URLs', async () => {
  await create('utm', { url: `${url}?a=%2c&utm_source=old&utm_term=x#top` });
  const page = await site.open('/links/utm?tab=settings');
  expect(await field(page, 'Source').inputValue()).toBe('old');
  await field(page, 'Source').fill('new');
  await field(page, 'Term').fill('');
  await press(page, 'Save changes');
  await expectText(page, 'Saved /utm');
  expect(await site.visit('utm')).toBe(`${url}?a=%2c&utm_source=new#top`);
  await field(page, 'Destination').fill(`${url}c\n${url}d`);
  await field(page, 'Destination').press('Enter');
  await expectText(page, 'Enter one URL, not 2.');
  await expectAccessible(page);
});

test('displays right-to-left text in the correct direction, and shows URL paths percent-decoded', async () => {
  await create('rtl', { url: `${url}שלום`, title: 'שלום!', notes: 'הערה.' });
  const page = await site.open('/links/rtl?tab=settings');
  expect(await field(page, 'Destination').inputValue()).toBe(`${url}שלום`);
  for (const label of ['Title', 'Notes'])
    expect(await field(page, label).and(page.locator(':dir(rtl)')).count()).toBe(1);
  expect(await page.locator('main').innerText()).not.toContain('%D7');
});

test('tabs and menus work by keyboard', async () => {
  await create('keys');
  const page = await site.open('/links/keys');
  await page.getByRole('tab', { name: 'Analytics' }).press('ArrowLeft');
  await page.getByRole('tabpanel', { name: 'History' }).waitFor();
  await field(page, 'More actions').first().press('Enter');
  await page.locator('[role=menuitem]:focus').waitFor();
  await expectAccessible(page);
  for (const key of ['ArrowDown', 'ArrowDown', 'ArrowUp', 'Enter']) await page.keyboard.press(key);
  await expectText(page, 'Disabled /keys');
  expect(await page.locator(':focus').getAttribute('aria-label')).toBe('More actions');
});

test('Open does not use a redirect that the browser may have cached before a change', async () => {
  await create('moving');
  await site.api.updateLink({ code: 'moving', body: { url: `${url}new` } });
  const page = await site.open('/links/moving');
  const href = async () => page.getByRole('link', { name: 'Open', exact: true }).getAttribute('href');
  expect(await href()).toBe(`${url}new`);
  await page.clock.setFixedTime(Date.now() + 31_000);
  await page.reload();
  expect(await href()).toBe('https://go.example.com/moving');
});
