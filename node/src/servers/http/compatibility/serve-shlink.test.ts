// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { SharedReadiness } from '../../shared/ready-route.ts';
import { apiToken } from '../../testing/api-fixture.ts';
import { startCompatibleApi } from '../../testing/compatible-api-fixture.ts';

const longUrl = 'https://example.org/';
const problem = (status: number, type: string, fields: object = {}) => ({
  status,
  body: { type: `https://shlink.io/api/error/${type}`, status, ...fields },
});

test('creates, gets, edits and deletes a short URL', async () => {
  const { shlink, admin } = await startCompatibleApi();
  const meta = { validSince: '2030-04-01T00:00:00+00:00', validUntil: '2031-01-01T00:00:00+00:00', maxVisits: 9 };
  const ignored = { crawlable: true, validateUrl: true, deviceLongUrls: { ios: null }, shortCodeLength: 5 };
  const created = await shlink('POST', '/short-urls', {
    longUrl,
    pathPrefix: 'a/',
    customSlug: 'b',
    title: 'T',
    tags: ['x'],
    ...meta,
    ...ignored,
  });
  const body = {
    shortCode: 'a/b',
    shortUrl: 'https://go.example.com/a/b',
    longUrl,
    title: 'T',
    tags: ['x'],
    domain: null,
    forwardQuery: true,
    meta,
  };
  expect(created).toMatchObject({ status: 200, body: { ...body, dateCreated: '2030-03-10T12:00:00+00:00' } });
  await admin('POST', 'clicks:import', { code: 'a/b', visits: [{ at: '2030-03-10', count: 2 }] });
  const visitsSummary = { total: 2, nonBots: 2, bots: 0 };
  expect((await shlink('GET', '/short-urls/a/b')).body).toMatchObject({ ...body, visitsSummary });
  expect((await shlink('PATCH', '/short-urls/a/b', ignored)).body).toMatchObject(body);
  const changes = { longUrl: `${longUrl}new`, title: null, tags: [], forwardQuery: false };
  expect(
    (await shlink('PATCH', '/short-urls/a%2Fb', { ...changes, validUntil: null, maxVisits: '4' })).body,
  ).toMatchObject({ ...changes, visitsSummary, meta: { ...meta, validUntil: null, maxVisits: 4 } });
  expect((await shlink('DELETE', '/short-urls/a/b')).status).toBe(204);
  expect(await shlink('GET', '/short-urls/a/b')).toMatchObject(
    problem(404, 'short-url-not-found', { shortCode: 'a/b' }),
  );
});

test('only findIfExists returns an existing link, and only shorten takes the key from the query', async () => {
  const { shlink, send } = await startCompatibleApi();
  const { body } = await shlink('POST', '/short-urls', { longUrl, findIfExists: true, shortCodeLength: null });
  const { shortUrl } = body as { shortUrl: string };
  const shorten = `/rest/v2/short-urls/shorten?apiKey=${apiToken}&longUrl=${longUrl}`;
  expect((await send(`${shorten}&findIfExists=true&format=txt`)).body).toBe(shortUrl);
  expect((await send(`${shorten}&findIfExists=true`, { headers: { accept: 'text/plain' } })).body).toBe(shortUrl);
  expect((await send(`${shorten}&tags[]=a&tags[]=b`)).body).toMatchObject({ tags: ['a', 'b'] });
  expect((await send(`${shorten}&deviceLongUrls[ios]=${longUrl}`)).body).toMatchObject({ type: 'INVALID_ARGUMENT' });
  expect(await send(`/rest/v3/short-urls?apiKey=${apiToken}`)).toMatchObject(problem(401, 'missing-authentication'));
});

test("rejects invalid and unsupported fields by Shlink's names", async () => {
  const { shlink, seed } = await startCompatibleApi();
  await seed('a');
  const shared = {
    longUrl: 'x',
    validUntil: 'tomorrow',
    validSince: 1,
    maxVisits: 0,
    tags: [1],
    forwardQuery: 'no',
    deviceLongUrls: { ios: longUrl },
    password: 'x',
    disabled: true,
  };
  const onCreate = {
    pathPrefix: 'a',
    customSlug: 'a?b',
    domain: 'other.example',
    shortCodeLength: 2,
    findIfExists: 'yes',
  };
  for (const [method, path, fields] of [
    ['POST', '', { ...shared, ...onCreate }],
    ['PATCH', '/a', shared],
  ] as const)
    for (const [name, value] of Object.entries(fields))
      expect
        .soft(await shlink(method, `/short-urls${path}`, { longUrl, [name]: value }))
        .toMatchObject(problem(400, 'invalid-data', { invalidElements: [name] }));
  expect((await shlink('PATCH', '/short-urls/a', { url: longUrl })).body).toMatchObject({
    invalidElements: ['longUrl'],
  });
  expect(await shlink('POST', '/short-urls', null)).toMatchObject(problem(400, 'invalid-data'));
  expect(await shlink('POST', '/short-urls', { longUrl, customSlug: 'a' })).toMatchObject(
    problem(400, 'non-unique-slug', { customSlug: 'a' }),
  );
  expect(await shlink('GET', '/tags', undefined, 'wrong')).toMatchObject(problem(401, 'invalid-api-key'));
  expect(await shlink('GET', '/other')).toMatchObject(problem(404, 'not-found'));
  const detail: unknown = expect.stringContaining('individual visits are not stored');
  expect(await shlink('GET', '/short-urls/a/visits')).toMatchObject(problem(501, 'not-implemented', { detail }));
});

test('a domain selects its own links, by name or alias', async () => {
  const { shlink, admin } = await startCompatibleApi();
  await admin('PUT', 'domains/brand.example', { aliases: ['www.brand.example'], rootUrl: longUrl });
  for (const [given, domain] of [
    ['WWW.brand.example', 'brand.example'],
    ['go.example.com', null],
  ])
    expect((await shlink('POST', '/short-urls', { longUrl, customSlug: 'a', domain: given })).body).toMatchObject({
      shortCode: 'a',
      domain,
    });
  expect((await shlink('GET', '/short-urls?domain=DEFAULT')).body).toMatchObject({
    shortUrls: { data: [{ domain: null }] },
  });
  expect((await shlink('DELETE', '/short-urls/a?domain=other.example')).status).toBe(404);
  expect((await shlink('DELETE', '/short-urls/a?domain=brand.example')).status).toBe(204);
  expect((await shlink('GET', '/short-urls/a')).status).toBe(200);
  const data = [
    { domain: 'go.example.com', isDefault: true },
    { domain: 'brand.example', isDefault: false, redirects: { baseUrlRedirect: longUrl } },
  ];
  expect((await shlink('GET', '/domains')).body).toMatchObject({ domains: { data } });
});

test('lists have numbered pages, filters and orders', async () => {
  const { shlink, seed } = await startCompatibleApi();
  await seed('b', 5, { tags: ['x'], title: 'Spring' });
  await seed('a', 1, { tags: ['x', 'y'] });
  await seed('d', 9, { tags: ['y'] });
  await seed('c', 2);
  for (const [query, codes, totalItems] of [
    ['itemsPerPage=-1', 'cdab', 4],
    ['itemsPerPage=3&page=2', 'b', 4],
    ['page=2', '', 4],
    ['orderBy=visits-DESC&itemsPerPage=2&page=2', 'ca', 4],
    ['orderBy=shortCode-ASC&itemsPerPage=2&page=2', 'cd', 4],
    ['searchTerm=spr', 'b', 1],
    ['tags[]=X&tags[]=y', 'dab', 3],
    ['tags[0]=x&tags[1]=y&tagsMode=all', 'a', 1],
    ['excludeTags[]=x', 'cd', 2],
    ['startDate=2030-03-10T13:00:02+01:00&endDate=2030-03-10T12:00:03Z', 'da', 2],
  ] as const) {
    const data = codes.split('').map((shortCode) => ({ shortCode }));
    expect
      .soft((await shlink('GET', `/short-urls?${query}`)).body, query)
      .toMatchObject({ shortUrls: { data, pagination: { totalItems } } });
  }
  for (const name of ['page', 'itemsPerPage', 'orderBy', 'tagsMode', 'startDate', 'apiKeyName'])
    expect((await shlink('GET', `/short-urls?${name}=constructor`)).body).toMatchObject({ invalidElements: [name] });
  expect((await shlink('GET', '/tags')).body).toMatchObject({ tags: { data: ['x', 'y'] } });
  expect((await shlink('GET', '/tags/stats?orderBy=visits-DESC&itemsPerPage=1')).body).toMatchObject({
    tags: { data: [{ tag: 'y', shortUrlsCount: 2, visitsSummary: { total: 10 } }], pagination: { pagesCount: 2 } },
  });
  expect((await shlink('GET', '/visits')).body).toMatchObject({ visits: { nonOrphanVisits: { total: 17 } } });
});

test('a list that would read too many links is rejected instead of truncated', async () => {
  const { api, shlink } = await startCompatibleApi();
  vi.spyOn(api.search, 'links').mockResolvedValue({ links: [], total: 10_001, nextCursor: undefined, complete: true });
  expect((await shlink('GET', '/short-urls?page=1000')).status).toBe(200);
  for (const query of ['page=1001', 'orderBy=title-ASC', 'itemsPerPage=-1'])
    expect(await shlink('GET', `/short-urls?${query}`)).toMatchObject(problem(400, 'invalid-data'));
});

test('a list is unavailable while the links of its owner are being counted', async () => {
  const { api, shlink } = await startCompatibleApi();
  const paused = { nextCursor: undefined, complete: false, linksRead: 1000 };
  vi.spyOn(api.search, 'tags').mockResolvedValue({ ...paused, tags: [] });
  vi.spyOn(api.search, 'links')
    .mockResolvedValueOnce({ links: [], nextCursor: undefined, complete: true })
    .mockResolvedValueOnce({ ...paused, links: [], total: 0 });
  for (const path of ['/short-urls', '/short-urls?orderBy=visits-DESC', '/tags'])
    expect((await shlink('GET', path)).status, path).toBe(503);
});

test('health needs no key, and follows readiness', async () => {
  const readiness = new SharedReadiness();
  const { send } = await startCompatibleApi({ readiness });
  expect(await send('/rest/health')).toMatchObject({ status: 503, body: { status: 'fail' } });
  readiness.set('ready');
  expect(await send('/rest/v3/health')).toMatchObject({ status: 200, body: { status: 'pass' } });
});

test('a link with a visit limit redirects without a confirmation, as in Shlink', async () => {
  const { shlink, api } = await startCompatibleApi();
  await shlink('POST', '/short-urls', { longUrl, customSlug: 'once', maxVisits: 1 });
  const link = await api.links.get('once', { deadlineMs: Infinity, consistency: 'linearizable' });
  expect([link.maxVisits, link.confirmVisit]).toEqual([1, undefined]);
});

test('version 1 works, and a body is a form or JSON of any content type', async () => {
  const { send } = await startCompatibleApi();
  const json = JSON.stringify({ longUrl, tags: ['a'], findIfExists: true, maxVisits: 5 });
  const form = new URLSearchParams({ longUrl, 'tags[]': 'a', findIfExists: '1', maxVisits: '5' });
  const multipart = new FormData();
  for (const [name, value] of form) multipart.set(name, value);
  const types = ['', 'text/plain; charset=utf-8', 'application/x-www-form-urlencoded'];
  const codes = new Set();
  for (const body of [form, multipart, ...types.map((type) => new Blob([json], { type }))]) {
    const response = await send('/rest/v1/short-urls', { method: 'POST', headers: { 'x-api-key': apiToken }, body });
    expect(response).toMatchObject({ status: 200, body: { longUrl, tags: ['a'], meta: { maxVisits: 5 } } });
    codes.add((response.body as { shortCode: string }).shortCode);
  }
  expect(codes.size).toBe(5);
});

test('a past validUntil ends a link, which stays visible and can be extended', async () => {
  const { api, shlink, seed, send, newKey } = await startCompatibleApi();
  const statusOf = async () =>
    (await send('/api/v1/links/a', { headers: { authorization: `Bearer ${apiToken}` } })).status;
  const validUntil = '2020-01-01T00:00:00+00:00';
  await seed('a', 3);
  expect((await shlink('PATCH', '/short-urls/a', { validUntil })).status).toBe(200);
  api.shards.nowMs += 2000;
  expect((await shlink('PATCH', '/short-urls/a', { validUntil, title: 'Ended' })).status).toBe(200);
  expect(await statusOf()).toBe(410);
  const link = { shortCode: 'a', title: 'Ended', visitsCount: 3 };
  expect((await shlink('GET', '/short-urls/a')).body).toMatchObject(link);
  expect((await shlink('GET', '/short-urls/a', undefined, await newKey({ role: 'member' }))).status).toBe(404);
  expect((await shlink('GET', '/short-urls')).body).toMatchObject({ shortUrls: { data: [link] } });
  expect((await shlink('GET', '/short-urls?excludePastValidUntil=true')).body).toMatchObject({
    shortUrls: { data: [] },
  });
  await shlink('PATCH', '/short-urls/a', { validUntil: '2031-01-01T00:00:00+00:00' });
  expect(await statusOf()).toBe(200);
});

test('findIfExists keeps links with different tags apart', async () => {
  const { shlink } = await startCompatibleApi();
  const find = async (tag: string) =>
    (await shlink('POST', '/short-urls', { longUrl, findIfExists: true, tags: [tag] })).body;
  const links = [await find('newsletter'), await find('poster')];
  expect(links).toMatchObject([{ tags: ['newsletter'] }, { tags: ['poster'] }]);
  expect([await find('newsletter'), await find('Poster')]).toEqual(links);
});

test('deleting the visits of a short URL resets its clicks', async () => {
  const { shlink, admin } = await startCompatibleApi();
  await admin('POST', 'links:import', { links: [{ code: 'a/b', url: longUrl, clicks: 7 }] });
  expect(await shlink('DELETE', '/short-urls/a/b/visits')).toMatchObject({ status: 200, body: { deletedVisits: 7 } });
  expect((await shlink('GET', '/short-urls/a/b')).body).toMatchObject({ visitsSummary: { total: 0 } });
  expect(await shlink('DELETE', '/short-urls/none/visits')).toMatchObject(problem(404, 'short-url-not-found'));
});

test('a visit limit that is added later brings no confirmation, and removes none', async () => {
  const { shlink, api } = await startCompatibleApi();
  await shlink('POST', '/short-urls', { longUrl, customSlug: 'later' });
  await api.links.create({ url: longUrl, code: 'native', maxVisits: 1 }, { deadlineMs: Infinity });
  const limit = async (code: string, maxVisits: number | null) => {
    await shlink('PATCH', `/short-urls/${code}`, { maxVisits });
    const link = await api.links.get(code, { deadlineMs: Infinity, consistency: 'linearizable' });
    return [link.maxVisits, link.confirmVisit];
  };
  expect(await limit('later', 2)).toEqual([2, undefined]);
  expect(await limit('native', 2)).toEqual([2, true]);
  expect(await limit('native', null)).toEqual([undefined, undefined]);
});

test('a duplicate is found although it has a card, which the API cannot state', async () => {
  const { shlink, api } = await startCompatibleApi();
  const body = { longUrl, customSlug: 'card', findIfExists: true };
  await shlink('POST', '/short-urls', body);
  await api.links.update('card', { cardTitle: 'Red shoes' }, { deadlineMs: Infinity });
  expect(await shlink('POST', '/short-urls', body)).toMatchObject({ status: 200, body: { shortCode: 'card' } });
});
