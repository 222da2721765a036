// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect, createServer, Socket } from 'node:net';
import { afterEach, expect, it, vi } from 'vitest';
import { RecordingObserver } from '../../adapters/peers/testing/grpc-fixture.ts';
import { boundAddress } from '../../servers/shared/listen.ts';
import { LocalMetrics } from '../../telemetry/local-metrics.ts';
import {
  countConnection,
  limitConnections,
  limitPeerConnections,
  newConnectionPool,
  reportDrops,
} from './connection-budget.ts';

const closers: (() => void)[] = [];
afterEach(() => {
  for (const close of closers.splice(0).reverse()) close();
});

/** Starts an echo server. */
async function listen(): Promise<number> {
  const server = createServer((socket) => {
    closers.push(() => socket.destroy());
    socket.on('error', () => {}).pipe(socket);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  closers.push(() => server.close());
  return boundAddress(server).port;
}

/** Sends data to a server, and resolves when the server responds or closes the connection. */
async function visit(port: number): Promise<{ readonly socket: Socket; readonly outcome: 'served' | 'closed' }> {
  const socket = connect(port, '127.0.0.1').on('error', () => {});
  closers.push(() => socket.destroy());
  socket.write('hello');
  const served = once(socket, 'data').then(() => 'served' as const);
  return { socket, outcome: await Promise.race([served, once(socket, 'close').then(() => 'closed' as const)]) };
}

it('all servers of a thread share one connection limit, except for the server on the exempt port', async () => {
  const [redirects, api, probes] = [await listen(), await listen(), await listen()];
  const rejections: string[] = [];
  closers.push(limitConnections({ max: 2, exemptPort: probes, onDropped: (reason) => void rejections.push(reason) }));
  const first = await visit(redirects);
  expect(first.outcome).toBe('served');
  expect((await visit(api)).outcome).toBe('served');
  expect((await visit(api)).outcome).toBe('closed');
  expect((await visit(redirects)).outcome).toBe('closed');
  expect((await visit(probes)).outcome).toBe('served');
  expect(rejections).toEqual(['limit', 'limit']);

  first.socket.destroy();
  await expect.poll(async () => (await visit(redirects)).outcome).toBe('served');
});

it('closes new connections while the pool shared between threads is full', async () => {
  const port = await listen();
  const pool = newConnectionPool(2);
  closers.push(limitConnections({ max: 10, pool, onDropped: () => {} }));
  Atomics.add(pool.open, 0, 1);
  expect((await visit(port)).outcome).toBe('served');
  expect((await visit(port)).outcome).toBe('closed');
  Atomics.sub(pool.open, 0, 1);
  expect((await visit(port)).outcome).toBe('served');
  expect(pool.open[0]).toBe(2);
});

it('counts every rejected peer connection, but logs each address at most once an hour', async () => {
  const port = await listen();
  const observer = new RecordingObserver();
  let nowMs = 0;
  let rejected = 0;
  closers.push(limitPeerConnections(1, observer, { nowMs: () => 0, monotonicMs: () => nowMs }, () => rejected++));
  expect((await visit(port)).outcome).toBe('served');
  for (let i = 0; i < 3; i++) expect((await visit(port)).outcome).toBe('closed');
  const line = 'warn peer connection limit reached; dropping new connections {"peer":"127.0.0.1","max":1}';
  expect({ rejected, lines: observer.lines }).toEqual({ rejected: 3, lines: [line] });
  nowMs = 3_600_000;
  expect((await visit(port)).outcome).toBe('closed');
  expect({ rejected, lines: observer.lines }).toEqual({ rejected: 4, lines: [line, line] });
});

it('drops the connections beyond 1,000 while memory is short', () => {
  const dropped: string[] = [];
  closers.push(limitConnections({ max: 2000, memory: { isShort: true }, onDropped: (reason) => dropped.push(reason) }));
  for (let i = 0; i < 1001; i++) countConnection(new Socket());
  expect(dropped).toEqual(['memory']);
});

it("counts every drop, but only those for capacity in the port's counter and the log", () => {
  const metrics = new LocalMetrics();
  const add = vi.spyOn(metrics, 'add');
  const logged: object[] = [];
  const onDropped = reportDrops('engine', { metrics, logger: { warn: (fields) => logged.push(fields) } });
  onDropped('malformed');
  onDropped('limit');
  expect(add.mock.calls).toEqual([
    ['shortlink_node_connections_dropped_total', 1, { thread: 'engine', reason: 'malformed' }],
    ['shortlink_node_connections_dropped_total', 1, { thread: 'engine', reason: 'limit' }],
    ['shortlink_node_peer_connections_dropped_total', 1],
  ]);
  onDropped('limit');
  expect(logged).toEqual([{ reason: 'limit' }]);
});
