// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { apiWith } from '../testing/test-api.ts';
import { clientOf } from './api-client.ts';

test("reports a node's error, such as a full disk, even if another node is unreachable", async () => {
  const stop = new AbortController();
  const full = { status: 503, body: { type: '/overloaded', title: 'Node overloaded', detail: 'the disk is full' } };
  // The test aborts the call when it sees the Age header. The header arrives in the second round of attempts, after
  // both nodes have failed once.
  const nodes = [await apiWith(full, { ...full, headers: { age: '1' } }), await apiWith('drop')];
  const endpoints = nodes.map(({ url }) => url);
  const client = clientOf({
    endpoints,
    token: undefined,
    timeoutMs: 60_000,
    signal: stop.signal,
    onAge: () => stop.abort(),
  });
  await expect(client.deleteLink({ code: 'a' })).rejects.toMatchObject({
    exit: 'unavailable',
    message: 'Node overloaded: the disk is full; another attempt may have succeeded',
  });
});

test("retries a request that exceeded the API key's rate limit", async () => {
  const limited = { status: 429, body: { type: 'https://example.com/rate-limited', title: 'Rate limit exceeded' } };
  const { url } = await apiWith(limited, { status: 200, body: { code: 'a' } });
  const client = clientOf({ endpoints: [url], token: undefined, timeoutMs: 60_000 });
  expect(await client.getLink({ code: 'a' })).toEqual({ code: 'a' });
});

test.each([200, 404])('does not treat status %d as an API result if the server is not a node', async (status) => {
  const client = clientOf({ endpoints: [(await apiWith({ status })).url], token: undefined, timeoutMs: 60_000 });
  await expect(client.deleteLink({ code: 'a' })).rejects.toMatchObject({
    exit: 'failed',
    message: expect.stringContaining('--api'),
  });
});

test('does not repeat an increment whose outcome is unknown on another node', async () => {
  const unknown = { status: 503, body: { type: '/timeout', title: 'Deadline exceeded' } };
  const nodes = [await apiWith(unknown), await apiWith({ status: 200, body: { value: 2 } })];
  const client = clientOf({ endpoints: nodes.map(({ url }) => url), token: undefined, timeoutMs: 60_000 });
  await expect(client.incrementCacheKey({ cache: 'c', body: { key: 'k' } })).rejects.toThrow('was not retried');
});
