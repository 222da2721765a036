// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { checkpointed } from '../harness/checkpointed.ts';
import { cli } from '../harness/command-line.ts';
import { createLink, visitWithRetry } from '../harness/links-api.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const url = 'https://example.com/';
const settings = ['backup.intervalMs=0', 'chunks.checkpointEveryMs=1000'];

/** Writes a module that makes calls to `directory` open a FIFO, which blocks their threads as a hung mount would. */
function hungMount(directory: string, scratch: string): string {
  const fifo = join(scratch, 'fifo');
  const file = join(scratch, 'hung-mount.cjs');
  execFileSync('mkfifo', [fifo]);
  const source = `
    const fs = require('node:fs/promises');
    const original = { ...fs };
    for (const name of ['open', 'opendir', 'readdir', 'stat', 'mkdir']) {
      fs[name] = (path, ...rest) =>
        String(path).startsWith(${JSON.stringify(directory)})
          ? original.open(${JSON.stringify(fifo)})
          : original[name](path, ...rest);
    }
    require('node:module').syncBuiltinESMExports();`;
  writeFileSync(file, source);
  return file;
}

it('a node whose backup directory hangs still serves, takes checkpoints and exits', async () => {
  await using backups = directoryStore();
  await using cluster = await TestCluster.start({ nodes: 1, set: [`backup.url=${backups.url}`, ...settings] });
  const node = cluster.node(0);
  await node.kill();
  const preload = hungMount(fileURLToPath(backups.url), cluster.data);
  node.start({ NODE_OPTIONS: `--require ${preload}`, SHORTLINK_SHUTDOWN_TIMEOUT_MS: '5s' });
  await cluster.ready();
  const listings = Array.from({ length: 16 }, async () => (await fetch(`${node.api}/api/v1/admin/backups`)).text());
  for (const text of await Promise.all(listings)) expect(text).toContain('cannot use the backup store');

  const { api } = connect({ nodes: [node.api] });
  await api.createLink({ body: { url, password: 'hashed in the thread pool' } });
  await api.createLink({ body: { url, code: 'during' } });
  expect((await visitWithRetry(node, 'during')).status).toBe(302);
  await checkpointed(cluster);
  await node.terminate();
  expect(await node.exitCode()).toBe(1);
  expect(node.log).toContain('graceful shutdown timed out');
}, 300_000);

it('after database damage, the error and a restore of a backup both lead to the latest checkpoint', async () => {
  await using backups = directoryStore();
  await using cluster = await TestCluster.start({ nodes: 1, set: [`backup.url=${backups.url}`, ...settings] });
  const node = cluster.node(0);
  expect(await cli(cluster, 'backup', 'create', '--wait')).toMatchObject({ exitCode: 0 });
  await createLink(node, { url, code: 'later' });
  await checkpointed(cluster);
  await node.kill();
  const store = join(node.folder, 'store');
  const manifests = readdirSync(store).filter((name) => name.startsWith('MANIFEST-'));
  for (const name of manifests) writeFileSync(join(store, name), Buffer.alloc(100_000, 1));
  node.start();
  expect(await node.exitCode()).toBe(1);
  const command = defined(/do not delete its data: run "shortlink (.*?)"/.exec(node.log)?.[1], 'the advice');
  const restore = [...command.split(' '), '--config', node.configFile];

  const older = await cli(cluster, ...restore, '--backup', 'latest');
  expect(older).toMatchObject({ exitCode: 0, out: expect.stringContaining('It has 0 links') });
  const flags = defined(/newer than this backup.*replace --backup with (.*)/.exec(older.err)?.[1], 'the warning');
  expect(await cli(cluster, ...restore, ...flags.split(' '))).toMatchObject({ exitCode: 0 });
  node.start();
  await cluster.ready();
  expect((await visitWithRetry(node, 'later')).status).toBe(302);
}, 300_000);
