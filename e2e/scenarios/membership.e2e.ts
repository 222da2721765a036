// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { createLink, visit } from '../harness/links-api.ts';
import { TestCluster, clusterStatus } from '../harness/test-cluster.ts';
import { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';
import { moderatePace, Workload } from '../harness/workload.ts';

it('adds a node and removes another under load without losing a write', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, shards: 4 });
  await using workload = new Workload(cluster.nodes, moderatePace);
  await workload.awaitWrites(50);
  const added = await cli(cluster, 'add-node', '--data', cluster.data);
  expect(added, added.err).toMatchObject({ exitCode: 0 });
  expect(added.out).toMatch(/^start it: .*node3.config\.yaml$/);
  const fourth = new TestNode(cluster.data, 3, cluster.basePort);
  cluster.nodes.push(fourth);
  fourth.start();
  await eventually('the new node to be ready', async () => fourth.isReady(), 60_000);
  const removed = await cli(cluster, 'remove-node', 'node0', '--timeout', '120s');
  expect(removed, removed.err).toMatchObject({ exitCode: 0, out: 'node0 is removed' });
  await eventually(
    'node0 to leave the cluster',
    async () => (await clusterStatus(cluster.node(1)))?.nodes.every((node) => node.name !== 'node0') === true,
    90_000,
  );
  const status = await clusterStatus(cluster.node(1));
  expect(status?.shards.map((shard) => shard.replicas.filter((replica) => replica.role === 'voter').length)).toEqual([
    3, 3, 3, 3,
  ]);
  await workload.awaitWrites(30);
  await workload.stop();
  for (const node of cluster.nodes.slice(1)) expect(await workload.problems(node)).toEqual([]);
  await cluster.node(0).terminate();
  const { out } = await cli(cluster, 'info');
  expect(out).not.toMatch(/^node0 /m);
  expect(out).toMatch(/^1 +node\d +node\d, node\d, node\d$/m);
});

it('in a five-node cluster, every node serves requests for every shard, even if it has no replica of the shard', async () => {
  await using cluster = await TestCluster.start({ nodes: 5, shards: 4 });
  for (const [i, node] of cluster.nodes.entries()) {
    for (const first of ['0', 'a', 'k', 'z']) {
      const response = await createLink(node, { url: `https://example.com/${i}`, code: `${first}-five-${i}` });
      expect(response.status).toBe(201);
      await response.arrayBuffer();
      for (const reader of cluster.nodes) {
        expect(await visit(reader, `${first}-five-${i}`)).toEqual({
          status: 302,
          location: `https://example.com/${i}`,
        });
      }
    }
  }
  const status = await clusterStatus(cluster.node(0));
  for (const shard of status?.shards ?? []) expect(shard.replicas).toHaveLength(3);
  const leaders = new Set(status?.shards.map((shard) => shard.leaderNodeId));
  expect(leaders.size).toBeGreaterThan(1);
});

it('rejects the removal of the last active node', async () => {
  await using cluster = await TestCluster.start({ nodes: 1 });
  const removed = await cli(cluster, 'remove-node', 'node0');
  expect(removed.exitCode).not.toBe(0);
  expect(removed.err).toMatch(/last/);
});
