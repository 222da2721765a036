// SPDX-License-Identifier: Apache-2.0
import { createServer } from 'node:http2';
import { connect, Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { boundAddress, listen, openConnections } from '../shared/listen.ts';
import { openedStreams } from '../testing/http2-frames.ts';
import { Http2Limits } from './http2-limits.ts';

const headers = { ':method': 'POST', ':path': '/' };

/** Connects the clients, and then makes all of them send `data` in the same turn. */
async function burst(spareBytes: number, clients: number, data: Buffer) {
  const dropped: string[] = [];
  const limits = new Http2Limits({ spareBytes }, (reason) => dropped.push(reason));
  const streams = { total: 0 };
  const server = createServer().on('connection', (socket: Socket) => limits.admit(socket));
  server.on('stream', (stream) => {
    stream.on('error', () => {});
    streams.total++;
  });
  const connections = openConnections(server);
  await listen(server, { host: '127.0.0.1', port: 0 });
  const sockets = Array.from({ length: clients }, () => connect(boundAddress(server)).on('error', () => {}));
  onTestFinished(() => {
    limits.stop();
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  await Promise.all(
    sockets.map(async (socket) => new Promise((resolve) => socket.on('data', resolve).on('close', resolve))),
  );
  for (const socket of sockets) socket.write(data);
  return { streams, connections, dropped };
}

test('with enough memory, a burst of streams is served', async () => {
  const { streams, dropped } = await burst(2 ** 28, 4, openedStreams(headers, 500));
  await expect.poll(() => streams.total).toBe(2000);
  expect(dropped).toEqual([]);
});

test('connections are closed once the streams of one turn exceed the memory', async () => {
  const { streams, connections, dropped } = await burst(0, 4, openedStreams(headers, 600));
  await expect.poll(() => connections.size).toBe(2);
  expect(streams.total).toBeLessThan(1600);
  expect(dropped).toEqual(['pipelining', 'pipelining']);
});

test('without spare memory, only the guaranteed connections are accepted', async () => {
  const dropped: string[] = [];
  const limits = new Http2Limits({ spareBytes: 0 }, (reason) => dropped.push(reason));
  onTestFinished(() => limits.stop());
  const sockets = Array.from({ length: 200 }, () => new Socket());
  for (const socket of sockets) limits.admit(socket);
  expect(sockets.filter(({ destroyed }) => !destroyed)).toHaveLength(160);
  expect(dropped).toEqual(Array(40).fill('memory'));
});
