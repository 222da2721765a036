// SPDX-License-Identifier: Apache-2.0
import { connect } from '@shortlink/client';
import { expect, test } from 'vitest';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { userAgents } from '../harness/user-agents.ts';

const url = 'https://example.com/';
const patience = { timeout: 30_000, interval: 250 };
const apiOf = (node: TestNode) => connect({ nodes: [node.api] }).api;

async function visit(node: TestNode, ...paths: readonly string[]): Promise<void> {
  const request = { redirect: 'manual', headers: { 'user-agent': userAgents.iPhone } } as const;
  for (const path of paths) await (await fetch(`${node.redirect}/${path}`, request)).text();
}

async function listed(node: TestNode): Promise<string[]> {
  const { entries } = await apiOf(node).listAttention({ view: 'all' });
  return entries.map(({ visitors, code, fix }) => `${visitors} ${code} ${fix}`);
}

test('the misses of nodes with and without a replica add up, and survive a shutdown and SIGKILL', async () => {
  await using cluster = await TestCluster.start({ nodes: 1, replicas: 1 });
  const storage = cluster.node(0);
  const gateway = await cluster.addNode();
  await gateway.startUntilReady();
  const api = apiOf(storage);
  await api.createLinks({ body: { links: ['menu', 'flyer', 'idle'].map((code) => ({ code, url })) } });
  await api.updateLink({ code: 'flyer', body: { disabled: true } });
  await Promise.all([storage, gateway].map(async (node) => visit(node, 'menu', 'mneu', 'mneu', 'mneu', 'flyer')));
  await expect.poll(async () => listed(gateway), patience).toEqual(['6 mneu addAlias', '2 flyer edit']);
  await expect
    .poll(async () => apiOf(gateway).searchLinks({ unusedSince: '2020-01-01', omitNew: false }), patience)
    .toMatchObject({ links: [{ code: 'idle' }], complete: true });

  await visit(gateway, 'mneu', 'flyer');
  await gateway.terminate();
  await storage.kill();
  await Promise.all([storage, gateway].map(async (node) => node.startUntilReady()));
  await expect.poll(async () => listed(storage), patience).toEqual(['7 mneu addAlias', '3 flyer edit']);
  expect(await api.getClicks({})).toMatchObject({ total: 2 });
});
