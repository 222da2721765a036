// SPDX-License-Identifier: Apache-2.0
import { connect, createServer } from 'node:net';
import type { Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { waitUntilQuiet } from './late-clients.ts';
import { boundAddress, listen } from './listen.ts';

let server: Server;
let port: number;
beforeEach(async () => {
  server = createServer((socket) => socket.end('served'));
  await listen(server, { host: '127.0.0.1', port: 0 });
  port = boundAddress(server).port;
});
afterEach(() => server.close());

/** Connects like a visitor that a load balancer has routed to this server during the shutdown. */
const visit = async () => {
  const socket = connect(port, '127.0.0.1');
  for await (const response of socket) return String(response);
  return undefined;
};

test('keeps the port open only while clients keep connecting', async () => {
  const pauses: number[] = [];
  await waitUntilQuiet(server, 60_000, async (ms) => {
    pauses.push(ms);
    if (pauses.length <= 3) expect(await visit()).toBe('served');
  });
  expect(pauses).toEqual([500, 500, 500, 500]);
});

test('serves a client that connects while the server is stalled', async () => {
  let response: Promise<string | undefined> | undefined;
  await waitUntilQuiet(server, 60_000, async () => {
    await sleep(0);
    response ??= visit();
    // The client connects in the next tick, and the event loop processes no I/O until the pause ends.
    await new Promise((resolve) => process.nextTick(resolve));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  });
  server.close();
  expect(await response).toBe('served');
});

test(
  'closes the port after the lame-duck period even if clients keep connecting',
  { tags: ['integration'] },
  async () => {
    let isOver = false;
    const over = waitUntilQuiet(server, 700).then(() => (isOver = true));
    while (!isOver) expect(await visit()).toBe('served');
    await over;
  },
);

test('closes the port without waiting if the lame-duck period is zero', async () => {
  await Promise.race([
    waitUntilQuiet(server, 0),
    sleep(0).then(() => expect.fail('waitUntilQuiet did not return immediately')),
  ]);
});
