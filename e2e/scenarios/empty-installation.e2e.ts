// SPDX-License-Identifier: Apache-2.0
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { createLink, visitWithRetry } from '../harness/links-api.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { TestCluster, clusterStatus } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

it('after the loss of everything but the backups, an empty installation cannot hide them', async () => {
  await using backups = directoryStore();
  await using cluster = await TestCluster.start({ nodes: 1, set: [`backup.url=${backups.url}`] });
  const node = cluster.node(0);
  const config = ['--config', node.configFile];
  await createLink(node, { url: 'https://example.com/', code: 'kept' });
  expect(await cli(cluster, 'backup', 'create', 'real', '--wait')).toMatchObject({ exitCode: 0 });
  const lostId = (await clusterStatus(node))?.clusterId ?? '';
  await node.kill();
  for (const name of readdirSync(node.folder))
    if (name !== 'config.yaml' && name !== 'log') rmSync(join(node.folder, name), { recursive: true });
  rmSync(join(cluster.data, 'objects'), { recursive: true });

  const rejection = `contains backups of cluster ${lostId}`;
  const exited = await cli(cluster, 'node', ...config, '--cluster.exitIfBlocked');
  expect(exited.exitCode).toBe(1);
  expect(`${exited.out}${exited.err}`).toContain(rejection);
  node.start();
  await eventually('the rejection', () => node.log.includes(rejection), 60_000);
  expect(await node.isReady()).toBe(false);
  await node.kill();

  node.start({ SHORTLINK_BACKUP_ALLOW_OTHER_CLUSTERS: 'true' });
  await cluster.ready();
  expect(await cli(cluster, 'backup', 'create', 'empty', '--wait')).toMatchObject({ exitCode: 0 });
  await node.terminate();
  const restore = ['cluster', 'rebuild-volume', ...config, '--backup', 'latest', '--replace'];
  const ambiguous = await cli(cluster, ...restore);
  expect(ambiguous).toMatchObject({ exitCode: 1, err: expect.stringContaining(`cluster ${lostId}: `) });
  const restored = await cli(cluster, ...restore, '--cluster', lostId);
  expect(restored).toMatchObject({ exitCode: 0, out: expect.stringContaining('It has 1 link, as of') });

  node.start();
  await cluster.ready();
  expect((await visitWithRetry(node, 'kept')).status).toBe(302);
  expect(await cli(cluster, 'backup', 'create', 'restored', '--wait')).toMatchObject({ exitCode: 0 });
}, 300_000);
