// SPDX-License-Identifier: Apache-2.0
import type { Page } from 'playwright-core';
import { test } from 'vitest';
import { useSite } from './testing/site.ts';
import { capture, chooseInAccount, expectCodes, expectText, field, navigate, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });
const url = 'https://example.com/';
const timeout = 180_000;

async function openWith(token: string, route?: string): Promise<Page> {
  const page = await site.open(route);
  await signIn(page, token);
  return page;
}

async function newTab(page: Page, route: string): Promise<Page> {
  const tab = await page.context().newPage();
  await tab.goto(`console/#${route}`);
  return tab;
}

const expectTeam = async (page: Page, name: string) =>
  page.getByRole('button', { name: `Switch team: ${name}` }).waitFor();

test('a member is led to the team of a link, and new tabs remember it for that member only', { timeout }, async () => {
  const { token } = await site.api.createApiKey({ body: { name: 'cy', role: 'member' } });
  const other = await site.api.createApiKey({ body: { name: 'di', role: 'member' } });
  for (const name of ['east', 'west']) {
    await site.api.setTeam({ name, body: { members: ['cy', 'di'] } });
    await site.api.createLink({ body: { url, code: name, creatorId: `team:${name}` } });
  }
  await site.api.deleteLink({ code: 'west' });
  await site.api.createLink({ body: { url, code: 'foreign', creatorId: 'di' } });
  const page = await openWith(token);
  await capture(page, 'other-owners', 'You are viewing only your personal links');
  await navigate(page, 'Analytics');
  await press(page, 'Switch to east');
  await navigate(page, 'Links');
  await expectCodes(page, ['east']);

  const tab = await newTab(page, '/links/foreign');
  await expectTeam(tab, 'east');
  await expectText(tab, 'Link not found');
  await tab.goto('console/#/links/west');
  await press(tab, 'Switch to west');
  await expectText(tab, 'This link is in the trash');
  await tab.close();
  await page.reload();
  await expectTeam(page, 'east');

  await Promise.all([page.waitForEvent('load'), chooseInAccount(page, 'Sign out')]);
  await signIn(page, other.token);
  await expectTeam(page, 'Personal');
});

test(
  'a contributor starts in their only team, and is offered the owner that can edit a link',
  { timeout },
  async () => {
    const { token } = await site.api.createApiKey({ body: { name: 'eve', role: 'contributor' } });
    await site.api.setTeam({ name: 'events', body: { members: ['eve'] } });
    for (const [code, creatorId] of Object.entries({ flyer: 'eve', newsletter: 'team:events' })) {
      const tagged = `https://shop.example.com/spring?utm_source=${code}&utm_campaign=spring-sale`;
      await site.api.createLink({
        body: { url: tagged, code, creatorId, title: 'Spring sale', tags: ['spring', 'eu'] },
      });
    }
    const page = await openWith(token, '/links/flyer');
    await expectTeam(page, 'events');
    await press(page, 'Switch to Personal to edit');
    await expectTeam(page, 'Personal');
    await navigate(page, 'Links');
    await capture(page, 'campaign-rows', '· flyer');
    const tab = await newTab(page, '/links/newsletter?tab=settings');
    await capture(tab, 'switch-to-edit', 'This link belongs to Team events');
    await press(tab, 'Switch to events to edit');
    await field(tab, 'Title').fill('Summer sale');
    await press(tab, 'Save changes');
    await expectText(tab, 'Saved /newsletter');
  },
);
