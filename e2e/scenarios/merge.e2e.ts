// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { createLink, visit } from '../harness/links-api.ts';
import { loadLinks } from '../harness/load-links.ts';
import { metric } from '../harness/metric.ts';
import { chunkObjectsOf } from '../harness/object-stores.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';
import { Workload } from '../harness/workload.ts';

const settings = [
  // Counted visits would add rows to the chunks that these tests inspect.
  'clicks.enabled=false',

  'chunks.sealAfterBytes=30000',
  'chunks.mergeTargetBytes=65536',
  'chunks.gcMinAgeMs=2000',
  'backup.windowMs=0',
  'chunks.orphanMinAgeMs=5000',
];

const concurrentVisits = 30;

/**
 * Uploads all rows, then waits until no key lookup has to consider more than `candidates` chunks and the object store
 * contains only live chunks. Returns the number of chunks.
 */
async function settled(cluster: TestCluster, candidates: number): Promise<number> {
  let chunks = 0;
  const uploaded = await cli(cluster, 'shard', 'upload', '--all', '--wait');
  expect(uploaded).toMatchObject({ exitCode: 0 });
  await eventually(
    'merges to finish and garbage to be deleted',
    async () => {
      for (const node of cluster.nodes) {
        chunks = await metric(node, 'shortlink_node_chunks{state="retired"}');
        const garbage = await metric(node, 'shortlink_node_chunks{state="garbage"}');
        const most = await metric(node, 'shortlink_node_chunk_candidates');
        if (most > candidates || garbage > 0 || chunkObjectsOf(cluster).length !== chunks) return false;
      }
      return true;
    },
    120_000,
  );
  return chunks;
}

async function events(cluster: TestCluster, event: string): Promise<number> {
  const counts = cluster.nodes.map((node) => metric(node, `shortlink_node_chunk_events_total{event="${event}"}`));
  return (await Promise.all(counts)).reduce((sum, one) => sum + one, 0);
}

it('merges small chunks, deletes the merge inputs, and serves every link', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: settings });
  await loadLinks(cluster, 'a', 3000);
  const chunks = await settled(cluster, 4);
  const exported = await events(cluster, 'exported');
  expect(exported).toBeGreaterThan(5);
  expect(chunks).toBeLessThan(exported);
  expect(await events(cluster, 'mergeVerified')).toBeGreaterThan(0);
  expect(await events(cluster, 'collected')).toBeGreaterThan(0);
  for (const node of cluster.nodes) {
    expect(await metric(node, 'shortlink_node_chunk_rewrites')).toBeGreaterThan(0);
    for (let first = 0; first < 3000; first += concurrentVisits) {
      const codes = Array.from({ length: concurrentVisits }, (_, i) => first + i);
      const responses = await Promise.all(codes.map(async (i) => visit(node, `a${i}`)));
      expect(responses).toEqual(codes.map((i) => ({ status: 302, location: `https://example.com/a/${i}` })));
    }
    expect((await visit(node, 'a3000')).status).toBe(404);
  }
});

it('rejects reuse of a deleted code after its tombstone is merged into the oldest chunk', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: [...settings, 'chunks.maxCandidates=2'] });
  await loadLinks(cluster, 'dead', 3);
  await loadLinks(cluster, 'x', 300);
  await cli(cluster, 'shard', 'upload', '--all', '--wait');
  const deleted = await fetch(`${cluster.node(2).api}/api/v1/links/dead1`, { method: 'DELETE' });
  expect(deleted.status).toBe(204);
  await loadLinks(cluster, 'y', 300);
  await settled(cluster, 1);
  expect(await events(cluster, 'merged')).toBeGreaterThan(0);
  for (const node of cluster.nodes) {
    expect((await visit(node, 'dead1')).status).toBe(410);
    expect((await visit(node, 'dead2')).status).toBe(302);
    const again = await createLink(node, { url: 'https://example.com/other', code: 'dead1' });
    expect(again.status).toBe(409);
    await again.arrayBuffer();
  }
});

it('loses no link and stays linearizable when nodes crash during merges and GC', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: [...settings, 'chunks.maxCandidates=2'] });
  await using workload = new Workload(cluster.nodes);
  for (let round = 0; round < 3; round++) {
    const merged = await events(cluster, 'merged');
    await workload.awaitWrites(150);
    await eventually('a merge', async () => (await events(cluster, 'merged')) > merged, 60_000);
    const victim = round === 1 ? await cluster.leader() : cluster.node(round);
    await victim.kill();
    await workload.awaitWrites(50);
    victim.start();
    await cluster.ready();
  }
  await workload.stop();
  await settled(cluster, 2);
  for (const node of cluster.nodes) expect(await workload.problems(node)).toEqual([]);
});
