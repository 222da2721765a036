// SPDX-License-Identifier: Apache-2.0
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { Server, ServerCredentials, status } from '@grpc/grpc-js';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { LinksService, MutateRequestSchema, MutateResponseSchema } from '@shortlink/proto/links.ts';
import { afterEach, describe, expect, test } from 'vitest';
import { lengthPrefixed, MessageReader } from './grpc-framing.ts';
import { GrpcStream } from './grpc-stream.ts';
import { callUnary } from './grpc-unary.ts';
import { Http2Connection } from './http2-connection.ts';
import { encodeFrame, FrameReader, frameType } from './http2-frames.ts';

const path = '/test.Echo/Echo';
const servers: Server[] = [];
const channels: Http2Connection[] = [];
const same = (bytes: Buffer): Buffer => bytes;

type Reply = (error: object | null, message?: Buffer) => void;

/**
 * Starts a gRPC server and connects to it. The server echoes unary messages, except for empty ones, which it rejects.
 * It responds to each streamed message with that message's request ID.
 */
async function openChannel(): Promise<Http2Connection> {
  const server = new Server();
  servers.push(server);
  const bytes = {
    requestSerialize: same,
    requestDeserialize: same,
    responseSerialize: same,
    responseDeserialize: same,
  };
  const mutatePath = `/${LinksService.typeName}/${LinksService.method.mutate.name}`;
  server.addService(
    {
      echo: { path, requestStream: false, responseStream: false, ...bytes },
      mutate: { path: mutatePath, requestStream: true, responseStream: true, ...bytes },
    },
    {
      echo: (call: { request: Buffer }, reply: Reply) => {
        if (call.request.length === 0) reply({ code: status.INVALID_ARGUMENT, details: 'empty' });
        else reply(null, call.request);
      },
      mutate: (call: ServerDuplexStream<Buffer, Buffer>) => {
        call.on('data', (request: Buffer) => {
          const { requestId } = fromBinary(MutateRequestSchema, request);
          call.write(Buffer.from(toBinary(MutateResponseSchema, create(MutateResponseSchema, { requestId }))));
        });
      },
    },
  );
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) => {
      if (error === null) resolve(bound);
      else reject(error);
    });
  });
  const channel = await Http2Connection.open(`127.0.0.1:${port}`);
  channels.push(channel);
  return channel;
}

afterEach(async () => {
  await Promise.all(channels.splice(0).map((channel) => channel.close()));
  for (const server of servers.splice(0)) server.forceShutdown();
});

describe('unary calls over plain HTTP/2', () => {
  test("all complete, even if their combined size exceeds the connection's flow-control window", async () => {
    const channel = await openChannel();
    const messages = Array.from({ length: 200 }, (_, i) => Buffer.alloc(2000, i));
    const responses = await Promise.all(messages.map((message) => callUnary(channel, path, message)));
    expect(responses.map((response) => Buffer.from(response))).toEqual(messages);
  });

  test('are rejected if the server returns an error status, and later calls still succeed', async () => {
    const channel = await openChannel();
    await expect(callUnary(channel, path, Buffer.alloc(0))).rejects.toThrow('failed the call');
    await expect(callUnary(channel, '/test.Echo/Unknown', Buffer.from('x'))).rejects.toThrow('failed the call');
    expect(Buffer.from(await callUnary(channel, path, Buffer.from('still here'))).toString()).toBe('still here');
  });

  test('are rejected if the connection is already closed, or closes before the response arrives', async () => {
    const channel = await openChannel();
    await callUnary(channel, path, Buffer.from('ready'));
    const inFlight = callUnary(channel, path, Buffer.from('lost'));
    servers[0]?.forceShutdown();
    await expect(inFlight).rejects.toThrow(/closed|reset|ECONN|GOAWAY/);
    await expect(callUnary(channel, path, Buffer.from('late'))).rejects.toThrow(/closed|reset|ECONN|GOAWAY/);
  });
});

describe('a stream over plain HTTP/2', () => {
  test('delivers every request and response, even if their total size exceeds the flow-control windows', async () => {
    const connection = await openChannel();
    const url = `https://example.com/${'x'.repeat(1000)}`;
    const count = 1000;
    const completed = new Set<bigint>();
    await new Promise<void>((resolve, reject) => {
      const stream = new GrpcStream(connection, LinksService.method.mutate, {
        onMessage: ({ requestId }) => {
          completed.add(requestId);
          if (completed.size === count) resolve();
        },
        onEnd: reject,
      });
      for (let i = 0; i < count; i++) {
        const mutation = { case: 'create', value: { link: { url } } } as const;
        stream.write(create(MutateRequestSchema, { requestId: BigInt(i), mutation }));
      }
    });
    expect(completed.size).toBe(count);
  });

  test('calls onEnd when the server shuts down', async () => {
    const connection = await openChannel();
    const end = new Promise<Error>((resolve) => {
      const stream = new GrpcStream(connection, LinksService.method.mutate, {
        onMessage: () => undefined,
        onEnd: resolve,
      });
      stream.write(create(MutateRequestSchema, { requestId: 1n }));
    });
    servers[0]?.forceShutdown();
    expect((await end).message).toMatch(/closed|reset|ECONN|GOAWAY/);
  });
});

describe('MessageReader', () => {
  test('returns the same messages, no matter how the bytes are split', () => {
    const messages = ['a', '', 'ccc'].map((text) => Buffer.from(text));
    const bytes = Buffer.concat(messages.map(lengthPrefixed));
    for (let size = 1; size <= bytes.length; size++) {
      const reader = new MessageReader();
      const read = [];
      for (let at = 0; at < bytes.length; at += size) read.push(...reader.push(bytes.subarray(at, at + size)));
      expect(read).toEqual(messages);
    }
  });
});

describe('FrameReader', () => {
  test('returns the same frames, no matter how the bytes are split', () => {
    const frames = [1, 3, 5].map((stream) => ({
      type: frameType.data,
      flags: 1,
      stream,
      payload: Buffer.alloc(stream * 3, stream),
    }));
    const bytes = Buffer.concat(frames.map(encodeFrame));
    for (let size = 1; size <= bytes.length; size++) {
      const reader = new FrameReader();
      const read = [];
      for (let at = 0; at < bytes.length; at += size) read.push(...reader.push(bytes.subarray(at, at + size)));
      expect(read).toEqual(frames);
    }
  });
});
