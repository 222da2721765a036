// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { utf8 } from '@shortlink/common/bytes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { KvService, MutateRequestSchema, PutRequestSchema } from '@shortlink/proto/kv.ts';
import { AppendRequestSchema, StreamService } from '@shortlink/proto/streams.ts';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { FakeShards } from '../services/testing/fake-shards.ts';
import { collectResponses, startGrpc, withToken } from './grpc/testing/grpc-fixture.ts';
import { serveStreams } from './live/streams/testing/stream-server.ts';
import { apiToken, startApi } from './testing/api-fixture.ts';

const reading = { deadlineMs: Infinity, consistency: 'linearizable' } as const;

/** Gives every shard the replicas a, b and c. Replica c is down. */
function withReplicaDown(shards: FakeShards) {
  const map = shards.map();
  if (map?.nodes[0] === undefined) throw new Error('the cluster is not formed');
  const [node] = map.nodes;
  const nodes = ['a', 'b', 'c'].map((id) => ({ ...node, id, name: `node-${id}` }));
  const replicas = nodes.map(({ id }, i) => ({ id: i + 1, nodeId: id, role: 'voter' as const }));
  const policy = { ...map.policy, shardReplicas: 3 };
  vi.spyOn(shards, 'map').mockReturnValue({
    ...map,
    nodes,
    policy,
    shards: map.shards.map((one) => ({ ...one, replicas })),
  });
  shards.downNodes.add('c');
}

describe('the HTTP API', () => {
  async function start() {
    const api = await startApi();
    onTestFinished(async () => api.server.close());
    await api.request('POST', '/api/v1/links', { body: { code: 'old', url: 'https://example.com/' } });
    await api.request('POST', '/api/v1/changes', {
      body: [{ appendStream: { stream: 'log', create: true, messages: [1, 2] } }],
    });
    withReplicaDown(api.shards);
    return api;
  }

  test.each([
    ['POST', '/api/v1/links', { url: 'https://example.com/' }],
    ['POST', '/api/v1/links:batch', { links: [{ url: 'https://example.com/' }] }],
    ['POST', '/api/v1/links:import', { links: [{ url: 'https://example.com/' }] }],
    ['PATCH', '/api/v1/links/old', { title: 'Old' }],
    ['DELETE', '/api/v1/links/old', undefined],
    ['PUT', '/api/v1/keys/k', { value: 'v' }],
    ['DELETE', '/api/v1/keys/k', undefined],
    ['POST', '/api/v1/changes', [{ putKey: { key: 'k', value: 'v' } }]],
    ['PATCH', '/api/v1/streams/log', { keepMessages: 1 }],
    ['DELETE', '/api/v1/streams/log/messages/1', undefined],
    ['DELETE', '/api/v1/streams/log', undefined],
  ])('%s %s waits for the requested number of replicas, even when it is retried', async (method, path, body) => {
    const { request, shards } = await start();
    const send = async (ack: string) =>
      request(method, path, { body, headers: { 'x-shortlink-ack': ack, 'idempotency-key': 'once' } });
    for (const ack of ['all', '3']) {
      const late = await send(ack);
      expect(late.status).toBe(503);
      expect(late.body).toMatchObject({ committed: true, detail: expect.stringContaining('node-c') as string });
      expect(late.body).toMatchObject({ title: expect.stringContaining('committed') as string });
    }
    expect((await send('2')).headers.get('x-shortlink-ack')).toBe('2');
    shards.downNodes.clear();
    expect((await send(' ALL')).headers.get('x-shortlink-ack')).toBe('all');
  });

  test.each(['4', '0', 'none', 'majority', ''])(
    'rejects the acknowledgement level "%s" before it writes anything',
    async (ack) => {
      const { request } = await start();
      const response = await request('PUT', '/api/v1/keys/k', {
        body: { value: 'v' },
        headers: { 'x-shortlink-ack': ack },
      });
      expect(response).toMatchObject({ status: 422, body: { field: 'X-Shortlink-Ack' } });
      expect((await request('GET', '/api/v1/keys/k')).status).toBe(404);
    },
  );

  test('if a shard has too few replicas for the acknowledgement level, the error includes the replica count', async () => {
    const { request, shards } = await start();
    const map = shards.map();
    const limitReplicas = (...counts: number[]) =>
      vi.spyOn(shards, 'map').mockReturnValue(
        map && {
          ...map,
          shards: map.shards.map((one, i) => ({ ...one, replicas: one.replicas.slice(0, counts[i]) })),
        },
      );
    const put = async () =>
      request('PUT', '/api/v1/keys/z', { body: { value: 'v' }, headers: { 'x-shortlink-ack': '3' } });
    limitReplicas(2, 2);
    expect((await put()).body).toMatchObject({
      retryable: false,
      detail: expect.stringContaining('more than 2 replicas') as string,
    });
    expect((await request('GET', '/api/v1/keys/z')).status).toBe(404);
    limitReplicas(3, 2);
    expect((await put()).body).toMatchObject({
      committed: true,
      detail: expect.stringContaining('shard 2 has only 2') as string,
    });
  });

  test('waits only for the shard that was written', async () => {
    const { request, shards } = await start();
    shards.calls.length = 0;
    await request('PUT', '/api/v1/keys/z', { body: { value: 'v' }, headers: { 'x-shortlink-ack': '2' } });
    expect(new Set(shards.calls.map(({ shard }) => shard))).toEqual(new Set([2]));
  });
});

describe('gRPC', () => {
  async function start(ack: string) {
    const grpc = await startGrpc();
    onTestFinished(async () => grpc.close());
    withReplicaDown(grpc.shards);
    const options = withToken(apiToken);
    options.metadata.set('x-shortlink-ack', ack);
    return { ...grpc, options, kvClient: serviceClient(KvService, grpc.client) };
  }
  const put = create(PutRequestSchema, { key: utf8('k'), value: utf8('v') });

  test('if a replica does not acknowledge a committed write, the error trailers report the write as committed', async () => {
    const { kvClient, options, kv } = await start('all');
    await expect(kvClient.put(put, options)).rejects.toSatisfy(
      (error: { metadata: { get(name: string): unknown[] } }) =>
        error.metadata.get('shortlink-committed')[0] === 'true',
    );
    expect((await kv.get(put.key, reading)).row).toBeDefined();
  });

  test.each([
    ['all', { case: 'error', value: { kind: 'timeout', committed: true } }],
    ['2', { case: 'put' }],
  ])('applies the acknowledgement level "%s" to each request of a stream', async (ack, outcome) => {
    const { kvClient, options } = await start(ack);
    const call = kvClient.mutate(options);
    const { replies, ended } = collectResponses(call);
    call.end(create(MutateRequestSchema, { requestId: 1n, mutation: { case: 'put', value: put } }));
    await ended;
    expect(replies).toMatchObject([{ outcome }]);
  });

  test('accepts the acknowledgement level "none" only for an unconditional append', async () => {
    const { kvClient, options, client, streams } = await start('none');
    const append = async (fields: object) =>
      serviceClient(StreamService, client).append(
        create(AppendRequestSchema, { stream: 'log', create: {}, messages: [{ value: utf8('a') }], ...fields }),
        options,
      );
    await expect(kvClient.put(put, options)).rejects.toThrow('only for an unconditional append');
    await expect(append({ expectedNumber: 1n })).rejects.toThrow('has a condition');
    expect((await append({})).firstNumber).toBe(0n);
    await expect.poll(async () => (await streams.head('log', reading))?.next).toBe(2);
  });
});

describe('the live listener', () => {
  const append = (ack: string, body = 'a') => ({
    body,
    headers: { 'content-type': 'text/plain', 'x-shortlink-ack': ack },
  });

  test.each([10, 3 * 1024 * 1024])('waits for all replicas to acknowledge a message of %i bytes', async (bytes) => {
    await using live = await serveStreams();
    await live.request('PUT', 'log', append('quorum', ''));
    withReplicaDown(live.shards);
    const response = await live.request('POST', 'log', append('all', 'a'.repeat(bytes)));
    expect(await response.json()).toMatchObject({ status: 503, committed: true });
  });

  test(
    'at acknowledgement level "none", responds before the commit and returns 503 once the queue is full',
    { tags: ['integration'] },
    async () => {
      await using live = await serveStreams();
      await live.request('PUT', 'log', append('quorum', ''));
      const { promise, resolve } = Promise.withResolvers<void>();
      live.shards.gate = promise;
      const statuses = [];
      for (let i = 0; i < 17; i++)
        statuses.push((await live.request('POST', 'log', append('none', 'a'.repeat(1_000_000)))).status);
      expect(statuses).toEqual([...Array.from({ length: 16 }, () => 202), 503]);
      resolve();
      await expect.poll(async () => (await live.streams.head('log', reading))?.next).toBe(17);
      expect((await live.request('POST', 'log', append('none'))).status).toBe(202);
    },
  );

  test('at acknowledgement level "none", counts an accepted append as lost if the write later fails', async () => {
    await using live = await serveStreams();
    expect((await live.request('POST', 'missing', append('none'))).status).toBe(202);
    await expect.poll(() => live.lostAppends).toMatchObject([{ kind: 'notFound' }]);
  });
});
