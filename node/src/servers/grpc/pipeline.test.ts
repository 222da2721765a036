// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { once } from 'node:events';
import { connect } from 'node:http2';
import { create, toBinary } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { Health, HealthCheckRequestSchema } from '@shortlink/proto/health.ts';
import * as kvProto from '@shortlink/proto/kv.ts';
import * as linksProto from '@shortlink/proto/links.ts';
import { afterEach, describe, expect, test } from 'vitest';
import { apiToken } from '../testing/api-fixture.ts';
import { recordedRequests } from '../testing/recorded-requests.ts';
import { kindTrailer } from './grpc-errors.ts';
import { asApp, collectResponses, startGrpc } from './testing/grpc-fixture.ts';
import type { FixtureOptions, GrpcFixture } from './testing/grpc-fixture.ts';

const url = 'https://example.org/a';
let fixture: GrpcFixture | undefined;
afterEach(async () => fixture?.close());

async function start(options: FixtureOptions = {}) {
  fixture = await startGrpc(options);
  const links = serviceClient(linksProto.LinksService, fixture.client);
  const kv = serviceClient(kvProto.KvService, fixture.client);
  return { ...fixture, linkCalls: links, kvCalls: kv };
}

function put(requestId: number, key: string, valueBytes = 1) {
  // A separate idempotency key makes each put a separate command.
  const value = { key: utf8(key), value: new Uint8Array(valueBytes), idempotencyKey: `put ${requestId}` };
  return create(kvProto.MutateRequestSchema, { requestId: BigInt(requestId), mutation: { case: 'put', value } });
}

function createLink(requestId: number, code: string, idempotencyKey = '') {
  const value = { link: { url, code }, idempotencyKey };
  return create(linksProto.MutateRequestSchema, { requestId: BigInt(requestId), mutation: { case: 'create', value } });
}

/**
 * Makes several round trips, so that the server has time to process every message that is not blocked by back-pressure.
 */
async function roundTrips({ client }: GrpcFixture): Promise<void> {
  const health = serviceClient(Health, client);
  for (let i = 0; i < 20; i++) await health.check(create(HealthCheckRequestSchema));
}

function writesOf({ shards }: GrpcFixture): number {
  return shards.calls.reduce((sum, { type, count }) => sum + (type === 'write' ? count : 0), 0);
}

/** Blocks writes until the returned gate is resolved. Other calls still get their responses. */
function holdWrites({ shards }: GrpcFixture) {
  const gate = Promise.withResolvers<void>();
  const write = shards.write.bind(shards);
  shards.write = async (shard, commands, options) => {
    const results = write(shard, commands, options);
    await gate.promise;
    return results;
  };
  return gate;
}

describe('back-pressure', () => {
  test('requests beyond the message limit are not read until earlier requests complete', async () => {
    const server = await start({ limits: { streamMaxMessages: 8 } });
    const gate = holdWrites(server);
    const call = server.kvCalls.mutate(asApp);
    const { replies, ended } = collectResponses(call);
    for (let i = 0; i < 100; i++) call.write(put(i, `k${i}`));
    call.end();
    await expect.poll(() => writesOf(server)).toBe(8);
    await roundTrips(server);
    expect(writesOf(server)).toBe(8);
    gate.resolve();
    expect(await ended).toBeUndefined();
    expect(new Set(replies.map(({ requestId }) => requestId)).size).toBe(100);
  });

  test('requests beyond the byte limit are not read until earlier requests complete', async () => {
    const server = await start({ limits: { streamMaxBytes: 1024 * 1024 } });
    const gate = holdWrites(server);
    const call = server.kvCalls.mutate(asApp);
    const { replies, ended } = collectResponses(call);
    for (let i = 0; i < 10; i++) call.write(put(i, `k${i}`, 600_000));
    call.end();
    await expect.poll(() => writesOf(server)).toBe(1);
    await roundTrips(server);
    expect(writesOf(server)).toBe(1);
    gate.resolve();
    expect(await ended).toBeUndefined();
    expect(replies).toHaveLength(10);
  });

  test('the server stops reading requests from a client that reads no responses', async () => {
    const server = await start({ limits: { streamMaxMessages: 64, streamMaxBytes: 1024 * 1024 } });
    await server.kvCalls.put(
      create(kvProto.PutRequestSchema, { key: utf8('k'), value: new Uint8Array(100_000) }),
      asApp,
    );
    const messages = 400;
    // Uses raw HTTP/2, because the gRPC client reads responses even if the application does not.
    const session = connect(`http://127.0.0.1:${server.port}`);
    const stream = session.request({
      ':method': 'POST',
      ':path': `/${kvProto.KvService.typeName}/Read`,
      'content-type': 'application/grpc',
      te: 'trailers',
      authorization: `Bearer ${apiToken}`,
    });
    for (let i = 0; i < messages; i++) {
      const read = { case: 'get', value: { key: utf8('k') } } as const;
      stream.write(framed(toBinary(kvProto.ReadRequestSchema, create(kvProto.ReadRequestSchema, { read }))));
    }
    stream.end();
    const reads = () => server.shards.calls.filter(({ type }) => type === 'read').length;
    await expect.poll(reads).toBeGreaterThan(4);
    let before: number;
    do {
      before = reads();
      await roundTrips(server);
    } while (reads() > before);
    expect(before).toBeLessThan(64);
    let bytes = 0;
    stream.on('data', (chunk: Buffer) => (bytes += chunk.length));
    await once(stream, 'end');
    expect(bytes).toBeGreaterThan(messages * 100_000);
    session.close();
  });
});

function framed(message: Uint8Array): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

describe('request outcomes', () => {
  test('concurrent creates share proposals, but each create keeps its own idempotency key and response', async () => {
    const server = await start();
    const call = server.linkCalls.mutate(asApp);
    const { replies, ended } = collectResponses(call);
    for (let i = 0; i < 100; i++) call.write(createLink(i, `c${i}`, `key ${i}`));
    call.write(createLink(100, 'c7'));
    call.write(createLink(101, 'd8', 'key 8'));
    call.write(create(linksProto.MutateRequestSchema, { requestId: 102n, mutation: { case: 'create', value: {} } }));
    call.end();
    expect(await ended).toBeUndefined();
    const byId = new Map(replies.map(({ requestId, outcome }) => [Number(requestId), outcome]));
    expect(byId.size).toBe(103);
    for (let i = 0; i < 100; i++) {
      expect(byId.get(i)).toMatchObject({ case: 'create', value: { link: { code: `c${i}`, url } } });
    }
    expect(byId.get(100)).toMatchObject({ case: 'error', value: { kind: 'conflict', code: status.ALREADY_EXISTS } });
    expect(byId.get(101)).toMatchObject({ case: 'error', value: { kind: 'idempotencyMismatch' } });
    expect(byId.get(102)).toMatchObject({ case: 'error', value: { kind: 'invalid', field: 'link' } });
    expect(server.shards.calls.filter(({ type }) => type === 'write').length).toBeLessThan(100);
  });

  test('a write with an unknown outcome fails as a retryable timeout, and an unavailable shard as "unavailable"', async () => {
    const server = await start();
    server.shards.failures.set(1, new ServiceError('timeout', 'no quorum'));
    server.shards.failures.set(2, new ServiceError('unavailable', 'no leader'));
    const call = server.kvCalls.mutate(asApp);
    const { replies, ended } = collectResponses(call);
    call.write(put(1, 'a'));
    call.write(put(2, 'z'));
    call.end();
    expect(await ended).toBeUndefined();
    const byId = new Map(replies.map(({ requestId, outcome }) => [Number(requestId), outcome.value]));
    expect(byId.get(1)).toMatchObject({ kind: 'timeout', code: status.DEADLINE_EXCEEDED, retryable: true });
    expect(byId.get(2)).toMatchObject({ kind: 'unavailable', code: status.UNAVAILABLE, retryable: true });
    const error = await server.kvCalls
      .put(create(kvProto.PutRequestSchema, { key: utf8('a') }), asApp)
      .catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: status.DEADLINE_EXCEEDED });
  });

  test('an unexpected exception is reported to onError, and the client gets a generic internal error', async () => {
    const server = await start();
    server.shards.write = async () => Promise.reject(new TypeError('secret'));
    const kv = server.kvCalls.mutate(asApp);
    const links = server.linkCalls.mutate(asApp);
    const received = [collectResponses(kv), collectResponses(links)];
    kv.end(put(1, 'a'));
    links.end(createLink(1, 'a'));
    for (const { replies, ended } of received) {
      expect(await ended).toBeUndefined();
      expect(replies).toMatchObject([
        { outcome: { value: { kind: 'internal', message: 'see the node’s log for details' } } },
      ]);
    }
    expect(server.errors).toHaveLength(2);
  });

  test('a request that never completes times out, and the stream stays open', async () => {
    const server = await start();
    const gate = holdWrites(server);
    const call = server.kvCalls.mutate(asApp);
    const { replies, ended } = collectResponses(call);
    call.write(put(1, 'a'));
    await expect.poll(() => writesOf(server)).toBe(1);
    server.clock.aheadMs = 7000;
    await expect.poll(() => replies.length).toBe(1);
    expect(replies).toMatchObject([{ requestId: 1n, outcome: { case: 'error', value: { kind: 'timeout' } } }]);
    call.write(put(2, 'b'));
    gate.resolve();
    call.end();
    expect(await ended).toBeUndefined();
    expect(replies.map(({ requestId }) => requestId)).toEqual([1n, 2n]);
  });
});

describe('stream termination', () => {
  test('if the client cancels the stream, the server never executes the unread messages', async () => {
    const server = await start({ limits: { streamMaxMessages: 1 } });
    const gate = holdWrites(server);
    const call = server.kvCalls.mutate(asApp);
    const { ended } = collectResponses(call);
    for (let i = 0; i < 10; i++) call.write(put(i, `k${i}`));
    await expect.poll(() => writesOf(server)).toBe(1);
    call.cancel();
    expect((await ended)?.code).toBe(status.CANCELLED);
    await roundTrips(server);
    gate.resolve();
    await roundTrips(server);
    expect(writesOf(server)).toBe(1);
  });

  test(
    "the stream's deadline caps the timeout of each request, and closes the stream when it expires",
    { tags: ['slow'] },
    async () => {
      const server = await start();
      const gate = holdWrites(server);
      const call = server.kvCalls.mutate({ ...asApp, deadline: Date.now() + 2000 });
      const { ended } = collectResponses(call);
      call.write(put(1, 'a'));
      expect((await ended)?.code).toBe(status.DEADLINE_EXCEEDED);
      gate.resolve();
      const deadlines = server.shards.calls.map(({ options }) => options.deadlineMs);
      expect(deadlines).toHaveLength(1);
      expect(deadlines[0]).toBeLessThanOrEqual(performance.now() + 1000);
    },
  );

  test('a malformed message closes the stream with INVALID_ARGUMENT', async () => {
    const { requestLog, counts } = recordedRequests();
    const server = await start({ requestLog });
    const path = `/${kvProto.KvService.typeName}/Mutate`;
    const asIs = (bytes: Buffer): Buffer => bytes;
    const call = server.client.makeBidiStreamRequest(path, asIs, asIs, asApp.metadata);
    const { ended } = collectResponses(call);
    call.write(Buffer.from([0x0a, 0xff]));
    const error = await ended;
    expect(error?.code).toBe(status.INVALID_ARGUMENT);
    expect(error?.metadata.get(kindTrailer)).toEqual(['malformed']);
    expect(counts).toEqual(['request_errors_total grpc malformed']);
  });

  test('an oversized message closes the stream, and is not executed', async () => {
    const server = await start({ limits: { messageMaxBytes: 1000 } });
    const call = server.kvCalls.mutate(asApp);
    const { ended } = collectResponses(call);
    call.write(put(1, 'a', 2000));
    expect((await ended)?.code).toBe(status.RESOURCE_EXHAUSTED);
    expect(writesOf(server)).toBe(0);
  });
});
