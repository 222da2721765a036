// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { endResponse } from './end-response.ts';
import { boundAddress, listen } from './listen.ts';

let server: Server;
let client: Socket;
let draining: AbortController;

/** Sends a request with an incomplete body and waits for the response. */
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  draining = new AbortController();
  server = createServer((message, response) => {
    response.writeHead(413, { connection: 'close', 'content-length': 2 });
    void endResponse(message, response, 'no', draining.signal);
  });
  await listen(server, { host: '127.0.0.1', port: 0 });
  client = connect(boundAddress(server).port, '127.0.0.1');
  client.write('POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\n\r\nbegin');
  let result = '';
  while (!result.endsWith('no')) result += String((await once(client, 'data'))[0]);
});
afterEach(() => {
  vi.useRealTimers();
  client.destroy();
  server.close();
});

test('closes the connection of a client that stops sending its body', async () => {
  const ended = once(client, 'end');
  vi.advanceTimersByTime(2000);
  await ended;
});

test('draining the server closes the connection immediately', async () => {
  const ended = once(client, 'end');
  draining.abort();
  await ended;
  expect(vi.getTimerCount()).toBe(0);
});
