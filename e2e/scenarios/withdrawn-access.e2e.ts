// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { cli } from '../harness/command-line.ts';
import { visitWithRetry } from '../harness/links-api.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const adminToken = 'admin-test-token';
const url = 'https://example.com/';

it('the restore of a backup revives nothing that was withdrawn later, unless it is exact (M-I23)', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-withdrawn-'));
  await using backups = directoryStore();
  writeFileSync(join(folder.path, 'token'), adminToken);
  const set = [`auth.adminTokenFile=${folder.path}/token`, `backup.url=${backups.url}`, 'backup.intervalMs=0'];
  await using cluster = await TestCluster.start({
    nodes: 1,
    shards: 2,
    set: [...set, 'chunks.checkpointEveryMs=1000'],
  });
  const node = cluster.node(0);
  const as = (token: string) => connect({ nodes: [node.api], token, timeoutMs: 60_000 }).api;
  const api = as(adminToken);
  const run = async (line: string) => {
    const result = await cli(cluster, ...line.split(' '));
    expect(result, result.err).toMatchObject({ exitCode: 0 });
    return `${result.err}\n${result.out}`;
  };
  const admin = async (line: string) => run(`${line} --token ${adminToken}`);
  const restore = `cluster rebuild-volume --config ${node.configFile} --replace --backup first`;
  const restoreAndVisit = async (line: string) => {
    await node.terminate();
    await run(line);
    node.start();
    await cluster.ready();
    const codes = ['blocked', 'purged', 'locked', 'once', 'menu', 'deleted'];
    return Promise.all(codes.map(async (code) => (await visitWithRetry(node, code)).status === 302));
  };

  const key = await api.createApiKey({ body: { name: 'ci', role: 'admin' } });
  const { userId } = await api.inviteUser({ body: { email: 'ann@example.com', role: 'admin' } });
  for (const code of ['blocked', 'purged', 'locked', 'deleted']) await api.createLink({ body: { url, code } });
  await api.createLink({ body: { url, code: 'once', maxVisits: 1, confirmVisit: false } });
  await admin('backup create first');
  await api.revokeApiKey({ id: key.id });
  await admin(`user disable ${userId}`);
  await api.updateLink({ code: 'locked', body: { password: 'secret words' } });
  for (const line of ['ban add host bad.example', 'link block blocked', 'link purge purged', 'link delete deleted'])
    await admin(line);
  await visitWithRetry(node, 'once');
  await api.createLink({ body: { url: `${url}menu`, code: 'menu' } });
  await node.terminate();

  const preview = await run(`${restore} --dry-run`);
  for (const item of [`${key.id} (ci) is revoked`, 'ann@example.com is disabled', 'host bad.example', 'purged', 'menu'])
    expect(preview).toContain(`\n  ${item}\n`);
  node.start();
  await cluster.ready();
  expect(await restoreAndVisit(restore)).toEqual([false, false, false, false, false, true]);
  await expect(as(key.token).getSession()).rejects.toMatchObject({ status: 401 });
  expect(await api.getUser({ id: userId })).toMatchObject({ disabled: true });
  await expect(api.createLink({ body: { url: 'https://bad.example/' } })).rejects.toThrow('bad.example');
  await expect(api.createLink({ body: { url, code: 'menu' } })).rejects.toMatchObject({ status: 409 });
  expect(await admin('link trash')).toContain('menu');
  await admin('link restore menu');
  expect((await visitWithRetry(node, 'menu')).location).toBe(`${url}menu`);

  expect(await restoreAndVisit(`${restore} --again --exact`)).toEqual([true, true, true, true, false, true]);
  expect(await as(key.token).getSession()).toMatchObject({ role: 'admin' });
}, 300_000);

it('a restore finds a revocation on the volume that it replaces, and under the prefix of its backup (M-I23)', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-withdrawn-'));
  const pathOf = (name: string): string => join(folder.path, name);
  writeFileSync(pathOf('token'), adminToken);
  const stores = [`objectStore.url=file://${pathOf('objects')}`, `backup.url=file://${pathOf('backups')}`];
  const set = [...stores, `auth.adminTokenFile=${pathOf('token')}`, 'backup.intervalMs=0', 'shutdown.timeoutMs=15000'];
  await using cluster = await TestCluster.start({ nodes: 1, shards: 2, set });
  const node = cluster.node(0);
  const { api } = connect({ nodes: [node.api], token: adminToken, timeoutMs: 60_000 });
  const early = await api.createApiKey({ body: { name: 'early', role: 'admin' } });
  const late = await api.createApiKey({ body: { name: 'late', role: 'admin' } });
  expect(await cli(cluster, 'backup', 'create', 'first', '--token', adminToken)).toMatchObject({ exitCode: 0 });
  await api.revokeApiKey({ id: early.id });
  await node.terminate();
  await node.startUntilReady();

  // A file in the place of its directory makes the object store unusable.
  renameSync(pathOf('objects'), pathOf('unmounted'));
  writeFileSync(pathOf('objects'), '');
  await api.revokeApiKey({ id: late.id });
  await node.terminate();
  expect(await node.exitCode(), 'the stop has missed its final checkpoint').toBe(1);
  rmSync(pathOf('objects'));
  renameSync(pathOf('unmounted'), pathOf('objects'));

  const source = ['--from', `file://${pathOf('backups')}`, '--backup', 'first', '--data', pathOf('elsewhere')];
  const elsewhere = await cli({ nodes: [] }, 'cluster', 'rebuild', ...source, '--dry-run');
  expect(elsewhere.err).toContain('(early) is revoked');
  expect(elsewhere.err).not.toContain('(late) is revoked');
  const replace = ['--config', node.configFile, '--replace', '--backup', 'first', '--take-over'];
  expect(await cli(cluster, 'cluster', 'rebuild-volume', ...replace)).toMatchObject({ exitCode: 0 });
  await node.startUntilReady();
  for (const { token } of [early, late])
    await expect(connect({ nodes: [node.api], token }).api.getSession()).rejects.toMatchObject({ status: 401 });
}, 300_000);
