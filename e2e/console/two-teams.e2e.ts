// SPDX-License-Identifier: Apache-2.0
// Visits every screen and dialog with one of two teams selected. Everything of the other team has "alpha" in its name.
import { readFile } from 'node:fs/promises';
import { connect } from '@shortlink/client';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { screens } from '../../console/src/shell/screens.ts';
import type { Screen } from '../../console/src/shell/screens.ts';
import { userAgents } from '../harness/user-agents.ts';
import { join } from './testing/main-tasks.ts';
import { useSite } from './testing/site.ts';
import {
  choose,
  expectCodes,
  expectText,
  field,
  navigate,
  openTab,
  photograph,
  press,
  selectWorkspace,
} from './testing/steps.ts';

const site = useSite({ authentication: true });
const teams = ['alpha', 'beta'];

/** Gives each team links with clicks, a deleted link, a misprint, a preset and a shared report. */
async function populate(): Promise<void> {
  await site.api.putDomain({ domain: 'client.example', body: {} });
  for (const team of teams) {
    await site.api.setTeam({ name: team, body: { members: [`${team}-app`] } });
    const { token } = await site.api.createApiKey({ body: { name: `${team}-app`, role: 'editor' } });
    const { api } = connect({ nodes: [site.cluster.node(0).api], token, team });
    const link = { url: `https://example.com/?utm_campaign=${team}-sale`, tags: [`${team}-tag`, 'common'] };
    for (const domain of [undefined, 'client.example']) {
      const { code } = await api.createLink({ body: { ...link, code: `${team}-flyer`, domain } });
      await site.api.importClicks({ body: { code, visits: [{ at: new Date().toISOString() }] } });
    }
    await api.deleteLink({ code: (await api.createLink({ body: { ...link, code: `${team}-old` } })).code });
    await api.setUtmPreset({ name: `${team}-preset`, body: { source: `${team}-source` } });
    await api.createSharedReport({ body: { tag: 'common', title: `${team}-report`, allDomains: true } });
    for (let i = 0; i < 3; i++) await site.visit(`${team}-flyerx`, userAgents.chrome);
  }
}

async function joinBoth(role: 'admin' | 'contributor' | 'editor'): Promise<Page> {
  if ((await site.api.listTeams()).teams.length === 0) await populate();
  const { token } = await site.api.inviteUser({ body: { name: role, email: `${role}@example.com`, role, teams } });
  return join(site, `/join/${token}`);
}

/** Checks the markup, which includes hidden choices and links, once the team's own data is shown. */
async function expectOnlyBeta(page: Page, own: string | RegExp): Promise<void> {
  await expect.poll(async () => page.getByRole('main').innerHTML(), { timeout: 30_000 }).toMatch(own);
  expect(`${page.url()} ${await page.getByRole('main').innerHTML()}`).not.toContain('alpha');
}

async function expectDialog(page: Page, button: string, own: string): Promise<void> {
  await page.getByRole('button', { name: button, exact: true }).last().click();
  await page.getByRole('dialog').filter({ visible: true }).last().getByText(own).first().waitFor({ state: 'attached' });
  await expectOnlyBeta(page, own);
  await page.keyboard.press('Escape');
}

async function expectDownload(page: Page, start: () => Promise<void>): Promise<void> {
  const [download] = await Promise.all([page.waitForEvent('download'), start()]);
  const text = await readFile(await download.path(), 'utf8');
  expect(text).toContain('beta-');
  expect(text).not.toContain('alpha');
}

async function visitLinks(page: Page): Promise<void> {
  await expectCodes(page, ['beta-flyer', 'beta-flyer']);
  await press(page, 'Show');
  await expectOnlyBeta(page, 'beta-flyerx');
  await field(page, 'Tags').focus();
  await press(page, 'Campaign');
  await expectOnlyBeta(page, /Add the tag beta-tag.*beta-preset/s);
  await expectDialog(page, 'Tag', 'beta-tag');
  await press(page, 'Tag');
  await expectDialog(page, 'Manage tags', 'beta-tag');
  await expectDownload(page, async () => choose(page, 'Export', 'Matching links as CSV'));
  await field(page, 'Select all').check();
  for (const button of ['Edit tags', 'Expiry', 'Delete']) await expectDialog(page, button, 'beta-flyer');
  await expectDialog(page, 'Campaign', 'Apply a preset');
  await expectDialog(page, 'Replace', 'Old address');
  await expectDialog(page, 'Download QR codes', 'PNG');
  await page.getByRole('list', { name: 'Links' }).getByRole('link').first().click();
  await expectDialog(page, 'Share', 'Covers 1 link');
  await openTab(page, 'Settings');
  await expectOnlyBeta(page, 'beta-source');
}

async function visitAnalytics(page: Page): Promise<void> {
  await expectOnlyBeta(page, /beta-tag.*beta-flyer/s);
  await expectDialog(page, 'Campaign', 'beta-sale');
  await expectDialog(page, 'Share', 'beta-report');
  await expectDownload(page, async () => choose(page, 'Export', 'CSV of links'));
  await page.getByRole('link', { name: 'Compare the top tags' }).click();
  await expectDialog(page, 'Add', 'beta-sale');
  await expectDialog(page, 'Share', 'beta-tag');
}

async function visitExport(page: Page): Promise<void> {
  await expectOnlyBeta(page, 'Exports the links of Team beta');
  await expectDownload(page, async () => press(page, 'CSV'));
  await expectDownload(page, async () => choose(page, 'More formats', 'NDJSON, with history and deleted links'));
}

async function visitDomains(page: Page): Promise<void> {
  await photograph(page, 'workspace-domains', 'The link counts cover the links of Team beta');
  await page
    .getByRole('row', { name: /^client.example/ })
    .getByRole('link', { name: '1 link' })
    .click();
  await expectCodes(page, ['beta-flyer']);
}

/** A screen without an entry must say that it covers all teams. */
const visits: Readonly<Partial<Record<Screen['path'], (page: Page) => Promise<void>>>> = {
  '/': visitLinks,
  '/overview': visitAnalytics,
  '/transfer': visitExport,
  '/trash': async (page) => expectOnlyBeta(page, 'beta-old'),
  '/domains': visitDomains,
  '/personal-keys': async (page) => expectOnlyBeta(page, 'New key'),
  '/devices': async (page) => expectOnlyBeta(page, 'Add device'),
};

test('every screen shows only the selected team, or says that it covers all teams', { timeout: 360_000 }, async () => {
  const page = await joinBoth('admin');
  await selectWorkspace(page, 'beta');
  for (const { path, label } of screens) {
    await navigate(page, label);
    const visit = visits[path];
    if (visit === undefined) await expectText(page, 'This screen covers all teams.');
    else await visit(page);
  }
  await page.goto('console/#/overview?link=alpha-flyer');
  await photograph(page, 'workspace-outside', 'which belongs to Team alpha');
});

test('a switch leaves behind the links and filters of the other team', async () => {
  const page = await joinBoth('contributor');
  for (const route of [
    '/overview?days=7&link=alpha-flyer&compare=alpha-flyer&compareTag=alpha-tag&utmCampaign=alpha-sale',
    '/?tag=alpha-tag&q=alpha',
    '/links/alpha-flyer',
  ]) {
    await selectWorkspace(page, 'alpha');
    await page.goto(`console/#${route}`);
    await selectWorkspace(page, 'beta');
    await expectOnlyBeta(page, 'beta-flyer');
  }
  await navigate(page, 'Import and export');
  await visitExport(page);
});

test('a report names its domain instead of its team, and Personal lists no reports of teams', async () => {
  const page = await joinBoth('editor');
  await selectWorkspace(page, 'beta');
  await page.goto('console/#/overview?domain=client.example');
  await press(page, 'Share');
  await expectText(page, 'Covers 1 link');
  await press(page, 'Create URL');
  const reader = await site.open(new URL(await page.getByText('#/shared/').innerText()).hash.slice(1));
  await reader.getByRole('heading', { name: 'Link statistics for client.example' }).waitFor();

  const question = page.waitForEvent('dialog');
  const revoking = page
    .getByRole('listitem')
    .filter({ hasText: 'beta-report' })
    .getByRole('button', { name: 'Revoke' })
    .click();
  expect((await question).message()).toContain('a report on the links of Team beta');
  await Promise.all([(await question).dismiss(), revoking]);

  await press(page, 'Done');
  await selectWorkspace(page, 'Personal');
  const listed = page.waitForResponse(/shared-reports\?/);
  await press(page, 'Share');
  expect(await (await listed).json()).toMatchObject({ reports: [] });
});
