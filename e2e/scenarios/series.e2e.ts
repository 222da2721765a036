// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { FaultyCluster } from '../faults/cluster/faulty-cluster.ts';
import { checkpointed } from '../harness/checkpointed.ts';
import { cli, withoutAuthentication } from '../harness/command-line.ts';
import { metric } from '../harness/metric.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

/** The two series are stored in different shards. */
const names = ['Apples', 'zebras'];
const apiOf = ({ api }: TestNode) => connect({ nodes: [api], timeoutMs: 30_000 }).api;

async function addToAll(node: TestNode, sums: Record<string, number>, wait = false): Promise<string[]> {
  const added = await Promise.all(
    names.map(async (series) => apiOf(node).addToSeries({ series, body: { sums, wait } })),
  );
  return added.map(({ state }) => state);
}

async function expectEventually(nodes: readonly TestNode[], totals: object, partialReason?: string): Promise<void> {
  for (const node of nodes)
    for (const series of names)
      await eventually(`${node.name} to report ${JSON.stringify(totals)} (${partialReason}) in ${series}`, async () => {
        const read = await apiOf(node).getSeries({ series });
        return isDeepStrictEqual([read.totals, read.partialReason], [totals, partialReason]);
      });
}

async function run(cluster: TestCluster, ...args: readonly string[]): Promise<string> {
  const ran = await cli(cluster, ...args);
  expect(ran, ran.err).toMatchObject({ exitCode: 0 });
  return ran.out;
}

it('both sides of a network partition accept additions to a series, and the total is exact afterwards', async () => {
  await using cluster = await FaultyCluster.start(3);
  const leader = await cluster.leader();
  const index = cluster.nodes.indexOf(leader);
  const [alone, first, second] = [0, 1, 2].map((i) => cluster.targets[(index + i) % 3]) as [
    TestNode,
    TestNode,
    TestNode,
  ];
  await addToAll(alone, { n: 1 }, true);
  await expectEventually(cluster.targets, { n: 1 });

  // The proxies delay the batches and their retries, and deliver all of them when the partition heals.
  const ways = cluster.proxiesOf([leader]);
  for (const way of ways) way.hold();
  expect(await addToAll(alone, { n: 10 }, true)).toEqual(['buffered', 'buffered']);
  for (let i = 0; i < 20; i++) await Promise.all([addToAll(alone, { n: -1 }), addToAll(first, { n: 100 })]);
  await expectEventually([alone], { n: -9 }, 'stale');
  await expectEventually([second], { n: 2001 }, 'nodeUnreachable');

  cluster.nodes[first.index]?.crash();
  expect(await addToAll(second, { n: 5000 })).toEqual(['buffered', 'buffered']);
  for (const way of ways) way.heal();
  await cluster.ready();
  await expectEventually(cluster.targets, { n: 6991 });
  for (const node of cluster.targets) expect(await metric(node, 'shortlink_node_counts_dropped_total')).toBe(0);
});

it('series survive an upload to chunks, a Raft snapshot, a graceful shutdown and a cluster rebuild', async () => {
  await using store = directoryStore();
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-series-'));
  const set = [
    `objectStore.url=${store.url}`,
    'chunks.checkpointEveryMs=1000',
    'raft.compactEntries=20',
    'counters.flushMs=60000',
  ];
  await using lost = await TestCluster.start({ nodes: 3, shards: 2, set });
  await addToAll(lost.node(0), { n: 1 }, true);
  const past = { series: 'past', body: { sums: { in: 5, out: -2 }, time: '2020-02-29T12:00:00Z' } };
  const api = apiOf(lost.node(0));
  expect(await api.addToSeries({ ...past, idempotencyKey: 'one' })).toEqual({ state: 'committed' });
  await api.configureSeries({ series: 'past', body: { keepSeconds: 2e9 } });
  await run(lost, 'shard', 'upload', '--all', '--wait');

  // Buffered additions are lost in a crash, but are flushed during a graceful shutdown.
  await addToAll(lost.node(2), { lost: 1 });
  await lost.node(2).kill();
  for (const idempotencyKey of ['one', 'two']) await api.addToSeries({ ...past, idempotencyKey });
  for (let i = 0; i < 50; i++) await addToAll(lost.node(0), { n: 1 }, true);
  await lost.node(2).startUntilReady();
  expect(await addToAll(lost.node(1), { n: 100 })).toEqual(['buffered', 'buffered']);
  await lost.node(1).terminate();
  await lost.node(1).startUntilReady();
  await expectEventually(lost.nodes, { n: 151 });
  await checkpointed(lost, 2);
  await lost.kill();

  const { basePort } = lost;
  const data = join(directory.path, 'new');
  const flags = ['--from', store.url, '--data', data, '--base-port', `${basePort}`];
  await run(lost, 'cluster', 'rebuild', ...flags, ...withoutAuthentication, ...set.flatMap((one) => ['--set', one]));
  await using cluster = await TestCluster.open({ data, basePort, nodes: 3 });
  await addToAll(cluster.node(2), { n: 1 }, true);
  await expectEventually(cluster.nodes, { n: 152 });
  const range = ['--resolution', 'day', '--from', '2020-01-01', '--to', '2021-01-01'];
  expect(await run(cluster, 'series', 'get', 'past', ...range)).toMatch(/^2020-02-29\S+ +in +10\n\S+ +out +-4$/m);
  expect(await apiOf(cluster.node(1)).getSeries({ series: 'past' })).toMatchObject({ keepSeconds: 2e9 });
});

it('stopping shortlink dev with Ctrl-C flushes buffered series additions and clicks', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, shards: 2, set: ['counters.flushMs=60000'] });
  const node = cluster.node(1);
  await apiOf(node).createLink({ body: { code: 'last', url: 'https://example.com/' } });
  expect(await addToAll(node, { n: 7 })).toEqual(['buffered', 'buffered']);
  expect((await fetch(`${node.redirect}/last`, { redirect: 'manual' })).status).toBe(302);
  await cluster.interrupt();
  for (const one of cluster.nodes) one.start();
  await cluster.ready();
  await expectEventually(cluster.nodes, { n: 7 });
  expect(await apiOf(node).getClicks({ code: 'last' })).toMatchObject({ total: 1 });
});
