// SPDX-License-Identifier: Apache-2.0
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { metric } from '../harness/metric.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

// The tests run in order on one cluster. Nodes 0 and 1 each keep a search index, and node 2 forwards searches to them.
let cluster: TestCluster;
const existing = new Set<string>();
const coldLinks = 2400;

const apiOf = (node: TestNode) => connect({ nodes: [node.api] }).api;
const indexFile = (node: TestNode): string => join(node.folder, 'search', 'index.db');

beforeAll(async () => {
  const set = ['search.nodes=node0,node1', 'shutdown.lameDuckMs=0', 'links.publicUrl=https://go.example.com'];
  cluster = await TestCluster.start({ nodes: 3, shards: 2, set });
  await create(cluster.node(0), 'Café 東京タワー');
});
afterAll(async () => cluster[Symbol.asyncDispose]());

async function create(node: TestNode, title: string): Promise<string> {
  const { code } = await apiOf(node).createLink({ body: { url: 'https://example.com/', title } });
  existing.add(code);
  return code;
}

async function find(node: TestNode, q: string): Promise<string[]> {
  return (await apiOf(node).searchLinks({ q })).links.map(({ code }) => code);
}

async function expectAllLinks(node: TestNode): Promise<void> {
  await eventually('a complete index', async () => (await apiOf(node).searchLinks({ limit: 1 })).complete);
  let page = await apiOf(node).searchLinks({ limit: 700 });
  const links = [...page.links];
  while (page.nextCursor !== undefined) {
    page = await apiOf(node).searchLinks({ limit: 700, cursor: page.nextCursor });
    links.push(...page.links);
  }
  expect(links.map(({ code }) => code).sort()).toEqual([...existing].sort());
  const times = links.map(({ createdAt }) => Date.parse(createdAt));
  expect(times).toEqual(times.toSorted((a, b) => b - a));
}

async function restart(node: TestNode, env?: Record<string, string>): Promise<void> {
  node.start(env);
  await cluster.ready();
}

test('the first search builds the index from cold and hot links', async () => {
  const api = apiOf(cluster.node(0));
  const rows = Array.from({ length: coldLinks }, (_, i) => ({
    code: `${i % 2 === 0 ? '0' : 'z'}-${i}`,
    url: `https://example.com/archive/${i}`,
    tags: ['cold'],
  }));
  for (let i = 0; i < rows.length; i += 800) await api.createLinks({ body: { links: rows.slice(i, i + 800) } });
  for (const { code } of rows) existing.add(code);
  expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
  // The audit events of the two shards' uploads can stay hot.
  await eventually('all links to be cold', async () => (await metric(cluster.node(0), 'shortlink_node_hot_keys')) <= 2);
  await api.updateLink({ code: 'z-1', body: { tags: ['hot'] } });
  await api.createLink({ body: { code: 'z-alias', url: 'alias-of:0-0' } });
  expect((await cli(cluster, 'link', 'delete', '0-0')).err).toMatch(/the aliases of 0-0: z-alias\s*$/);
  expect(await cli(cluster, 'link', 'delete', 'z-alias')).toMatchObject({ exitCode: 0, err: '' });
  existing.delete('0-0');
  for (const node of cluster.nodes) {
    expect(existsSync(indexFile(node))).toBe(false);
    expect(await metric(node, 'shortlink_node_heap_bytes{thread="search"')).toBe(0);
  }

  for (const node of cluster.nodes) await expectAllLinks(node);
  expect(cluster.nodes.map((node) => existsSync(indexFile(node)))).toEqual([true, true, false]);
  expect(await find(cluster.node(2), 'example.com/archive/2399')).toEqual(['z-2399']);
  expect((await apiOf(cluster.node(2)).listTags({})).tags).toEqual([
    { tag: 'cold', count: coldLinks - 2 },
    { tag: 'hot', count: 1 },
  ]);
  const indexed = async (): Promise<number> => metric(cluster.node(0), 'shortlink_node_search_index_links');
  await eventually('the index metric to equal the number of links', async () => (await indexed()) === existing.size);
});

test('as soon as a new link is acknowledged, a search through another node finds it', async () => {
  const clients = cluster.nodes.map(async (node) => {
    for (let i = 0; i < 15; i++) {
      const title = `from${node.index}number${i}x`;
      const code = await create(node, title);
      expect(await find(cluster.node((node.index + 1) % 3), title)).toEqual([code]);
    }
  });
  await Promise.all(clients);
});

test('the CLI searches links and counts tags', async () => {
  expect((await cli(cluster, 'link', 'search', 'CAFE', 'タワー')).out).toContain('Café 東京タワー');
  const { out } = await cli(cluster, 'link', 'search', '--tag', 'cold', '--limit', '1000', '--all', '--output', 'json');
  expect(JSON.parse(out)).toMatchObject({ links: { length: coldLinks - 2 }, complete: true });
  expect((await cli(cluster, 'link', 'tags')).out).toMatch(/^hot +1$/m);
});

test("if a node is killed, searches fail over, and the node's index catches up after a restart", async () => {
  const [node, forwarder] = [cluster.node(0), cluster.node(2)];
  const before = await create(node, 'uncommitted');
  expect(await find(node, 'uncommitted')).toEqual([before]);
  await node.kill();
  await cluster.ready(cluster.nodes.slice(1));
  const during = await create(forwarder, 'outage');
  for (let i = 0; i < 2; i++) expect(await find(forwarder, 'outage')).toEqual([during]);
  await restart(node);
  await expectAllLinks(node);
  expect(node.log).not.toContain('will be rebuilt');
});

test('a deleted index file is rebuilt', async () => {
  const node = cluster.node(0);
  rmSync(indexFile(node));
  await create(node, 'after the deletion');
  await expectAllLinks(node);
  await node.kill();
  await restart(node);
  await expectAllLinks(node);
});

test('a damaged index file is rebuilt', async () => {
  const node = cluster.node(1);
  await node.terminate();
  // Leave the first pages intact, so that the damage is detected only when a query runs.
  writeFileSync(indexFile(node), readFileSync(indexFile(node)).fill(0xab, 64 * 1024));
  await restart(node);
  await expectAllLinks(node);
  expect(node.log).toContain('will be rebuilt');
});

test('disabling search deletes the index', async () => {
  const node = cluster.node(1);
  await node.kill();
  await restart(node, { SHORTLINK_SEARCH_ENABLED: 'false' });
  await expect(find(node, '')).rejects.toMatchObject({ status: 501 });
  await expectAllLinks(cluster.node(2));
  expect(existsSync(indexFile(node))).toBe(false);
});

test('a node’s index includes shards that have no replica on that node', async () => {
  await using spread = await TestCluster.start({ nodes: 2, shards: 2, replicas: 1 });
  const created: string[] = [];
  // The initial scan indexes the links of round 1. The links of round 2 are indexed from the log.
  for (const round of [1, 2]) {
    for (const code of [`0-${round}`, `z-${round}`]) {
      await apiOf(spread.node(0)).createLink({ body: { code, url: 'https://example.com/', title: 'remote' } });
      created.push(code);
    }
    for (const node of spread.nodes) expect((await find(node, 'remote')).sort()).toEqual(created.toSorted());
  }
});

test('a search for a short URL finds the link', async () => {
  const code = await create(cluster.node(0), 'Printed');
  await expect
    .poll(async () => find(cluster.node(0), `https://go.example.com/${code}`), { timeout: 30_000 })
    .toEqual([code]);
});
