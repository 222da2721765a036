// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect, constants } from 'node:http2';
import { create, toBinary } from '@bufbuild/protobuf';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { Health } from '@shortlink/proto/health.ts';
import {
  GetRequestSchema,
  KvService,
  MutateRequestSchema,
  PutRequestSchema,
  ReadRequestSchema,
} from '@shortlink/proto/kv.ts';
import { BatchCreateLinksRequestSchema } from '@shortlink/proto/links.ts';
import { AppendLargeRequestSchema, StreamService } from '@shortlink/proto/streams.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { collectGarbage } from '../../threads/memory/v8-flags.ts';
import { messageCost } from '../memory/message-cost.ts';
import { RequestMemory } from '../memory/request-memory.ts';
import { apiToken } from '../testing/api-fixture.ts';
import { callHeaders, framed, sendFrames } from '../testing/costly-protobuf.ts';
import { asApp, collectResponses, startGrpc } from './testing/grpc-fixture.ts';

const mib = 2 ** 20;
const put = (bytes: number) => create(PutRequestSchema, { key: Buffer.from('a'), value: Buffer.alloc(bytes) });

function bufferBytes(): number {
  collectGarbage('regular');
  return process.memoryUsage().arrayBuffers;
}

async function start(memory: RequestMemory | undefined = new RequestMemory(4 * mib, () => Infinity)) {
  const grpc = await startGrpc({ memory });
  const session = connect(`http://127.0.0.1:${grpc.port}`);
  onTestFinished(async () => {
    session.destroy();
    await grpc.close();
  });
  return { ...grpc, session, memory };
}

test('a message is counted while it arrives, and released when its call is cancelled', async () => {
  const { session, memory } = await start();
  const stream = session.request(callHeaders(KvService.method.put, apiToken));
  stream.write(framed(Buffer.alloc(3 * mib)).subarray(0, 2 * mib));
  await expect.poll(() => memory.isBusy).toBe(true);
  stream.destroy();
  await expect.poll(() => memory.isBusy).toBe(false);
});

test('the stream of a call that has ended does not keep its request', async () => {
  const { session } = await start();
  // The test holds the server's streams, as a connection does until their status has been sent.
  const streams: unknown[] = [];
  const hold = (stream: unknown) => streams.push(stream);
  subscribe('http2.server.stream.created', hold);
  onTestFinished(() => void unsubscribe('http2.server.stream.created', hold));
  const message = framed(Buffer.alloc(2 * mib));
  const before = bufferBytes();
  for (let i = 0; i < 10; i++)
    expect(await sendFrames(session, callHeaders(KvService.method.put, apiToken), message)).toBe('malformed');
  await expect.poll(() => bufferBytes() - before).toBeLessThan(8 * mib);
  expect(streams).toHaveLength(10);
});

test('a compressed message is served, unless it expands beyond the limit', async () => {
  const { session, client } = await start();
  const send = async (message: Uint8Array) =>
    sendFrames(session, callHeaders(KvService.method.put, apiToken), framed(message, true));
  expect(await send(toBinary(PutRequestSchema, put(50_000)))).toBe('response');
  const { row } = await serviceClient(KvService, client).get(
    create(GetRequestSchema, { key: Buffer.from('a') }),
    asApp,
  );
  expect(row?.value.length).toBe(50_000);
  expect(await send(Buffer.alloc(5 * mib))).toBe('tooLarge');
});

test('a pipeline that exceeds the memory is slowed down instead of rejected', async () => {
  const { client, memory } = await start();
  const call = serviceClient(KvService, client).mutate(asApp);
  const { replies, ended } = collectResponses(call);
  for (let i = 0n; i < 12n; i++)
    call.write(create(MutateRequestSchema, { requestId: i, mutation: { case: 'put', value: put(200_000) } }));
  call.end();
  expect(await ended).toBeUndefined();
  expect(replies.map(({ outcome }) => outcome.case)).toEqual(Array.from({ length: 12 }, () => 'put'));
  expect(memory.isBusy).toBe(false);
});

test('an upload may be larger than the memory', async () => {
  const { client } = await start(new RequestMemory(4 * mib, () => 20 * mib));
  const { call, response } = serviceClient(StreamService, client).appendLarge(asApp);
  const append = { stream: 'file', create: { contentType: 'text/plain' }, messages: [{}] };
  call.write(create(AppendLargeRequestSchema, { part: { case: 'append', value: append } }));
  for (let i = 0; i < 12; i++)
    call.write(create(AppendLargeRequestSchema, { part: { case: 'piece', value: Buffer.alloc(mib / 4) } }));
  call.end(create(AppendLargeRequestSchema, { part: { case: 'size', value: BigInt(3 * mib) } }));
  expect(await response).toMatchObject({ firstNumber: 1n });
});

test('a stream whose client does not read is reset while the process is short of memory', async () => {
  let spareBytes = Infinity;
  const { session, client, memory } = await start(new RequestMemory(64 * mib, () => spareBytes));
  await serviceClient(KvService, client).put(put(mib), asApp);
  const get = create(ReadRequestSchema, { read: { case: 'get', value: { key: Buffer.from('a') } } });
  const stream = session.request(callHeaders(KvService.method.read, apiToken)).on('error', () => {});
  stream.write(framed(toBinary(ReadRequestSchema, get)));
  await once(stream, 'response');
  spareBytes = 0;
  memory.output.charge(mib);
  await expect.poll(() => stream.rstCode).toBe(constants.NGHTTP2_INTERNAL_ERROR);
});

test('stalled anonymous calls are ended oldest first, and do not keep health checks out', async () => {
  const { session } = await start();
  const headers = callHeaders(Health.method.check);
  const oldest = once(session.request(headers), 'response');
  for (let i = 0; i < 256; i++) session.request(headers).on('error', () => {});
  expect(await oldest).toMatchObject([{ 'shortlink-error-kind': 'overloaded' }, expect.anything(), expect.anything()]);
  expect(await sendFrames(session, headers, framed(Buffer.alloc(0)))).toBe('response');
});

test('the stream of a rejected call is closed although the client keeps it open', async () => {
  const { session } = await start();
  const stream = session.request(callHeaders(KvService.method.put)).resume();
  expect((await once(stream, 'response'))[0]).toMatchObject({ 'shortlink-error-kind': 'unauthenticated' });
  await expect.poll(() => stream.closed).toBe(true);
});

test('anonymous calls whose responses are not read are reset oldest first', async () => {
  const { session } = await start();
  await new Promise((resolve) => session.settings({ initialWindowSize: 0 }, resolve));
  const headers = callHeaders(Health.method.check);
  const oldest = session.request(headers).on('error', () => {});
  await once(oldest.end(framed(Buffer.alloc(0))), 'response');
  for (let i = 0; i < 256; i++) session.request(headers).on('error', () => {});
  await expect.poll(() => oldest.rstCode).toBe(constants.NGHTTP2_INTERNAL_ERROR);
});

test('a false wire type does not hide values from the measurement', () => {
  const links = (tag: number): number =>
    messageCost(BatchCreateLinksRequestSchema, Buffer.alloc(2000, Buffer.from([tag, 0])));
  expect(links(0x08)).toBe(links(0x0a));
  expect(links(0x0a)).toBeGreaterThan(500_000);
});

test('streams that stall at the start of a message are reset when they exceed the memory', async () => {
  let spareBytes = Infinity;
  const { session } = await start(new RequestMemory(4 * mib, () => spareBytes));
  const firstPiece = framed(Buffer.alloc(20_000)).subarray(0, 100);
  const streams = Array.from({ length: 300 }, () => session.request(callHeaders(KvService.method.mutate, apiToken)));
  await sendFrames(session, callHeaders(Health.method.check), framed(Buffer.alloc(0)));
  spareBytes = mib;
  for (const stream of streams) stream.on('error', () => {}).write(firstPiece);
  await expect.poll(() => streams[0]?.closed).toBe(true);
  expect(streams.at(-1)?.closed).toBe(false);
});

test('a connection beyond the limit is dropped and counted', async () => {
  const onDropped = vi.fn<() => void>();
  const grpc = await startGrpc({ limits: { maxConnections: 1 }, onDropped });
  onTestFinished(async () => grpc.close());
  for (let i = 0; i < 2; i++) connect(`http://127.0.0.1:${grpc.port}`).on('error', () => {});
  await expect.poll(() => onDropped.mock.calls).toEqual([['limit']]);
});

test.for([false, true])('large calls take turns if only one fits (compressed: %s)', async (isCompressed) => {
  const { session, memory } = await start(new RequestMemory(4 * mib, () => 8 * mib));
  const message = framed(toBinary(PutRequestSchema, put(300_000)), isCompressed);
  const calls = Array.from({ length: 16 }, async () =>
    sendFrames(session, callHeaders(KvService.method.put, apiToken), message),
  );
  expect(new Set(await Promise.all(calls))).toEqual(new Set(['response']));
  await expect.poll(() => memory.isBusy).toBe(false);
});
