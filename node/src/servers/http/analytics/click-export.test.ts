// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { Api } from '@shortlink/client';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { userAgents } from '../../../../../e2e/harness/user-agents.ts';
import { allPartitions } from '../../../core/links/clicks/rows/click-records.ts';
import { ClickService } from '../../../services/analytics/clicks/clicks.ts';
import { foldPartitions } from '../../../services/analytics/clicks/fold/fold-partitions.ts';
import type { RecordedDays } from '../../../services/analytics/clicks/testing/recorded-daily-sums.ts';
import { storeDailySums } from '../../../services/analytics/clicks/testing/recorded-daily-sums.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { adminToken, apiToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';
import { downloadHeaders } from './click-export.ts';

let api: ApiFixture;
beforeEach(async () => {
  api = await startApi({ shortUrlBase: 'https://go.example' });
  api.shards.nowMs = Date.parse('2030-03-10T12:00:00Z');
});
afterEach(async () => api.server.close());

async function create(code: string, fields: Partial<Api.NewLink> = {}): Promise<void> {
  api.shards.nowMs++;
  const body = { code, creatorId: 'ann', url: 'https://example.com/', ...fields };
  expect((await api.request('POST', '/api/v1/links', { body })).status).toBe(201);
}

async function add(code: string, ...visits: readonly Partial<Api.ImportedVisits>[]): Promise<void> {
  const body = { code, visits: visits.map((visit) => ({ at: '2030-03-10T07:30:00Z', ...visit })) };
  expect((await api.request('POST', '/api/v1/clicks:import', { body, token: adminToken })).status).toBe(200);
}

const storeSums = async (code: string, days: RecordedDays) =>
  storeDailySums(api.shards, await api.links.get(code, { deadlineMs: Infinity, consistency: 'linearizable' }), days);

async function pages(query: string, cursor?: string): Promise<Api.ClickExportPage[]> {
  const after = cursor === undefined ? '' : `&cursor=${encodeURIComponent(cursor)}`;
  const page = (await api.request('GET', `/api/v1/clicks:export?${query}${after}`)).body as Api.ClickExportPage;
  return [page, ...(page.nextCursor === undefined ? [] : await pages(query, page.nextCursor))];
}

const linkRows = async (query = '') => (await pages(query)).flatMap(({ links = [] }) => links);
const combinationRows = async (query = '') =>
  (await pages(`rows=combinations&${query}`)).flatMap(({ combinations = [] }) => combinations);
const download = async (query: string, token = apiToken) =>
  fetch(`${api.origin}/api/v1/clicks:export?${query}`, { headers: { authorization: `Bearer ${token}` } });

async function fold(): Promise<void> {
  const tools = { ...fakeDependencies(api.shards), keepDays: 0, pace: async () => {} };
  for (const { id } of api.shards.map()?.shards ?? []) await foldPartitions(tools, id, allPartitions);
}

test('exports one row per link, and every combination once across pages', async () => {
  await create('busy');
  await create('quiet');
  for (let hour = 10; hour < 21; hour++) {
    const at = `2030-03-09T${hour}:20:00Z`;
    await add('busy', ...Array.from({ length: 1000 }, (_, i) => ({ at, referrer: `https://h${i}.example/` })));
  }
  await create('new');
  await add('new', { count: 2, userAgent: userAgents.iPhone, scan: true });
  expect(await linkRows()).toMatchObject([
    { code: 'new', clicks: 2, scans: 2, total: 2 },
    { code: 'quiet', clicks: 0 },
    { code: 'busy', clicks: 11_000 },
  ]);
  const [first, ...rest] = await combinationRows();
  expect(first).toEqual({
    destination: 'https://example.com/',
    code: 'new',
    deleted: false,
    start: '2030-03-10T07:30:00.000Z',
    minutes: 15,
    kind: 'click',
    device: 'mobile',
    os: 'ios',
    browser: 'Safari',
    scan: true,
    omitted: [],
    count: 2,
  });
  expect([rest.length, new Set(rest.map((row) => row.start + row.referrer)).size]).toEqual([11_000, 11_000]);
  const lines = (await (await download('rows=combinations&format=ndjson')).text()).trimEnd().split('\n');
  expect(lines).toEqual([first, ...rest].map((row) => JSON.stringify(row)));

  await api.request('DELETE', '/api/v1/links/busy');
  api.shards.nowMs += 40 * 86_400_000;
  expect(await combinationRows('from=2030-03-09&to=2030-03-09')).toHaveLength(11_000);
});

test('a CSV file is named after its selection, and has the short URL, title and destination of each link', async () => {
  await create('sale', {
    tags: ['spring'],
    title: '=Sale, "now"',
    url: 'https://example.com/?utm_source=Mail',
    externalId: 'Order-7',
  });
  await create('other');
  await add('sale', { count: 3, scan: true }, { at: '2029-01-01' });
  const response = await download('tag=spring&scan=true&from=2030-03-04&timeZone=Europe/Berlin&format=csv');
  expect(response.headers.get('content-disposition')).toBe('attachment; filename="link-clicks-spring.csv"');
  const hosts = new Map([['old.example', 'new.example']]);
  expect(downloadHeaders('clicks', { code: 'a@old.example' }, 'csv', hosts)[1][1]).toContain(
    'clicks-a-new.example.csv',
  );
  expect(downloadHeaders('clicks', { domain: 'old.example' }, 'csv', hosts)[1][1]).toContain('clicks-new.example.csv');
  expect(downloadHeaders('clicks', { utmCampaign: 'advent grüße' }, 'csv', hosts)[1][1]).toBe(
    `attachment; filename="clicks-advent-gr--e.csv"; filename*=UTF-8''clicks-advent-gr%C3%BC%C3%9Fe.csv`,
  );
  expect((await response.text()).split('\n')).toEqual([
    'code,shortUrl,title,url,tags,creatorId,utmSource,utmMedium,utmCampaign,deleted,clicks,scans,bots,previews,total,from,to,timeZone,filters,externalId',
    `sale,https://go.example/sale,"'=Sale, ""now""",https://example.com/?utm_source=Mail,spring,ann,mail,none,none,false,3,3,0,0,,2030-03-04,2030-03-10,Europe/Berlin,"tag=spring; scan=true",Order-7`,
    '',
  ]);
  expect(await (await download('code=sale&rows=combinations&format=csv')).text()).toMatch(/,externalId\n.*,Order-7\n/);
  expect((await download('code=missing&format=csv')).status).toBe(404);
});

test.each(['daily sums', 'segments', 'rows'])(
  'with clicks in %s, the export of the cluster adds up to its statistics',
  async (form) => {
    for (const [code, count] of Object.entries({ live: 1, trashed: 2, forgotten: 4 })) {
      await create(code, { tags: ['a'] });
      await (form === 'daily sums'
        ? storeSums(code, { '2030-03-10': { n: count, 'h:7': count } })
        : add(code, { count }));
    }
    if (form === 'rows') await fold();
    await api.request('DELETE', '/api/v1/links/forgotten');
    api.shards.nowMs += 40 * 86_400_000;
    await api.request('DELETE', '/api/v1/links/trashed');
    const period = 'from=2030-03-10';
    expect((await api.request('GET', `/api/v1/clicks?${period}`)).body).toMatchObject({ period: { clicks: 7 } });
    const byCode = <Row extends { code: string }>(rows: Row[]) => rows.toSorted((a, b) => a.code.localeCompare(b.code));
    expect(
      byCode(await linkRows(period)).map(({ code, deleted, url, clicks }) => [code, deleted, url, clicks]),
    ).toEqual([
      ['forgotten', true, undefined, 4],
      ['live', false, 'https://example.com/', 1],
      ['trashed', true, 'https://example.com/', 2],
    ]);
    expect(byCode(await combinationRows(period)).map(({ count }) => count)).toEqual([4, 1, 2]);
    for (const query of ['tag=a', 'currentLinks=true']) expect(await linkRows(query)).toMatchObject([{ code: 'live' }]);
  },
);

test("a creator's export includes its trash on request, and no export includes a purged link", async () => {
  for (const code of ['trashed', 'purged']) {
    await create(code);
    await add(code, {});
  }
  await api.request('DELETE', '/api/v1/links/trashed');
  await api.request('POST', '/api/v1/links:purge', { body: { code: 'purged' }, token: adminToken });
  expect(await linkRows('creatorId=ann')).toEqual([]);
  for (const query of ['', 'creatorId=ann&currentLinks=false']) {
    expect(await linkRows(query)).toMatchObject([{ code: 'trashed', deleted: true }]);
    expect(await combinationRows(query)).toMatchObject([{ code: 'trashed', deleted: true }]);
  }
});

test('visits in daily sums have their hour or day, and do not claim any detail', async () => {
  await create('old');
  await storeSums('old', { '2030-03-10': { n: 1, 'h:7': 1, 'c:DE': 1, q: 1, bots: 1 } });
  const omitted = ['country', 'device', 'os', 'browser', 'app', 'referrer', 'rule', 'scan'];
  const common = { code: 'old', deleted: false, omitted, count: 1 };
  expect(await combinationRows()).toEqual([
    { ...common, kind: 'bot', start: '2030-03-10T00:00:00.000Z', minutes: 1440 },
    { ...common, kind: 'click', start: '2030-03-10T07:00:00.000Z', minutes: 60 },
  ]);
});

test('a file that would be incomplete is rejected, or cut short if it has begun', async () => {
  const page = { rows: [], nextCursor: 'next', caveats: [] };
  const exportLinks = vi.spyOn(ClickService.prototype, 'exportLinks');
  onTestFinished(() => exportLinks.mockRestore());
  const text = async () => (await download('format=csv')).text();
  exportLinks.mockResolvedValueOnce({ ...page, caveats: ['linksOmitted'] });
  expect((await download('format=csv')).status).toBe(503);
  exportLinks.mockResolvedValueOnce(page).mockResolvedValueOnce({ ...page, caveats: ['linksOmitted'] });
  await expect(text()).rejects.toThrow(TypeError);
  exportLinks.mockResolvedValueOnce(page).mockRejectedValueOnce(new ServiceError('timeout', 'no quorum'));
  await expect(text()).rejects.toThrow(TypeError);
});

test('a download ends when its API key is revoked', async () => {
  const created = await api.request('POST', '/api/v1/api-keys', {
    token: adminToken,
    body: { name: 'a', role: 'viewer' },
  });
  const { token, id } = created.body as { token: string; id: string };
  const exportLinks = vi.spyOn(ClickService.prototype, 'exportLinks');
  onTestFinished(() => exportLinks.mockRestore());
  exportLinks.mockResolvedValueOnce({ rows: [], nextCursor: 'next', caveats: [] }).mockImplementationOnce(async () => {
    await api.request('DELETE', `/api/v1/api-keys/${id}`, { token: adminToken });
    return { rows: [], nextCursor: undefined, caveats: [] };
  });
  await expect(download('format=csv', token).then(async (response) => response.text())).rejects.toThrow(TypeError);
});

test('all pages of an export of yesterday have the same day, even if midnight passes', async () => {
  await create('busy');
  for (let hour = 10; hour < 21; hour++) {
    const at = `2030-03-09T${hour}:20:00Z`;
    await add('busy', ...Array.from({ length: 1000 }, (_, i) => ({ at, referrer: `https://h${i}.example/` })));
  }
  const query = 'rows=combinations&period=yesterday';
  const first = (await api.request('GET', `/api/v1/clicks:export?${query}`)).body as Api.ClickExportPage;
  expect(first.nextCursor).toBeDefined();
  api.shards.nowMs += 86_400_000;
  const all = [first, ...(await pages(query, first.nextCursor))];
  expect(all.flatMap(({ combinations = [] }) => combinations)).toHaveLength(11_000);
  expect(await combinationRows('period=yesterday')).toEqual([]);
});
