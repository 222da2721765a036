// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { cli } from './command-line.ts';
import { visit } from './links-api.ts';
import { metric } from './metric.ts';
import type { TestCluster } from './test-cluster.ts';
import { eventually } from './wait.ts';

/**
 * Tests the main use case on a new three-node cluster: creates and visits links, kills the leader, and serves a
 * redirect from a chunk.
 */
export async function runMainJob(cluster: TestCluster): Promise<void> {
  const codes: string[] = [];
  const create = async (code: string): Promise<void> => {
    const created = await cli(cluster, 'link', 'create', `https://example.com/${code}`, '--code', code);
    expect(created).toMatchObject({ exitCode: 0 });
    codes.push(code);
  };
  const expectRedirects = async (nodes = cluster.nodes): Promise<void> => {
    for (const node of nodes)
      for (const code of codes)
        expect(await visit(node, code)).toEqual({ status: 302, location: `https://example.com/${code}` });
  };

  const expectClicks = async (total: number): Promise<void> =>
    eventually(`${total} clicks`, async () => {
      const response = await fetch(`${cluster.node(0).api}/api/v1/clicks`);
      return ((await response.json()) as { total?: number }).total === total;
    });

  await create('before');
  await expectRedirects();
  await expectClicks(3);

  const leader = await cluster.leader();
  await leader.kill();
  await create('during');
  await expectRedirects(cluster.nodes.filter((node) => node !== leader));
  leader.start();
  await cluster.ready();
  await expectClicks(7);

  // No node has this link in its cache, so its redirects must come from the chunk.
  await create('uncached');
  expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
  const chunks = await cli(cluster, 'chunk', 'list', '--output', 'json');
  expect(JSON.parse(chunks.out)).toMatchObject({ shards: [{ chunkCount: 1 }] });
  // Only the audit event of the upload is newer than the chunk.
  for (const node of cluster.nodes)
    await eventually('all links to be cold', async () => (await metric(node, 'shortlink_node_hot_keys')) <= 1);
  await expectRedirects();
}
