// SPDX-License-Identifier: Apache-2.0
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createLink, visit } from '../harness/links-api.ts';
import { loadLinks } from '../harness/load-links.ts';
import { metric } from '../harness/metric.ts';
import { hasTwoCopies, ringStatus } from '../harness/ring.ts';
import type { RingView } from '../harness/ring.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';
import { Workload } from '../harness/workload.ts';

const settings = [
  'chunks.sealAfterBytes=40000',
  // These tests count chunks, so this setting prevents chunks from being merged.
  'chunks.maxCandidates=64',
  'ring.suspectAfterMs=2000',
  'ring.downAfterMs=4000',
];

/** Returns a node's generation and chunk metrics, and the last log lines of its chunk thread. */
async function chunkStateOf(node: TestNode): Promise<string> {
  const text = await (await fetch(`${node.ops}/metrics`)).text();
  const lines = text.split('\n').filter((line) => /^shortlink_node_(?:chunk|generations|hot|checkpoint)/.test(line));
  const log = node.log.split('\n').filter((line) => line.includes('"thread":"chunk"'));
  return [...lines, ...log.slice(-5)].join('\n');
}

/** Waits until every node reports that at least `atLeast` chunks are retired and that no generation awaits upload. */
async function retired(cluster: TestCluster, atLeast: number): Promise<void> {
  const isRetired = async (node: TestNode): Promise<boolean> =>
    (await metric(node, 'shortlink_node_chunks{state="retired"}')) >= atLeast &&
    (await metric(node, 'shortlink_node_generations_waiting')) === 0;
  const all = async (): Promise<boolean> => (await Promise.all(cluster.nodes.map(isRetired))).every(Boolean);
  try {
    await eventually(`${atLeast} retired chunks on every node, and no generation awaiting upload`, all, 60_000);
  } catch (cause) {
    throw new Error((await Promise.all(cluster.nodes.map(chunkStateOf))).join('\n\n'), { cause });
  }
}

it('every node serves links that have moved to the object store, and the hot tier stays bounded', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: settings });
  await loadLinks(cluster, 'a', 1500);
  await retired(cluster, 2);
  for (const node of cluster.nodes) {
    expect(await metric(node, 'shortlink_node_hot_keys')).toBeLessThan(1000);
    for (const i of [0, 1, 777, 1499]) {
      expect(await visit(node, `a${i}`)).toEqual({ status: 302, location: `https://example.com/a/${i}` });
    }
    expect((await visit(node, 'a1500')).status).toBe(404);
  }
  let ring: RingView | undefined;
  const isReplicated = async (): Promise<boolean> => {
    ring = await ringStatus(cluster);
    return ring !== undefined && hasTwoCopies(ring, 2);
  };
  await eventually('two copies of every chunk', isReplicated, 60_000).catch((cause: unknown) => {
    throw new Error(`the last status of the ring: ${JSON.stringify(ring)}`, { cause });
  });
  const again = await createLink(cluster.node(1), { url: 'https://example.com/other', code: 'a0' });
  expect(again.status).toBe(409);
  const deleted = await fetch(`${cluster.node(2).api}/api/v1/links/a1`, { method: 'DELETE' });
  expect(deleted.status).toBe(204);
  for (const node of cluster.nodes) expect((await visit(node, 'a1')).status).toBe(410);
  const recreated = await createLink(cluster.node(0), { url: 'https://example.com/other', code: 'a1' });
  expect(recreated.status).toBe(409);
});

it('loses no link and stays linearizable when nodes are killed during uploads', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: settings });
  await using workload = new Workload(cluster.nodes);
  for (let round = 0; round < 3; round++) {
    await workload.awaitWrites(150);
    const victim = round === 1 ? await cluster.leader() : cluster.node(round);
    await victim.kill();
    await workload.awaitWrites(50);
    victim.start();
    await cluster.ready();
  }
  await workload.stop();
  await retired(cluster, 2);
  for (const node of cluster.nodes) expect(await workload.problems(node)).toEqual([]);
});

it('serves every link when the chunk copies on the nodes are damaged or missing', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: settings });
  await loadLinks(cluster, 'b', 800);
  await retired(cluster, 1);
  await eventually(
    'all chunk moves to finish',
    async () => (await metric(cluster.node(0), 'shortlink_node_chunks_moving')) === 0,
  );
  await Promise.all(cluster.nodes.map(async (node) => node.kill()));
  let damaged = 0;
  for (const node of cluster.nodes) {
    const directory = join(node.folder, 'chunks');
    for (const [i, name] of readdirSync(directory).entries()) {
      const path = join(directory, name);
      if (i % 2 === 0) {
        const bytes = readFileSync(path);
        bytes.fill(0x5a, 100, Math.min(statSync(path).size, 4000));
        writeFileSync(path, bytes);
      } else {
        rmSync(path);
      }
      damaged++;
    }
  }
  expect(damaged).toBeGreaterThan(1);
  for (const node of cluster.nodes) node.start();
  await cluster.ready();
  for (const node of cluster.nodes) {
    for (let i = 0; i < 800; i += 7) {
      expect(await visit(node, `b${i}`)).toEqual({ status: 302, location: `https://example.com/b/${i}` });
    }
  }
});
