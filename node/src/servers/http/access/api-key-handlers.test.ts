// SPDX-License-Identifier: Apache-2.0
import type { CreatedApiKey } from '@shortlink/client/api.gen.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { SystemRandom } from '../../../adapters/system/system-random.ts';
import { ApiKeys } from '../../../services/people/api-keys.ts';
import { freshMs, graceMs } from '../../../services/people/record-cache.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { adminToken, apiToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiResponse, ApiFixture } from '../../testing/api-fixture.ts';

let api: ApiFixture;
beforeEach(async () => void (api = await startApi()));
afterEach(async () => api.server.close());

const url = 'https://example.com/';
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;

async function call(token: string, request: string, body?: unknown, headers = {}): Promise<ApiResponse> {
  const [method = '', path = ''] = request.split(' ');
  return api.request(method, `/api/v1${path}`, { token, body, headers });
}

async function status(...args: Parameters<typeof call>): Promise<number> {
  return (await call(...args)).status;
}

async function newKey(fields: object, headers = {}): Promise<CreatedApiKey> {
  const response = await call(adminToken, 'POST /api-keys', { name: 'ann', ...fields }, headers);
  expect(response.status).toBe(201);
  return response.body as CreatedApiKey;
}

describe('an API key', () => {
  test('shares its rate limit with the signed tokens that it issues', async () => {
    const { id, token } = await newKey({ role: 'editor', requestsPerMinute: 3 });
    const other = await newKey({ role: 'editor', requestsPerMinute: 3 });
    const signed = (await call(token, 'POST /tokens', { grants: ['read code=a'] })).body as { token: string };
    expect([await status(token, 'POST /links', { url }), await status(signed.token, 'GET /links/a')]).toEqual([
      201, 404,
    ]);
    const rejected = await call(token, 'POST /links', { url, code: 'a' });
    expect(rejected).toMatchObject({ status: 429, body: { retryable: true } });
    expect(Number(rejected.headers.get('retry-after'))).toBeGreaterThan(0);
    expect([await status(signed.token, 'GET /links/a'), await status(other.token, 'GET /links/a')]).toEqual([429, 404]);
    const expiresAt = '2040-01-01T00:00:00.000Z';
    expect((await call(adminToken, `PATCH /api-keys/${id}`, { expiresAt })).body).toHaveProperty(
      'requestsPerMinute',
      3,
    );
    expect((await call(adminToken, `PATCH /api-keys/${id}`, { requestsPerMinute: null })).body).toMatchObject({
      expiresAt,
    });
    expect(await status(token, 'GET /session')).toBe(200);
  });

  test('exposes its token only on creation; the cluster stores only a hash', async () => {
    const { token, ...key } = await newKey({ role: 'editor' });
    expect(key).toMatchObject({ name: 'ann', creatorId: 'ann', createdBy: 'root', status: 'active' });
    expect((await call(adminToken, 'GET /api-keys')).body).toEqual({ apiKeys: [key] });
    expect(JSON.stringify(await api.apiKeys.get(key.id, options))).not.toContain(token.slice(-32));
    expect(await status(`${token.slice(0, -8)}00000000`, 'GET /session')).toBe(401);
    expect((await call(adminToken, `GET /api-keys/${key.id}`)).body).toEqual(key);
    expect(await status(token, 'GET /session')).toBe(200);
    expect((await call(adminToken, `GET /api-keys/${key.id}`)).body).toHaveProperty('lastUsedAt');
  });

  test('appears in the paginated list of keys', async () => {
    const ids = [await newKey({ role: 'viewer' }), await newKey({ role: 'viewer' })].map(({ id }) => id).toSorted();
    expect((await call(adminToken, 'GET /api-keys?limit=1')).body).toMatchObject({ nextCursor: ids[0] });
    expect((await call(adminToken, `GET /api-keys?cursor=${ids[0]}`)).body).toMatchObject({
      apiKeys: [{ id: ids[1] }],
    });
  });

  test('can be extended after it expires, but not after it is revoked', async () => {
    const { id, token } = await newKey({ role: 'viewer', expiresAt: new Date(api.shards.nowMs + 500).toISOString() });
    api.shards.nowMs += 500;
    expect(await status(token, 'GET /session')).toBe(401);
    expect(await status(adminToken, `PATCH /api-keys/${id}`, { expiresAt: null })).toBe(200);
    expect(await status(token, 'GET /session')).toBe(200);
    expect(await status(adminToken, `DELETE /api-keys/${id}`)).toBe(204);
    expect(await status(adminToken, `DELETE /api-keys/${id}`)).toBe(204);
    expect(await status(adminToken, `PATCH /api-keys/${id}`, { expiresAt: null })).toBe(412);
    expect(await status(token, 'GET /session')).toBe(401);
  });

  test('is created only once if the request is retried concurrently, and every returned token is valid', async () => {
    const headers = { 'idempotency-key': 'k' };
    const keys = await Promise.all([1, 2, 3].map(async () => newKey({ role: 'viewer' }, headers)));
    expect(new Set(keys.map(({ id }) => id)).size).toBe(1);
    for (const { token } of keys) expect(await status(token, 'GET /session')).toBe(200);
    expect(await status(adminToken, 'POST /api-keys', { name: 'ann', role: 'admin' }, headers)).toBe(422);
  });

  test('stays revoked when its first use races with the revocation', async () => {
    const { id } = await newKey({ role: 'viewer' });
    const revoking = api.apiKeys.revoke(id, options);
    expect(api.apiKeys.use(id)).toBeDefined();
    await revoking;
    const { body } = await call(adminToken, `GET /api-keys/${id}`);
    expect(body).toMatchObject({ status: 'revoked', lastUsedAt: expect.any(String) });
  });

  test('stops working, along with its signed tokens, when it is revoked on another node', async () => {
    const { id, token } = await newKey({ role: 'viewer' });
    const signed = (await call(token, 'POST /tokens', { grants: ['read code=a'] })).body as { token: string };
    expect(await status(signed.token, 'GET /links/a')).toBe(404);
    await new ApiKeys({ ...fakeDependencies(api.shards), random: new SystemRandom() }).revoke(id, options);
    api.shards.nowMs += freshMs;
    expect([await status(signed.token, 'GET /links/a'), await status(token, 'GET /links/a')]).toEqual([401, 401]);
  });

  test('keeps working during a shard outage until the grace period ends, and is then rejected with 503', async () => {
    const { token } = await newKey({ role: 'viewer' });
    for (const shard of [1, 2]) api.shards.failures.set(shard, new ServiceError('unavailable', 'no quorum'));
    api.shards.nowMs += graceMs - freshMs;
    expect(await status(token, 'GET /session')).toBe(200);
    api.shards.nowMs += freshMs;
    expect([await status(token, 'GET /session'), await status(apiToken, 'GET /session')]).toEqual([503, 200]);
    api.shards.failures.clear();
    expect(await status(token, 'GET /session')).toBe(200);
  });

  test.each([
    ['role', {}],
    ['role', { role: 'owner' }],
    ['role', { role: 'admin', grants: ['read links=all'] }],
    ['name', { role: 'viewer', name: ' ' }],
    ['name', { role: 'viewer', name: 'é'.repeat(65) }],
    ['creatorId', { role: 'member', creatorId: '' }],
    ['creatorId', { role: 'member', name: 'anonymous' }],
    ['creatorId', { grants: ['read owner=ann'], creatorId: 'bob' }],
    ['expiresAt', { role: 'viewer', expiresAt: '2001-01-01T00:00:00Z' }],
    ['grants', { grants: ['write owner=ann', 'read links=all'] }],
    ['grants', { grants: [`read key=${'k'.repeat(70_000)}`] }],
    ['grants[0]', { grants: ['read links=some'] }],
    ['grants[0]', { grants: ['watch code=*'] }],
    ['grants[0]', { grants: ['read stream=news/*'] }],
  ])('cannot be created if the %s field is invalid (case %#)', async (field, fields) => {
    const response = await call(adminToken, 'POST /api-keys', { name: 'ann', ...fields });
    expect(response).toMatchObject({ status: 422, body: { field } });
  });
});

test.each([
  ['viewer', [200, 403, 403, 403, 403]],
  ['member', [404, 404, 201, 403, 403]],
  ['editor', [200, 200, 201, 403, 403]],
  ['admin', [200, 200, 201, 200, 200]],
])('the %s role has its documented permissions', async (role, expected) => {
  await call(apiToken, 'POST /links', { url, code: 'other' });
  const { token } = await newKey({ role });
  expect((await call(token, 'GET /session')).body).toMatchObject({ authentication: true, name: 'ann', role });
  expect([
    await status(token, 'GET /links/other'),
    await status(token, 'PATCH /links/other', { disabled: true }),
    await status(token, 'POST /links', { url }),
    await status(token, 'GET /keys'),
    await status(token, 'GET /api-keys'),
  ]).toEqual(expected);
});

test.each([
  [['read code=a', 'write code=a', 'read creatorId=ann'], 403],
  [['read owner=ann', 'write owner=ann'], 200],
  [['read links=all', 'write links=all'], 200],
])('with the grants %j, the history, trash and restore endpoints return %i', async (grants, expected) => {
  await call(apiToken, 'POST /links', { url, code: 'a', creatorId: 'ann' });
  await call(apiToken, 'DELETE /links/a');
  const { token } = await newKey({ grants });
  expect([
    await status(token, 'GET /links:history?code=a'),
    await status(token, 'GET /links:trash?creatorId=ann'),
    await status(token, 'POST /links:restore', { code: 'a' }),
  ]).toEqual([expected, expected, expected]);
});

describe('a member', () => {
  let token: string;
  beforeEach(async () => {
    ({ token } = await newKey({ role: 'member' }));
    for (const code of ['bob-live', 'bob-gone']) await call(apiToken, 'POST /links', { url, code, creatorId: 'bob' });
    await call(apiToken, 'DELETE /links/bob-gone');
  });

  test('owns the links that it creates through any endpoint', async () => {
    await call(token, 'POST /links', { url, code: 'a' });
    await call(token, 'POST /links:batch', { links: [{ url }] });
    await call(token, 'POST /changes', [{ createLink: { url, code: 'b' } }]);
    expect((await call(token, 'GET /links?creatorId=ann')).body).toHaveProperty('links.length', 3);
    expect(await status(token, 'PATCH /links/a', { disabled: true })).toBe(200);
    expect(await status(token, 'DELETE /links/b')).toBe(204);
  });

  test.each([
    ['GET /links/CODE'],
    ['PATCH /links/CODE', { disabled: true }],
    ['DELETE /links/CODE'],
    ['GET /links:history?code=CODE'],
    ['POST /links:restore', { code: 'CODE' }],
    ['POST /changes', [{ updateLink: { code: 'CODE', disabled: true, ifRevision: 99 } }]],
    ['POST /changes', [{ deleteLink: { code: 'CODE' } }]],
  ])("cannot distinguish another creator's link from a missing link: %s", async (request, body?: unknown) => {
    const seen = new Set<string>();
    for (const code of ['bob-live', 'bob-gone', 'bob-none']) {
      const response = await call(
        token,
        request.replace('CODE', code),
        body && JSON.stringify(body).replace('CODE', code),
      );
      expect(response.status).toBe(404);
      seen.add(JSON.stringify(response.body).replaceAll(code, 'CODE'));
    }
    expect(seen.size).toBe(1);
  });

  test.each([
    ['GET /links?creatorId=bob'],
    ['GET /links:trash?creatorId=bob'],
    ['POST /links', { url, creatorId: 'bob' }],
    ['POST /links:batch', { links: [{ url }, { url, creatorId: 'bob' }] }],
    ['POST /changes', [{ createLink: { url, code: 'a', creatorId: 'bob' } }]],
    ['POST /tokens', { grants: ['read code=bob-live'] }],
    ['POST /tokens', { grants: ['read links=all'] }],
    ['POST /tokens', { grants: ['read owner=bob'] }],
  ])('gets 403 for %s (body: %j)', async (request, body?: unknown) => {
    expect(await status(token, request, body)).toBe(403);
  });

  test('does not see the links of other creators in the trash', async () => {
    expect((await call(token, 'GET /links:trash')).body).toEqual({ links: [] });
  });

  test("can issue signed tokens, which are also restricted to the member's own links", async () => {
    await call(token, 'POST /links', { url, code: 'a' });
    const signed = ((await call(token, 'POST /tokens', { grants: ['read owner=ann'] })).body as { token: string })
      .token;
    expect(await status(signed, 'GET /links/a')).toBe(200);
    expect(await status(signed, 'GET /links/bob-live')).toBe(404);
    expect(await status(signed, 'DELETE /links/a')).toBe(403);
  });
});
