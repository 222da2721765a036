// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { request } from 'node:http';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { defined } from '@shortlink/common/assert.ts';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { isPartsName } from '../../../core/statemachine/rows/message-parts.ts';
import { serveStreams } from './testing/stream-server.ts';
import type { StreamFixture } from './testing/stream-server.ts';

const mib = 2 ** 20;
const longWait = { timeout: 20_000 };
const binary = { 'content-type': 'application/octet-stream' };
let fixture: StreamFixture;

beforeEach(async () => {
  fixture = await serveStreams();
});

afterEach(async () => {
  await fixture[Symbol.asyncDispose]();
});

async function bytesOf(name: string): Promise<Buffer> {
  return Buffer.from(await (await fixture.request('GET', name)).arrayBuffer());
}

/** Sends the request headers. The caller writes the body. */
function open(headers: Readonly<Record<string, string>>): { call: ClientRequest; response: Promise<IncomingMessage> } {
  const { promise: response, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  const call = request(`${fixture.url}/a`, { method: 'POST', headers: { ...binary, ...headers } }, resolve);
  call.on('error', reject);
  call.flushHeaders();
  return { call, response };
}

it('a large body becomes one message, with or without Content-Length', async () => {
  const [known, chunked] = [randomBytes(3 * mib), randomBytes(2 * mib + 1)];
  await fixture.request('PUT', 'a', { headers: binary });
  const first = await fixture.request('POST', 'a', { headers: binary, body: known });
  expect(first.status).toBe(204);
  const { call, response } = open({ 'transfer-encoding': 'chunked' });
  call.end(chunked);
  expect((await response).statusCode).toBe(204);
  const fetched = await fixture.request('GET', 'a');
  expect(fetched.headers.get('content-length')).toBe(String(3 * mib));
  expect(fetched.headers.get('stream-next-offset')).toBe(first.headers.get('stream-next-offset'));
  expect(Buffer.from(await fetched.arrayBuffer()).equals(known)).toBe(true);
  const second = await bytesOf(`a?offset=${first.headers.get('stream-next-offset')}`);
  expect(second.equals(chunked)).toBe(true);
});

it('a stream may begin with a large message', async () => {
  const body = randomBytes(2 * mib);
  expect((await fixture.request('PUT', 'a', { headers: binary, body })).status).toBe(201);
  expect((await fixture.request('PUT', 'a', { headers: binary, body })).status).toBe(200);
  expect((await bytesOf('a')).equals(body)).toBe(true);
  await fixture.request('POST', 'a', { headers: { 'stream-closed': 'true' } });
  expect((await fixture.request('PUT', 'a', { headers: binary, body })).status).toBe(409);
});

it('if Content-Length exceeds the limit, the request is rejected before its body is sent', async () => {
  await fixture.request('PUT', 'a', { headers: binary });
  const { call, response } = open({ 'content-length': String(9 * mib) });
  expect((await response).statusCode).toBe(413);
  call.destroy();
});

it('a chunked body is rejected once it exceeds the limit', async () => {
  await fixture.request('PUT', 'a', { headers: binary });
  const { call, response } = open({ 'transfer-encoding': 'chunked' });
  call.end(Buffer.alloc(9 * mib));
  expect((await response).statusCode).toBe(413);
  expect(await bytesOf('a')).toHaveLength(0);
});

it('an upload leaves no data behind if its token is revoked or the node stops', async () => {
  await fixture.request('PUT', 'a', { headers: binary });
  const body = Buffer.alloc(2 * mib);
  fixture.forbid();
  expect((await fixture.request('POST', 'a', { headers: binary, body })).status).toBe(403);
  fixture.route.drain();
  expect((await fixture.request('POST', 'a', { headers: binary, body })).status).toBe(503);
  await expect.poll(() => fixture.shards.storedBytes, longWait).toBeLessThan(20_000);
});

it('a client that disconnects mid-upload leaves no data behind', async () => {
  await fixture.request('PUT', 'a', { headers: binary });
  const { call, response } = open({ 'content-length': String(4 * mib) });
  response.catch(() => undefined);
  call.write(Buffer.alloc(3 * mib));
  await expect.poll(() => fixture.shards.storedBytes, longWait).toBeGreaterThan(2 * mib);
  call.destroy();
  await expect.poll(() => fixture.shards.storedBytes, longWait).toBeLessThan(20_000);
  expect(await bytesOf('a')).toHaveLength(0);
});

it.each([
  ['text/plain', Buffer.from(`ä\r\n  b\r${'€ 1\n'.repeat(mib / 4)}\r\n c`)],
  ['application/octet-stream', randomBytes(mib + 100_000)],
])('SSE clients receive a large message as one event: %s', async (contentType, body) => {
  await fixture.request('PUT', 'a', { headers: { 'content-type': contentType }, body: 'small' });
  await fixture.request('POST', 'a', { headers: { 'content-type': contentType, 'stream-closed': 'true' }, body });
  const events = await (await fixture.request('GET', 'a?offset=-1&live=sse')).text();
  expect(events.match(/^event: \w+$/gm)).toEqual(['event: data', 'event: control']);
  const [data = ''] = events.slice(events.indexOf('event: data')).split('\n\n');
  const lines = data.split('\n').flatMap((line) => (line.startsWith('data: ') ? [line.slice(6)] : []));
  const all = Buffer.concat([Buffer.from('small'), body]);
  const isText = contentType === 'text/plain';
  const seen = isText ? Buffer.from(lines.join('\n')) : Buffer.from(lines.join(''), 'base64');
  expect(seen.equals(isText ? Buffer.from(all.toString().replace(/\r\n?/g, '\n')) : all)).toBe(true);
  // Only the last base64 line may be padded.
  expect(isText || !lines.slice(0, -1).join('').includes('=')).toBe(true);
});

/**
 * Stores a large message, which is read back in pages. Runs `action` when the second page is read. Returns a function
 * that reports how many pages have been read.
 */
async function onSecondPageRead(action: () => unknown): Promise<() => number> {
  await fixture.request('PUT', 'a', { headers: { ...binary, 'stream-closed': 'true' }, body: Buffer.alloc(8 * mib) });
  const read = fixture.shards.read.bind(fixture.shards);
  let pages = 0;
  vi.spyOn(fixture.shards, 'read').mockImplementation(async (shard, reads, options) => {
    if (reads.some((one) => one.type === 'stream' && isPartsName(one.name)) && ++pages === 2) await action();
    return read(shard, reads, options);
  });
  return () => pages;
}

const largeReads = ['a', 'a?offset=-1&live=long-poll', 'a?offset=-1&live=sse'];

it.each(largeReads)('a read of a large message is aborted when the token is revoked: %s', async (path) => {
  const pages = await onSecondPageRead(fixture.forbid);
  await expect(bytesOf(path)).rejects.toThrow('terminated');
  expect(pages()).toBe(2);
});

it.each(largeReads)('a read of a large message stops when the client disconnects: %s', async (path) => {
  const client = new AbortController();
  const pages = await onSecondPageRead(async () => {
    client.abort();
    await once(defined(handle.mock.lastCall, 'request')[0].response, 'close');
  });
  const handle = vi.spyOn(fixture.route, 'handle');
  const body = fixture.request('GET', path, { signal: client.signal }).then(async (response) => response.arrayBuffer());
  await expect(body).rejects.toThrow('aborted');
  await handle.mock.results[0]?.value;
  expect(pages()).toBe(2);
});
