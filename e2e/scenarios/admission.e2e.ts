// SPDX-License-Identifier: Apache-2.0
// Valid requests on nodes with the recommended memory limit: they are served, or their failure can be found in the log.
import { create } from '@bufbuild/protobuf';
import { ChannelCredentials, Client } from '@grpc/grpc-js';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { CreateLinkRequestSchema, GetLinkRequestSchema, LinksService } from '@shortlink/proto/links.ts';
import { expect, onTestFinished, test } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { metric } from '../harness/metric.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const url = 'https://example.org/private';

async function statusOf(target: string, body?: object): Promise<number> {
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(target, body === undefined ? {} : post);
  await response.arrayBuffer();
  return response.status;
}

async function burst<T>(send: () => Promise<T>): Promise<readonly T[]> {
  return [...new Set(await Promise.all(Array.from({ length: 500 }, send)))];
}

test('a new node with 512 MiB serves 500 concurrent small requests over HTTP and gRPC', async () => {
  await using cluster = await TestCluster.start({ nodes: 1, set: ['node.memoryBytes=512MiB'] });
  const node = cluster.node(0);
  const links = `${node.api}/api/v1/links`;
  const page = Array.from({ length: 1000 }, (_, i) => ({ url, code: `link${i}`, creatorId: 'a' }));
  expect(await statusOf(`${links}:batch`, { links: page })).toBe(200);
  expect(await burst(async () => statusOf(`${links}/link1`))).toEqual([200]);
  expect(await burst(async () => statusOf(links, { url }))).toEqual([201]);
  expect(await statusOf(`${links}?creatorId=a&limit=1000`)).toBe(200);
  expect(await burst(async () => statusOf(`${links}?creatorId=a&limit=1`))).toEqual([200]);

  const client = new Client(node.grpc, ChannelCredentials.createInsecure());
  onTestFinished(() => client.close());
  const grpc = serviceClient(LinksService, client);
  const creation = create(CreateLinkRequestSchema, { link: { url } });
  const lookup = create(GetLinkRequestSchema, { code: 'link1' });
  expect(await burst(async () => (await grpc.createLink(creation)).link?.url)).toEqual([url]);
  expect(await burst(async () => (await grpc.getLink(lookup)).link?.url)).toEqual([url]);
  expect(await metric(node, 'shortlink_node_memory_limit_bytes')).toBe(512 * 2 ** 20);
  expect(await metric(node, 'shortlink_node_memory_used_bytes')).toBeGreaterThan(0);
});

test('without a quorum, the ID of a failed request leads to its cause in the log', async () => {
  await using cluster = await TestCluster.start({ nodes: 3 });
  const node = cluster.node(0);
  await Promise.all(cluster.nodes.slice(1).map(async (other) => other.kill()));
  const linesOf = (id: string | undefined): unknown[] =>
    node.log
      .split('\n')
      .filter((line) => line.includes(`"requestId":"${id}"`))
      .map((line): unknown => JSON.parse(line));
  const failed = { msg: 'request failed', status: 503, cause: expect.stringContaining('shard') };

  await fetch(`${node.live}/streams/private`, { headers: { 'x-request-id': 'mine' } });
  await expect.poll(() => linesOf('mine')).toMatchObject([{ ...failed, operation: 'GET /streams/' }]);
  const { err } = await cli({ nodes: [node] }, 'link', 'create', url);
  expect(linesOf(/request ID ([\w-]+)/.exec(err)?.[1])[0], err).toMatchObject({ ...failed, operation: 'createLink' });
  expect(node.log).not.toContain('/private');
});
