// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, expect, test } from 'vitest';
import { adminToken, pageToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';
import { asObject } from '../../testing/json-schema.ts';

let api: ApiFixture;
const firefox = 'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0';
const search = '/api/v1/links:search';

beforeAll(async () => {
  api = await startApi();
  for (const name of ['ann', 'bob']) {
    const link = { code: name, url: `https://${name}.example/`, creatorId: name, tags: ['shared', name] };
    await api.links.create(link, { deadlineMs: Infinity });
  }
});
afterAll(async () => api.server.close());

test.each([
  ['', ['bob', 'ann']],
  ['q=&tag=&creatorId=&url=&cursor=', ['bob', 'ann']],
  ['q=EXAM+an', ['ann']],
  ['tag=shared&tag=Ann', ['ann']],
  ['creatorId=bob', ['bob']],
  ['url=https://ann.example', ['ann']],
  ['disabled=true', []],
  ['limit=1', ['bob']],
  ['domain=default&status=active&status=expired', ['bob', 'ann']],
  ['status=disabled', []],
])('a search with the query "%s" returns %j', async (query, codes) => {
  const { body } = await api.request('GET', `${search}?${query}`);
  expect(body).toMatchObject({ links: codes.map((code) => ({ code })), complete: true });
});

test.each([
  ['q', 'x'.repeat(1025)],
  ['tag', 'a&tag='.repeat(20)],
  ['limit', '0'],
  ['limit', '1001'],
  ['disabled', 'maybe'],
  ['cursor', '!'],
  ['domain', 'go.example/a'],
])('a search with an invalid %s parameter is rejected, and the error names the parameter', async (field, value) => {
  expect(await api.request('GET', `${search}?${field}=${value}`)).toMatchObject({ status: 422, body: { field } });
});

test.each(['links', 'clicks'])('the tags by %s have a cursor until their last page', async (sort) => {
  const read = async (query: string) => api.request('GET', `/api/v1/tags?limit=2&${query}`);
  const first = asObject((await read(`sort=${sort}`)).body);
  expect(first).toMatchObject({ tags: [{ tag: 'shared' }, { tag: 'ann' }], nextCursor: expect.any(String) });
  const cursor = `cursor=${String(first['nextCursor'])}`;
  expect((await read(`sort=${sort}&${cursor}`)).body).toEqual({
    tags: [expect.objectContaining({ tag: 'bob' })],
    complete: true,
  });
  for (const query of [`sort=${sort === 'links' ? 'clicks' : 'links'}&${cursor}`, 'cursor=!'])
    expect(await read(query)).toMatchObject({ status: 422, body: { field: 'cursor' } });
});

test.each([search, '/api/v1/tags', '/api/v1/creators'])(
  '%s rejects a token whose grants cover only specific links',
  async (path) => {
    expect((await api.request('GET', path, { token: pageToken })).status).toBe(403);
  },
);

test('an expired link keeps its statistics, and status=expired selects it in searches and exports', async () => {
  api.shards.keepsExpiredLinks = false;
  const expiresAtMs = api.shards.nowMs + 60_000;
  const link = { code: 'sale', url: 'https://sale.example/', creatorId: 'cy', tags: ['spring'], expiresAtMs };
  await api.links.create(link, { deadlineMs: Infinity });
  await api.request('POST', '/api/v1/clicks:import', {
    token: adminToken,
    body: { code: 'sale', visits: [{ at: new Date(api.shards.nowMs).toISOString(), count: 3, userAgent: firefox }] },
  });
  api.shards.nowMs = expiresAtMs;
  expect(
    (await api.request('GET', `${search}?status=expired&includeTotal=true&includeClicks=true`)).body,
  ).toMatchObject({
    links: [{ code: 'sale', status: 'expired', clicks: 3 }],
    total: 1,
  });
  expect((await api.request('GET', '/api/v1/clicks?code=sale')).body).toMatchObject({ total: 3 });
  expect((await api.request('GET', '/api/v1/links:export?tag=spring&status=active')).body).toEqual({ links: [] });
  expect((await api.request('GET', '/api/v1/links:export?tag=spring&status=expired')).body).toMatchObject({
    links: [{ code: 'sale', removalReason: 'expired', clicks: 3 }],
  });
});

test('a member sees only their own links and tags, and a viewer sees all', async () => {
  const keyFor = async (role: string) => {
    const { body } = await api.request('POST', '/api/v1/api-keys', { token: adminToken, body: { name: 'ann', role } });
    return async (path: string) => (await api.request('GET', path, { token: String(asObject(body)['token']) })).body;
  };
  const [asMember, asViewer] = [await keyFor('member'), await keyFor('viewer')];
  const own = [expect.objectContaining({ code: 'ann' })];
  expect(await asMember(`${search}?limit=1&creatorId=`)).toEqual({ links: own, complete: true });
  expect(await asMember(`${search}?creatorId=bob`)).toMatchObject({ status: 403 });
  expect(await asMember('/api/v1/links:export?creatorId=ann')).toMatchObject({ links: own });
  expect(await asMember('/api/v1/links:export?creatorId=bob')).toMatchObject({ status: 403 });
  expect(await asMember('/api/v1/tags')).toMatchObject({ tags: ['ann', 'shared'].map((tag) => ({ tag, count: 1 })) });
  expect(await asMember('/api/v1/creators')).toMatchObject({ creators: [{ creatorId: 'ann', count: 1 }] });
  expect(await asViewer('/api/v1/creators?status=active')).toMatchObject({
    creators: [{ creatorId: 'ann' }, { creatorId: 'bob' }],
  });
  const { nextCursor } = asObject(await asViewer('/api/v1/creators?limit=1'));
  expect(await asViewer(`/api/v1/creators?limit=1&cursor=${String(nextCursor)}`)).toMatchObject({
    creators: [{ creatorId: 'bob', count: 1 }],
    complete: true,
  });
  expect(await asViewer('/api/v1/tags?limit=1')).toMatchObject({ tags: [{ tag: 'shared', count: 2 }] });
});
