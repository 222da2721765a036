// SPDX-License-Identifier: Apache-2.0
// Checks a TLS-terminating proxy against the requirements in docs/operations/reverse-proxy.md. The proxy must listen on
// the loopback interface and serve the API at `localhost`. The test process must trust the proxy's certificates.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { expect } from 'vitest';
import { connect } from '../../../client/src/index.ts';
import type { Shortlink } from '../../../client/src/index.ts';

export interface Proxy {
  readonly port: number;
  readonly token: string;
}

export function clientThrough({ port, token }: Proxy): Shortlink {
  return connect({ nodes: [`https://localhost:${port}`], token, timeoutMs: 60_000 });
}

/**
 * Sends a request for `url` to the proxy, regardless of the URL's host. The promise rejects if the certificate is not
 * valid for that host.
 */
export async function visitThrough(
  { port }: Proxy,
  url: string,
  headers: Readonly<Record<string, string>> = {},
): Promise<{ readonly status: number | undefined; readonly location: string | undefined }> {
  const { host, pathname, search } = new URL(url);
  const path = pathname + search;
  const request = get({ host: '127.0.0.1', port, path, servername: host, headers: { host, ...headers }, agent: false });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return { status: response.resume().statusCode, location: response.headers.location };
}

/** Checks that the proxy serves the API, the live port and the console, and that it serves redirects on `linksHost`, which may have a path. */
export async function checkProxy(proxy: Proxy, linksHost: string): Promise<void> {
  const client = clientThrough(proxy);
  const api = `https://localhost:${proxy.port}`;
  const headers = { authorization: `Bearer ${proxy.token}` };

  const link = await client.links.create({ url: `https://example.com/${'a'.repeat(8000)}` });
  expect(await visitThrough(proxy, `https://${linksHost}/${link.code}`)).toEqual({ status: 302, location: link.url });
  expect(await visitThrough(proxy, `https://${linksHost}/api/v1/cluster`, headers)).toEqual({ status: 404 });
  for (const host of [linksHost, 'localhost'])
    expect(await visitThrough(proxy, `https://${host}/~ready`)).toEqual({ status: 200 });
  expect((await fetch(`${api}/api/v1/cluster`)).status).toBe(401);
  expect(await (await fetch(`${api}/console/`)).text()).toContain(encodeURIComponent(`https://${linksHost}`));

  for (const name of [`https://example.com//a%2Fb c?ü#${randomUUID()}`, `../watch`]) {
    await client.keys.set(name, 'v');
    expect(await client.keys.get(name)).toMatchObject({ key: name });
  }

  const stream = `${api}/streams/${randomUUID()}`;
  const created = await fetch(stream, { method: 'PUT', headers, body: new Uint8Array(3_000_000) });
  expect([created.status, created.headers.get('location')]).toEqual([201, stream]);

  // This watch has a 24 kB URL. The proxy must forward the watch's events without waiting for the response to end.
  const links = [link.code, ...Array.from({ length: 999 }, (_, i) => `a-long-code-${i}`)];
  let isUpdated = false;
  for await (const { changes, mark } of client.watch({ links, signal: AbortSignal.timeout(120_000) })) {
    if (JSON.stringify(changes).includes('https://example.com/updated')) return;
    if (mark === undefined || isUpdated) continue;
    await client.links.update(link.code, { url: 'https://example.com/updated' });
    isUpdated = true;
  }
  expect.fail('the watch did not report the update');
}
