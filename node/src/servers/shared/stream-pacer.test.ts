// SPDX-License-Identifier: Apache-2.0
import { channel } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { createServer } from 'node:http2';
import { connect, Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openedStreams } from '../testing/http2-frames.ts';
import { boundAddress, listen, openConnections } from './listen.ts';
import { StreamPacer } from './stream-pacer.ts';

const headers = { ':method': 'POST', ':path': '/' };

/** Connects the clients, and then makes all of them send `data` in the same turn. */
async function burst(spareBytes: number, clients: number, data: Buffer) {
  const pacer = new StreamPacer({ spareBytes });
  const streams = { total: 0, inTurn: 0, mostInTurn: 0 };
  const server = createServer().on('connection', (socket: Socket) => pacer.add(socket));
  server.on('stream', (stream) => {
    stream.on('error', () => {});
    streams.total++;
    streams.mostInTurn = Math.max(streams.mostInTurn, ++streams.inTurn);
    setImmediate(() => (streams.inTurn = 0));
  });
  const connections = openConnections(server);
  await listen(server, { host: '127.0.0.1', port: 0 });
  const sockets = Array.from({ length: clients }, () => connect(boundAddress(server)).on('error', () => {}));
  onTestFinished(() => {
    pacer.stop();
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  await Promise.all(sockets.map(async (socket) => once(socket, 'data')));
  for (const socket of sockets) socket.write(data);
  return { streams, connections };
}

test('with little memory, a burst of streams is spread over several turns, and none is lost', async () => {
  const { streams, connections } = await burst(0, 4, openedStreams(headers, 150));
  await expect.poll(() => streams.total).toBe(600);
  expect(streams.mostInTurn).toBe(150);
  expect(connections.size).toBe(4);
});

test('with enough memory, it is read at once', async () => {
  const { streams } = await burst(2 ** 30, 4, openedStreams(headers, 150));
  await expect.poll(() => streams.total).toBe(600);
  expect(streams.mostInTurn).toBeGreaterThan(150);
});

test('a connection is closed if the headers of one read expand beyond the memory', async () => {
  const { streams, connections } = await burst(0, 1, openedStreams({ ...headers, a: 'x'.repeat(3000) }, 400, 19));
  await expect.poll(() => connections.size).toBe(0);
  expect(streams.total).toBeLessThan(200);
});

test.for([
  { spareMib: -1, sentBytes: 0, isClosed: false },
  { spareMib: -20, sentBytes: 1, isClosed: false },
  { spareMib: -20, sentBytes: 0, isClosed: true },
])(
  'with $spareMib MiB spare, closing a client that reads $sentBytes bytes per pause is $isClosed',
  async ({ spareMib, sentBytes, isClosed }) => {
    const pacer = new StreamPacer({ spareBytes: spareMib * 2 ** 20 });
    onTestFinished(() => pacer.stop());
    const handle = {
      bytesRead: 0,
      bytesWritten: 100,
      writeQueueSize: 100,
      readStop: () => {},
      readStart: () => socket.emit('resume'),
    };
    const socket: Socket = new Socket();
    const destroy = vi.fn<() => void>();
    pacer.add(Object.assign(socket, { _handle: handle, destroy }));
    for (const bytesRead of [1, 2]) {
      handle.bytesRead = bytesRead;
      handle.writeQueueSize -= sentBytes;
      for (let i = 0; i < 150; i++) channel('http2.server.stream.start').publish({ stream: {}, headers });
      await once(socket, 'resume');
    }
    expect(destroy).toHaveBeenCalledTimes(Number(isClosed));
  },
);
