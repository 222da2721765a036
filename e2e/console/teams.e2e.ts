// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { startBrowser } from '../harness/browser.ts';
import { visit } from '../harness/links-api.ts';
import { startOidcProvider, testClient } from '../harness/oidc-provider.ts';
import { freeBasePort } from '../harness/ports.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { adminToken } from './testing/site.ts';
import {
  accountMenu,
  capture,
  choose,
  expectCodes,
  expectText,
  field,
  navigate,
  openTab,
  press,
} from './testing/steps.ts';

const url = 'https://example.com/';
const accounts = {
  ann: { name: 'Ann Lee', email: 'ann@example.com', groups: ['staff', 'growth'] },
  root: { name: 'Rafael Ortiz', email: 'rafael@example.com', groups: ['admins'] },
};

async function expectNames(page: Page, route: string, text: string): Promise<void> {
  await page.evaluate(`location.hash = '${route}'`);
  await page.getByRole('main').getByText(text).filter({ visible: true }).first().waitFor();
  expect(await page.locator('body').innerText()).not.toMatch(/user:|[0-9a-f]{24}/);
}

async function transferTo(page: Page, label: string): Promise<void> {
  await field(page, 'New owner').selectOption({ label });
  await page.getByRole('dialog').getByRole('button', { name: 'Transfer' }).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

test(
  'users can share, transfer and block links, and the console shows user names instead of IDs',
  { timeout: 300_000 },
  async ({ skip }) => {
    await using browser = await startBrowser(skip);
    const [data, basePort] = [mkdtempSync(join(tmpdir(), 'shortlink-teams-')), await freeBasePort(1)];
    const origin = `http://127.0.0.1:${basePort + 100}`;
    await using provider = await startOidcProvider({ redirectUri: `${origin}/api/v1/session:callback`, accounts });
    writeFileSync(join(data, 'secret'), testClient.secret);
    writeFileSync(join(data, 'token'), adminToken);
    const oidc = { issuer: provider.issuer, clientId: testClient.id, clientSecretFile: join(data, 'secret') };
    const set = [
      ...Object.entries({ ...oidc, roles: 'staff=member,admins=admin' }).map(
        ([name, value]) => `oidc.${name}=${value}`,
      ),
      `api.publicUrl=${origin}`,
      `auth.adminTokenFile=${data}/token`,
    ];
    await using cluster = await TestCluster.start({ nodes: 1, shards: 1, data, basePort, set, demo: true });
    const { api } = connect({ nodes: [origin], token: adminToken });
    const signIn = async (account: string): Promise<Page> => {
      const page = await browser.newPage({ reducedMotion: 'reduce' });
      await page.goto(`${origin}/console/`);
      await page.getByRole('link', { name: /^Sign in with/ }).click();
      await press(page, account);
      await accountMenu(page).waitFor();
      return page;
    };
    const [ann, root] = [await signIn('ann'), await signIn('root')];
    const creatorId = `user:${(await api.listUsers()).users.find(({ name }) => name === 'Ann Lee')?.id}`;
    for (const code of ['plan', 'notes']) await api.createLink({ body: { url, code, creatorId } });
    await api.importLinks({ body: { links: [{ url, code: 'old', creatorId: 'team:growth' }] } });

    await navigate(root, 'Teams');
    await press(root, 'New team');
    await field(root, 'Name').fill('Growth');
    await field(root, 'Provider groups').fill('growth');
    await field(root, 'Add a person').selectOption({ label: 'Rafael Ortiz (you)' });
    await press(root, 'Create team');
    await capture(root, 'team-dialog', 'already used by the link old');
    await press(root, 'Create and adopt them');
    await root.getByRole('dialog').waitFor({ state: 'detached' });
    await capture(root, 'teams', 'Amara Okafor (sample)');
    await root
      .getByRole('row', { name: /^growth/ })
      .getByText('Ann Lee')
      .waitFor();

    await expectNames(ann, '/links/plan', 'Ann Lee');
    await choose(ann, 'More actions', 'Transfer');
    await transferTo(ann, 'Team growth');
    await press(ann, 'Switch team: Personal');
    await ann.getByRole('menuitemradio', { name: 'growth' }).click();
    await openTab(ann, 'History');
    await capture(ann, 'transferred', 'by Ann Lee');
    await navigate(ann, 'Links');
    await expectCodes(ann, ['old', 'plan']);
    await choose(ann, 'Actions for /old', 'Delete');

    await expectNames(root, `/?creator=${creatorId}`, 'Ann Lee');
    await expectNames(root, '/trash', 'Ann Lee');
    await expectNames(root, '/links/plan?tab=history', 'by Ann Lee');
    await choose(root, 'More actions', 'Block');
    await press(root, 'Block');
    await expectText(root, 'An administrator has blocked this link');
    expect((await visit(cluster.node(0), 'plan')).status).toBe(404);
    await choose(root, 'More actions', 'Unblock');
    await press(root, 'Unblock');
    await expectText(root, 'Unblocked');
    await navigate(root, 'People');
    await choose(root, 'Actions for Ann Lee', 'Transfer links');
    await transferTo(root, 'Team growth');
    expect((await api.getLink({ code: 'notes' })).creatorId).toBe('team:growth');

    // When a user is removed from the selected team, the console switches back to their personal links.
    await api.setTeam({ name: 'growth', body: {} });
    await expectCodes(ann, []);
    await ann.getByRole('button', { name: /^Switch team/ }).waitFor({ state: 'detached' });
  },
);
