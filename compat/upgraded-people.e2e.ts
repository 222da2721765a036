// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { expect, it } from 'vitest';
import { expectText, field, press, signIn } from '../e2e/console/testing/steps.ts';
import { startBrowser } from '../e2e/harness/browser.ts';
import { cli } from '../e2e/harness/command-line.ts';
import { startOidcProvider, testClient } from '../e2e/harness/oidc-provider.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { SignInClient } from '../e2e/harness/sign-in-client.ts';
import { TestCluster } from '../e2e/harness/test-cluster.ts';
import type { TestNode } from '../e2e/harness/test-node.ts';
import { releasedBuild } from './testing/released-build.ts';

const adminToken = 'admin-token-of-the-upgraded-cluster';
const email = 'ann@example.com';

/** Returns the keys that the console of release 0.6 creates for Ann and Bob. */
async function addPeople(
  browser: Awaited<ReturnType<typeof startBrowser>>,
  origin: string,
): Promise<{ ann: string; bob: string }> {
  const page = await browser.newPage();
  await page.goto(`${origin}/console/#/people`);
  await signIn(page, adminToken);
  const add = async (name: string): Promise<string> => {
    await press(page, 'Add person');
    await field(page, 'Name').fill(name);
    await field(page, 'Email address').fill(`${name}@Example.com`);
    for (const button of ['sales', 'Add']) await press(page, button);
    const message = await page.getByRole('dialog').getByRole('code').innerText();
    await press(page, 'Done');
    return message.slice(message.indexOf('slk_'));
  };
  return { ann: await add('Ann'), bob: await add('Bob') };
}

it(
  'the people whom release 0.6 added keep their keys, links and reports through an upgrade, until they are offboarded',
  { timeout: 20 * 60_000, tags: ['slow'] },
  async ({ skip }) => {
    const { program } = await releasedBuild('0.6.0', skip);
    const data = mkdtempSync(join(tmpdir(), 'shortlink-upgraded-'));
    writeFileSync(join(data, 'token'), adminToken);
    writeFileSync(join(data, 'secret'), testClient.secret);
    await using cluster = await TestCluster.start({
      nodes: 3,
      shards: 1,
      data,
      program,
      set: [`auth.adminTokenFile=${data}/token`, 'events.keepDays=1'],
    });
    const publicUrl = cluster.node(0).api;
    await using provider = await startOidcProvider({
      redirectUri: `${publicUrl}/api/v1/session:callback`,
      accounts: { ann: { email, email_verified: true } },
    });
    const start = (node: TestNode, invitations = 'true'): void => {
      node.program = shortlink;
      node.start({
        SHORTLINK_API_PUBLIC_URL: publicUrl,
        SHORTLINK_AUTH_INVITATIONS: invitations,
        SHORTLINK_OIDC_ISSUER: provider.issuer,
        SHORTLINK_OIDC_CLIENT_ID: testClient.id,
        SHORTLINK_OIDC_CLIENT_SECRET_FILE: join(data, 'secret'),
        SHORTLINK_OIDC_DEFAULT_ROLE: 'member',
      });
    };
    const restart = async (invitations?: string): Promise<void> => {
      await Promise.all(cluster.nodes.map(async (node) => node.kill()));
      for (const node of cluster.nodes) start(node, invitations);
      await cluster.ready();
    };
    const as = (token: string, team?: string): Api.Methods =>
      connect({ nodes: [cluster.node(1).api], token, team, timeoutMs: 60_000 }).api;
    const run = async (line: string) => cli(cluster, ...line.split(' '), '--token', adminToken, '--timeout', '60s');
    const expectRevoked = async (token: string) =>
      expect
        .poll(
          async () =>
            as(token)
              .getSession()
              .catch((error: unknown) => error),
          { timeout: 30_000 },
        )
        .toMatchObject({ status: 401 });
    await as(adminToken).setTeam({ name: 'sales', body: {} });
    await using browser = await startBrowser(skip);
    const keys = await addPeople(browser, publicUrl);
    await as(keys.ann, 'sales').createLink({ body: { url: 'https://example.com/', code: 'spring' } });
    const { token } = await as(keys.ann, 'sales').createSharedReport({ body: { code: 'spring' } });

    await restart();
    expect(await as(keys.bob).getSession()).toMatchObject({ name: 'Bob' });
    expect((await run('user disable bob@example.com')).out).toContain('revoked API key Bob');
    await expectRevoked(keys.bob);

    expect(await run(`user update ${email} --role contributor`)).toMatchObject({ exitCode: 0 });
    const invitation = (await run(`user invite ${email}`)).out;
    const clients = [...cluster.nodes, ...cluster.nodes, ...cluster.nodes].map((node) => new SignInClient(node.api));
    const statuses = await Promise.all(clients.map(async (client) => client.accept(invitation)));
    expect(statuses.filter((status) => status !== 404)).toEqual([204]);
    const invited = clients[statuses.indexOf(204)];
    const session = await invited?.session();
    expect(session).toMatchObject({ role: 'contributor', creatorId: email });

    await restart('false');
    expect(await invited?.session()).toMatchObject({ status: 401 });
    await expectRevoked(keys.ann);
    const ann = new SignInClient(publicUrl);
    await ann.signIn('ann');
    expect(await ann.session()).toMatchObject({ userId: session?.userId, creatorId: email });
    expect(await as(adminToken).readSharedReport({ body: { token } })).toMatchObject({ code: 'spring' });
    const page = await browser.newPage();
    await page.goto(`${publicUrl}/console/#/people`);
    await page.getByText('Use a key instead').click();
    await signIn(page, adminToken);
    await expectText(page, '1 API key');
    expect(await as(keys.ann).getSession()).toMatchObject({ role: 'member' });
    const deactivation = await fetch(`${publicUrl}/scim/v2/Users`, {
      method: 'POST',
      headers: { authorization: `Bearer ${adminToken}`, 'content-type': 'application/scim+json' },
      body: JSON.stringify({ userName: 'alee', externalId: 'ann', active: false }),
    });
    expect(await deactivation.json()).toMatchObject({ active: false });
    await expectRevoked(keys.ann);
    expect((await run(`events --actor ${email}`)).out).toMatch(/link.created .*spring/);
  },
);
