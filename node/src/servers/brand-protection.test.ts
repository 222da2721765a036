// SPDX-License-Identifier: Apache-2.0
// Checks bans, and the creators and reserved codes of domains, through the HTTP API.
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { blockWithoutCause } from '../services/testing/recorded-links.ts';
import { adminToken, apiToken, startApi } from './testing/api-fixture.ts';
import type { ApiFixture } from './testing/api-fixture.ts';

const url = 'https://example.org/';
const bad = 'https://login.bad.example/';

let api: ApiFixture;
let bob: string;
beforeEach(async () => {
  api = await startApi();
  const key = await send('POST', 'api-keys', { name: 'bob', role: 'member', creatorId: 'bob' });
  bob = (key.body as { token: string }).token;
  await send('PUT', 'teams/brand', { members: ['bob'] });
});
afterEach(async () => api.server.close());

async function send(method: string, path: string, body?: unknown, token = adminToken) {
  const [secret, team] = token.split(' as ');
  return api.request(method, `/api/v1/${path}`, {
    body,
    token: secret,
    headers: team ? { 'x-shortlink-team': team } : {},
  });
}

async function expectEveryCreateRejected(link: object, token: string, reason: string): Promise<void> {
  for (const [path, body] of [
    ['links', link],
    ['links:batch', { links: [link] }],
    ['changes', [{ createLink: { code: 'new', ...link } }]],
    ['links:import', { links: [link] }],
  ] as const)
    expect(JSON.stringify((await send('POST', path, body, token)).body), path).toContain(reason);
}

async function scan(request: object): Promise<readonly string[]> {
  const all: string[] = [];
  let cursor: string | undefined;
  do {
    const { body } = await send('POST', 'links:blockMatching', { ...request, cursor });
    const page = body as { codes: string[]; nextCursor?: string };
    all.push(...page.codes);
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  return all;
}

describe('a banned host', () => {
  const ban = { kind: 'host', value: '*.bad.example' };

  test('is rejected in every write until the ban is lifted, and is reported to link check', async () => {
    await send('POST', 'links', { code: 'old', url });
    await send('PUT', 'bans/host/*.BAD.example.');
    await expectEveryCreateRejected({ url: bad }, adminToken, 'an administrator has banned');
    expect((await send('PATCH', 'links/old', { expiredUrl: bad })).status).toBe(422);
    expect((await send('PUT', 'domains/default', { rootUrl: bad })).status).toBe(422);
    expect((await send('GET', 'bans')).body).toEqual({ bans: [{ ...ban, stopsLinks: true }] });
    expect((await send('GET', 'destination-policy')).body).toMatchObject({ blocked: [ban.value] });
    expect((await send('DELETE', 'bans/host/*.bad.example')).status).toBe(204);
    expect((await send('DELETE', 'bans/host/*.bad.example')).status).toBe(404);
    expect((await send('POST', 'links', { url: bad })).status).toBe(201);
  });

  test.each([
    [' HTTPS://Bücher.example:8443/a/b?c ', 'xn--bcher-kva.example'],
    ['0x7f.1', '127.0.0.1'],
    ['[2001:DB8:0::1]', '[2001:db8::1]'],
    ['a.example b.example', undefined],
    ['*', undefined],
    ['bad*.example', undefined],
  ])('%j is stored as %s', async (given, value) => {
    const response = await send('PUT', `bans/host/${encodeURIComponent(given)}`);
    expect(response).toMatchObject(value === undefined ? { status: 422 } : { body: { value } });
  });

  test('has its links blocked, whichever destination names it, and unblocked unless another ban applies', async () => {
    const expiresAt = new Date(api.shards.nowMs + 1000).toISOString();
    const links = [
      { code: 'a-url', url: bad, creatorId: 'eve' },
      { code: 'b-rule', url, rules: [{ devices: ['ios'], url: bad }] },
      { code: 'good', url },
      { code: 'x-template', url, urlTemplate: `${bad}{path}` },
      { code: 'y-expired', url, expiredUrl: bad, expiresAt },
    ];
    await send('POST', 'links:batch', { links });
    api.shards.nowMs += 2000;
    const matching = ['a-url', 'b-rule', 'x-template', 'y-expired'];
    expect(await scan({ ...ban, dryRun: true })).toEqual(matching);
    expect(await scan(ban)).toEqual(matching);
    expect(await scan(ban)).toEqual([]);
    expect((await send('GET', 'links/b-rule')).body).toMatchObject({ blocked: true });
    expect((await send('GET', 'links/y-expired')).status).toBe(410);
    await send('PUT', 'bans/owner/eve');
    expect(await scan({ ...ban, blocked: false })).toEqual(matching.slice(1));
  });
});

describe('lifting a ban', () => {
  const ban = { kind: 'host', value: 'login.bad.example' };
  const lift = { ...ban, blocked: false };
  const create = async (codes: readonly string[], more = {}) =>
    send('POST', 'links:batch', { links: codes.map((code) => ({ code, url: bad, creatorId: 'eve', ...more })) });

  test.each(['live', 'expired', 'deleted'])(
    'leaves %s links that were blocked individually, before or after the ban',
    async (state) => {
      const codes = ['after', 'banned', 'before'];
      await create(codes, { expiresAt: new Date(api.shards.nowMs + 1000).toISOString() });
      if (state === 'expired') api.shards.nowMs += 2000;
      if (state === 'deleted') for (const code of codes) await send('DELETE', `links/${code}`);
      await send('POST', 'links:block', { code: 'before' });
      expect(await scan(ban)).toEqual(['after', 'banned']);
      await send('POST', 'links:block', { code: 'after' });
      expect(await scan({ ...lift, includeUnconfirmed: true })).toEqual(['banned']);
      expect(await scan({ ...ban, dryRun: true })).toEqual(['banned']);
    },
  );

  test('lists blocks without a cause, from an import or from an earlier ban, and reverts them only on request', async () => {
    await create(['a-old']);
    await blockWithoutCause(api.shards, 'a-old');
    await create(['b-owner']);
    await scan({ kind: 'owner', value: 'eve' });
    await send('POST', 'links:import', { links: [{ code: 'c-import', url: bad, blocked: true }] });
    const codes = ['a-old', 'b-owner', 'c-import'];
    const unconfirmed = codes.map((code) => ({ code, url: bad }));
    expect((await send('POST', 'links:blockMatching', lift)).body).toMatchObject({ codes: [], unconfirmed });
    expect(await scan({ ...lift, includeUnconfirmed: true })).toEqual(codes);
  });

  test('can be previewed while the ban exists, but not anticipated', async () => {
    await create(['a']);
    await send('PUT', `bans/host/${ban.value}`);
    await scan(ban);
    const preview = { ...lift, dryRun: true, asIfLifted: true };
    expect([await scan(lift), await scan(preview)]).toEqual([[], ['a']]);
    expect((await send('POST', 'links:blockMatching', { ...lift, asIfLifted: true })).status).toBe(422);
    await send('PUT', 'bans/host/*.bad.example');
    expect((await send('POST', 'links:blockMatching', preview)).body).toMatchObject({ codes: [], kept: 1 });
    for (const path of ['links/a', 'links:history?code=a', 'links:export'])
      expect(JSON.stringify((await send('GET', path, undefined, apiToken)).body)).not.toMatch(/blockCause|host:/);
  });
});

describe('a banned owner', () => {
  test('cannot write or receive links, even through a team', async () => {
    await send('POST', 'links', { code: 'mine', url }, bob);
    await send('POST', 'links', { code: 'other', url });
    await send('POST', 'links', { code: 'gone', url }, bob);
    await send('DELETE', 'links/gone', undefined, bob);
    await send('PUT', 'bans/owner/bob');
    const reason = 'banned the owner bob';
    for (const token of [bob, `${bob} as brand`]) await expectEveryCreateRejected({ url }, token, reason);
    await expectEveryCreateRejected({ url, creatorId: 'bob' }, apiToken, reason);
    for (const [method, path, body, token] of [
      ['PATCH', 'links/mine', { title: 'a' }, bob],
      ['DELETE', 'links/mine', undefined, bob],
      ['POST', 'changes', [{ deleteLink: { code: 'mine' } }], bob],
      ['POST', 'links:transfer', { code: 'mine', creatorId: 'team:brand' }, bob],
      ['POST', 'links:transfer', { code: 'other', creatorId: 'bob' }, apiToken],
      ['POST', 'links:restore', { code: 'gone' }, apiToken],
    ] as const)
      expect(JSON.stringify((await send(method, path, body, token)).body), path).toContain(reason);
    expect(await scan({ kind: 'owner', value: 'bob' })).toEqual(['gone', 'mine']);
  });

  test('cannot write through a signed token that acts for another owner, or through one derived from it', async () => {
    const tokenOf = async (path: string, body: object, parent?: string): Promise<string> =>
      ((await send('POST', path, body, parent)).body as { token: string }).token;
    const request = { grants: ['write owner=bob'] };
    const signed = await tokenOf('tokens', request, await tokenOf('api-keys', { name: 'importer', role: 'editor' }));
    const derived = await tokenOf('tokens', request, signed);
    expect((await send('POST', 'links', { code: 'mine', url }, derived)).status).toBe(201);
    await send('PUT', 'bans/owner/importer');
    for (const token of [signed, derived]) {
      await expectEveryCreateRejected({ url }, token, 'banned the owner importer');
      for (const method of ['PATCH', 'DELETE'])
        expect((await send(method, 'links/mine', method === 'PATCH' ? { url: bad } : undefined, token)).status).toBe(
          403,
        );
    }
  });

  test('that is a team cannot hand its links to its members', async () => {
    await send('POST', 'links', { code: 'ours', url }, `${bob} as brand`);
    await send('PUT', 'bans/owner/team:brand');
    expect((await send('POST', 'links:transfer', { code: 'ours', creatorId: 'bob' }, bob)).status).toBe(403);
    expect((await send('POST', 'links:transfer', { code: 'ours', creatorId: 'bob' })).status).toBe(200);
  });

  test('has all links blocked, even if they need several requests', async () => {
    await send('POST', 'links:batch', { links: Array.from({ length: 450 }, (_, i) => ({ url, code: `a${i}` })) }, bob);
    expect(new Set(await scan({ kind: 'owner', value: 'bob' })).size).toBe(450);
  });
});

describe('a restricted domain', () => {
  const domain = 'brand.example';

  test('accepts only the links of its creators, and those of administrators', async () => {
    await send('PUT', `domains/${domain}`, { creators: ['team:brand', 'k8s:web/*'] });
    for (const token of [bob, apiToken])
      await expectEveryCreateRejected({ url, domain }, token, 'may not create links');
    const status = async (token: string, creatorId?: string): Promise<number> =>
      (await send('POST', 'links', { url, domain, creatorId }, token)).status;
    expect([await status(`${bob} as brand`), await status(adminToken)]).toEqual([201, 201]);
    expect([await status(adminToken, 'k8s:web/a'), await status(adminToken, 'k8s:shop/a')]).toEqual([201, 403]);
    expect((await send('POST', 'links', { url }, bob)).status).toBe(201);
  });

  test('lets only administrators transfer a link to an owner who is not among its creators', async () => {
    await send('PUT', `domains/${domain}`, { creators: ['team:brand', 'ann'] });
    await send('POST', 'links', { url, domain, code: 'sale' }, `${bob} as brand`);
    const transfer = async (creatorId: string, token: string, code = `sale@${domain}`): Promise<number> =>
      (await send('POST', 'links:transfer', { code, creatorId }, token)).status;
    for (const token of [bob, `${bob} as brand`, apiToken]) expect(await transfer('bob', token)).toBe(403);
    expect(await transfer('bob', bob, 'sale@Brand.Example')).not.toBe(200);
    expect([await transfer('ann', apiToken), await transfer('bob', adminToken)]).toEqual([200, 200]);
  });

  test('keeps reserved codes for administrators, in every spelling, and from the trash', async () => {
    await send('POST', 'links', { url, code: 'login' }, bob);
    await send('PUT', 'domains/default', { reservedCodes: [' /Login'] });
    expect((await send('PATCH', 'links/login', { title: 'a' }, bob)).status).toBe(200);
    await send('DELETE', 'links/login');
    expect((await send('POST', 'links:restore', { code: 'login' }, bob)).status).toBe(403);
    for (const code of ['LOGIN', 'login.', 'login/x'])
      await expectEveryCreateRejected({ url, code }, bob, 'is reserved');
    expect((await send('POST', 'links', { url, code: 'login-help' }, bob)).status).toBe(201);
    expect((await send('POST', 'links', { url, code: 'Login' })).status).toBe(201);
    expect((await send('PUT', 'domains/default', { reservedCodes: ['a/b'] })).status).toBe(422);
  });

  test('keeps its restrictions if a request omits them, and shows them only to administrators', async () => {
    const restrictions = { creators: ['ann'], reservedCodes: ['login'] };
    await send('PUT', 'domains/default', restrictions);
    expect((await send('PUT', 'domains/default', { rootUrl: url })).body).toMatchObject(restrictions);
    expect(JSON.stringify((await send('GET', 'domains', undefined, bob)).body)).not.toMatch(/ann|login/);
    await send('PUT', 'domains/default', { creators: [] });
    expect((await send('POST', 'links', { url }, bob)).status).toBe(201);
  });
});

test('a grant cannot smuggle a control character into a creator ID', async () => {
  const grants = ['write owner=a%1Bb'];
  expect((await send('POST', 'tokens', { grants })).status).toBe(422);
  expect((await send('POST', 'api-keys', { name: 'app', grants: ['write creatorId=a%0Ab'] })).status).toBe(422);
});

test('bans require an administrator', async () => {
  expect((await send('PUT', 'bans/owner/ann', undefined, apiToken)).status).toBe(403);
  expect((await send('POST', 'links:blockMatching', { kind: 'owner', value: 'ann' }, apiToken)).status).toBe(403);
});
