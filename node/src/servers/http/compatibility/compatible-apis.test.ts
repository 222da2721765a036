// SPDX-License-Identifier: Apache-2.0
import { connect } from 'node:net';
import { expect, test, vi } from 'vitest';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { RequestMemory } from '../../memory/request-memory.ts';
import { apiToken } from '../../testing/api-fixture.ts';
import { startCompatibleApi } from '../../testing/compatible-api-fixture.ts';
import { signedIn } from '../../testing/signed-in.ts';
import { compatibleApis } from './compatible-apis.ts';

const url = 'https://example.org/';
const create = { action: 'shorturl', url };
const createPaths = [`/yourls-api.php?action=shorturl&url=${url}`, `/rest/v3/short-urls/shorten?longUrl=${url}`];

test.each([
  [[], [404, 404]],
  [['yourls'], [200, 404]],
  [['shlink'], [404, 200]],
])('serves only the APIs in %j', async (enabled, statuses) => {
  const { yourls, shlink } = await startCompatibleApi({ compatibility: compatibleApis(enabled) });
  expect([(await yourls(create)).status, (await shlink('GET', '/health')).status]).toEqual(statuses);
});

test('neither a session cookie nor a HEAD request creates a link', async () => {
  const { api, send } = await startCompatibleApi();
  const { headers = {} } = (await signedIn(api, 'ann', ['admins'])).session;
  for (const path of createPaths) {
    expect((await send(path, { headers })).status).toBeOneOf([401, 403]);
    expect((await send(`${path}&signature=${apiToken}&apiKey=${apiToken}`, { method: 'HEAD' })).status).toBe(405);
  }
  expect((await send('/api/v1/links:search', { headers })).body).toMatchObject({ links: [] });
});

test("pages may call Shlink's API only if it requires a key", async () => {
  const origin = 'https://app.example';
  const { send } = await startCompatibleApi();
  const { headers } = await send('/rest/v3/tags', {
    method: 'OPTIONS',
    headers: { origin, 'access-control-request-headers': 'x-api-key' },
  });
  expect(Object.fromEntries(headers)).toMatchObject({
    'access-control-allow-origin': '*',
    'access-control-allow-headers': 'x-api-key',
  });
  const open = await startCompatibleApi({ authenticator: newAuthenticator(undefined) });
  for (const path of createPaths) {
    expect((await open.send(path, { headers: { origin } })).status).toBe(403);
    expect((await open.send(path, { headers: { 'sec-fetch-site': 'cross-site' } })).status).toBe(403);
    const local = await open.send(path);
    expect([local.status, local.headers.get('access-control-allow-origin')]).toEqual([200, null]);
  }
});

test("a member neither sees nor changes others' links, and a viewer changes none", async () => {
  const { yourls, shlink, seed, newKey } = await startCompatibleApi();
  await seed('other', 4, { url, tags: ['secret'] });
  const member = await newKey({ role: 'member' });
  expect((await yourls(create, member)).status).toBe(200);
  for (const action of ['expand', 'url-stats'])
    expect((await yourls({ action, shorturl: 'other' }, member)).status).toBe(404);
  expect((await yourls({ action: 'db-stats' }, member)).body).toMatchObject({
    'db-stats': { total_links: 1, total_clicks: 0 },
  });
  for (const path of ['/short-urls', '/tags', '/tags/stats', '/short-urls/other'])
    expect(JSON.stringify((await shlink('GET', path, undefined, member)).body)).not.toContain('secret');
  const viewer = await newKey({ name: 'bob', role: 'viewer' });
  expect((await yourls(create, viewer)).status).toBe(403);
  for (const [key, status] of [
    [member, 404],
    [viewer, 403],
  ] as const)
    for (const method of ['PATCH', 'DELETE'])
      expect((await shlink(method, '/short-urls/other', { title: 'x' }, key)).status).toBe(status);
});

test('a client that cannot have reuse gets a new link', async () => {
  const { yourls, shlink, newKey } = await startCompatibleApi();
  const key = await newKey({ grants: ['write code=a'] });
  expect((await yourls({ ...create, keyword: 'a' }, key)).status).toBe(200);
  expect((await shlink('PATCH', '/short-urls/a', { title: 'x' }, key)).status).toBe(200);
});

test('bans, blocks, expiry, transfers and purges apply, and changes are audited', async () => {
  const { api, yourls, shlink, admin, newKey } = await startCompatibleApi({ eventsKeepMs: 86_400_000 });
  const key = await newKey({ role: 'member' });
  for (const keyword of ['blocked', 'expired', 'moved', 'purged']) await yourls({ ...create, keyword }, key);
  await shlink('PATCH', '/short-urls/expired', { validUntil: '2030-03-10T12:00:01Z' }, key);
  api.shards.nowMs += 60_000;
  const { events } = (await admin('GET', 'events')) as { events: { type: string; actor: string }[] };
  expect(new Set(events.filter(({ actor }) => actor === 'ann').map(({ type }) => type))).toEqual(
    new Set(['link.created', 'link.updated']),
  );
  await admin('POST', 'links:block', { code: 'blocked' });
  await admin('POST', 'links:transfer', { code: 'moved', creatorId: 'bob' });
  await admin('POST', 'links:purge', { code: 'purged' });
  expect((await shlink('PATCH', '/short-urls/blocked', { longUrl: `${url}x` }, key)).status).toBe(403);
  for (const shorturl of ['expired', 'moved', 'purged'])
    expect((await yourls({ action: 'expand', shorturl }, key)).status).toBe(404);
  await admin('PUT', 'bans/host/example.org', {});
  expect((await yourls(create, key)).body).toMatchObject({ code: 'error:nourl' });
  expect((await shlink('POST', '/short-urls', { longUrl: url }, key)).body).toMatchObject({
    invalidElements: ['longUrl'],
  });
});

test('the subrequests of a request share its deadline, and count once towards the rate limit', async () => {
  const { api, yourls, shlink, newKey } = await startCompatibleApi();
  const key = await newKey({ role: 'editor', requestsPerMinute: 1 });
  const deadlineMs = api.clock.monotonicMs() + 5000;
  vi.spyOn(api.search, 'links').mockImplementation(async () => {
    vi.spyOn(api.clock, 'monotonicMs').mockReturnValue(deadlineMs - 1);
    return { links: [], total: 0, nextCursor: undefined, complete: true };
  });
  const stats = vi.spyOn(api.clicks, 'stats');
  expect((await yourls({ action: 'stats' }, key)).status).toBe(200);
  expect(stats.mock.lastCall?.[1].deadlineMs).toBe(deadlineMs);
  for (const { status, headers } of [await yourls(create, key), await shlink('GET', '/tags', undefined, key)])
    expect([status, headers.has('retry-after')]).toEqual([429, true]);
});

test('stalled anonymous forms are disconnected, and keep no other request out', async () => {
  const { api, yourls } = await startCompatibleApi({ memory: new RequestMemory(2 ** 20, () => 2 ** 20) });
  const form = `POST /yourls-api.php HTTP/1.1\r\nHost: a\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: 65000\r\n\r\n${'a'.repeat(1000)}`;
  const sockets = Array.from({ length: 170 }, () => connect(Number(new URL(api.origin).port), '127.0.0.1'));
  for (const socket of sockets)
    socket
      .on('error', () => {})
      .resume()
      .write(form);
  await expect.poll(() => sockets.some(({ destroyed }) => destroyed), { timeout: 4000 }).toBe(true);
  await expect.poll(async () => (await yourls(create)).status, { timeout: 4000 }).toBe(200);
  expect(sockets.some(({ destroyed }) => !destroyed)).toBe(true);
});

test('JSON responses and errors name their charset, which the HTTP API does only on request', async () => {
  const { seed, send, yourls, shlink } = await startCompatibleApi();
  await seed('menu', 0, { title: 'Menü' });
  const get = async (code: string, accept: string) =>
    send(`/api/v1/links/${code}`, { headers: { authorization: `Bearer ${apiToken}`, accept } });
  for (const code of ['menu', 'café']) {
    const responses = [
      await shlink('GET', `/short-urls/${code}`),
      await yourls({ action: 'expand', shorturl: code }),
      await get(code, 'application/json; charset=UTF-8'),
    ];
    for (const { headers } of responses) expect(headers.get('content-type')).toMatch(/json; charset=utf-8$/);
  }
  expect((await get('menu', 'application/json')).headers.get('content-type')).toBe('application/json');
});
