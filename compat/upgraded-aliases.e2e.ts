// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { connect } from '@shortlink/client';
import { expect, it } from 'vitest';
import { cli } from '../e2e/harness/command-line.ts';
import { directoryStore } from '../e2e/harness/object-stores.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { TestCluster } from '../e2e/harness/test-cluster.ts';
import { eventually } from '../e2e/harness/wait.ts';
import { releasedBuild } from './testing/released-build.ts';

const url = 'https://example.com/';

it(
  'without search, a link names the aliases from before an upgrade, and those that were created during a crash',
  { timeout: 20 * 60_000, tags: ['slow'] },
  async ({ skip }) => {
    const { program } = await releasedBuild('0.9.0', skip);
    await using store = directoryStore();
    const set = [...store.set, `objectStore.url=${store.url}`, 'search.enabled=false'];
    await using cluster = await TestCluster.start({ nodes: 1, shards: 4, program, set });
    const node = cluster.node(0);
    const { api } = connect({ nodes: [node.api], timeoutMs: 60_000 });
    const links = Array.from({ length: 1000 }, () => ({ url }));
    for (let i = 0; i < 20; i++) await api.createLinks({ body: { links } });
    for (const code of ['menu', 'busy', 'lonely']) await api.createLink({ body: { code, url } });
    await api.createLink({ body: { code: '0-cold', url: 'alias-of:menu' } });
    await promisify(execFile)(program, ['shard', 'upload', '--all', '--wait', '--api', node.api]);
    await api.createLink({ body: { code: 'z-hot', url: 'alias-of:menu' } });
    const warningsOf = async (code: string) => (await api.updateLink({ code, body: { maxVisits: 9 } })).warnings ?? [];
    const restart = async (): Promise<void> => {
      await node.kill();
      await node.startUntilReady();
      await cluster.ready();
    };

    node.program = shortlink;
    await restart();
    await eventually('the scan', async () => (await warningsOf('lonely')).length === 0, 120_000);
    expect(await warningsOf('menu')).toEqual(['this also affects the aliases of menu: 0-cold, z-hot']);

    let acknowledged = 0;
    const writer = async (): Promise<void> => {
      const body = JSON.stringify({ url: 'alias-of:busy', creatorId: 'app' });
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
      while ((await fetch(`${node.api}/api/v1/links`, request)).ok) acknowledged++;
    };
    const writers = Promise.allSettled(Array.from({ length: 16 }, writer));
    await eventually('some aliases', async () => acknowledged > 50);
    await restart();
    await writers;
    const { links: aliases, cursor } = await api.listLinks({ creatorId: 'app', limit: 1000 });
    expect([aliases.length >= acknowledged, cursor]).toEqual([true, null]);
    expect(await warningsOf('busy')).toEqual([expect.stringMatching(` and ${aliases.length - 20} more$`)]);
    expect(await cli(cluster, 'link', 'delete', 'lonely')).toMatchObject({ exitCode: 0, err: '' });
  },
);
