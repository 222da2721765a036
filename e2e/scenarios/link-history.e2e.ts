// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { checkpointed } from '../harness/checkpointed.ts';
import { cli, withoutAuthentication } from '../harness/command-line.ts';
import { visit } from '../harness/links-api.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

const url = 'https://example.com/';
const attributes = { title: 'Café', tags: ['docs', 'q3'], notes: 'one\ntwo' };
const linksAt = ({ api }: TestNode) => connect({ nodes: [api] }).links;

async function run(cluster: TestCluster, ...args: readonly string[]): Promise<string> {
  const ran = await cli(cluster, ...args);
  expect(ran, ran.err).toMatchObject({ exitCode: 0 });
  return ran.out;
}

async function stateAt(node: TestNode) {
  const links = linksAt(node);
  const histories = await Promise.all(['a', 'b', 'y', 'z'].map(async (code) => links.history(code)));
  const trash = [];
  for await (const link of links.trash()) trash.push(link);
  return { histories, trash, reused: await links.create({ url, reuse: true }) };
}

async function expectRedirect(cluster: TestCluster, code: string, location: string): Promise<void> {
  for (const node of cluster.nodes) expect(await visit(node, code)).toEqual({ status: 302, location });
}

/**
 * Changes links so that both shards have history in chunks and in the hot tier. One node misses some changes and
 * catches up from a snapshot.
 */
async function changeLinks(cluster: TestCluster): Promise<void> {
  const links = linksAt(cluster.node(0));
  await run(
    cluster,
    'link',
    'create',
    `${url}\r`,
    '--code',
    'a',
    '--title',
    'Café',
    '--tag',
    'Docs',
    '--tag',
    'q3',
    '--notes',
    attributes.notes,
  );
  for (const code of ['b', 'y', 'z']) await links.create({ url, code, ...attributes });
  const racers = await Promise.all(cluster.nodes.map(async (node) => linksAt(node).create({ url, reuse: true })));
  expect(racers.filter(({ reused }) => reused !== true)).toHaveLength(1);
  await links.update('a', { url: `${url}wrong` });
  for (const code of ['b', 'z']) await links.delete(code);
  await run(cluster, 'shard', 'upload', '--all', '--wait');

  await expectRedirect(cluster, 'a', `${url}wrong`);
  expect(await links.restore('a')).toMatchObject(attributes);
  await expectRedirect(cluster, 'a', url);
  for (const node of cluster.nodes) expect((await visit(node, 'b')).status).toBe(410);
  const rivals = await Promise.allSettled(
    cluster.nodes.map(async (node) => linksAt(node).restore('b', { ifRevision: 0 })),
  );
  expect(rivals.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
  await expectRedirect(cluster, 'b', url);

  await cluster.node(2).kill();
  await links.delete('a');
  for (let i = 0; i < 120; i++) await links.update('b', { title: `${i}` });
  const { revision } = await links.update('y', { expiresAt: new Date(Date.now() + 5000).toISOString() });
  await cluster.node(2).startUntilReady();
  await eventually(
    'the expired link to be garbage-collected',
    async () => (await links.history('y'))[0]?.revision !== revision,
  );
}

it('link attributes, history, the trash and reuse survive an upload to chunks, kill -9 and a cluster restore', async () => {
  await using store = directoryStore();
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-history-'));
  const set = [
    `objectStore.url=${store.url}`,
    'chunks.checkpointEveryMs=1000',
    'expiry.collectIntervalMs=200',
    'raft.compactEntries=50',
    // Only the stored key can then lead to the reused link.
    'search.enabled=false',
  ];
  await using lost = await TestCluster.start({ nodes: 3, shards: 2, set });
  await changeLinks(lost);
  const state = await stateAt(lost.node(0));
  expect(state.histories.map(({ length }) => length)).toEqual([4, 20, 3, 2]);
  expect(state.trash.map(({ code, reason }) => `${code} ${reason}`)).toEqual(['y expired', 'a deleted', 'z deleted']);
  expect(await stateAt(lost.node(2))).toEqual(state);
  expect(await run(lost, 'link', 'create', url, '--reuse')).toContain(state.reused.code);
  await checkpointed(lost, 2);
  for (const node of lost.nodes) await node.kill();

  const { basePort } = lost;
  const data = join(directory.path, 'new');
  await run(
    lost,
    'cluster',
    'rebuild',
    ...withoutAuthentication,
    '--from',
    store.url,
    '--data',
    data,
    '--base-port',
    `${basePort}`,
    ...set.flatMap((one) => ['--set', one]),
  );
  await using cluster = await TestCluster.open({ data, basePort, nodes: 3 });
  expect(await stateAt(cluster.node(1))).toEqual(state);
  expect(await run(cluster, 'link', 'trash')).toMatch(/^y .* expired/m);
  expect(await run(cluster, 'link', 'history', 'a')).toMatch(/restored +anonymous +url /);
  for (const code of ['a', 'y', 'z']) {
    expect(await run(cluster, 'link', 'restore', code)).toMatch(/^tags +docs, q3$/m);
    await expectRedirect(cluster, code, url);
  }
  expect(await run(cluster, 'link', 'update', 'a', '--tag', '', '--title', '')).not.toMatch(/^(tags|title)/m);
  expect((await stateAt(cluster.node(2))).trash).toEqual([]);
});
