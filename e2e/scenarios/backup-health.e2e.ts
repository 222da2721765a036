// SPDX-License-Identifier: Apache-2.0
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { clockEnv } from '../../compat/tools/open-volumes.ts';
import { cli } from '../harness/command-line.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const patience = { timeout: 60_000, interval: 250 };

it(
  'a node reports missing backups and a lost chunk, and recovers from both',
  { tags: ['smoke'], timeout: 240_000 },
  async () => {
    await using live = directoryStore();
    await using former = directoryStore();
    await using backups = directoryStore();
    await using cluster = await TestCluster.start({ nodes: 1, shards: 1, set: [`objectStore.url=${live.url}`] });
    const node = cluster.node(0);
    const { api } = connect({ nodes: [node.api], timeoutMs: 60_000 });
    const reasons = async () => (await api.getCluster()).health.problems.map(({ reason }) => reason);
    const visit = async () => (await fetch(`${node.redirect}/cold`, { redirect: 'manual' })).status;
    const restart = async (url: string, intervalMs = '1d'): Promise<void> => {
      await node.kill();
      node.start({ SHORTLINK_BACKUP_URL: url, SHORTLINK_BACKUP_INTERVAL_MS: intervalMs });
      await cluster.ready();
    };
    await api.createLink({ body: { code: 'cold', url: 'https://example.com/' } });
    expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
    await expect.poll(reasons, patience).toEqual([]);
    expect((await cli(cluster, 'info')).out).toMatch(/makes no backups.*\s+health: healthy/);
    expect(await cli(cluster, 'backup', 'status')).toMatchObject({
      exitCode: 1,
      err: expect.stringContaining('makes no backups'),
    });

    const verified = { verification: { damagedCount: 0 } };
    await restart(former.url);
    await expect.poll(async () => api.getBackupStatus(), patience).toMatchObject(verified);
    await restart(backups.url, '0');
    expect(await cli(cluster, 'backup', 'status')).toMatchObject({
      exitCode: 1,
      out: expect.not.stringContaining('intact'),
      err: expect.stringContaining('is not in the backup store'),
    });
    await expect.poll(reasons, patience).toEqual(['BackupOverdue']);
    expect(await cli(cluster, 'backup', 'create', '--wait')).toMatchObject({ exitCode: 0 });
    await expect.poll(async () => api.getBackupStatus(), patience).toMatchObject(verified);

    const copies = globSync([node.folder, fileURLToPath(live.url)].map((root) => join(root, '**/chunks/**/*.chunk')));
    expect(copies).toHaveLength(2);
    for (const path of copies)
      writeFileSync(
        path,
        readFileSync(path).map((byte, i) => (i === 30 ? byte ^ 1 : byte)),
      );
    await restart(backups.url);
    expect(await visit()).toBe(503);
    await expect.poll(reasons, patience).toContain('ChunkUnreadable');
    await expect.poll(reasons, patience).not.toContain('ObjectStoreUnchecked');
    expect(await cli(cluster, 'chunk', 'scrub', '--repair')).toMatchObject({ exitCode: 0 });
    await expect.poll(visit, patience).toBe(302);
    await expect.poll(reasons, patience).toEqual([]);
  },
);

it('backups continue in order after a start with the clock a year ahead', async () => {
  await using live = directoryStore();
  await using backups = directoryStore();
  await using cluster = await TestCluster.start({
    nodes: 1,
    set: [`objectStore.url=${live.url}`, `backup.url=${backups.url}`],
  });
  const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: 60_000 });
  const newestFirst: string[] = [];
  const nextBackup = async (): Promise<void> => {
    const verified = async () => (await api.getBackupStatus()).verification?.backup;
    await expect.poll(verified, patience).not.toBeOneOf([undefined, ...newestFirst]);
    newestFirst.unshift(String(await verified()));
  };
  await nextBackup();
  for (const env of [clockEnv(Date.now() + 365 * 86_400_000), {}]) {
    await cluster.kill();
    cluster.node(0).start(env);
    await cluster.ready();
    await nextBackup();
  }
  expect((await api.listBackups()).backups.map(({ name }) => name)).toEqual(newestFirst);
  await expect.poll(async () => cli(cluster, 'backup', 'status'), patience).toMatchObject({ exitCode: 0 });
}, 240_000);
