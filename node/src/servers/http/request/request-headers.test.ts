// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

const url = 'https://example.com/';
const json = { 'content-type': 'application/json' };

/** Starts an API server without authentication, and creates the link `a`. */
async function start(options: Parameters<typeof startApi>[0] = {}): Promise<ApiFixture> {
  const api = await startApi({ authenticator: newAuthenticator(undefined), ...options });
  onTestFinished(async () => api.server.close());
  await api.request('POST', '/api/v1/links', { body: { url, code: 'a' } });
  return api;
}

test.each([
  ['GET /links/a', 'if-none-match', '"9", W/"1"', 304],
  ['GET /links/a', 'if-none-match', '"9"', 200],
  ['GET /links/a', 'if-match', '"9"', 412],
  ['DELETE /links/a', 'if-none-match', '*', 422],
  ['DELETE /links/a', 'if-unmodified-since', 'Mon, 01 Jan 2001 00:00:00 GMT', 422],
  ['DELETE /streams/s', 'if-match', '"1"', 422],
  ['POST /admin/operator:takeEpoch', 'idempotency-key', 'k', 422],
  ['POST /admin/shards:upload', 'idempotency-key', 'k', 202],
])('%s with the header "%s: %s" returns %d', async (line, name, value, status) => {
  const [method = '', path = ''] = line.split(' ');
  expect((await (await start()).request(method, `/api/v1${path}`, { headers: { [name]: value } })).status).toBe(status);
});

test('a body is decoded with its declared charset, and a compressed body is rejected', async () => {
  const api = await start();
  const put = async (headers: Record<string, string>): Promise<Response> =>
    fetch(`${api.origin}/api/v1/keys/k`, { method: 'PUT', headers, body: Buffer.from('{"value":"Müller"}', 'latin1') });
  expect((await put({ ...json, 'content-encoding': 'gzip' })).status).toBe(415);
  expect((await put(json)).status).toBe(400);
  await put({ 'content-type': 'application/json; charset=ISO-8859-1' });
  expect((await api.request('GET', '/api/v1/keys/k')).body).toMatchObject({ value: 'Müller' });
});

test('if Content-Length exceeds the limit, the server responds with 413 instead of 100 Continue', async () => {
  const headers = { ...json, expect: '100-continue', 'content-length': 5_000_000 };
  const call = request(`${(await start()).origin}/api/v1/links`, { method: 'POST', headers });
  const [first] = (await Promise.race([once(call, 'information'), once(call, 'response')])) as [IncomingMessage];
  call.destroy();
  expect(first.statusCode).toBe(413);
});

test('behind a proxy, Location includes X-Forwarded-Prefix, and stream names may contain unescaped slashes', async () => {
  const api = await start();
  const created = await api.request('POST', '/api/v1/links', {
    body: { url, code: 'b' },
    headers: { 'x-forwarded-prefix': '/sl' },
  });
  expect(created.headers.get('location')).toBe('/sl/api/v1/links/b');
  await api.request('POST', '/api/v1/changes', {
    body: [{ appendStream: { stream: 'news/to:day', messages: [7], create: true } }],
  });
  expect((await api.request('GET', '/api/v1/streams/news/to:day')).body).toMatchObject({ name: 'news/to:day' });
  expect((await api.request('GET', '/api/v1/streams/news/to:day/messages/1')).body).toMatchObject({ value: 7 });
});

test('appendStream can create and close a stream without appending messages', async () => {
  const body = [{ appendStream: { stream: 's', create: true, close: true } }];
  expect((await (await start()).request('POST', '/api/v1/changes', { body })).status).toBe(200);
});

test.each([
  ['/session', { host: 'localhost:1' }, {}, 200],
  ['/session', { host: '[::1]:1' }, {}, 200],
  ['/session', { host: 'other.example' }, {}, 403],
  ['/session', { host: 'localhost.other.example', 'x-forwarded-host': 'localhost' }, {}, 403],
  ['/session', { origin: 'http://127.0.0.1:1' }, {}, 403],
  ['/session', { host: 'XN--bcher-kva.example.:8443' }, { allowedHosts: ['bücher.example'] }, 200],
  ['/session', { origin: 'http://go.example' }, { allowedHosts: ['go.example'] }, 200],
  ['/session', { host: 'go.example', origin: 'http://app.example' }, { origins: ['http://app.example'] }, 200],
  ['/session', { host: 'other.example', origin: 'http://other.example' }, { origins: ['*'] }, 403],
  ['/session', { host: 'other.example' }, { authenticator: newAuthenticator(() => []) }, 401],
  ['/links/a', { host: 'other.example' }, {}, 403],
  ['/links/a', { host: 'other.example' }, { strictHostCheck: false }, 200],
  ['/links/a', { origin: 'http://other.example' }, { strictHostCheck: false }, 403],
  ['/links/a?cacheBuster=1', {}, {}, 422],
  ['/links?creatorId=M%FCller', {}, {}, 400],
  ['/links:trash?creatorId=M%FCller', {}, {}, 400],
  ['/links:trash?creatorId=M%C3%BCller%', {}, {}, 200],
  ['/session?cacheBuster=1', {}, {}, 422],
])('GET %s with headers %j and options %j returns %d', async (path, headers, options, status) => {
  const call = request(`${(await start(options)).origin}/api/v1${path}`, { headers, agent: false }).end();
  const [response] = (await once(call, 'response')) as [IncomingMessage];
  expect(response.resume().statusCode).toBe(status);
});
