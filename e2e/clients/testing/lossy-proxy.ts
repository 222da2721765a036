// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer, request as send } from 'node:http';
import type { AddressInfo } from 'node:net';

interface LossyProxy extends Disposable {
  readonly url: string;
  /** The idempotency key of each create that was forwarded. */
  readonly keys: readonly unknown[];
}

/**
 * Forwards requests to a node, but loses its first two responses to a create. It closes the connection instead of the
 * first, and sends a proxy's error page instead of the second.
 */
export async function startLossyProxy(api: string): Promise<LossyProxy> {
  const keys: unknown[] = [];
  const server = createServer((request, response) => {
    const { method, headers, url = '' } = request;
    const attempt = method === 'POST' && url === '/api/v1/links' ? keys.push(headers['idempotency-key']) : undefined;
    const forwarded = send(`${api}${url}`, { method, headers }, (reply) => {
      if (attempt === 1) response.destroy();
      else if (attempt === 2) response.writeHead(503, { 'content-type': 'text/html', 'retry-after': '0' }).end('<h1>');
      else reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers));
      reply.resume();
    });
    request.pipe(forwarded.on('error', () => response.destroy()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, keys, [Symbol.dispose]: () => server.close().closeAllConnections() };
}
