// SPDX-License-Identifier: Apache-2.0
// On every route, a filter value is normalized, or causes a warning if it could never match as typed.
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
  '%s selects nothing, with a warning, in statistics, exports and shared reports',
  async (query) => {
    const warnings = [expect.stringContaining(query.replace(/=.*/, ''))];
    for (const { body } of [await get(`clicks?${query}`), await readShared(query)])
      expect(body).toMatchObject({ period: { clicks: 0 }, warnings });
    expect((await get(`clicks:export?${query}`)).body).toMatchObject({ links: [{ clicks: 0 }], warnings });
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
])('%s finds nothing, with a warning, in %j', async (query, routes) => {
  for (const route of routes) {
    const response = await get(`${route}?${query}`);
    expect(response, route).toMatchObject({ status: 200, body: { warnings: [expect.any(String)] } });
    expect(JSON.stringify(response.body), route).not.toMatch(/"sale"|"spring"|"clicks":[1-9]/);
  }
});

test.each(['clicks', 'clicks:export'])('the CSV of %s has the warning in a header', async (route) => {
  const response = await fetch(`${api.origin}/api/v1/${route}?format=csv&browser=東%0Ax`, {
    headers: { authorization: `Bearer ${token}` },
  });
  expect(response.headers.get('x-shortlink-warning')).toContain('no browser is named');
  expect(await response.text()).toMatch(/^(?:dimension|code),/);
});
