// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect } from 'node:http2';
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { KeepAliveClient } from '../harness/kept-connection.ts';
import { createLink } from '../harness/links-api.ts';
import { RespClient } from '../harness/resp-client.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

it('while a node is being removed, it closes the keep-alive connections on all its ports', async () => {
  // The test cancels the first removal during this notice period.
  const set = ['cluster.removalNoticeMs=30000'];
  await using cluster = await TestCluster.start({ nodes: 2, replicas: 1, shards: 1, hasResp: true, set });
  const node = cluster.node(1);
  expect((await createLink(node, { code: 'kept', url: 'https://example.com/' })).status).toBe(201);
  const urls = [`${node.redirect}/kept`, `${node.api}/api/v1/links/kept`, `${node.live}/streams/none`];
  const active = urls.map((url) => new KeepAliveClient(url));
  const idle = urls.map((url) => new KeepAliveClient(url));
  const getAll = async (connections: KeepAliveClient[]) => Promise.all(connections.map(async (one) => one.get()));
  const responses = (closes: boolean) => [302, 200, 404].map((status) => ({ status, closes }));
  const allClose = async (closes: boolean) => (await getAll(active)).every((one) => one.closes === closes);
  const remove = async (...flags: string[]) =>
    expect(await cli(cluster, 'remove-node', node.name, ...flags)).toMatchObject({ exitCode: 0 });
  expect(await getAll(active)).toEqual(responses(false));
  expect(await getAll(idle)).toEqual(responses(false));
  const grpc = connect(`http://${node.grpc}`);
  const goAway = once(grpc, 'goaway');
  using redis = await RespClient.connect(node.respPort);
  const watch = await fetch(`${node.live}/api/v1/watch?code=kept`);
  expect(watch.status).toBe(200);

  await remove('--wait=false');
  await eventually('the node to close each connection after its response', async () => allClose(true));
  await eventually('idle connections to be closed', async () => idle.every(({ isOpen }) => !isOpen));
  await goAway;
  expect(await getAll(active)).toEqual(responses(true));
  expect(await redis.call('PING')).toBe('+PONG');

  await remove('--cancel');
  await eventually('the node to keep connections open again', async () => allClose(false));

  await remove();
  await redis.closed;
  await watch.text();
  expect(node.isRunning()).toBe(true);
});
