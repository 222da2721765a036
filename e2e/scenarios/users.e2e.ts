// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import type { Api } from '../../client/src/index.ts';
import { checkpointed } from '../harness/checkpointed.ts';
import { cli } from '../harness/command-line.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { startOidcProvider, testClient } from '../harness/oidc-provider.ts';
import { freeBasePort } from '../harness/ports.ts';
import { SignInClient } from '../harness/sign-in-client.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const adminToken = 'admin-test-token';

it(
  'users, merges, sessions, personal keys and SCIM deactivations survive an upload, a shard split and a restore',
  { tags: ['smoke'], timeout: 300_000 },
  async () => {
    const [folder, basePort] = [mkdtempSync(join(tmpdir(), 'shortlink-users-')), await freeBasePort(1)];
    const publicUrl = `http://127.0.0.1:${basePort + 100}`;
    const accounts = { ann: { name: 'Ann' }, bob: { name: 'Bob' }, carl: {} };
    await using provider = await startOidcProvider({ redirectUri: `${publicUrl}/api/v1/session:callback`, accounts });
    await using store = directoryStore();
    writeFileSync(join(folder, 'token'), adminToken);
    writeFileSync(join(folder, 'secret'), testClient.secret);
    const set = [
      ...[
        `auth.adminTokenFile=${folder}/token`,
        `api.publicUrl=${publicUrl}`,
        `objectStore.url=${store.url}`,
        ...store.set,
      ],
      ...[`oidc.issuer=${provider.issuer}`, `oidc.clientId=${testClient.id}`, `oidc.clientSecretFile=${folder}/secret`],
      'oidc.defaultRole=member',
      'auth.invitations=true',
      'chunks.checkpointEveryMs=1000',
    ];
    await using lost = await TestCluster.start({ nodes: 1, shards: 1, set, basePort, data: join(folder, 'lost') });
    const as = (token: string): Api.Methods => connect({ nodes: [publicUrl], token, timeoutMs: 60_000 }).api;
    const run = async (...args: string[]): Promise<void> =>
      expect(await cli(lost, ...args, '--token', adminToken)).toMatchObject({ exitCode: 0 });

    const [ann, bob] = [new SignInClient(publicUrl), new SignInClient(publicUrl)];
    await Promise.all([ann.signIn('ann'), bob.signIn('bob')]);
    const annKeys = [await ann.createKey('laptop'), await ann.createKey('desktop')] as const;
    const bobKey = await bob.createKey('laptop');
    const dora = new SignInClient(publicUrl);
    const invitation = await as(adminToken).inviteUser({ body: { email: 'dora@example.com', role: 'editor' } });
    await dora.accept(invitation.token);
    const second = await as(adminToken).inviteUser({ body: { email: 'dora@example.org', role: 'viewer' } });
    await as(adminToken).mergeUser({ id: invitation.userId, body: { from: second.userId } });
    const unused = await as(adminToken).createInvitation({ id: invitation.userId, body: {} });
    const scim = async (init?: RequestInit, query = ''): Promise<unknown> => {
      const headers = { authorization: `Bearer ${adminToken}`, 'content-type': 'application/scim+json' };
      return (await fetch(`${publicUrl}/scim/v2/Users${query}`, { ...init, headers })).json();
    };
    const leaver = { userName: 'carl@example.com', externalId: 'carl', active: false };
    await scim({ method: 'POST', body: JSON.stringify(leaver) });
    await run('shard', 'upload', '--all', '--wait');
    // Split the shard between Ann's two keys, whose IDs have the same prefix.
    const boundary = annKeys.map(({ id }) => id).toSorted()[1] ?? '';
    await run('shard', 'split', '1', '--at', boundary, '--force', '--wait');
    await run('user', 'disable', (await bob.session()).userId ?? '');
    await run('shard', 'upload', '--all', '--wait');
    await checkpointed(lost, 2);
    await lost.kill();

    const data = join(folder, 'restored');
    // Any other restore after a crash ends all sessions.
    const flags = ['--from', store.url, '--exact', '--data', data, '--nodes', '1', '--base-port', String(basePort)];
    const rebuilt = await cli(lost, 'cluster', 'rebuild', ...flags, ...set.flatMap((one) => ['--set', one]));
    expect(rebuilt).toMatchObject({ exitCode: 0 });
    await using restored = await TestCluster.open({ data, basePort, nodes: 1 });
    expect(await dora.session()).toMatchObject({ role: 'editor' });
    expect(await as(adminToken).getUser({ id: second.userId })).toMatchObject({ id: invitation.userId });
    // The lost cluster may have accepted it after its last checkpoint.
    expect(await dora.accept(unused.token)).toBe(404);
    expect(await ann.session()).toMatchObject({ name: 'Ann', role: 'member' });
    expect((await as(annKeys[0].token).listPersonalKeys()).personalKeys).toHaveLength(2);
    await expect(as(bobKey.token).getSession()).rejects.toMatchObject({ status: 401 });
    expect((await cli(restored, 'user', 'list', '--token', adminToken)).out).toMatch(/Bob .* disabled/);
    for (const query of ['', '?filter=externalId eq "carl"'])
      expect(await scim({}, query)).toMatchObject({ Resources: [leaver] });
    expect(await (await new SignInClient(publicUrl).signIn('carl')).text()).toContain('has deactivated your account');
  },
);
