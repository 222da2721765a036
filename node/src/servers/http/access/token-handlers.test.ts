// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

let api: ApiFixture;
beforeEach(async () => {
  api = await startApi();
});
afterEach(async () => api.server.close());

const path = '/api/v1/tokens';
const grants = ['watch code=hello'];

test('a token expires after 15 minutes by default', async () => {
  const beforeMs = Date.now();
  const { status, headers, body } = await api.request('POST', path, { body: { grants } });
  expect([status, headers.get('set-cookie')]).toEqual([200, null]);
  expect(body).toEqual({
    id: expect.any(String),
    token: expect.stringMatching(/^[\w-]+\.[\w-]+\.[\w-]+$/),
    expiresAt: expect.any(String),
    ttlSeconds: expect.any(Number),
  });
  const { expiresAt } = body as { readonly expiresAt: string };
  const ttlMs = Date.parse(expiresAt) - beforeMs;
  expect(ttlMs > 890_000 && ttlMs < 960_000).toBe(true);
});

test('the cookie is HttpOnly and SameSite=Strict, and outlives its token by a day', async () => {
  const { headers, body } = await api.request('POST', path, { body: { grants, cookie: true, ttlSeconds: 60 } });
  expect(headers.get('set-cookie')).toMatch(
    /^shortlink-token=[\w.-]+; Path=\/; Max-Age=864(?:5\d|60); HttpOnly; SameSite=Strict$/,
  );
  expect(Object.keys(body as object)).toEqual(['id', 'expiresAt', 'ttlSeconds']);
});

test('a page served over HTTPS gets a Secure cookie; a cross-site cookie also has the Partitioned attribute', async () => {
  const attributes = async (site: string): Promise<readonly string[] | undefined> => {
    const requestHeaders = { origin: 'https://app.example', 'sec-fetch-site': site };
    const { headers } = await api.request('POST', path, { body: { grants, cookie: true }, headers: requestHeaders });
    return headers.get('set-cookie')?.split('; ').slice(3);
  };
  expect(await attributes('same-site')).toEqual(['HttpOnly', 'Secure', 'SameSite=Strict']);
  expect(await attributes('cross-site')).toEqual(['HttpOnly', 'Secure', 'SameSite=None', 'Partitioned']);
});

test.each([
  [401, { token: undefined }],
  [401, { token: 'nobody' }],
  [422, { body: {} }],
  [422, { body: { grants: [1] } }],
  [422, { body: { grants, ttlSeconds: 1e9 } }],
  [400, { body: '{' }],
])('a token request returns %d for %j', async (status, init) => {
  expect((await api.request('POST', path, { body: { grants }, ...init })).status).toBe(status);
});

test.each([
  ['grants', []],
  ['grants', Array.from({ length: 101 }, () => 'watch code=a')],
  ['ttlSeconds', 0],
  ['ttlSeconds', 86_401],
])('rejects a token request whose %s field is out of range', async (field, value) => {
  const response = await api.request('POST', '/api/v1/tokens', { body: { grants: ['watch code=a'], [field]: value } });
  expect(response).toMatchObject({ status: 422, body: { field } });
});

test('the response contains a warning if a grant can never match anything', async () => {
  const response = await api.request('POST', '/api/v1/tokens', { body: { grants: ['watch code=*'] } });
  expect(response).toMatchObject({ status: 200, body: { warnings: [expect.stringContaining('links=all')] } });
});
