// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { afterEach, expect, test } from 'vitest';
import { apiToken } from '../testing/api-fixture.ts';
import { startLive } from './testing/live-fixture.ts';

let live: Awaited<ReturnType<typeof startLive>>;
afterEach(async () => live.server.close());

const app = 'https://app.example';
const hourMs = 3_600_000;

async function request(init: {
  readonly headers?: Record<string, string>;
  readonly query?: string;
}): Promise<Response> {
  return fetch(`${live.url}?${init.query ?? 'key=k'}`, { headers: init.headers ?? {} });
}

/** Requests a token cookie, as a web page from `origin` would. */
async function requestCookie(origin: string): Promise<Response> {
  return fetch(new URL('/api/v1/tokens', live.url), {
    method: 'POST',
    headers: { origin, authorization: `Bearer ${apiToken}`, 'content-type': 'application/json' },
    body: JSON.stringify({ grants: ['watch key=k'], cookie: true }),
  });
}

test('a cookie gives a page access only to the resources in its grants', async () => {
  live = await startLive({ origins: [app] });
  const response = await requestCookie(app);
  expect([response.status, response.headers.get('access-control-allow-credentials')]).toEqual([200, 'true']);
  const cookie = `theme=dark; ${response.headers.get('set-cookie')?.split(';')[0]}`;
  expect((await request({ headers: { cookie, origin: app } })).status).toBe(200);
  expect((await request({ headers: { cookie, origin: app }, query: 'key=l' })).status).toBe(403);
});

test('pages from unlisted origins can neither get nor use cookies', async () => {
  live = await startLive({ origins: ['*', app] });
  expect((await requestCookie('https://other.example')).status).toBe(403);
  const cookie = `shortlink-token=${live.issue(['watch key=k'], Date.now() + hourMs)}`;
  const statusOf = async (headers: Record<string, string>): Promise<number> =>
    (await request({ headers: { cookie, ...headers } })).status;
  expect(await statusOf({ origin: 'https://other.example' })).toBe(401);
  expect(await statusOf({ origin: 'null' })).toBe(401);
  expect(await statusOf({ 'sec-fetch-site': 'cross-site' })).toBe(401);
  expect(await statusOf({ origin: app })).toBe(200);
  expect(await statusOf({ origin: new URL(live.url).origin })).toBe(200);
  expect(await statusOf({ 'sec-fetch-site': 'same-origin' })).toBe(200);
});

test('if the token in the query has expired, an EventSource falls back to its cookie or is asked to retry', async () => {
  live = await startLive({ origins: [app] });
  const accept = { accept: 'text/event-stream', origin: app };
  const query = `key=k&access_token=${live.issue(['watch key=k'], Date.now() - 1000)}`;
  const later = await request({ query, headers: accept });
  expect([later.status, await later.text()]).toEqual([200, ': the token has expired\nretry: 3000\n\n']);
  expect((await request({ query })).status).toBe(401);
  const cookie = `shortlink-token=${live.issue(['watch key=k'], Date.now() + hourMs)}`;
  const response = await request({ query, headers: { ...accept, cookie } });
  expect(response.headers.get('content-type')).toBe('text/event-stream');
  const first = await response.body?.getReader().read();
  // If the request had been rejected, the response would start with an SSE comment that gives the reason.
  expect(Buffer.from(first?.value ?? []).toString()).toMatch(/^retry: \d+\n\n/);
});

test('a cookie cannot be used to issue further tokens', async () => {
  live = await startLive({ origins: [app] });
  const cookie = `shortlink-token=${live.issue(['watch key=k'], Date.now() + hourMs)}`;
  const response = await fetch(new URL('/api/v1/tokens', live.url), {
    method: 'POST',
    headers: { origin: app, cookie, 'content-type': 'application/json' },
    body: JSON.stringify({ grants: ['watch key=k'] }),
  });
  expect(response.status).toBe(401);
});

test('a sign-out revokes and clears the cookie only if the request comes from an allowed origin', async () => {
  live = await startLive({ origins: ['*', app] });
  const issued = await requestCookie(app);
  const { id } = (await issued.json()) as { readonly id: string };
  const cookie = issued.headers.get('set-cookie')?.split(';')[0] ?? '';
  const signOut = async (origin: string): Promise<Response> =>
    fetch(new URL(`/api/v1/tokens/${id}`, live.url), { method: 'DELETE', headers: { origin, cookie } });
  expect((await signOut('https://other.example')).status).toBe(401);
  const response = await signOut(app);
  expect(response.status).toBe(204);
  expect(response.headers.get('set-cookie')).toMatch(/^shortlink-token=; Path=\/; Max-Age=0;/);
  expect(live.shards.adminRequests).toMatchObject([{ type: 'denyTokens', ids: [id] }]);
});

test('a revocation is recorded in the audit log, and a failed one without the token ID', async () => {
  live = await startLive({ origins: [app] });
  const recorded: unknown[] = [];
  live.events.onRecord((event) => recorded.push(event));
  const { id } = (await (await requestCookie(app)).json()) as { readonly id: string };
  const headers = { authorization: `Bearer ${apiToken}` };
  for (const target of [id, 'not an ID'])
    await fetch(new URL(`/api/v1/tokens/${target}`, live.url), { method: 'DELETE', headers });
  expect(recorded).toMatchObject([
    { type: 'admin.request', actor: 'app', subject: `DELETE /api/v1/tokens/${id}`, outcome: 'ok' },
    { subject: 'DELETE /api/v1/tokens/{id}', outcome: 'invalid' },
  ]);
});
