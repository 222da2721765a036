// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { followSafeRedirects } from './redirects.ts';
import { Transport } from './transport.ts';

/** Starts a server that redirects paths beneath `/old` to the base URL `to`, and echoes all other requests. */
async function server(status = 307, to = '/new'): Promise<string> {
  const listener = createServer((request, response) => {
    const { url = '', method, headers } = request;
    if (url.startsWith('/old/')) response.writeHead(status, { location: url.replace('/old', to) }).end();
    else void text(request).then((body) => response.end(JSON.stringify([method, url, body, headers.authorization])));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => listener.close().closeAllConnections());
  await once(listener, 'listening');
  return `http://127.0.0.1:${(listener.address() as AddressInfo).port}`;
}

const path = '/api/v1/keys/a%2F%2Fb?ttl=1';
const put = { method: 'PUT', path, body: 'v' };

async function send(base: string, request: Parameters<Transport['ask']>[0]): Promise<unknown> {
  return (await new Transport({ nodes: [`${base}/old`], token: 'secret' }).ask(request)).json();
}

it.each([307, 308])('a write follows a %i redirect that changes only the base URL', async (status) => {
  expect(await send(await server(status), put)).toEqual(['PUT', `/new${path}`, 'v', 'Bearer secret']);
});

it('a 301 redirect is followed by a read, but not by a write', async () => {
  const base = await server(301);
  expect(await send(base, { method: 'GET', path })).toEqual(['GET', `/new${path}`, '', 'Bearer secret']);
  await expect(send(base, put)).rejects.toThrow('redirects to /new/api/v1/keys/');
});

it('the token is not sent to another origin', async () => {
  expect(await send(await server(307, await server()), put)).toEqual(['PUT', path, 'v', null]);
});

it.each([
  { from: 'http', to: 'https', status: 200 },
  { from: 'https', to: 'http', status: 308 },
])('a redirect from $from to $to results in status $status', async ({ from, to, status }) => {
  const respond = async (base: string): Promise<Response> =>
    base.startsWith(`${to}:`) ? new Response() : Response.redirect(`${to}://localhost${path}`, 308);
  const response = await followSafeRedirects({ base: `${from}://localhost`, path }, { headers: {} }, respond);
  expect(response.status).toBe(status);
});

it('a redirect loop is an error', async () => {
  await expect(send(await server(307, '/old'), put)).rejects.toThrow('redirects to /old/');
});
