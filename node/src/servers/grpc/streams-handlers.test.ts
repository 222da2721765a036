// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import {
  AppendRequestSchema,
  DeleteMessageRequestSchema,
  DeleteStreamRequestSchema,
  FollowRequestSchema,
  GetStreamRequestSchema,
  ListStreamsRequestSchema,
  ProduceRequestSchema,
  ReadRequestSchema,
  SetFenceRequestSchema,
  StreamService,
  TrimRequestSchema,
} from '@shortlink/proto/streams.ts';
import type { FollowResponse, Message } from '@shortlink/proto/streams.ts';
import { afterEach, describe, expect, it } from 'vitest';
import { asApp, collectResponses, startGrpc } from './testing/grpc-fixture.ts';
import type { GrpcFixture } from './testing/grpc-fixture.ts';

let fixture: GrpcFixture | undefined;
afterEach(async () => fixture?.close());

const stream = 'board.7';
const linesOf = (messages: readonly Message[]): string[] =>
  messages.map(({ number, value }) => `${number} ${fromUtf8(value)}`);

async function start() {
  fixture = await startGrpc();
  const client = serviceClient(StreamService, fixture.client);
  const append = async (text: string, more: object = {}) =>
    client.append(
      create(AppendRequestSchema, { stream, create: {}, messages: [{ value: utf8(text) }], ...more }),
      asApp,
    );
  const read = async (fromNumber = 0n) =>
    linesOf((await client.read(create(ReadRequestSchema, { stream, fromNumber }), asApp)).messages);
  const follow = (fields: object = {}) => {
    const got: string[] = [];
    const positions: string[] = [];
    const call = client.follow(create(FollowRequestSchema, { stream, ...fields }), asApp);
    const ended = new Promise<string>((resolve) => {
      call.on('error', (error: Error & { details?: string }) => resolve(error.details ?? ''));
      call.on('end', () => resolve('ended'));
    });
    call.on('data', ({ messages, gone, position, isClosed }: FollowResponse) => {
      const { rewoundTo = 0n, deletedBefore = 0n, deleted = [] } = gone ?? {};
      if (rewoundTo > 0n) got.push(`rewound to ${rewoundTo}`);
      if (deletedBefore > 0n) got.push(`deleted before ${deletedBefore}`);
      got.push(...deleted.map((number) => `deleted ${number}`), ...linesOf(messages));
      if (isClosed) got.push('closed');
      positions.push(position);
    });
    return { got, positions, call, ended };
  };
  return { client, append, read, follow, server: fixture.server, shards: fixture.shards };
}

describe('a stream that several clients follow', () => {
  it('delivers appends, message deletions and trims to every consumer', async () => {
    const { client, append, read, follow } = await start();
    await append('a');
    const others = [follow(), follow(), follow({ onlyNew: true })];
    const allReceive = async (line: string) =>
      expect.poll(() => others.map(({ got }) => got.at(-1))).toEqual([line, line, line]);
    await expect.poll(() => others.map(({ positions }) => positions.length)).toEqual([1, 1, 1]);
    // An append with an expected number succeeds only if no other writer has taken that number.
    expect(await append('b', { expectedNumber: 2n })).toMatchObject({ firstNumber: 2n, nextNumber: 3n });
    await expect(append('c', { expectedNumber: 2n })).rejects.toMatchObject({
      details: 'expected number mismatch: the next message number is 3',
    });
    await append('c');
    await allReceive('3 c');
    // Reads from a given message number, and then from the beginning.
    expect((await read(2n))[0]).toBe('2 b');
    expect(await read()).toEqual(['1 a', '2 b', '3 c']);
    // Deletes one message, and then trims all messages before a given number.
    await client.deleteMessage(create(DeleteMessageRequestSchema, { stream, number: 2n }), asApp);
    expect(await read()).toEqual(['1 a', '3 c']);
    await allReceive('deleted 2');
    await client.trim(create(TrimRequestSchema, { stream, firstNumber: 3n }), asApp);
    expect(await read()).toEqual(['3 c']);
    await allReceive('deleted before 3');
    await append('d');
    await allReceive('4 d');
    const received = ['1 a', '2 b', '3 c', 'deleted 2', 'deleted before 3', '4 d'];
    expect(others.map(({ got }) => got)).toEqual([received, received, received.slice(1)]);
    expect((await client.listStreams(create(ListStreamsRequestSchema, { prefix: 'board' }), asApp)).streams).toEqual([
      stream,
    ]);
    await client.deleteStream(create(DeleteStreamRequestSchema, { stream }), asApp);
    expect(await Promise.all(others.map(async ({ ended }) => ended))).toEqual(Array(3).fill('the stream was deleted'));
    await expect(read()).rejects.toMatchObject({ details: 'stream not found' });
  });

  it('reports a trim if a Follow call starts at a message that has been trimmed', async () => {
    const { client, append, follow } = await start();
    for (const text of ['a', 'b', 'c']) await append(text);
    await client.trim(create(TrimRequestSchema, { stream, firstNumber: 3n }), asApp);
    const { got } = follow({ fromNumber: 2n });
    await expect.poll(() => got).toEqual(['deleted before 3', '3 c']);
  });

  it('closes the Follow call with a reason when the node shuts down', async () => {
    const { append, follow, server } = await start();
    await append('a');
    const { got, ended } = follow();
    await expect.poll(() => got).toEqual(['1 a']);
    await server.drain();
    expect(await ended).toBe('the node is shutting down');
  });
});

describe('a client that resumes from its position', () => {
  const all = create(ReadRequestSchema, { stream });

  it('is notified when messages that it has already read are deleted, and when the stream is closed', async () => {
    const { client, append, follow } = await start();
    for (const text of ['a', 'b', 'c']) await append(text);
    const { position } = await client.read(all, asApp);
    await client.deleteMessage(create(DeleteMessageRequestSchema, { stream, number: 3n }), asApp);
    await client.trim(create(TrimRequestSchema, { stream, firstNumber: 2n }), asApp);
    const { got, ended } = follow({ position });
    await expect.poll(() => got).toEqual(['deleted before 2', 'deleted 3']);
    await append('', { messages: [], close: true });
    expect([await ended, got.at(-1)]).toEqual(['ended', 'closed']);
  });

  it('gets an error if the stream was deleted and recreated in the meantime', async () => {
    const { client, append, follow } = await start();
    await append('a');
    const { position } = await client.read(all, asApp);
    await client.deleteStream(create(DeleteStreamRequestSchema, { stream }), asApp);
    await append('b');
    expect(await follow({ position }).ended).toBe('the stream was deleted');
    expect(await follow({ position: 'there' }).ended).toBe('invalid position; use one from an earlier response');
  });

  it('is rewound if the stream was lost in a cluster restore and then recreated', async () => {
    const lost = await start();
    await lost.append('lost');
    const { position } = await lost.client.read(all, asApp);
    await fixture?.close();
    const { client, append, follow, shards } = await start();
    shards.clusterId = 'rebuilt';
    for (const text of ['a', 'b']) await append(text);
    expect((await client.read({ ...all, position }, asApp)).gone?.rewoundTo).toBe(1n);
    const { got } = follow({ position });
    await expect.poll(() => got).toEqual(['rewound to 1', '1 a', '2 b']);
  });
});

it('pipelined appends are applied exactly once, and an append with an outdated fence is rejected', async () => {
  const { client, append, read } = await start();
  await append('first');
  const call = client.produce(asApp);
  const { replies, ended } = collectResponses(call);
  const send = (requestId: number, sequence: number): void => {
    const producer = { id: 'p', epoch: 0n, sequence: BigInt(sequence) };
    const request = { stream, producer, messages: [{ value: utf8(`m${sequence}`) }] };
    call.write(create(ProduceRequestSchema, { requestId: BigInt(requestId), append: request }));
  };
  send(1, 0);
  await expect.poll(() => replies.length).toBe(1);
  send(2, 1);
  await expect.poll(() => replies.length).toBe(2);
  send(3, 1);
  send(4, 5);
  await expect.poll(() => replies.length).toBe(4);
  call.end();
  await ended;
  const outcomes = new Map(
    replies.map(({ requestId, outcome }) => [
      Number(requestId),
      outcome.case === 'append' ? [outcome.value.nextNumber, outcome.value.repeated] : outcome.value?.message,
    ]),
  );
  expect([...outcomes].sort(([a], [b]) => a - b)).toEqual([
    [1, [3n, false]],
    [2, [4n, false]],
    [3, [4n, true]],
    [4, 'producer sequence gap: expected sequence 2'],
  ]);
  await client.setFence(create(SetFenceRequestSchema, { stream, fence: 'new leader' }), asApp);
  await expect(append('late', { fence: 'old leader' })).rejects.toMatchObject({
    details: expect.stringContaining('taken over') as string,
  });
  expect(await read()).toEqual(['1 first', '2 m0', '3 m1']);
});

it('a retried append is reported as repeated, with message numbers of 0 if the originals are no longer stored', async () => {
  const { append } = await start();
  const send = async (sequence: bigint) => append('a', { producer: { id: 'p', sequence } });
  for (let sequence = 0n; sequence < 9n; sequence++) await send(sequence);
  expect(await send(0n)).toMatchObject({ repeated: true, firstNumber: 0n, nextNumber: 0n });
  expect(await send(1n)).toMatchObject({ repeated: true, firstNumber: 2n, nextNumber: 3n });
});

it('after a restore, an append can use the nextNumber from GetStream as its expected number', async () => {
  const { client, append, shards } = await start();
  await append('a');
  shards.clusterId = 'rebuilt';
  const { nextNumber } = await client.getStream(create(GetStreamRequestSchema, { stream }), asApp);
  expect(await append('b', { expectedNumber: nextNumber })).toMatchObject({ firstNumber: 2n + 2n ** 40n });
});
