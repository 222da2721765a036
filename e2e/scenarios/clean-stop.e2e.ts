// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { createLink } from '../harness/links-api.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { TestCluster } from '../harness/test-cluster.ts';

it.each([
  { nodes: 1, order: 'alone' },
  { nodes: 3, order: 'in turn' },
  { nodes: 3, order: 'at once' },
])(
  'after $nodes nodes have stopped $order, the object store has every link (M-I21)',
  async ({ nodes, order }) => {
    await using store = directoryStore();
    await using cluster = await TestCluster.start({ nodes, shards: 3, set: [`objectStore.url=${store.url}`] });
    for (let i = 0; i < 20; i++) await createLink(cluster.node(0), { url: 'https://example.com/' });
    if (order === 'at once') await Promise.all(cluster.nodes.map(async (node) => node.terminate()));
    else for (const node of cluster.nodes) await node.terminate();
    for (const node of cluster.nodes) expect(node.log).not.toContain('cannot flush');
    const flags = ['--from', store.url, '--data', join(cluster.data, 'restored'), '--dry-run'];
    expect((await cli({ nodes: [] }, 'cluster', 'rebuild', ...flags)).out).toContain('It has 20 links');
  },
  240_000,
);
