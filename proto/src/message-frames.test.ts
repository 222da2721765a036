// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Client, credentials, Server, ServerCredentials, ServerInterceptingCall } from '@grpc/grpc-js';
import type { ServerDuplexStream, ServerInterceptor } from '@grpc/grpc-js';
import { expect, onTestFinished, test } from 'vitest';
import { observeFrames } from './message-frames.ts';

const same = (bytes: Buffer) => bytes;

function echo(call: ServerDuplexStream<Buffer, Buffer>): void {
  call.on('data', (message: Buffer) => call.write(message)).on('end', () => call.end());
}

/** Opens a call whose server returns each message. `reads` has the buffers in which the server received them. */
async function openEcho() {
  const reads: WeakRef<ArrayBufferLike>[] = [];
  const observe: ServerInterceptor = (_, call) => {
    observeFrames(call, { onStart: () => {}, onBuffered: () => {}, onError: () => {} });
    (Reflect.get(call, 'stream') as Readable).on('data', ({ buffer }: Buffer) => reads.push(new WeakRef(buffer)));
    return new ServerInterceptingCall(call);
  };
  const server = new Server({ interceptors: [observe] });
  server.register('/echo', echo, same, same, 'bidi');
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  onTestFinished(() => {
    client.close();
    server.forceShutdown();
  });
  return { reads, call: client.makeBidiStreamRequest('/echo', same, same).on('error', () => {}) };
}

test('an open call does not keep the pieces of a message that it has delivered', async () => {
  const { call, reads } = await openEcho();
  call.write(Buffer.alloc(2 ** 21));
  await once(call, 'data');
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  const kept = new Set(reads.flatMap((read) => read.deref() ?? []));
  expect(reads.length).toBeGreaterThan(30);
  expect(kept.size).toBeLessThanOrEqual(2);
});

test('consecutive messages of any size arrive intact', async () => {
  const { call } = await openEcho();
  const sent = [100_000, 1, 0, 16_379, 70_000, 200_000, 3].map((size, i) => String(i).repeat(size));
  for (const text of sent) call.write(Buffer.from(text));
  call.end();
  expect((await call.toArray()).map(String)).toEqual(sent);
});
