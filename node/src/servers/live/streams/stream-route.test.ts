// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { afterEach, beforeEach, expect, it } from 'vitest';
import { serveStreams } from './testing/stream-server.ts';
import type { RequestOptions, StreamFixture } from './testing/stream-server.ts';

const text = { 'content-type': 'text/plain' };
let fixture: StreamFixture;

beforeEach(async () => {
  fixture = await serveStreams();
});

afterEach(async () => {
  await fixture[Symbol.asyncDispose]();
});

async function statusOf(method: string, name: string, init?: RequestOptions): Promise<number> {
  return (await fixture.request(method, name, init)).status;
}

it("a stream's name is the whole path after /streams/", async () => {
  const created = await fixture.request('PUT', 'a/b%20c/', { headers: text, body: 'x' });
  expect(created.status).toBe(201);
  expect(created.headers.get('location')).toMatch(/^http:.*\/streams\/a\/b%20c\/$/);
  expect(await (await fixture.request('GET', 'a/b c/')).text()).toBe('x');
  expect(await statusOf('GET', 'a/b%20c')).toBe(404);
  expect(await statusOf('GET', '%ff')).toBe(400);
  expect(await statusOf('PUT', '$reserved', { headers: text })).toBe(400);
});

it('an explicit default charset is ignored when content types are compared', async () => {
  await fixture.request('PUT', 'a', { headers: { 'content-type': 'Text/Plain; charset=UTF-8' } });
  expect(await statusOf('POST', 'a', { headers: text, body: 'x' })).toBe(204);
  expect(await statusOf('POST', 'a', { headers: { 'content-type': 'text/html' }, body: 'x' })).toBe(409);
  expect((await fixture.request('HEAD', 'a')).headers.get('content-type')).toBe('text/plain');
});

it('a repeated create succeeds only if the existing stream matches the request', async () => {
  await fixture.request('PUT', 'a', { headers: text });
  expect(await statusOf('PUT', 'a', { headers: text })).toBe(200);
  await fixture.request('POST', 'a', { headers: { 'stream-closed': 'true' } });
  expect(await statusOf('PUT', 'a', { headers: text })).toBe(409);
  expect(await statusOf('PUT', 'a', { headers: { ...text, 'stream-closed': 'true' } })).toBe(200);
});

it('an append to a closed stream is rejected as closed, even if its content type is also wrong', async () => {
  await fixture.request('PUT', 'a', { headers: { ...text, 'stream-closed': 'true' } });
  const rejected = await fixture.request('POST', 'a', { headers: { 'content-type': 'image/png' }, body: 'x' });
  expect(rejected.status).toBe(409);
  expect(rejected.headers.get('stream-closed')).toBe('true');
});

it('an oversized body is rejected with 413', async () => {
  await fixture.request('PUT', 'a', { headers: text });
  const json = { 'content-type': 'application/json' };
  const body = new Uint8Array(8 * 1024 * 1024 + 1).fill(0x31);
  expect(await statusOf('POST', 'a', { headers: text, body })).toBe(413);
  expect(await statusOf('POST', 'a', { headers: json, body: body.subarray(0, 2 * 1024 * 1024 + 1) })).toBe(413);
});

it('rejects forks and subscriptions with 501 and an explanation', async () => {
  const fork = await fixture.request('PUT', 'b', { headers: { ...text, 'stream-forked-from': '/streams/a' } });
  expect([fork.status, await fork.text()]).toEqual([501, expect.stringContaining('forks are not supported')]);
  expect(await statusOf('PUT', '__ds/subscriptions/x')).toBe(501);
});

it('an offset before the first retained message returns 410', async () => {
  await fixture.request('PUT', 'a', { headers: text, body: 'old' });
  const second = await fixture.request('POST', 'a', { headers: text, body: 'new' });
  await fixture.streams.change('a', { action: 'trim', number: 2 }, { deadlineMs: Infinity });
  const first = '0000000000000001_00000000';
  expect(
    await statusOf('GET', `a?offset=${first.slice(0, 16)}${second.headers.get('stream-next-offset')?.slice(16)}`),
  ).toBe(410);
  expect(await (await fixture.request('GET', 'a')).text()).toBe('new');
});

it('an offset that was lost in a restore from backup returns 410', async () => {
  await fixture.request('PUT', 'a', { headers: text, body: 'new' });
  const response = await fixture.request('GET', 'a?offset=0000000000000003_0badcafe');
  expect([response.status, await response.text()]).toEqual([410, expect.stringContaining('lost in a restore')]);
});

it("after a restore, a read can resume from the backup's last offset, even if older messages were trimmed", async () => {
  const made = await fixture.request('PUT', 'a', { headers: text, body: 'old' });
  fixture.shards.clusterId = 'rebuilt';
  await fixture.request('POST', 'a', { headers: text, body: 'new' });
  await fixture.streams.change('a', { action: 'trim', number: 2 + 2 ** 40 }, { deadlineMs: Infinity });
  const response = await fixture.request('GET', `a?offset=${made.headers.get('stream-next-offset')}`);
  expect([response.status, await response.text()]).toEqual([200, 'new']);
});

it('the ETag changes whenever the response changes', async () => {
  const seen = new Set<string | null>();
  const poll = async (): Promise<void> => {
    const { headers } = await fixture.request('GET', 'a');
    const etag = headers.get('etag') ?? '';
    expect(await statusOf('GET', 'a', { headers: { 'if-none-match': `"x", W/${etag}` } })).toBe(304);
    seen.add(etag);
  };
  await fixture.request('PUT', 'a', { headers: text, body: '1' });
  await poll();
  await fixture.request('POST', 'a', { headers: text, body: '2' });
  await poll();
  await fixture.streams.change('a', { action: 'erase', number: 1 }, { deadlineMs: Infinity });
  await poll();
  await fixture.request('POST', 'a', { headers: { 'stream-closed': 'true' } });
  await poll();
  expect(seen.size).toBe(4);
});

it("reads extend a stream's TTL without causing a write for every read", async () => {
  await fixture.request('PUT', 'a', { headers: { ...text, 'stream-ttl': '100' } });
  const writes = (): number => fixture.shards.calls.filter(({ type }) => type === 'write').length;
  const before = writes();
  for (let second = 0; second < 300; second++) {
    fixture.shards.nowMs += 1000;
    expect(await statusOf('GET', 'a?offset=now')).toBe(200);
  }
  expect(writes() - before).toBeGreaterThan(3);
  expect(writes() - before).toBeLessThanOrEqual(30);
  fixture.shards.nowMs += 110_000;
  expect(await statusOf('HEAD', 'a')).toBe(404);
});

it.each([[[4]], [[4, 9]], [[50, 4, 4, 4]]])('a stream outlives its last read by its TTL: %j', async (pauses) => {
  await fixture.request('PUT', 'a', { headers: { ...text, 'stream-ttl': '100' } });
  for (const seconds of pauses) {
    fixture.shards.nowMs += 1000 * seconds;
    expect(await statusOf('GET', 'a?offset=now')).toBe(200);
  }
  fixture.shards.nowMs += 99_999;
  expect(await statusOf('HEAD', 'a')).toBe(200);
  fixture.shards.nowMs += 10_001;
  expect(await statusOf('HEAD', 'a')).toBe(404);
});

it('the append permission is not enough to close a stream', async () => {
  const closed = { 'stream-closed': 'true' };
  await fixture.request('PUT', 'a', { headers: text });
  await fixture.request('POST', 'a', { headers: { ...text, 'stream-closed': 'false' }, body: 'x' });
  await fixture.request('POST', 'a', { headers: closed });
  await fixture.request('PUT', 'b', { headers: { ...text, ...closed } });
  expect(fixture.required.map(({ action }) => action)).toEqual(['append', 'append', 'write', 'write']);
});

it("if a request's token is revoked before its body arrives, the body is not written", async () => {
  await fixture.request('PUT', 'a', { headers: text });
  fixture.forbid();
  expect(await statusOf('POST', 'a', { headers: text, body: 'late' })).toBe(403);
  expect(await statusOf('PUT', 'b', { headers: text, body: 'late' })).toBe(403);
  expect(await (await fixture.request('GET', 'a')).text()).toBe('');
});

it('if the last page is full and another message is appended, the page gets a new ETag', async () => {
  const headers = { 'content-type': 'application/json' };
  await fixture.request('PUT', 'a', { headers, body: JSON.stringify(Array.from({ length: 25_000 }, () => 1)) });
  const before = await fixture.request('GET', 'a');
  expect(before.headers.get('stream-up-to-date')).toBe('true');
  await fixture.request('POST', 'a', { headers, body: '2' });
  const after = await fixture.request('GET', 'a', { headers: { 'if-none-match': before.headers.get('etag') ?? '' } });
  expect([after.status, after.headers.get('stream-up-to-date')]).toEqual([200, null]);
  expect(await (await fixture.request('GET', `a?offset=${after.headers.get('stream-next-offset')}`)).json()).toEqual([
    2,
  ]);
});

it('once a stream has run out of message numbers, appends fail and the stream cannot be recreated', async () => {
  await fixture.request('PUT', 'a', { headers: text });
  fixture.shards.clusterId = 'rebuilt';
  fixture.shards.rebuilt = { origin: 'first', count: 8192 };
  expect(await statusOf('POST', 'a', { headers: text, body: 'x' })).toBe(409);
  expect(await statusOf('DELETE', 'a')).toBe(204);
  expect(await statusOf('PUT', 'a', { headers: text })).toBe(409);
});
