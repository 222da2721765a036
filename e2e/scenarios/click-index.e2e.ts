// SPDX-License-Identifier: Apache-2.0
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import { expect, test } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { metric } from '../harness/metric.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';

const apiOf = (node: TestNode) => connect({ nodes: [node.api] }).api;
const served = 'shortlink_node_click_index_reads_total{result="served"}';

/** Every complete response must have these top links, and one must come from the index. */
async function expectTop(node: TestNode, expected: Record<string, number>): Promise<void> {
  const before = await metric(node, served);
  const rankings = new Set<string>();
  await eventually('a report from the click index', async () => {
    const { topLinks = [], caveats = [] } = await apiOf(node).getClicks({ top: 10 });
    if (caveats.length === 0) rankings.add(JSON.stringify(topLinks.map(({ code, clicks }) => [code, clicks])));
    return caveats.length === 0 && (await metric(node, served)) > before;
  });
  expect([...rankings]).toEqual([JSON.stringify(Object.entries(expected))]);
}

test('nodes with and without a replica rank links from their index, also after SIGKILL and damage', async () => {
  await using cluster = await TestCluster.start({ nodes: 1, replicas: 1, set: ['clicks.foldMs=1s'] });
  const gateway = await cluster.addNode();
  await gateway.startUntilReady();
  const api = apiOf(cluster.node(0));
  for (const prefix of ['a', 'b', 'c']) {
    const links = Array.from({ length: 700 }, (_, i) => ({ code: `${prefix}${i}`, url: 'https://example.com/' }));
    await api.createLinks({ body: { links } });
  }
  const visit = async (code: string, count: number, daysAgo: number): Promise<void> => {
    const at = new Date(Date.now() - daysAgo * 86_400_000).toISOString();
    await api.importClicks({ body: { code, visits: [{ at, count, userAgent: userAgents.iPhone }] } });
  };
  await visit('a1', 5, 1);
  await visit('b1', 3, 2);
  for (const node of cluster.nodes) await expectTop(node, { a1: 5, b1: 3 });
  await visit('b1', 4, 9);
  for (const node of cluster.nodes) await expectTop(node, { b1: 7, a1: 5 });

  await api.purgeLink({ body: { code: 'a1' } });
  await visit('c1', 1, 3);
  await gateway.kill();
  await gateway.startUntilReady();
  await expectTop(gateway, { b1: 7, c1: 1 });
  expect(await metric(gateway, 'shortlink_node_click_index_discards_total')).toBe(0);

  await gateway.terminate();
  const file = join(gateway.folder, 'click-index', 'index.db');
  writeFileSync(file, readFileSync(file).fill(7, 5000));
  await gateway.startUntilReady();
  await expectTop(gateway, { b1: 7, c1: 1 });
  expect(await metric(gateway, 'shortlink_node_click_index_discards_total')).toBe(1);
});

test('a full index appears in info, and reports stay exact', async () => {
  await using cluster = await TestCluster.start({ nodes: 1, replicas: 1, set: ['clicks.indexBytes=1KiB'] });
  const api = apiOf(cluster.node(0));
  const links = Array.from({ length: 200 }, (_, i) => ({ code: `a${i}`, url: 'https://example.com/', tags: ['red'] }));
  await api.createLinks({ body: { links } });
  await api.importClicks({ body: { code: 'a1', visits: [{ at: new Date().toISOString(), count: 5 }] } });
  // The first requests can fail while the node starts its threads.
  const polling = { timeout: 90_000, interval: 500 };
  const report = async () => api.getClicks({ tag: 'red' });
  await expect.poll(report, polling).toMatchObject({ period: { clicks: 5 }, caveats: [] });
  const info = async (): Promise<string> => report().then(async () => (await cli(cluster, 'info')).out);
  await expect.poll(info, polling).toMatch(/ClickIndexFull on node0[^]*clicks\.indexBytes/);
});
