// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { utf8 } from '@shortlink/common/bytes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { KvService, MutateRequestSchema, PutRequestSchema } from '@shortlink/proto/kv.ts';
import { AppendRequestSchema, StreamService } from '@shortlink/proto/streams.ts';
import { expect, onTestFinished, test } from 'vitest';
import { collectResponses, startGrpc, withToken } from './grpc/testing/grpc-fixture.ts';
import { adminToken, apiToken, forApp, pageToken, startApi } from './testing/api-fixture.ts';

const url = 'https://example.com/';
const headers = { 'idempotency-key': 'order-1' };
/** These keys are stored in different shards, so together they cover both shards. */
const keysOfApp = ['billing', 'shop'];

async function start() {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const put = async (token: string, key: string, value = 'v') =>
    api.request('PUT', `/api/v1/keys/${key}`, { token, headers, body: { value } });
  const sign = (grants: readonly string[], ttlMs = 60_000): string =>
    api.signed.keys.sign({ ...forApp, grants, expiresAtMs: Date.now() + ttlMs });
  return { ...api, put, sign };
}

test.each([
  [200, 'PUT', 'keys/colour/red', { value: 'v' }],
  [200, 'DELETE', 'keys/colour/red'],
  [201, 'POST', 'links', { url, creatorId: 'ann' }],
  [200, 'POST', 'links:batch', { links: [{ url, creatorId: 'ann' }] }],
  [200, 'PATCH', 'links/hello', { disabled: true }],
  [204, 'DELETE', 'links/hello'],
  [200, 'POST', 'changes', [{ deleteKey: { key: 'colour/red' } }]],
])(
  'a token with grants does not share idempotency keys with api or admin tokens (%d for %s %s)',
  async (status, method, path, body?: unknown) => {
    const { request, put } = await start();
    await request('POST', '/api/v1/links', { body: { url, code: 'hello' } });
    for (const key of keysOfApp) await put(apiToken, key);
    const send = async (token: string) => request(method, `/api/v1/${path}`, { token, headers, body });
    const first = await send(pageToken);
    expect(first.status).toBe(status);
    expect(JSON.stringify(first.body ?? '')).not.toContain('idempotency');
    expect((await send(pageToken)).body).toEqual(first.body);
    // The api and admin tokens share idempotency keys with each other.
    expect(JSON.stringify((await send(adminToken)).body)).toContain('idempotency');
  },
);

test('each token with grants has its own idempotency keys, which carry over when the token is renewed', async () => {
  const { put, sign } = await start();
  const grants = ['write prefix=colour/'];
  const statuses = [
    await put(pageToken, 'colour/a'),
    await put(sign(grants), 'colour/b'),
    await put(apiToken, 'colour/c'),
    await put(sign(grants, 120_000), 'colour/d'),
  ].map(({ status }) => status);
  expect(statuses).toEqual([200, 200, 200, 422]);
});

test('in unary and streaming gRPC calls, a token with grants has its own idempotency keys', async () => {
  const grpc = await startGrpc();
  onTestFinished(async () => grpc.close());
  const [kv, streams] = [serviceClient(KvService, grpc.client), serviceClient(StreamService, grpc.client)];
  const putOf = (key: string, idempotencyKey: string) => create(PutRequestSchema, { key: utf8(key), idempotencyKey });
  for (const key of keysOfApp) for (const one of ['a', 'b', 'c']) await kv.put(putOf(key, one), withToken(apiToken));
  const asPage = withToken(pageToken);
  await kv.put(putOf('colour/red', 'a'), asPage);
  await streams.append(create(AppendRequestSchema, { stream: 'news.a', create: {}, idempotencyKey: 'b' }), asPage);
  const call = kv.mutate(asPage);
  const { replies, ended } = collectResponses(call);
  call.end(create(MutateRequestSchema, { requestId: 1n, mutation: { case: 'put', value: putOf('colour/red', 'c') } }));
  await ended;
  expect(replies.map(({ outcome }) => outcome.case)).toEqual(['put']);
});
