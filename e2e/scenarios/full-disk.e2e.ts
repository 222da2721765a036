// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { cli } from '../harness/command-line.ts';
import { createLink, visit } from '../harness/links-api.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { startOidcProvider, testClient } from '../harness/oidc-provider.ts';
import { freeBasePort } from '../harness/ports.ts';
import { SignInClient } from '../harness/sign-in-client.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const token = 'admin-test-token';
const url = 'https://example.com/';
const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };

it('on a full disk, people can sign in, withdraw access and make a first backup', { timeout: 300_000 }, async () => {
  const data = mkdtempSync(join(tmpdir(), 'shortlink-full-disk-'));
  const basePort = await freeBasePort(1);
  const publicUrl = `http://127.0.0.1:${basePort + 100}`;
  const accounts = { ann: {}, bob: {}, carl: { name: 'Carl' } };
  await using provider = await startOidcProvider({ redirectUri: `${publicUrl}/api/v1/session:callback`, accounts });
  await using store = directoryStore();
  await using backups = directoryStore();
  writeFileSync(join(data, 'token'), token);
  writeFileSync(join(data, 'secret'), testClient.secret);
  const set = [
    ...[`auth.adminTokenFile=${data}/token`, `api.publicUrl=${publicUrl}`, 'oidc.defaultRole=admin'],
    ...[`oidc.issuer=${provider.issuer}`, `oidc.clientId=${testClient.id}`, `oidc.clientSecretFile=${data}/secret`],
    ...[`objectStore.url=${store.url}`, ...store.set, `backup.url=${backups.url}`, 'backup.intervalMs=0'],
  ];
  await using cluster = await TestCluster.start({ nodes: 1, shards: 1, set, basePort, data });
  const node = cluster.node(0);
  const as = (key: string) => connect({ nodes: [publicUrl], token: key, timeoutMs: 60_000 }).api;
  const scim = async (method: string, path: string, body: object): Promise<Response> =>
    fetch(`${publicUrl}/scim/v2/Users${path}`, { method, headers, body: JSON.stringify(body) });
  const provision = async (name: string): Promise<{ readonly path: string; readonly key: string }> => {
    const browser = new SignInClient(publicUrl);
    await browser.signIn(name);
    const { id } = (await (await scim('POST', '', { userName: name, externalId: name })).json()) as { id: string };
    return { path: `/${id}`, key: (await browser.createKey('laptop')).token };
  };
  const ann = await provision('ann');
  const bob = await provision('bob');
  await as(token).createLink({ body: { code: 'a', url } });
  await as(token).setTeam({ name: 'sales', body: { members: ['crm', 'shop'] } });

  // No disk has this much free space.
  await node.terminate();
  node.start({ SHORTLINK_DATA_MIN_FREE_BYTES: '1024TiB' });
  await cluster.ready();
  expect((await createLink({ api: node.api, redirect: node.redirect, headers }, { url })).status).toBe(503);

  const session = connect({ nodes: [publicUrl], session: true, timeoutMs: 60_000 }).api;
  expect(await session.createSession({ body: { token } })).toMatchObject({ role: 'admin' });
  const carl = new SignInClient(publicUrl);
  await carl.signIn('carl');
  expect(await carl.session()).toMatchObject({ name: 'Carl', role: 'admin' });

  // Entra ID renames an account when it deactivates it.
  const leave = { Operations: [{ op: 'replace', value: { active: false, userName: 'former-ann' } }] };
  expect((await scim('PATCH', ann.path, leave)).status).toBe(200);
  expect((await scim('DELETE', bob.path, {})).status).toBe(204);
  for (const { key } of [ann, bob]) await expect(as(key).getSession()).rejects.toMatchObject({ status: 401 });
  expect(await as(token).setTeam({ name: 'sales', body: { members: ['crm'] } })).toMatchObject({ members: ['crm'] });
  await as(token).updateLink({ code: 'a', body: { disabled: true } });
  expect((await visit(node, 'a')).status).toBe(404);
  expect(await cli(cluster, 'backup', 'create', 'first', '--wait', '--token', token)).toMatchObject({ exitCode: 0 });
  expect(await cli(cluster, 'backup', 'verify', '--token', token)).toMatchObject({ exitCode: 0 });
});
