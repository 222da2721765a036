// SPDX-License-Identifier: Apache-2.0
// On every route, a filter value is normalized, or is rejected if it could never match as typed.
import type { Api } from '@shortlink/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { adminToken as token, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

const userAgent =
  'Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/120.0.0.0 Safari/537.36 Edg/120.0.0.0';
let api: ApiFixture;
let reportToken: string;

beforeAll(async () => {
  api = await startApi({ eventsKeepMs: 86_400_000 });
  api.shards.nowMs = Date.parse('2030-03-10T12:00:00Z');
  const post = async (path: string, body: unknown) =>
    (await api.request('POST', `/api/v1/${path}`, { body, token })).body;
  await post('links', { code: 'sale', url: 'https://example.com/', tags: ['spring'] });
  const visits = [
    { at: '2030-03-10', count: 3, country: 'GB', userAgent, referrer: 'https://t.co/a' },
    { at: '2030-03-10', count: 4, referrer: 'https://xn--bcher-kva.example/' },
  ];
  await post('clicks:import', { code: 'sale', visits });
  reportToken = ((await post('shared-reports', { code: 'sale' })) as Api.CreatedSharedReport).token;
  const map = api.shards.map() ?? expect.fail('no cluster map');
  api.shards.map = () => ({ ...map, domains: [{ name: 'default', aliases: ['go.example'] }] });
});
afterAll(async () => api.server.close());

const get = async (target: string) => api.request('GET', `/api/v1/${target}`, { token });
const readShared = async (query: string) =>
  api.request('POST', `/api/v1/shared-reports:read?${query}`, { body: { token: reportToken } });

test.each([
  ['country=uk', 3],
  ['country=XK', 0],
  ['browser=edge', 3],
  ['browser=Edge, Mozilla Firefox', 3],
  ['source=t.co', 3],
  ['source=Twitter', 3],
  ['source=https://www.bücher.example/', 4],
  ['referrer=Bücher.example.:443,t.co', 7],
])('%s selects %i clicks in statistics, exports and shared reports', async (query, clicks) => {
  expect((await get(`clicks?${query}`)).body).toMatchObject({ period: { clicks } });
  expect((await get(`clicks:export?${query}`)).body).toMatchObject({ links: [{ clicks }] });
  expect((await readShared(query)).body).toMatchObject({ period: { clicks } });
});

test.each(['country=EN', 'browser=other', 'browser=,', 'source=my newsletter', 'referrer=192.0.2.1'])(
  '%s is rejected in statistics, exports and shared reports',
  async (query) => {
    for (const response of [await get(`clicks?${query}`), await get(`clicks:export?${query}`), await readShared(query)])
      expect(response).toMatchObject({ status: 422, body: { field: query.replace(/=.*/, '') } });
  },
);

test.each([
  ['from=2030-03-10T00:00:00Z&to=2030-03-11T00:00:00Z', 7],
  ['from=2030-03-09T23:00:00Z&timeZone=Europe/Berlin', 7],
  ['to=2030-03-10T00:00:00Z', 0],
  ['to=2030-03-09T23:59:59Z', 0],
  ['to=2030-03-10T11:59:00Z', 7],
])('the period %s has %i clicks', async (query, clicks) => {
  expect((await get(`clicks?${query}`)).body).toMatchObject({ period: { clicks } });
  expect((await get(`clicks:export?${query}`)).body).toMatchObject({ links: [{ clicks }] });
});

test.each(['from=2030-03-10T11:00:00Z', 'from=2030-03-09T23:00:00Z', 'to=2030-03-10T06:00:00Z'])(
  'the time in %s is rejected, because it is within a day',
  async (query) => {
    const activity = `clicks:activity?code=sale&${query}`;
    for (const response of [
      await get(`clicks?${query}`),
      await get(`clicks:export?${query}`),
      await get(activity),
      await readShared(query),
    ])
      expect(response).toMatchObject({ status: 422, body: { field: query.replace(/=.*/, '') } });
  },
);

test.each([
  'clicks?top=1&tags=autumn,Spring',
  'clicks?top=1&domain=go.example',
  'links:search?domain=Default',
  'links:export?domain=GO.example',
  'events?code=/sale',
  'shared-reports?code=/sale',
])('%s finds the link', async (target) => {
  expect(JSON.stringify((await get(target)).body)).toContain('"sale"');
});

const linkRoutes = ['clicks', 'clicks:export', 'links:search', 'links:export'];
test.each([
  ['tag=spring,autumn', [...linkRoutes, 'shared-reports']],
  ['domain=unknown.example', linkRoutes],
  ['creatorId=ann%0A', ['links:search', 'tags']],
  ['code=https://go.example/sale', ['events', 'shared-reports']],
  ['url=example.com', ['links:search']],
  ['rule=other', ['clicks']],
])('%s is rejected by %j', async (query, routes) => {
  for (const route of routes) {
    expect((await get(`${route}?${query}`)).status, route).toBe(422);
  }
});
