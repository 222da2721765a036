// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, it } from 'vitest';
import { serveStreams } from './testing/stream-server.ts';
import type { StreamFixture } from './testing/stream-server.ts';

let fixture: StreamFixture;
beforeEach(async () => {
  fixture = await serveStreams();
  await write('PUT', { 'stream-ttl': '600' }, '');
});
afterEach(async () => fixture[Symbol.asyncDispose]());

async function write(method: string, headers: Record<string, string>, body = 'x'): Promise<Response> {
  return fixture.request(method, 'a', { headers: { 'content-type': 'text/plain', ...headers }, body });
}

it.each([1, 1_100_000])(
  'if an append of length %i is retried with the same Idempotency-Key, it is applied only once',
  async (length) => {
    const key = { 'idempotency-key': 'k' };
    for (let i = 0; i < 2; i++) expect((await write('POST', key, 'x'.repeat(length))).status).toBe(204);
    expect((await write('POST', key, 'y'.repeat(length))).status).toBe(400);
    expect((await fixture.request('HEAD', 'a')).headers.get('stream-next-offset')).toMatch(/^0*2\D/);
  },
);

it.each([
  ['POST', 'If-Match', '"nope"', 400],
  ['POST', 'If-None-Match', '*', 400],
  ['POST', 'Content-Range', 'bytes 5-5/6', 400],
  ['POST', 'Stream-TTL', '5', 400],
  ['POST', 'Stream-Seq', 'x'.repeat(1025), 400],
  ['DELETE', 'If-Match', '"nope"', 400],
  ['DELETE', 'If-Unmodified-Since', 'Thu, 01 Jan 1970 00:00:00 GMT', 400],
  ['PUT', 'If-None-Match', '*', 412],
])(
  '%s is rejected if its %s header is unsupported, is invalid, or states an unmet precondition',
  async (method, name, value, status) => {
    expect(await (await write(method, { [name]: value })).json()).toMatchObject({
      status,
      detail: expect.stringContaining(name),
    });
    expect(await (await fixture.request('GET', 'a')).text()).toBe('');
  },
);

it('accepts requests whose preconditions are met', async () => {
  expect((await write('POST', { 'if-match': '*', 'stream-ttl': '600' })).status).toBe(204);
  expect((await fixture.request('PUT', 'b', { headers: { 'if-none-match': '*' } })).status).toBe(201);
  const headers = { 'if-match': `W/${(await fixture.request('GET', 'a')).headers.get('etag')}` };
  expect((await fixture.request('GET', 'a', { headers })).status).toBe(200);
  await write('POST', {});
  expect((await fixture.request('GET', 'a', { headers })).status).toBe(412);
});
