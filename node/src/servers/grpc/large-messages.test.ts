// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { createHash, randomBytes } from 'node:crypto';
import { create } from '@bufbuild/protobuf';
import type { MessageInitShape } from '@bufbuild/protobuf';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import type { ServiceClient } from '@shortlink/proto/grpc-service.ts';
import {
  AppendLargeRequestSchema,
  AppendRequestSchema,
  ReadRequestSchema,
  ReadValueRequestSchema,
  StreamService,
} from '@shortlink/proto/streams.ts';
import type { AppendLargeResponse, ReadValueResponse } from '@shortlink/proto/streams.ts';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { newLargeMessages } from '../../services/data/streams/large/large-messages.ts';
import { fakeDependencies } from '../../services/testing/fake-shards.ts';
import { asApp, startGrpc } from './testing/grpc-fixture.ts';
import type { GrpcFixture } from './testing/grpc-fixture.ts';

const mib = 2 ** 20;
const longWait = { timeout: 20_000 };
const newStream = { stream: 's', create: {}, messages: [{ headers: [{ name: 'kind', value: 'film' }] }] };
let fixture: GrpcFixture;
let client: ServiceClient<typeof StreamService>;

beforeEach(async () => {
  fixture = await startGrpc();
  client = serviceClient(StreamService, fixture.client);
});

afterEach(async () => {
  await fixture.close();
});

function open(append: MessageInitShape<typeof AppendRequestSchema>, expectedSize = 0n) {
  const { call, response } = client.appendLarge(asApp);
  call.write(
    create(AppendLargeRequestSchema, {
      part: { case: 'append', value: create(AppendRequestSchema, append) },
      expectedSize,
    }),
  );
  const send = (piece: Uint8Array): void =>
    void call.write(create(AppendLargeRequestSchema, { part: { case: 'piece', value: piece } }));
  const end = (size: number): void => {
    call.write(create(AppendLargeRequestSchema, { part: { case: 'size', value: BigInt(size) } }));
    call.end();
  };
  return { call, response, send, end };
}

async function appendAll(value: Buffer): Promise<AppendLargeResponse> {
  const { response, send, end } = open(newStream);
  for (let from = 0; from < value.length; from += mib) send(value.subarray(from, from + mib));
  end(value.length);
  return response;
}

async function valueOf(number: bigint): Promise<Buffer> {
  const pieces: Uint8Array[] = [];
  for await (const response of client.readValue(create(ReadValueRequestSchema, { stream: 's', number }), asApp))
    pieces.push((response as ReadValueResponse).piece);
  return Buffer.concat(pieces);
}

it('reading a value refreshes the TTL of its stream', async () => {
  const { shards, streams } = fixture;
  shards.nowMs = Date.now() - 50_000;
  const append = { stream: 's', create: { ttlSeconds: 100n }, messages: [{ value: Buffer.from('x') }] };
  await client.append(create(AppendRequestSchema, append), asApp);
  shards.nowMs += 50_000;
  await valueOf(1n);
  const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
  await expect.poll(async () => (await streams.head('s', options))?.usedMs).toBe(shards.nowMs + 10_000);
});

it('a message of any size is written and read in pieces', async () => {
  const values = [randomBytes(5 * mib), randomBytes(10)];
  for (const value of values) await appendAll(value);
  const page = await client.read(create(ReadRequestSchema, { stream: 's' }), asApp);
  expect(page).toMatchObject({ isAtEnd: false, messages: [{ number: 1n, large: { size: BigInt(5 * mib) } }] });
  expect(page.messages[0]?.headers).toMatchObject([{ name: 'kind', value: 'film' }]);
  const rest = await client.read(create(ReadRequestSchema, { stream: 's', fromNumber: page.nextNumber }), asApp);
  expect(rest.messages[0]).toMatchObject({ number: 2n, value: values[1] });
  for (const [i, value] of values.entries()) expect((await valueOf(BigInt(i + 1))).equals(value)).toBe(true);
  await expect(valueOf(3n)).rejects.toThrow('message not found');
});

it('rejects an oversized message, or a piece that arrives before the append request', async () => {
  await expect(appendAll(Buffer.alloc(9 * mib))).rejects.toThrow('message must be at most');
  const { call, response } = client.appendLarge(asApp);
  call.write(create(AppendLargeRequestSchema, { part: { case: 'piece', value: new Uint8Array(1) } }));
  call.end();
  await expect(response).rejects.toThrow('append is missing');
});

it('rejects an oversized expected_size before the first piece is sent', async () => {
  await expect(open(newStream, BigInt(8 * mib + 1)).response).rejects.toThrow('message must be at most');
  const { response, send, end } = open(newStream, BigInt(8 * mib));
  send(Buffer.alloc(1));
  end(1);
  expect(await response).toMatchObject({ firstNumber: 1n });
});

it.each([2 * mib, 10])('rejects an upload that ends prematurely after %s bytes', async (size) => {
  const sent = open(newStream);
  sent.send(Buffer.alloc(size));
  sent.end(size + 1);
  await expect(sent.response).rejects.toThrow(`received ${size} bytes, but the declared size is ${size + 1}`);
  const broken = open(newStream);
  broken.send(Buffer.alloc(size));
  broken.call.end();
  await expect(broken.response).rejects.toThrow('the upload ended before the message was complete');
  await expect(valueOf(1n)).rejects.toThrow('stream not found');
});

it('a call that is cancelled midway leaves no data behind', async () => {
  const { call, response, send } = open(newStream);
  response.catch(() => undefined);
  for (let i = 0; i < 3; i++) send(Buffer.alloc(mib));
  await expect.poll(() => fixture.shards.storedBytes, longWait).toBeGreaterThan(2 * mib);
  call.cancel();
  await expect.poll(() => fixture.shards.storedBytes, longWait).toBeLessThan(20_000);
  await expect(valueOf(1n)).rejects.toThrow('stream not found');
  expect(fixture.errors).toEqual([]);
});

it.each([
  ['before its first request', () => client.appendLarge(asApp)],
  ['before its first piece', () => open(newStream)],
])('a writer times out if it stalls %s', async (_, begin) => {
  const time = new ManualClock();
  const tools = { ...fakeDependencies(fixture.shards), clock: time, timers: time, maxMessageBytes: 8 * mib };
  const largeMessages = newLargeMessages({ ...tools, newSha256: () => createHash('sha256') }, fixture.streams);
  await fixture.close();
  fixture = await startGrpc({ largeMessages });
  client = serviceClient(StreamService, fixture.client);
  let failure = '';
  begin().response.catch((error: unknown) => (failure = String(error)));
  await expect.poll(async () => time.advance(20_000).then(() => failure), longWait).toContain('too slow');
});
