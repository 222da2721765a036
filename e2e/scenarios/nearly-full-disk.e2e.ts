// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { cli } from '../harness/command-line.ts';
import { createLink, visit } from '../harness/links-api.ts';
import { metric } from '../harness/metric.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

it('with nearly full disks, stream writes are rejected immediately but links can still be created', async () => {
  // No disk has this much free space, so every disk counts as nearly full.
  await using cluster = await TestCluster.start({ nodes: 3, set: ['streams.minFreeBytes=1024TiB'] });
  const creation = async () => fetch(`${cluster.node(0).live}/streams/log`, { method: 'PUT' });
  const rejection = await creation();
  expect(rejection.status).toBe(503);
  expect(rejection.headers.get('retry-after')).toBe('10');
  const detail = expect.stringMatching(/streams\.minFreeBytes.*retry after 10 seconds/);
  expect(await rejection.json()).toMatchObject({ type: 'https://shortlink.dev/problems/overloaded', detail });

  const shortlink = connect({ nodes: cluster.nodes.map(({ api }) => api) });
  await expect(shortlink.stream('log').append(1)).rejects.toMatchObject({ kind: 'overloaded', retryAfterMs: 10_000 });
  const { err } = await cli(cluster, 'stream', 'append', 'log', 'text', '--create');
  expect(err).toMatch(/streams\.minFreeBytes.*retry after 10 seconds/s);

  expect((await createLink(cluster.node(1), { url: 'https://example.com/', code: 'a' })).status).toBe(201);
  expect(await visit(cluster.node(2), 'a')).toEqual({ status: 302, location: 'https://example.com/' });
  // Threads report their metrics only periodically.
  await eventually('the rejections to be counted', async () => {
    const rejected = await Promise.all(
      cluster.nodes.map(async (node) => metric(node, 'shortlink_node_no_room_total{')),
    );
    return rejected.reduce((sum, count) => sum + count, 0) > 2;
  });
});

it('a node that rejects links for lack of disk space is critical', async () => {
  await using cluster = await TestCluster.start({ nodes: 1, shards: 1 });
  const node = cluster.node(0);
  await node.terminate();
  node.start({ SHORTLINK_DATA_MIN_FREE_BYTES: '1024TiB' });
  const info = async () => cli(cluster, 'info');
  const critical = { exitCode: 1, out: expect.stringMatching(/health: critical.*WritesRejected.*DiskFull on node0/s) };
  await expect.poll(info, { timeout: 60_000, interval: 1000 }).toMatchObject(critical);
  expect((await createLink(node, { url: 'https://example.com/', code: 'a' })).status).toBe(503);
});
