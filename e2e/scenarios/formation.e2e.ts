// SPDX-License-Identifier: Apache-2.0
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createLink, visit } from '../harness/links-api.ts';
import { TestCluster, clusterStatus } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually, staysTrueFor } from '../harness/wait.ts';

function wipe(node: TestNode): void {
  for (const name of readdirSync(node.folder)) {
    if (name !== 'config.yaml' && name !== 'log') rmSync(join(node.folder, name), { recursive: true });
  }
}

async function clusterIds(nodes: readonly TestNode[]): Promise<readonly (string | null)[]> {
  const statuses = await Promise.all(nodes.map(clusterStatus));
  return statuses.map((status) => status?.clusterId ?? null);
}

async function isUnformed(nodes: readonly TestNode[]): Promise<boolean> {
  return (await clusterIds(nodes)).every((id) => id === null);
}

/** Returns a cluster that has not formed yet. Its nodes are configured, but they are stopped and have no data. */
async function unformed(): Promise<TestCluster> {
  const cluster = await TestCluster.start({ nodes: 3 });
  await Promise.all(cluster.nodes.map(async (node) => node.kill()));
  for (const node of cluster.nodes) wipe(node);
  // Nodes do not form a cluster on an object store that contains another cluster's data.
  rmSync(join(cluster.data, 'objects'), { recursive: true, force: true });
  return cluster;
}

it('forms one cluster when the nodes start late and out of order', async () => {
  await using cluster = await unformed();
  for (const i of [2, 0]) {
    const node = cluster.node(i);
    node.start();
    await eventually(`node ${i} to run`, () => node.isRunning());
    await staysTrueFor(2000, 'no cluster forms while a node is missing', async () => isUnformed(cluster.nodes));
  }
  cluster.node(1).start();
  await cluster.ready();
  const ids = await clusterIds(cluster.nodes);
  expect(new Set(ids).size).toBe(1);
  expect(ids[0]).not.toBeNull();
});

it('forms one cluster when nodes are killed repeatedly during formation', async () => {
  await using cluster = await unformed();
  for (const node of cluster.nodes) node.start();
  for (let round = 0; round < 6; round++) {
    const victim = cluster.node(round % 3);
    await eventually('the process to run', () => victim.isRunning());
    await victim.kill();
    await staysTrueFor(50 * round, 'the killed node is unavailable', () => !victim.isRunning());
    victim.start();
  }
  await cluster.ready();
  expect(new Set(await clusterIds(cluster.nodes)).size).toBe(1);
});

it('forms no second cluster if one node is down and the other two lose their disks', async () => {
  await using cluster = await TestCluster.start({ nodes: 3 });
  const [first = null] = await clusterIds(cluster.nodes);
  expect(first).not.toBeNull();
  const created = await createLink(cluster.node(0), { url: 'https://example.com/kept', code: 'kept' });
  expect(created.status).toBe(201);
  await Promise.all(cluster.nodes.map(async (node) => node.kill()));
  wipe(cluster.node(0));
  wipe(cluster.node(1));
  const wiped = [cluster.node(0), cluster.node(1)];
  for (const node of wiped) node.start();
  await eventually('the wiped nodes to run', () => wiped.every((node) => node.isRunning()));
  await staysTrueFor(6000, 'no cluster forms', async () => isUnformed(cluster.nodes));
  cluster.node(2).start();
  await eventually('the third node to report the original cluster ID', async () =>
    (await clusterIds(cluster.nodes)).includes(first),
  );
  await staysTrueFor(6000, 'there is no other cluster', async () =>
    (await clusterIds(cluster.nodes)).every((id) => id === null || id === first),
  );
  // Two of three replicas are lost, so there is no quorum to serve reads.
  expect((await visit(cluster.node(0), 'kept')).status).toBe(503);
});
