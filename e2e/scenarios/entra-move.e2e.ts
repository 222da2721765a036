// SPDX-License-Identifier: Apache-2.0
// Follows "Move to Entra ID" and "Return to invitations" in docs/people.md. The provider sends the claims of Entra ID:
// `oid`, app roles, and an address without `email_verified`.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import type { Api } from '../../client/src/index.ts';
import { startOidcProvider, testClient } from '../harness/oidc-provider.ts';
import { SignInClient } from '../harness/sign-in-client.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const adminToken = 'admin-test-token';
const url = 'https://example.com/';
const email = 'ann@example.com';
const accounts = { ann: { name: 'Ann Lee', email: 'Ann@example.com', oid: 'object-of-ann', roles: ['Staff'] } };

it(
  'a person keeps their links, team, keys and report from an invitation to Entra ID and back',
  { timeout: 600_000 },
  async () => {
    const data = mkdtempSync(join(tmpdir(), 'shortlink-entra-'));
    writeFileSync(join(data, 'token'), adminToken);
    writeFileSync(join(data, 'secret'), testClient.secret);
    await using cluster = await TestCluster.start({
      nodes: 3,
      shards: 2,
      data,
      set: [`auth.adminTokenFile=${data}/token`],
    });
    const publicUrl = cluster.node(0).api;
    await using provider = await startOidcProvider({ redirectUri: `${publicUrl}/api/v1/session:callback`, accounts });
    const entra = {
      SHORTLINK_API_PUBLIC_URL: publicUrl,
      SHORTLINK_OIDC_ISSUER: provider.issuer,
      SHORTLINK_OIDC_CLIENT_ID: testClient.id,
      SHORTLINK_OIDC_CLIENT_SECRET_FILE: join(data, 'secret'),
      SHORTLINK_OIDC_GROUPS_CLAIM: 'roles',
      SHORTLINK_OIDC_ROLES: 'Staff=member',
      SHORTLINK_OIDC_SCIM_CLAIM: 'oid',
    };
    const moving = { ...entra, SHORTLINK_AUTH_INVITATIONS: 'true' };
    const restart = async (env: Readonly<Record<string, string>>): Promise<void> => {
      await cluster.kill();
      for (const node of cluster.nodes) node.start(env);
      await cluster.ready();
    };
    const as = (token: string): Api.Methods => connect({ nodes: [cluster.node(1).api], token, timeoutMs: 60_000 }).api;
    const admin = as(adminToken);
    const statusesOf = async (browser: SignInClient): Promise<number[]> =>
      Promise.all(cluster.nodes.map(async ({ api }) => (await browser.get(`${api}/api/v1/links/first`)).status));

    await admin.setTeam({ name: 'sales', body: {} });
    const { userId: id, token } = await admin.inviteUser({ body: { email, role: 'member', teams: ['sales'] } });
    const invited = new SignInClient(publicUrl);
    await invited.accept(token);
    const laptop = as((await invited.createKey('laptop')).token);
    await laptop.createLink({ body: { url, code: 'first' } });
    const report = await laptop.createSharedReport({ body: { code: 'first' } });

    await restart(moving);
    const account = new SignInClient(publicUrl);
    await account.signIn('ann');
    const desktop = as((await account.createKey('desktop')).token);
    await desktop.createLinks({ body: { links: Array.from({ length: 300 }, () => ({ url })) } });
    const { duplicateIds: [from = ''] = [] } = await admin.getUser({ id });
    expect(await admin.mergeUser({ id, body: { from, dryRun: true } })).toMatchObject({ holdings: { links: 300 } });
    expect(await admin.mergeUser({ id, body: { from } })).toMatchObject({ user: { unfinishedMerge: from } });
    await restart(entra);
    expect((await admin.mergeUser({ id, body: { from } })).nextCursor).toBeUndefined();
    const expectEverything = async (browser: SignInClient, ended: SignInClient): Promise<void> => {
      expect(await statusesOf(browser)).toEqual([200, 200, 200]);
      expect(await statusesOf(ended)).toEqual([401, 401, 401]);
      for (const key of [laptop, desktop]) {
        expect((await key.listLinks({ creatorId: `user:${id}`, limit: 1000 })).links).toHaveLength(301);
        expect((await key.listTeams()).teams).toMatchObject([{ name: 'sales', isMember: true }]);
      }
      expect(await admin.readSharedReport({ body: { token: report.token } })).toMatchObject({ code: 'first' });
      expect((await admin.listUsers()).users).toMatchObject([{ id }]);
    };
    await expectEverything(account, invited);

    await restart({});
    expect(await admin.getUser({ id })).toMatchObject({ providerGone: true });
    await expect(admin.createInvitation({ id, body: {} })).rejects.toThrow('specify their role');
    await invited.accept((await admin.createInvitation({ id, body: { role: 'member' } })).token);
    await expectEverything(invited, account);

    await restart(moving);
    const returned = new SignInClient(publicUrl);
    const callback = await returned.callbackUrl('ann');
    // Every node caches the invited user just before the sign-in replaces them.
    expect(await statusesOf(invited)).toEqual([200, 200, 200]);
    await returned.get(callback);
    await expectEverything(returned, invited);
    await fetch(`${publicUrl}/scim/v2/Users`, {
      method: 'POST',
      headers: { authorization: `Bearer ${adminToken}`, 'content-type': 'application/scim+json' },
      body: JSON.stringify({ userName: 'alee', externalId: accounts.ann.oid, active: false }),
    });
    for (const key of [laptop, desktop])
      await expect
        .poll(async () => key.getSession().catch((error: unknown) => error), { timeout: 30_000 })
        .toMatchObject({ status: 401 });
  },
);
