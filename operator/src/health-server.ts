// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Server, ServerResponse } from 'node:http';
import { networkInterfaces } from 'node:os';
import { dualStackHost } from '@shortlink/common/config/host-port.ts';
import { uncached } from '@shortlink/common/links/cache-control.ts';

export interface Health {
  /** Returns the reason why this process should be restarted, or undefined if it is healthy. */
  readonly livenessProblem: () => string | undefined;
  /** Returns the reason why this process is not ready, or undefined if it is. */
  readonly readinessProblem: () => string | undefined;
  readonly metrics: () => Promise<{ readonly contentType: string; readonly text: string }>;
}

/**
 * Serves `/healthz`, `/readyz` and `/metrics` at `address` (host:port). The host `[::]` listens on both IPv6 and IPv4,
 * or only on IPv4 if the machine has no IPv6.
 */
export async function startHealthServer(address: string, health: Health): Promise<Server> {
  const colon = address.lastIndexOf(':');
  const host = address.slice(0, colon).replace(/^\[|\]$/g, '');
  const port = Number(address.slice(colon + 1));
  const server = createServer((request, response) => void respond(request.url ?? '', response, health));
  server.requestTimeout = 10_000;
  server.listen({ host: host === '::' ? dualStackHost(networkInterfaces()) : host, port });
  await once(server, 'listening');
  return server;
}

async function respond(url: string, response: ServerResponse, health: Health): Promise<void> {
  response.setHeader('cache-control', uncached);
  const path = url.split('?')[0];
  if (path === '/healthz') verdict(response, health.livenessProblem());
  else if (path === '/readyz') verdict(response, health.readinessProblem());
  else if (path === '/metrics') {
    try {
      const { contentType, text } = await health.metrics();
      response.writeHead(200, { 'content-type': contentType }).end(text);
    } catch (error) {
      response.writeHead(500, { 'content-type': 'text/plain' }).end(`${String(error)}\n`);
    }
  } else
    response
      .writeHead(404, { 'content-type': 'text/plain' })
      .end('not found; this server has /metrics, /healthz and /readyz\n');
}

function verdict(response: ServerResponse, problem: string | undefined): void {
  response.writeHead(problem === undefined ? 200 : 503, { 'content-type': 'text/plain' }).end(`${problem ?? 'ok'}\n`);
}
