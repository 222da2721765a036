// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { afterEach, expect, it } from 'vitest';
import { parseTokens } from '../auth/tokens-file.ts';
import { startLive } from './testing/live-fixture.ts';

let live: Awaited<ReturnType<typeof startLive>>;
afterEach(async () => live.server.close());

/** Returns the values of the Access-Control-Allow-Origin, Access-Control-Allow-Credentials and Vary headers. */
async function corsOf(origin: string, query = 'key='): Promise<unknown> {
  const { headers } = await live.request(query, { headers: { origin } });
  return ['access-control-allow-origin', 'access-control-allow-credentials', 'vary'].map((name) => headers.get(name));
}

it('by default, pages from any origin may watch, but without cookies', async () => {
  live = await startLive();
  expect(await corsOf('https://a.example')).toEqual(['*', null, null]);
});

it('only listed origins may use cookies, and other origins are allowed only if "*" is listed', async () => {
  live = await startLive({ origins: ['https://a.example'] });
  expect(await corsOf('https://a.example')).toEqual(['https://a.example', 'true', 'Origin']);
  expect(await corsOf('https://b.example')).toEqual([null, null, 'Origin']);
  await live.server.close();
  live = await startLive({ origins: ['*', 'https://a.example'] });
  expect(await corsOf('https://a.example')).toEqual(['https://a.example', 'true', 'Origin']);
  expect(await corsOf('https://b.example')).toEqual(['*', null, 'Origin']);
});

it('without authentication, only localhost and listed origins are allowed', async () => {
  live = await startLive({ isOpen: true, origins: ['*', 'https://a.example'] });
  const statusFor = async (origin?: string): Promise<number> =>
    (await live.request('key=k', origin === undefined ? {} : { headers: { origin } })).status;
  expect(await statusFor('https://b.example')).toBe(403);
  expect(await statusFor('null')).toBe(403);
  expect(await statusFor('http://localhost.b.example')).toBe(403);
  expect(await corsOf('https://b.example')).toEqual([null, null, 'Origin']);
  for (const origin of ['http://localhost:3000', 'http://127.0.0.1', 'https://a.example', undefined])
    expect(await statusFor(origin)).toBe(200);
});

it('a token is rejected for any resource outside its grants, whether or not the resource exists', async () => {
  const entry = parseTokens(`live ${createHash('sha256').update('t').digest('hex')} page | watch key=k`);
  live = await startLive({ tokens: () => entry });
  const statusFor = async (query: string): Promise<number> =>
    (await fetch(`${live.url}?${query}&access_token=t`)).status;
  expect([await statusFor('key=k'), await statusFor('key=k&key=l'), await statusFor('prefix=')]).toEqual([
    200, 403, 403,
  ]);
});

it('an API key is rate-limited whether it is sent in a header or in the query', async () => {
  live = await startLive();
  const key = { name: 'k', creatorId: 'k', role: 'admin', requestsPerMinute: 2 } as const;
  const { token } = await live.apiKeys.create(key, { deadlineMs: Infinity });
  const headers = { authorization: `Bearer ${token}` };
  const inQuery = async (init?: RequestInit): Promise<Response> =>
    fetch(`${live.url}?key=k&access_token=${token}`, init);
  expect([(await live.request('key=k', { headers })).status, (await inQuery()).status]).toEqual([200, 200]);
  for (const limited of [await live.request('key=k', { headers }), await inQuery()]) {
    expect(limited.status).toBe(429);
    expect(Number(limited.headers.get('retry-after'))).toBeGreaterThan(0);
  }
  const events = await inQuery({ headers: { accept: 'text/event-stream' } });
  expect(events.status).toBe(200);
  expect(await events.text()).toMatch(/^retry: \d+$/m);
  expect((await live.request('key=k')).status).toBe(200);
});

it('a CORS preflight needs no token', async () => {
  live = await startLive();
  const requestHeaders = {
    origin: 'https://a.example',
    'access-control-request-headers': 'authorization,last-event-id',
  };
  const { status, headers } = await fetch(live.url, { method: 'OPTIONS', headers: requestHeaders });
  expect(status).toBe(204);
  expect(headers.get('access-control-allow-methods')).toBe('GET');
  expect(headers.get('access-control-allow-headers')).toBe('authorization,last-event-id');
});

it('unknown paths and unsupported methods get the same errors as in the HTTP API', async () => {
  live = await startLive();
  const post = await live.request('key=k', { method: 'POST', body: 'x' });
  expect([post.status, post.headers.get('allow'), post.headers.get('content-type')]).toEqual([
    405,
    'GET',
    'application/problem+json',
  ]);
  expect((await fetch(`${live.url}/x`)).status).toBe(404);
});

it('successful and failed responses return the request ID', async () => {
  live = await startLive();
  for (const query of ['key=k', 'key=']) {
    const { headers } = await live.request(query, { headers: { 'x-request-id': 'trace-1' } });
    expect(headers.get('x-request-id')).toBe('trace-1');
  }
});
