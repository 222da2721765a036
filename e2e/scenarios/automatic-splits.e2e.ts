// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@shortlink/client';
import type { Shortlink } from '@shortlink/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { metric } from '../harness/metric.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually, staysTrueFor } from '../harness/wait.ts';

const timeout = 240_000;
const balancing = { splits: 'auto', splitWrites: 60, windowMs: 2000, mergeAfterMs: 4000, maxShards: 2 };
let cluster: TestCluster;
let client: Shortlink;

beforeAll(async () => {
  const set = Object.entries(balancing).map(([name, value]) => `balancing.${name}=${value}`);
  cluster = await TestCluster.start({ nodes: 3, shards: 1, set });
  client = connect({ nodes: cluster.nodes.map(({ api }) => api), timeoutMs: 60_000 });
}, timeout);

afterAll(async () => cluster[Symbol.asyncDispose]());

async function shardCount(): Promise<number> {
  return (await client.api.listShards()).shards.length;
}

async function clusterMetric(name: string): Promise<number> {
  const values = await Promise.all(cluster.nodes.map(async (node) => metric(node, `shortlink_node_${name}`)));
  return values.reduce((sum, value) => sum + value);
}

/**
 * Writes until the shard splits, checks that it stays split under load, and then stops writing and waits for the merge.
 */
async function splitAndMerge(write: () => Promise<unknown>): Promise<void> {
  const stop = new AbortController();
  const writing = (async () => {
    while (!stop.signal.aborted) await Promise.all([sleep(100), ...Array.from({ length: 20 }, write)]);
  })();
  try {
    await eventually('the split', async () => (await shardCount()) === 2, 90_000);
    await staysTrueFor(3 * balancing.windowMs, 'busy shards do not merge', async () => (await shardCount()) === 2);
    await eventually('the load metric', async () => (await clusterMetric('shard_writes_per_second')) > 0);
  } finally {
    stop.abort();
    await writing;
  }
  await eventually('the merge', async () => (await shardCount()) === 1, 90_000);
}

test(
  'splits a shard while many links are being created, and merges the halves once they are idle',
  { timeout },
  async () => {
    const codes: string[] = [];
    const body = { url: 'https://example.com/', creatorId: 'ann' };
    await splitAndMerge(async () => codes.push((await client.api.createLink({ body })).code));
    const listed: string[] = [];
    for await (const { code } of client.links.list('ann')) listed.push(code);
    expect(listed.toSorted()).toEqual(codes.toSorted());
    await expect.poll(async () => clusterMetric('shard_code_share'), { timeout: 30_000 }).toBeCloseTo(1);
    expect(await clusterMetric('shard_size_bytes')).toBeGreaterThan(codes.length * body.url.length);
  },
);

test('splits a shard while many series are being written, and counts each addition once', { timeout }, async () => {
  const names = Array.from({ length: 500 }, () => randomUUID());
  const added = new Map<string, number>();
  let next = 0;
  await splitAndMerge(async () => {
    const name = names[next++ % names.length] ?? '';
    await client.api.addToSeries({ series: name, body: { sums: { views: 1 } } });
    added.set(name, (added.get(name) ?? 0) + 1);
  });
  for (const [name, views] of added)
    expect(await client.api.getSeries({ series: name })).toMatchObject({ totals: { views } });
});
