// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, test } from 'vitest';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { adminToken, forApp, startApi, testTokens } from '../../testing/api-fixture.ts';
import type { ApiResponse, ApiFixture } from '../../testing/api-fixture.ts';

const corsOrigin = 'https://app.example';
const marker = { 'x-shortlink-session': '1' };
let api: ApiFixture;
beforeEach(async () => void (api = await startApi({ origins: [corsOrigin] })));
afterEach(async () => api.server.close());

async function call(method: string, headers: Record<string, string>, body?: unknown): Promise<ApiResponse> {
  return api.request(method, '/api/v1/session', { token: undefined, headers, body });
}

async function signIn(token = adminToken): Promise<{ readonly cookie: string }> {
  const { headers } = await call('POST', marker, { token });
  return { ...marker, cookie: headers.get('set-cookie')?.split(';')[0] ?? expect.fail('no cookie') };
}

test("a session lasts until sign-out; whitespace around the token and a proxy's Basic credentials are ignored", async () => {
  const session = { ...(await signIn(` ${adminToken}\r\n`)), authorization: 'Basic YTpi' };
  expect((await call('GET', session)).body).toMatchObject({ name: 'root', role: 'admin' });
  expect((await call('DELETE', session)).headers.get('set-cookie')).toContain('Max-Age=0');
  expect((await call('GET', session)).status).toBe(401);
  expect((await call('DELETE', session)).status).toBe(204);
});

test('behind a proxy that terminates TLS and replaces the Host header, the cookie has the Secure attribute', async () => {
  const proxied = { ...marker, origin: 'https://links.example', 'sec-fetch-site': 'same-origin' };
  const { headers } = await call('POST', proxied, { token: adminToken });
  expect(headers.get('set-cookie')).toMatch(
    /^shortlink-session=\w+; Max-Age=43200; HttpOnly; SameSite=Strict; Secure$/,
  );
});

test.each<Record<string, string>>([
  {},
  { ...marker, origin: 'http://127.0.0.1:1' },
  { ...marker, origin: 'null' },
  { ...marker, origin: corsOrigin },
  { ...marker, 'sec-fetch-site': 'same-site' },
])('a request with the headers %j cannot use, create or delete a session', async (headers) => {
  const { cookie } = await signIn();
  expect((await call('GET', { ...headers, cookie })).status).toBe(401);
  expect((await call('POST', headers, { token: adminToken })).status).toBe(403);
  expect((await call('DELETE', { ...headers, cookie })).status).toBe(403);
});

test('wrong tokens, signed tokens and altered cookies are rejected', async () => {
  const signed = api.signed.keys.sign({ ...forApp, grants: ['read code=a'], expiresAtMs: Date.now() + 60_000 });
  expect((await call('POST', marker, { token: 'wrong' })).status).toBe(401);
  expect((await call('POST', marker, { token: signed })).status).toBe(403);
  const session = await signIn();
  const altered = { ...session, cookie: `${session.cookie.slice(0, -8)}00000000` };
  expect((await call('GET', altered)).status).toBe(401);
  await call('DELETE', altered);
  expect((await call('GET', session)).status).toBe(200);
});

test('a session expires', async () => {
  const session = await signIn();
  api.shards.nowMs += 12 * 3_600_000 - 1;
  expect((await call('GET', session)).status).toBe(200);
  api.shards.nowMs += 1;
  expect((await call('GET', session)).status).toBe(401);
});

test('a session has the role of its API key, and is revoked when the key is revoked', async () => {
  const options = { deadlineMs: Infinity };
  const { key, token } = await api.apiKeys.create({ name: 'Ann', role: 'member', creatorId: 'ann' }, options);
  const session = await signIn(token);
  expect((await call('GET', session)).body).toMatchObject({ role: 'member', creatorId: 'ann' });
  await api.apiKeys.revoke(key.id, options);
  expect((await call('GET', session)).status).toBe(401);
});

test('replacing a static token invalidates its sessions, even if the new token has the same name', async () => {
  let tokens = testTokens;
  const authenticator = newAuthenticator(
    () => tokens,
    false,
    undefined,
    () => api,
  );
  const session = (await signIn()).cookie.split('=')[1];
  const credentials = { authorization: undefined, hasClientCertificate: false, session };
  await authenticator.load(credentials);
  expect(authenticator.principalOf(credentials)?.name).toBe('root');
  tokens = tokens.map((entry) => ({ ...entry, hash: Buffer.alloc(32) }));
  expect(authenticator.principalOf(credentials)).toBeUndefined();
});

test('without authentication everyone is an admin, and no credentials can be created', async () => {
  await api.server.close();
  api = await startApi({ authenticator: newAuthenticator(undefined) });
  expect((await call('GET', {})).body).toMatchObject({ authentication: false, role: 'admin' });
  expect((await call('POST', marker, { token: 'any' })).status).toBe(412);
  expect((await api.request('POST', '/api/v1/api-keys', { body: { name: 'a', role: 'admin' } })).status).toBe(412);
});
