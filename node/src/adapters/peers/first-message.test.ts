// SPDX-License-Identifier: Apache-2.0
import { connect } from 'node:http2';
import { promisify } from 'node:util';
import { Server, ServerCredentials, status } from '@grpc/grpc-js';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { expect, onTestFinished, test } from 'vitest';
import { exchangeMethod } from './exchange-call.ts';
import { limitFirstMessage } from './first-message.ts';
import type { PeerMemory } from './first-message.ts';

function frame(bytes: number, flag = 0): Buffer {
  const framed = Buffer.alloc(5 + bytes);
  framed.writeUInt8(flag);
  framed.writeUInt32BE(bytes, 1);
  return framed;
}

async function start(path: string, memory?: PeerMemory) {
  const server = new Server({ interceptors: [limitFirstMessage(memory)] });
  const exchange = (call: ServerDuplexStream<Buffer, Buffer>) => call.on('end', () => call.end()).resume();
  server.addService({ exchange: { ...exchangeMethod, path } }, { exchange });
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
  const session = connect(`http://127.0.0.1:${port}`);
  onTestFinished(() => {
    session.destroy();
    server.forceShutdown();
  });
  return async (...frames: readonly Buffer[]): Promise<number> =>
    new Promise((resolve) => {
      session
        .request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' })
        .on('response', (headers) => resolve(Number(headers['grpc-status'])))
        .end(Buffer.concat(frames));
    });
}

test('only the messages after the first may be large, and none may be compressed', async () => {
  const send = await start(exchangeMethod.path);
  expect(await send(frame(100), frame(1_000_000))).toBe(status.OK);
  expect(await send(frame(200_000))).toBe(status.RESOURCE_EXHAUSTED);
  expect(await send(frame(100), frame(100, 1))).toBe(status.RESOURCE_EXHAUSTED);
});

test('a large snapshot part needs memory, but ordinary parts are always accepted', async () => {
  let spareBytes = 0;
  let heldBytes = 0;
  const resize = (bytes: number): void => {
    if (bytes > spareBytes) throw new Error('short of memory');
    heldBytes = bytes;
  };
  const send = await start('/Peer/SendSnapshot', { reserveStream: () => ({ resize, release: () => resize(0) }) });
  expect(await send(frame(100), frame(300_000), frame(300_000))).toBe(status.OK);
  spareBytes = 1_000_000;
  expect(await send(frame(100), frame(2_000_000))).toBe(status.RESOURCE_EXHAUSTED);
  await expect.poll(() => heldBytes).toBe(0);
  spareBytes = 3_000_000;
  expect(await send(frame(100), frame(2_000_000), frame(2_000_000))).toBe(status.OK);
});
