// SPDX-License-Identifier: Apache-2.0
import { createServer } from 'node:http';
import type { IncomingMessage, Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { createBatch } from './batch-client.ts';

const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

async function serve(handler: (request: IncomingMessage, body: string) => { status: number; body?: unknown }) {
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const { status, body } = handler(request, Buffer.concat(chunks).toString());
      const text = body === undefined ? '' : JSON.stringify(body);
      response.writeHead(status, {
        'content-length': Buffer.byteLength(text),
      });
      response.end(text);
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Starts a fake API that responds to the first `failures` requests with 503. After that, it accepts every HTTP URL. */
async function fakeApi(failures: number) {
  const seen = { keys: new Set<string>(), requests: 0, links: new Map<string, string>() };
  const url = await serve((request, body) => {
    seen.requests++;
    seen.keys.add(String(request.headers['idempotency-key']));
    if (seen.requests <= failures) return { status: 503, body: { detail: 'busy' } };
    const { links } = JSON.parse(body) as { links: { url: string }[] };
    const results = links.map((link) => {
      if (!link.url.startsWith('http')) return { status: 422, error: { detail: 'the URL has the scheme git' } };
      const code = `c${seen.links.size}`;
      seen.links.set(code, new URL(link.url).href);
      return { status: 201, link: { code, url: new URL(link.url).href } };
    });
    return { status: 200, body: { results } };
  });
  return { url, seen };
}

const input = (urls: readonly string[]) => urls.map((url) => ({ url }));

describe('createBatch', () => {
  test('retries with the same idempotency key until it succeeds', async () => {
    const api = await fakeApi(2);
    const results = await createBatch(api.url, input(['https://example.com/a b', 'git://example.com/']));
    expect(results).toEqual([
      { kind: 'created', code: 'c0', url: 'https://example.com/a%20b' },
      { kind: 'refused', reason: 'the URL has the scheme git' },
    ]);
    expect(api.seen.requests).toBe(3);
    expect(api.seen.keys.size).toBe(1);
  });

  test('does not retry after a permanent error', async () => {
    let requests = 0;
    const url = await serve(() => {
      requests++;
      return { status: 400, body: { detail: 'malformed' } };
    });
    await expect(createBatch(url, input(['https://example.com/']))).rejects.toThrow('malformed');
    expect(requests).toBe(1);
  });
});
