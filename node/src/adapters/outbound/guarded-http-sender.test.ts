// SPDX-License-Identifier: Apache-2.0
// Every URL here points to a server that the test starts. address-policy.test.ts covers the other address ranges.
import { once } from 'node:events';
import { deflateSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import type { OutboundRequest } from '../../ports/http-sender.ts';
import { GuardedHttpSender } from './guarded-http-sender.ts';
import { loopbackSender, startLoopback } from './testing/loopback.ts';

const get = (url: string, timeoutMs = 5000): OutboundRequest => ({ method: 'GET', url, headers: {}, timeoutMs });

test.each(['127.0.0.1', 'receiver.test', '2130706433', '0x7f.1', '127.0.0.1.', '[::ffff:127.0.0.1]'])(
  "does not connect to a loopback server when the URL's host is %s",
  async (host) => {
    const server = await startLoopback();
    for (const scheme of ['http', 'https']) {
      const result = await loopbackSender([]).send(get(`${scheme}://${host}:${server.port}/`));
      expect(result).toMatchObject({ kind: 'forbiddenAddress', message: expect.stringContaining('allowed networks') });
    }
    expect(server.connections()).toBe(0);
  },
);

test.each([
  ['has only a forbidden address', async () => [{ address: '127.0.0.2', family: 4 }], true],
  [
    'also has an allowed address',
    async () => ['127.0.0.2', '127.0.0.1'].map((address) => ({ address, family: 4 })),
    false,
  ],
  ['cannot be resolved', async () => Promise.reject(new Error('EAI_AGAIN')), false],
  ['is not resolved in time', async () => new Promise<never>(() => undefined), false],
])('decides in advance whether a name that %s is forbidden', async (_, resolve, isForbidden) => {
  const sender = new GuardedHttpSender({ allowedNetworks: ['127.0.0.1'], setting: '', resolve });
  expect((await sender.whyForbidden('http://receiver.test/', 10)) !== undefined).toBe(isForbidden);
});

test('applies the address policy to addresses from the system resolver', async () => {
  const server = await startLoopback();
  const url = `http://localhost:${server.port}/`;
  const strict = new GuardedHttpSender({ allowedNetworks: [], setting: '' });
  expect(await strict.send(get(url))).toMatchObject({ kind: 'forbiddenAddress' });
  expect(server.connections()).toBe(0);
  const open = new GuardedHttpSender({ allowedNetworks: ['127.0.0.1'], setting: '' });
  expect(await open.send(get(url))).toMatchObject({ status: 200 });
  open.close();
});

test('sends to an allowed network, and reuses the connection', async () => {
  const server = await startLoopback(() => 204);
  const sender = loopbackSender();
  const request = { ...get(`http://receiver.test:${server.port}/a?b`), method: 'POST', body: 'ü' } as const;
  for (let i = 0; i < 2; i++) expect(await sender.send(request)).toEqual({ kind: 'response', status: 204 });
  expect(server.requests[1]).toMatchObject({ path: '/a?b', body: 'ü', headers: { 'content-length': '2' } });
  expect(server.connections()).toBe(1);
});

test('if the server closes a reused connection, retries the request on a new connection', async () => {
  const server = await startLoopback((_, response) => (server.requests.length === 2 ? response.destroy() : 200));
  const sender = loopbackSender();
  for (let i = 0; i < 2; i++) expect(await sender.send(get(server.origin))).toMatchObject({ status: 200 });
});

test('returns a redirect without following it', async () => {
  const target = await startLoopback();
  const server = await startLoopback((_, response) => response.writeHead(307, { location: target.origin }).end());
  expect(await loopbackSender().send(get(server.origin))).toMatchObject({ status: 307, location: target.origin });
  expect(target.connections()).toBe(0);
});

test('closes the connection instead of reading an endless body', async () => {
  let closed: Promise<unknown> | undefined;
  const server = await startLoopback((_, response) => {
    closed = once(response, 'close');
    response.write('more');
  });
  expect(await loopbackSender().send(get(server.origin, 60_000))).toMatchObject({ status: 200 });
  await closed;
});

test.each([
  ['gzip', gzipSync('page'), 'page'],
  ['deflate', deflateSync('page'), 'page'],
  ['gzip', gzipSync('page').subarray(0, -8), 'page'],
  ['gzip', gzipSync('a'.repeat(500_000)), 'a'.repeat(1000)],
  ['gzip', Buffer.from('not compressed'), ''],
])('decompresses a body with the encoding %s up to the limit (%#)', async (encoding, body, text) => {
  const headers = { 'content-type': 'text/html', 'content-encoding': encoding };
  const { origin } = await startLoopback((_, response) => response.writeHead(200, headers).end(body));
  const result = await loopbackSender().send({ ...get(origin), read: { contentType: /html/, maxBytes: 1000 } });
  expect(result).toMatchObject({ content: { bytes: Buffer.from(text) } });
});

test('distinguishes timeouts, unknown hosts and failed connections', async () => {
  const silent = await startLoopback(() => undefined);
  const upgrading = await startLoopback((_, response) =>
    response.socket?.write('HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: other\r\n\r\n'),
  );
  const sender = loopbackSender();
  expect(await sender.send(get(silent.origin, 20))).toEqual({ kind: 'timeout', message: 'no response within 0.02 s' });
  expect(await sender.send(get('http://missing.invalid/'))).toMatchObject({ kind: 'unknownHost' });
  expect(await sender.send(get(upgrading.origin))).toMatchObject({ kind: 'connectionFailed' });
  expect(await sender.send(get(`https://127.0.0.1:${silent.port}/`))).toMatchObject({ kind: 'connectionFailed' });
});

test.each([
  ['120', 120_000],
  ['Sun, 06 Nov 1994 08:50:37 GMT', 60_000],
  ['Sunday, 06-Nov-94 08:50:37 GMT', 60_000],
  ['Sun Nov  6 08:50:37 1994', 60_000],
  ['Sat, 05 Nov 1994 08:50:37 GMT', 0],
  ['-5', undefined],
  ['soon', undefined],
])('reads "Retry-After: %s" as a delay of %s ms', async (value, retryAfterMs) => {
  const headers = { 'retry-after': value, date: 'Sun, 06 Nov 1994 08:49:37 GMT' };
  const { origin } = await startLoopback((_, response) => response.writeHead(429, headers).end());
  const result = await loopbackSender().send({ method: 'GET', url: origin, headers: {}, timeoutMs: 5000 });
  expect(result).toEqual({ kind: 'response', status: 429, retryAfterMs });
});
