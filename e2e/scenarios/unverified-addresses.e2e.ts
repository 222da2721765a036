// SPDX-License-Identifier: Apache-2.0
// Follows "Unverified addresses" in docs/sign-in.md, with a provider that sends `email_verified: false`, as authentik does.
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
const accountOf = (name: string) => ({ name, email: `${name}@example.com`, email_verified: false, groups: ['staff'] });

it('an unverified address identifies a person only with oidc.trustEmail', { timeout: 300_000 }, async () => {
  const data = mkdtempSync(join(tmpdir(), 'shortlink-unverified-'));
  writeFileSync(join(data, 'token'), adminToken);
  writeFileSync(join(data, 'secret'), testClient.secret);
  await using cluster = await TestCluster.start({
    nodes: 1,
    shards: 2,
    data,
    set: [`auth.adminTokenFile=${data}/token`],
  });
  const publicUrl = cluster.node(0).api;
  const accounts = { ann: accountOf('ann'), bob: accountOf('bob'), cem: accountOf('cem') };
  await using provider = await startOidcProvider({ redirectUri: `${publicUrl}/api/v1/session:callback`, accounts });
  const restart = async (more: Readonly<Record<string, string>>): Promise<void> => {
    await cluster.kill();
    cluster.node(0).start({
      SHORTLINK_API_PUBLIC_URL: publicUrl,
      SHORTLINK_OIDC_ISSUER: provider.issuer,
      SHORTLINK_OIDC_CLIENT_ID: testClient.id,
      SHORTLINK_OIDC_CLIENT_SECRET_FILE: join(data, 'secret'),
      SHORTLINK_OIDC_ROLES: 'staff=member',
      ...more,
    });
    await cluster.ready();
  };
  const as = (token: string): Api.Methods => connect({ nodes: [publicUrl], token, timeoutMs: 60_000 }).api;
  const admin = as(adminToken);
  const invite = async (name: string) =>
    (await admin.inviteUser({ body: { email: `${name}@example.com`, role: 'member' } })).userId;
  /** Returns the user ID, unless the sign-in is denied. */
  const signIn = async (name: string): Promise<string | undefined> => {
    const browser = new SignInClient(publicUrl);
    await browser.get(await browser.callbackUrl(name));
    return (await browser.session()).userId;
  };
  const keyFor = async (name: string) =>
    admin.createApiKey({ body: { name: 'laptop', role: 'admin', creatorId: `person:${name}@example.com` } });
  const expectStatus = async ({ token }: { readonly token: string }, status: number): Promise<void> => {
    const request = async () => fetch(`${publicUrl}/api/v1/session`, { headers: { authorization: `Bearer ${token}` } });
    await expect.poll(async () => (await request()).status, { timeout: 30_000 }).toBe(status);
  };

  await restart({});
  expect(await signIn('ann')).toBeDefined();
  await expect(keyFor('ann')).rejects.toThrow('matches no person');
  await expect(invite('bob')).rejects.toThrow('auth.invitations=true');

  await restart({
    SHORTLINK_AUTH_INVITATIONS: 'true',
    SHORTLINK_OIDC_TRUST_EMAIL: 'true',
    SHORTLINK_OIDC_EMAIL_DOMAINS: 'example.com',
  });
  await admin.updateUser({ id: await invite('cem'), body: { disabled: true } });
  expect(await signIn('cem')).toBeUndefined();
  const bob = await invite('bob');
  expect(await signIn('bob')).toBe(bob);
  const key = await keyFor('bob');
  expect(key).toMatchObject({ creatorId: `user:${bob}`, holderId: bob });
  await expectStatus(key, 200);
  accounts.bob.groups = [];
  expect(await signIn('bob')).toBeUndefined();
  await expectStatus(key, 401);
  accounts.bob.groups = ['staff'];
  await signIn('bob');
  await expectStatus(key, 200);
});
