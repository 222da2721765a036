// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Processes } from '../machine/processes.ts';

interface Receiver {
  readonly url: string;
  readonly ids: Set<unknown>;
  requests: number;
  firstAtMs: number | undefined;
  lastAtMs: number;
}

/** Starts a server that counts webhook requests, and accepts each after `respondMs`. */
export async function startReceiver(processes: Processes, respondMs: number): Promise<Receiver> {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  processes.add(async () => {
    server.close().closeAllConnections();
    await once(server, 'close');
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const received: Receiver = { url, ids: new Set(), requests: 0, firstAtMs: undefined, lastAtMs: 0 };
  server.on('request', (request, response) => {
    received.ids.add(request.headers['webhook-id']);
    received.requests++;
    received.lastAtMs = performance.now();
    received.firstAtMs ??= received.lastAtMs;
    request.resume();
    setTimeout(() => response.writeHead(204).end(), respondMs);
  });
  return received;
}
