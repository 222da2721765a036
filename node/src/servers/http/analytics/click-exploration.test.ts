// SPDX-License-Identifier: Apache-2.0
// The parts of the statistics with which a client explores them: every row must lead to its own number.
import type { Api } from '@shortlink/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { userAgents } from '../../../../../e2e/harness/user-agents.ts';
import { adminToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

let api: ApiFixture;
beforeAll(async () => {
  api = await startApi();
  api.shards.nowMs = Date.parse('2030-03-10T12:00:00Z');
  const at = '2030-03-10T07:30:00Z';
  const visits = [
    { at, count: 1 },
    { at, count: 2, userAgent: `${userAgents.iPhone} Instagram 300.0` },
    { at, count: 4, referrer: 'https://l.instagram.com/', userAgent: userAgents.android, country: 'DE' },
    { at: '2030-03-08T11:00:00Z', count: 8 },
    { at: '2030-03-08T14:00:00Z', count: 16 },
  ];
  for (const [code, query, tags] of [
    ['a', 'utm_source=mail&utm_campaign=sale', ['spring', 'print']],
    ['b', 'utm_source=poster', ['spring']],
  ] as const) {
    await api.request('POST', '/api/v1/links', { body: { code, tags, url: `https://example.com/?${query}` } });
    await api.request('POST', '/api/v1/clicks:import', { body: { code, visits }, token: adminToken });
  }
});
afterAll(async () => api.server.close());

async function get(query: string): Promise<Api.ClickStats> {
  return (await api.request('GET', `/api/v1/clicks?from=2030-03-09&${query}`)).body as Api.ClickStats;
}

test('filtering by any row of a breakdown yields the clicks of that row', async () => {
  const stats = await get('top=10');
  const filters = {
    source: stats.sources,
    referrer: stats.referrers,
    country: stats.countries,
    device: stats.devices,
    os: stats.operatingSystems,
    browser: stats.browsers,
    tag: stats.topTags,
    utmSource: stats.utmSources,
    utmCampaign: stats.utmCampaigns,
  };
  for (const [filter, rows = []] of Object.entries(filters)) {
    expect(rows.length, filter).toBeGreaterThan(1);
    for (const { name, clicks } of rows)
      expect((await get(`${filter}=${name}`)).period.clicks, `${filter}=${name}`).toBe(clicks);
  }
});

test('the previous period has a series, which ends at the hour that the period has reached', async () => {
  expect((await get('code=a&includePrevious=true')).previous).toMatchObject({
    clicks: 8,
    series: [
      { start: '2030-03-07T00:00:00.000Z', clicks: 0 },
      { start: '2030-03-08T00:00:00.000Z', clicks: 8 },
    ],
  });
  expect((await get('code=a&includePrevious=true&interval=hour')).previous?.series).toHaveLength(24 + 13);
});

test('control characters in a percent-encoded UTM value become spaces', async () => {
  const url = 'https://example.com/?utm_campaign=%1B%5D0%3Bx%07%0Aforged&utm_source=%00=1';
  const visits = [{ at: '2030-03-10T07:30:00Z', count: 3 }];
  await api.request('POST', '/api/v1/links', { body: { code: 'control', url } });
  await api.request('POST', '/api/v1/clicks:import', { body: { code: 'control', visits }, token: adminToken });
  expect(await get(`utmCampaign=${encodeURIComponent(']0;x forged')}`)).toMatchObject({
    utmCampaigns: [{ name: ']0;x forged', clicks: 3 }],
    utmSources: [{ name: '=1', clicks: 3 }],
  });
});
