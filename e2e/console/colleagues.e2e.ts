// SPDX-License-Identifier: Apache-2.0
import { connect } from '@shortlink/client';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { capture, choose, expectCodes, expectText, field, navigate, press, shorten, signIn } from './testing/steps.ts';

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

async function fillPerson(page: Page, name: string, email: string): Promise<void> {
  await press(page, 'Add person');
  await field(page, 'Name').fill(name);
  await field(page, 'Email address').fill(email);
}

async function takeKey(page: Page): Promise<string> {
  const message = await page.getByRole('dialog').getByRole('code').innerText();
  await press(page, 'Done');
  return message.slice(message.indexOf('slk_'));
}

const expectTeam = async (page: Page, name: string) =>
  page.getByRole('button', { name: `Switch team: ${name}` }).waitFor();
const sessionOf = async (token: string) => connect({ nodes: [site.cluster.node(0).api], token }).api.getSession();
const teamOf = async (name: string) => (await site.api.listTeams()).teams.find((team) => team.name === name);

test('an administrator adds, changes and removes a colleague without an identity provider', { timeout }, async () => {
  for (const name of ['marketing', 'sales']) await site.api.setTeam({ name, body: {} });
  const admin = await openWith(adminToken, '/people');
  await fillPerson(admin, 'Ann Lee', ' Ann@Example.com ');
  await press(admin, 'marketing');
  await capture(admin, 'add-person', 'No email is sent');
  // Someone else changes the team between the console's read and its write.
  await admin.route(
    /teams\/marketing/,
    async (route) => {
      await site.api.setTeam({ name: 'marketing', body: { groups: ['growth'] } });
      await route.continue();
    },
    { times: 1 },
  );
  await press(admin, 'Add');
  await capture(admin, 'invitation', 'Send this to Ann Lee');
  const first = await takeKey(admin);
  expect(await teamOf('marketing')).toMatchObject({ groups: ['growth'], members: ['ann@example.com'] });
  await capture(admin, 'colleagues', 'ann@example.com');

  const ann = await openWith(first);
  const code = new URL(await shorten(ann, url)).pathname.slice(1);
  expect(await site.api.getLink({ code })).toMatchObject({ creatorId: 'team:marketing' });

  await choose(admin, 'Actions for Ann Lee', 'Edit');
  await admin.getByRole('radio', { name: 'Viewer' }).check();
  for (const name of ['marketing', 'sales', 'Save']) await press(admin, name);
  const second = await takeKey(admin);
  await expectText(ann, 'Your session has ended');
  expect(await sessionOf(second)).toMatchObject({ role: 'viewer', creatorId: 'ann@example.com' });
  expect(await teamOf('marketing')).toMatchObject({ members: [] });
  await admin.getByRole('row', { name: 'Viewer sales' }).waitFor();

  await choose(admin, 'Actions for Ann Lee', 'Replace key');
  await press(admin, 'Replace key');
  const third = await takeKey(admin);
  await expect(sessionOf(second)).rejects.toMatchObject({ status: 401 });
  await admin.getByRole('row', { name: 'Never' }).waitFor();
  await choose(admin, 'Actions for Ann Lee', 'Remove');
  await press(admin, 'Remove');
  await admin.getByRole('dialog').waitFor({ state: 'detached' });
  await expect(sessionOf(third)).rejects.toMatchObject({ status: 401 });
  expect(await teamOf('sales')).toMatchObject({ members: [] });
  expect(await site.visit(code)).toBe(url);
});

test('adding a colleague reports a wrong or taken address, and a team that could not be joined', async () => {
  await site.api.setTeam({ name: 'closing', body: {} });
  await site.api.createApiKey({ body: { name: 'Bob', role: 'member', creatorId: 'bob@example.com' } });
  const admin = await openWith(adminToken, '/people');
  await fillPerson(admin, 'Robert', 'bob');
  await press(admin, 'Add');
  await expectText(admin, 'Enter one email address');
  await field(admin, 'Email address').fill('BOB@example.com');
  await press(admin, 'Add');
  await expectText(admin, 'already belongs to Bob');
  await field(admin, 'Email address').fill('robert@example.com');
  await press(admin, 'closing');
  await site.api.deleteTeam({ name: 'closing' });
  await press(admin, 'Add');
  await expectText(admin, 'The team closing no longer exists');
  expect(await sessionOf(await takeKey(admin))).toMatchObject({ name: 'Robert' });

  await navigate(admin, 'Teams');
  await press(admin, 'New team');
  await field(admin, 'Name').fill('reopened');
  await field(admin, 'Add a person').selectOption({ label: 'Robert (robert@example.com, with a key)' });
  await press(admin, 'Create team');
  await admin.getByRole('row', { name: /^reopened.*robert@example.com/ }).waitFor();
});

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

  await Promise.all([page.waitForEvent('load'), press(page, 'Sign out')]);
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
    await capture(page, 'campaign-rows', '· newsletter');
    const tab = await newTab(page, '/links/newsletter?tab=settings');
    await capture(tab, 'switch-to-edit', 'This link belongs to Team events');
    await press(tab, 'Switch to events to edit');
    await field(tab, 'Title').fill('Summer sale');
    await press(tab, 'Save changes');
    await expectText(tab, 'Saved /newsletter');
  },
);
