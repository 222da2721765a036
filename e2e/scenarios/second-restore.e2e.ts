// SPDX-License-Identifier: Apache-2.0
import { cpSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { cli } from '../harness/command-line.ts';
import { createLink, visitWithRetry } from '../harness/links-api.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const settings = ['backup.intervalMs=0', 'backup.verifyIntervalMs=0', 'chunks.checkpointEveryMs=1000'];

async function install(backupUrl: string): Promise<TestCluster> {
  return TestCluster.start({ nodes: 1, shards: 1, set: [`backup.url=${backupUrl}`, ...settings] });
}

async function succeed(cluster: TestCluster, line: string) {
  const result = await cli(cluster, ...line.split(' '));
  expect(result, line).toMatchObject({ exitCode: 0 });
  return result;
}

it('an administrator who installs first and restores twice needs no cluster ID, and then cleans up', async () => {
  await using lostBackups = directoryStore();
  await using backups = directoryStore();
  {
    await using lost = await install(lostBackups.url);
    await createLink(lost.node(0), { url: 'https://example.com/', code: 'kept' });
    await succeed(lost, 'backup create real --wait');
  }
  await using cluster = await install(backups.url);
  const node = cluster.node(0);
  const { api } = connect({ nodes: [node.api], timeoutMs: 60_000 });
  const restore = `cluster rebuild-volume --config ${node.configFile} --replace`;
  const restoreAndStart = async (flags: string) => {
    await node.terminate();
    const result = await succeed(cluster, `${restore} ${flags}`.trim());
    node.start();
    await cluster.ready();
    expect((await visitWithRetry(node, 'kept')).status).toBe(302);
    return result;
  };
  cpSync(fileURLToPath(lostBackups.url), fileURLToPath(backups.url), { recursive: true });
  await succeed(cluster, 'backup create empty --wait');
  expect(await cli(cluster, 'backup', 'status')).toMatchObject({
    exitCode: 1,
    err: expect.stringMatching(/needs --cluster.*backup delete --cluster/),
  });
  await expect.poll(async () => (await api.getCluster()).health.status, { timeout: 60_000 }).toBe('healthy');

  const undecided = await cli(cluster, ...`${restore} --dry-run`.split(' '));
  expect(undecided).toMatchObject({ exitCode: 1, err: expect.stringContaining('--backup real restores') });
  const emptyId = String((await api.getCluster()).clusterId);
  const preview = await succeed(cluster, `${restore} --dry-run --cluster ${emptyId}`);
  expect(preview.out).toContain('It has 0 links');
  const flags = defined(/The newest has 1 link, .* pass (--backup real)$/m.exec(preview.err)?.[1], 'the warning');
  expect((await restoreAndStart(flags)).out).toContain('also supersedes');
  expect(await cli(cluster, 'backup', 'delete', '--cluster', emptyId, '--yes')).toMatchObject({
    exitCode: 4,
    err: expect.stringContaining('no backup yet'),
  });
  await succeed(cluster, 'backup create first --wait');
  await restoreAndStart('--backup real --again');
  await succeed(cluster, 'backup create second --wait');
  // The first restored cluster was only replaced, so restoring it needs no --again.
  await restoreAndStart('--backup first');
  await succeed(cluster, 'backup create third --wait');
  // The health reaches the status a moment after the inspection.
  await expect.poll(async () => (await cli(cluster, 'backup', 'status')).err, { timeout: 60_000 }).toBe('');
  expect((await succeed(cluster, `${restore} --backup latest --dry-run`)).out).toContain('backup third');

  // The lost cluster could be a production cluster that is only switched off.
  const { exitCode, err } = await cli(cluster, 'backup', 'delete', 'real');
  expect(exitCode).toBe(4);
  const advice = defined(/"shortlink (backup delete --cluster \S+)"/.exec(err)?.[1], 'the advice');
  expect(await cli(cluster, ...advice.split(' '))).toMatchObject({ exitCode: 2 });
  expect((await succeed(cluster, `${advice} --dry-run`)).out).toContain('1 backup would be deleted');
  for (const { clusterId } of (await api.listBackups()).backups.slice(1).toReversed())
    expect((await succeed(cluster, `backup delete --cluster ${clusterId} --yes`)).out).toContain('deleted 1 backup');
  expect((await api.listBackups()).backups.map(({ name }) => name)).toEqual(['third']);
  await succeed(cluster, 'backup verify');
  await restoreAndStart('');
}, 600_000);
