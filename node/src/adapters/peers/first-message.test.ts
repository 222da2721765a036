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
  onTestFinished(() => server.forceShutdown());
  return async (...frames: readonly Buffer[]): Promise<number> =>
    new Promise((resolve) => {
      const session = connect(`http://127.0.0.1:${port}`);
      onTestFinished(() => session.destroy());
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

test('without memory for large snapshot parts, one transfer at a time may send them', async () => {
  let spareBytes = 0;
  let heldBytes = 0;
  const resize = (bytes: number): void => {
    if (bytes > spareBytes) throw new Error('short of memory');
    heldBytes = bytes;
  };
  const send = await start('/Peer/SendSnapshot', { reserveStream: () => ({ resize, release: () => resize(0) }) });
  const sendTwo = async (bytes: number) =>
    new Set(await Promise.all([1, 2].map(async () => send(frame(100), frame(bytes)))));
  expect(await sendTwo(300_000)).toEqual(new Set([status.OK]));
  spareBytes = 1_000_000;
  expect(await sendTwo(2_000_000)).toEqual(new Set([status.OK, status.RESOURCE_EXHAUSTED]));
  await expect.poll(() => heldBytes).toBe(0);
  expect(await send(frame(100), frame(2_000_000))).toBe(status.OK);
  spareBytes = 30_000_000;
  expect(await sendTwo(2_000_000)).toEqual(new Set([status.OK]));
});
