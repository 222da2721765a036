// SPDX-License-Identifier: Apache-2.0
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { createLink, visit } from '../harness/links-api.ts';
import { metric } from '../harness/metric.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

async function create(cluster: TestCluster, ...codes: readonly string[]): Promise<void> {
  for (const [i, code] of codes.entries()) {
    const response = await createLink(cluster.node(i % 3), { url: `https://example.com/${code}`, code });
    expect(response.status).toBe(201);
    await response.arrayBuffer();
  }
}

/** Click counting and the audit log would add hot rows between the uploads. */
const set = ['clicks.enabled=false', 'events.keepDays=0'];
const codesOf = (prefix: string): string[] => Array.from({ length: 30 }, (_, i) => `${prefix}${i}`);

it('shard upload --wait returns once all rows are cold, and the links still redirect', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, shards: 2, set });
  const codes = [...codesOf('0'), ...codesOf('z')];
  await create(cluster, ...codes);
  const uploaded = await cli(cluster, 'shard', 'upload', '--all', '--wait', '--output', 'json');
  expect(uploaded).toMatchObject({ exitCode: 0, err: '' });
  expect(JSON.parse(uploaded.out)).toEqual({
    results: [1, 2].map((shard) => ({ shard, sealedGeneration: 1, waitForGeneration: 1, retired: true })),
  });
  const listed = await cli(cluster, 'chunk', 'list', '--output', 'json');
  const shards = [1, 2].map((shard) => ({
    shard,
    chunkSetVersion: 1,
    generations: [{ id: 2, state: 'active', rows: 0 }],
    chunkCount: 1,
    chunks: [{ firstGeneration: 1, holders: [expect.any(String), expect.any(String)] }],
  }));
  expect(JSON.parse(listed.out)).toMatchObject({ shards });
  for (const node of cluster.nodes) {
    await eventually(
      'the number of hot keys to reach 0',
      async () => (await metric(node, 'shortlink_node_hot_keys')) === 0,
    );
    for (const code of codes)
      expect(await visit(node, code)).toEqual({ status: 302, location: `https://example.com/${code}` });
  }
  const again = await cli(cluster, 'shard', 'upload', '2', '--wait');
  expect(again).toMatchObject({ exitCode: 0, out: expect.stringMatching(/^2 +in the object store$/m) });
});

it('shard upload reports an object store outage, and completes once the store is available again', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set });
  await create(cluster, 'a');
  const directory = join(cluster.data, 'objects');
  renameSync(directory, `${directory}.away`);
  const waited = await cli(cluster, 'shard', 'upload', '1', '--wait', '--timeout', '4s');
  expect(waited.exitCode).toBe(5);
  expect(waited.err).toMatch(/generation 1 of shard 1 waits for .*its upload to the object store/);
  expect(await visit(cluster.node(1), 'a')).toMatchObject({ status: 302 });
  renameSync(`${directory}.away`, directory);
  const done = await cli(cluster, 'shard', 'upload', '--all', '--wait');
  expect(done).toMatchObject({ exitCode: 0, out: expect.stringMatching(/^1 +in the object store$/m) });
});

it('after the first upload, even a node without a copy starts its cold thread before any read needs it', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: [...set, 'chunks.redundancy=1'] });
  await create(cluster, 'a');
  expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
  for (const { ops } of cluster.nodes) {
    const hasThread = async (): Promise<boolean> =>
      (await (await fetch(`${ops}/metrics`)).text()).includes('thread="cold"');
    await eventually('the metrics of the cold thread', hasThread);
  }
});

it('shard upload is rejected with a reason if no object store is configured', async () => {
  await using cluster = await TestCluster.start({ nodes: 1, set: ['objectStore.url='] });
  const rejected = await cli(cluster, 'shard', 'upload', '--all');
  expect(rejected).toMatchObject({ exitCode: 4, out: '' });
  expect(rejected.err).toContain('set objectStore.url');
});
