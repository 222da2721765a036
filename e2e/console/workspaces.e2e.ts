// SPDX-License-Identifier: Apache-2.0
// The selected team limits the lists, statistics and menus of someone who may read all links.
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { useSite } from './testing/site.ts';
import { capture, expectCodes, expectText, field, navigate, press, selectWorkspace, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });
const patience = { timeout: 30_000 };

/** Gives an owner a link with clicks, a deleted link and a misprint, all named after a word. */
async function populate(creatorId: string, word: string, count: number): Promise<void> {
  const link = { url: `https://example.com/?utm_campaign=${word}-sale`, creatorId };
  await site.api.createLink({ body: { ...link, code: word, tags: [`${word}-tag`, 'common'] } });
  await site.api.importClicks({ body: { code: word, visits: [{ at: new Date().toISOString(), count }] } });
  await site.api.createLink({ body: { ...link, code: `${word}-old` } });
  await site.api.deleteLink({ code: `${word}-old` });
  for (let i = 0; i < 3; i++) await site.visit(`${word}x`, userAgents.chrome);
}

/** Opens a menu, and expects that it has the choice of the team, and none of the application. */
async function expectMenu(page: Page, menu: string, choice: RegExp): Promise<void> {
  await press(page, menu);
  await page.getByRole('button', { name: choice }).first().waitFor();
  expect(await page.getByRole('main').innerText()).not.toContain('invoice');
  await page.keyboard.press('Escape');
}

test(
  'the selected team is the workspace on every screen, and All links is one more',
  { timeout: 180_000 },
  async () => {
    await site.api.setTeam({ name: 'marketing', body: { members: ['eve'] } });
    await populate('team:marketing', 'poster', 60);
    await populate('billing', 'invoice', 309);
    await populate('eve', 'draft', 5);
    const { token } = await site.api.createApiKey({ body: { name: 'eve', role: 'editor' } });
    const page = await site.open();
    await signIn(page, token);
    await expectCodes(page, ['poster']);
    const attention = page.getByRole('region', { name: 'Needs attention' }).locator('small');
    await expect.poll(async () => attention.allInnerTexts(), patience).toEqual(['/posterx']);
    await expectMenu(page, 'Tag', /^poster-tag/);
    for (const name of ['Tag', 'Manage tags', 'Remove common', 'Remove tag']) await press(page, name);
    await expectText(page, 'Removed the tag from /poster');
    expect((await site.api.getLink({ code: 'invoice' })).tags).toContain('common');

    await navigate(page, 'Trash');
    await expectCodes(page, ['poster-old']);
    await navigate(page, 'Analytics');
    await page.reload();
    await capture(page, 'workspace-analytics', 'Clicks on the links of Team marketing');
    await expectText(page, /^60$/);
    expect(await field(page, 'Filter by tag').locator('option').allInnerTexts()).toEqual(['All tags', 'poster-tag']);
    await expectMenu(page, 'Campaign', /^poster-sale/);

    await selectWorkspace(page, 'All links');
    await page.reload();
    await expectText(page, /^374$/);
    await navigate(page, 'Links');
    await expectCodes(page, ['draft', 'invoice', 'poster']);
    for (const name of ['Owner', 'billing 1']) await press(page, name);
    await expectCodes(page, ['invoice']);
    await selectWorkspace(page, 'Personal');
    await expectCodes(page, ['draft']);
    await page.goto('console/#/?creator=');
    await expectCodes(page, ['draft', 'invoice', 'poster']);
    await press(page, 'Owner All');
    await expectCodes(page, ['draft']);
    await field(page, 'Search links').fill('invoice');
    await press(page, 'Switch to All links');
    await expectCodes(page, ['invoice']);
  },
);

test('a member has no choice of All links, and chooses which of eleven links a misprint means', async () => {
  await site.api.setTeam({ name: 'venue', body: { members: ['max'] } });
  const url = 'https://example.com/';
  const links = Array.from('acdfghjkmnp', (one) => ({ url: url + one, code: `room-${one}`, creatorId: 'team:venue' }));
  await site.api.createLinks({ body: { links } });
  for (let i = 0; i < 3; i++) await site.visit('room-', userAgents.chrome);
  const page = await site.open();
  await signIn(page, (await site.api.createApiKey({ body: { name: 'max', role: 'member' } })).token);
  await press(page, 'Switch team: venue');
  await expect.poll(async () => page.getByRole('menuitemradio').allInnerTexts()).toEqual(['Personal', 'venue']);
  await page.keyboard.press('Escape');
  await press(page, 'Show');
  await expectText(page, 'and 10 other links');
  await press(page, 'Add alias /room-');
  await field(page, 'Link').selectOption('/room-p');
  await capture(page, 'misprint-choice', `${url}p`);
  await press(page, 'Add alias');
  await expectText(page, '/room- now leads to /room-p');
});
