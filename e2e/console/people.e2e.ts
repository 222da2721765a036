// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import type { Browser, Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { startBrowser } from '../harness/browser.ts';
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
  press,
  shorten,
} from './testing/steps.ts';

const email = 'ann@example.com';
/** Like Entra ID, the provider does not say whether an address is verified. */
const accounts = {
  ann: { name: 'Ann Lee (Sales)', email, groups: ['staff'] },
  root: { name: 'Rafael Ortiz', email: 'rafael@example.com', groups: ['admins'] },
};

async function start(browser: Browser, resources: AsyncDisposableStack) {
  const data = mkdtempSync(join(tmpdir(), 'shortlink-people-'));
  const basePort = await freeBasePort(1);
  const publicUrl = `http://127.0.0.1:${basePort + 100}`;
  const { issuer } = resources.use(
    await startOidcProvider({ redirectUri: `${publicUrl}/api/v1/session:callback`, accounts }),
  );
  writeFileSync(join(data, 'token'), adminToken);
  writeFileSync(join(data, 'secret'), testClient.secret);
  const set = [
    `auth.adminTokenFile=${join(data, 'token')}`,
    `api.publicUrl=${publicUrl}`,
    `oidc.issuer=${issuer}`,
    `oidc.clientId=${testClient.id}`,
    `oidc.clientSecretFile=${join(data, 'secret')}`,
    'oidc.roles=staff=member,admins=admin',
    'auth.invitations=true',
    'events.keepDays=1',
  ];
  resources.use(await TestCluster.start({ nodes: 1, shards: 2, data, basePort, set }));
  const open = async (url: string): Promise<Page> => {
    const page = await browser.newPage({ reducedMotion: 'reduce' });
    await page.goto(url);
    return page;
  };
  const singleSignOn = async (account: keyof typeof accounts): Promise<Page> => {
    const page = await open(`${publicUrl}/api/v1/session:login`);
    await press(page, account);
    return page;
  };
  return { publicUrl, open, singleSignOn, apiWith: (token: string) => connect({ nodes: [publicUrl], token }).api };
}

async function createLink(page: Page, url: string): Promise<string> {
  return new URL(await shorten(page, url)).pathname.slice(1);
}

test(
  'an invitation adopts an address, and its duplicate from single sign-on is named and merged',
  { timeout: 300_000 },
  async ({ skip }) => {
    await using browser = await startBrowser(skip);
    await using resources = new AsyncDisposableStack();
    const { open, singleSignOn, apiWith } = await start(browser, resources);
    const api = apiWith(adminToken);
    await api.importLinks({ body: { links: [{ code: 'imported', url: 'https://example.com/', creatorId: email }] } });
    for (const name of ['sales', 'support']) await api.setTeam({ name, body: { members: [email] } });
    const key = await api.createApiKey({ body: { name: 'former', role: 'admin' } });
    await apiWith(key.token).inviteUser({ body: { name: 'Bob Okafor', email: 'bob@example.com', role: 'member' } });
    await api.revokeApiKey({ id: key.id });

    const admin = await singleSignOn('root');
    await navigate(admin, 'People');
    await expectText(admin, 'Invitation invalid');
    await press(admin, 'Invite person');
    await field(admin, 'Name').fill('Ann Lee');
    await field(admin, 'Email address').fill(email);
    await press(admin, 'Invite');
    await capture(admin, 'adopt-address', 'already has 1 link, membership of the team sales');
    await admin.getByRole('dialog').getByRole('checkbox').check();
    await press(admin, 'Invite');
    const invited = await open(await admin.getByRole('dialog').getByText('#/join/').innerText());
    await press(admin, 'Done');
    await press(invited, 'Sign in');
    await expectCodes(invited, ['imported']);
    const first = await createLink(invited, 'https://example.com/first');
    const ann = await singleSignOn('ann');
    const second = await createLink(ann, 'https://example.com/second');

    await admin.reload();
    await capture(admin, 'duplicates', `Two people have the address ${email}`);
    await choose(admin, 'Actions for Ann Lee', 'Disable');
    await press(admin, 'Disable');
    await capture(admin, 'remaining-access', /Ann Lee \(Sales\).*still has access/);
    await press(admin, 'Done');
    await choose(admin, 'Actions for Ann Lee', 'Merge');
    await press(admin, 'Review');
    await admin.getByRole('dialog').getByRole('alert').waitFor();
    await press(admin, 'Cancel');
    await choose(admin, 'Actions for Ann Lee', 'Enable');
    await expectText(admin, 'Ann Lee is enabled');
    await press(admin, 'Review merge');
    await capture(admin, 'merge-people', 'The first person gets 1 link');
    expect(await admin.getByRole('dialog').innerText()).not.toMatch(/[0-9a-f]{16}/);
    await press(admin, 'Merge');
    await expectText(admin, 'Showing 3 of 3 accounts');
    await expectCodes(await singleSignOn('ann'), [second, first, 'imported']);

    await navigate(admin, 'Audit log');
    const rowOf = (code: string) => admin.getByRole('row').filter({ hasText: code }).last();
    await expect.poll(async () => rowOf(first).innerText()).toMatch(/Ann Lee[^]*Invitation/);
    await expect.poll(async () => rowOf(second).innerText()).toMatch(/Ann Lee[^]*Single sign-on/);
  },
);

test(
  'an editor transfers a link to a new colleague, and a suspended key is given to an application',
  { timeout: 300_000 },
  async ({ skip }) => {
    await using browser = await startBrowser(skip);
    await using resources = new AsyncDisposableStack();
    const { publicUrl, open, singleSignOn, apiWith } = await start(browser, resources);
    const api = apiWith(adminToken);
    const { userId } = await api.inviteUser({ body: { name: 'Bob Okafor', email: 'bob@example.com', role: 'member' } });
    const { token } = await api.inviteUser({ body: { name: 'Eve Park', email: 'eve@example.com', role: 'editor' } });
    await api.createLink({ body: { code: 'sale', url: 'https://example.com/' } });
    const eve = await open(`${publicUrl}/console/#/join/${token}`);
    await press(eve, 'Sign in');
    await accountMenu(eve).waitFor();
    await eve.goto(`${publicUrl}/console/#/links/sale`);
    await choose(eve, 'More actions', 'Transfer');
    await field(eve, 'New owner').selectOption({ label: 'Another creator ID…' });
    await field(eve, 'New owner: creator ID').fill('rob@example.com');
    for (let i = 0; i < 2; i++) {
      await press(eve, 'Transfer');
      await expectText(eve, 'they must first sign in, or be invited');
    }
    await field(eve, 'New owner').selectOption({ label: 'Bob Okafor (bob@example.com)' });
    await press(eve, 'Transfer');
    await expect.poll(async () => (await api.getLink({ code: 'sale' })).creatorId).toBe(`user:${userId}`);

    await singleSignOn('ann');
    const key = await api.createApiKey({ body: { name: 'newsletter', role: 'member', creatorId: email } });
    const { groups } = accounts.ann;
    accounts.ann.groups = [];
    await expectText(await singleSignOn('ann'), 'no role');
    accounts.ann.groups = groups;
    const admin = await singleSignOn('root');
    await navigate(admin, 'API keys');
    await capture(admin, 'suspended-key', /gives Ann Lee.* no role/);
    await choose(admin, 'Actions for newsletter', 'Give to an application');
    await press(admin, 'Give to application');
    await expectText(admin, 'Service keys');
    expect(await apiWith(key.token).getSession()).toMatchObject({ creatorId: `key:${key.id}` });
  },
);

test(
  'a SCIM deactivation leaves a notice of service keys, and a transfer moves reports',
  { timeout: 300_000 },
  async ({ skip }) => {
    await using browser = await startBrowser(skip);
    await using resources = new AsyncDisposableStack();
    const { publicUrl, singleSignOn, apiWith } = await start(browser, resources);
    const api = apiWith(adminToken);
    const { userId } = await api.inviteUser({ body: { name: 'Ann Lee', email, role: 'admin' } });
    const own = await api.createApiKey({ body: { name: 'laptop', role: 'admin', creatorId: email } });
    const key = await apiWith(own.token).createApiKey({ body: { name: 'newsletter', role: 'member' } });
    await api.createLink({ body: { code: 'sale', url: 'https://example.com/', creatorId: `user:${userId}` } });
    await api.createSharedReport({ body: { code: 'sale' } });
    await api.setTeam({ name: 'sales', body: {} });
    await fetch(`${publicUrl}/scim/v2/Users`, {
      method: 'POST',
      headers: { authorization: `Bearer ${adminToken}`, 'content-type': 'application/scim+json' },
      body: JSON.stringify({ userName: email, externalId: 'ann', active: false }),
    });
    await expect.poll(async () => JSON.stringify(await api.listEvents())).toContain(`"remainingKeys":["${key.id}"]`);

    const admin = await singleSignOn('root');
    await navigate(admin, 'People');
    await capture(admin, 'remaining-keys', /newsletter .* has more access than Ann Lee/);
    await press(admin, 'Take over');
    await expect.poll(async () => (await api.listUsers({ addressKeys: true })).remainingAccess).toBeUndefined();
    await choose(admin, 'Actions for Ann Lee', 'Edit');
    await field(admin, 'Email address').fill('ann.lee@example.com');
    await press(admin, 'Save');
    await expectText(admin, 'ann.lee@example.com');
    await choose(admin, 'Actions for Ann Lee', 'Transfer links');
    await field(admin, 'New owner').selectOption({ label: 'Team sales' });
    await admin.getByLabel('Move 1 shared report').check();
    await capture(admin, 'transfer-reports', 'unless they move too: sale');
    await press(admin, 'Transfer');
    await admin.getByRole('dialog').waitFor({ state: 'detached' });
    expect((await api.listSharedReports()).reports).toMatchObject([{ creatorId: 'team:sales', status: 'active' }]);
  },
);
