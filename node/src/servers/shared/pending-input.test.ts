// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { BufferBudget } from '@shortlink/common/buffer-budget.ts';
import { expect, onTestFinished, test } from 'vitest';
import { createServer } from './node-http.ts';
import { limitPendingInput } from './pending-input.ts';

/** Sends one request on each of 30 connections, leaves them idle, and returns the server's sockets. */
async function idleConnections(path: string): Promise<readonly Socket[]> {
  const server = createServer({ keepAliveTimeout: 0 }, (_, response) => response.end());
  limitPendingInput(server, new BufferBudget(100_000));
  const accepted: Socket[] = [];
  server.on('connection', (socket) => accepted.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  for (let i = 0; i < 30; i++) {
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    socket.write(`GET /${path} HTTP/1.1\r\nHost: a\r\n\r\n`);
    await new Promise((resolve) => socket.once('data', resolve).once('close', resolve).on('error', resolve));
  }
  return accepted;
}

test('idle connections are closed only if their large request heads exceed the budget', async () => {
  const openAfter = async (path: string) => (await idleConnections(path)).filter(({ destroyed }) => !destroyed).length;
  expect(await openAfter('short')).toBe(30);
  expect(await openAfter('a'.repeat(15_000))).toBeLessThan(10);
});

test('few parsers, with the headers that they hold, outlive their connections', async () => {
  const parsersOf = (sockets: readonly Socket[]) => sockets.map((socket): unknown => Reflect.get(socket, 'parser'));
  const first = await idleConnections('a');
  const parsers = new Set(parsersOf(first));
  await Promise.all(first.map(async (socket) => once(socket.destroy(), 'close')));
  expect(parsersOf(await idleConnections('a')).filter((parser) => parsers.has(parser)).length).toBeLessThan(10);
});
