// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { Api } from '@shortlink/client';
import { csvLine } from '@shortlink/importer/formats/csv.ts';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { userAgents } from '../../../../../e2e/harness/user-agents.ts';
import { clickCsv, exportText } from '../../../services/analytics/clicks/export/click-csv.ts';
import type { RecordedDays } from '../../../services/analytics/clicks/testing/recorded-daily-sums.ts';
import { storeDailySums } from '../../../services/analytics/clicks/testing/recorded-daily-sums.ts';
import { adminToken, apiToken, pageToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

let api: ApiFixture;
beforeEach(async () => {
  api = await startApi();
  api.shards.nowMs = Date.parse('2030-03-10T12:00:00Z');
  await create('hello', 'ann', ['a', 'b"\\']);
});
afterEach(async () => api.server.close());

async function create(code: string, creatorId: string, tags: readonly string[] = []): Promise<void> {
  api.shards.nowMs++;
  const { status } = await api.request('POST', '/api/v1/links', {
    body: { code, creatorId, tags, url: 'https://example.com/' },
  });
  expect(status).toBe(201);
}

async function add(code: string, ...visits: readonly Partial<Api.ImportedVisits>[]): Promise<void> {
  const body = { code, visits: visits.map((visit) => ({ at: '2030-03-10T07:30:00Z', ...visit })) };
  expect((await api.request('POST', '/api/v1/clicks:import', { body, token: adminToken })).body).toEqual({
    accepted: visits.length,
  });
}

const storeSums = async (code: string, days: RecordedDays) =>
  storeDailySums(api.shards, await api.links.get(code, { deadlineMs: Infinity, consistency: 'linearizable' }), days);

async function get<T = Api.ClickStats>(path: string, token = apiToken): Promise<T> {
  return (await api.request('GET', `/api/v1/${path}`, { token })).body as T;
}

test.each(['daily sums', 'combinations'])(
  'returns all-time totals, a time series and breakdowns from %s',
  async (form) => {
    if (form === 'daily sums')
      await storeSums('hello', {
        '2030-03-10': {
          n: 3,
          'h:7': 3,
          'c:DE': 3,
          'd:mobile': 3,
          'b:Safari': 3,
          'r:news.example': 3,
          bots: 5,
          previews: 1,
        },
        '2030-03-09': { n: 1, 'h:23': 1, q: 1 },
        '2029-01-01': { n: 10, 'h:0': 10 },
      });
    else
      await add(
        'hello',
        { count: 3, userAgent: userAgents.iPhone, country: 'de', referrer: 'https://news.example/a' },
        { at: '2030-03-09T23:59:59Z', scan: true },
        { at: '2029-01-01', count: 10 },
        { count: 5, userAgent: userAgents.googlebot, country: 'US' },
        { userAgent: userAgents.slack },
      );
    const { series, ...stats } = await get('clicks?code=hello');
    const shares = (name: string, rest: string) => [
      { name, clicks: 3 },
      { name: rest, clicks: 1 },
    ];
    expect(stats).toMatchObject({
      total: 14,
      bots: 5,
      previews: 1,
      period: {
        from: '2030-02-09T00:00:00.000Z',
        to: '2030-03-11T00:00:00.000Z',
        clicks: 4,
        scans: 1,
        bots: 5,
        previews: 1,
      },
      countries: shares('DE', 'unknown'),
      devices: shares('mobile', 'unknown'),
      browsers: shares('Safari', 'unknown'),
      referrers: shares('news.example', 'direct'),
    });
    expect(series.map(({ clicks }) => clicks)).toEqual([...Array.from({ length: 28 }, () => 0), 1, 3]);
    expect((await get('clicks?code=hello&interval=hour')).series.filter(({ clicks }) => clicks > 0)).toEqual([
      { start: '2030-03-09T23:00:00.000Z', clicks: 1 },
      { start: '2030-03-10T07:00:00.000Z', clicks: 3 },
    ]);
    expect((await get('clicks?code=hello&from=2029-01-01&to=2029-01-02T02:00:00+02:00')).series).toEqual([
      { start: '2029-01-01T00:00:00.000Z', clicks: 10 },
    ]);
  },
);

test('sums the clicks of all links with a tag, and ranks links by their clicks in the period', async () => {
  await create('old', 'bob', ['A']);
  await create('untagged', 'bob');
  await add('old', { at: '2029-01-01', count: 100 }, { count: 1, country: 'DE' });
  await add('hello', { count: 2, country: 'DE' });
  await add('untagged', { count: 4 });
  const top = async (query: string) => (await get(`clicks?top=2&${query}`)).topLinks?.map(({ code }) => code);
  expect(await get('clicks?tag=A')).toMatchObject({ total: 103, countries: [{ name: 'DE', clicks: 3 }], caveats: [] });
  expect([await top(''), await top('tag=a'), await top('tag=a&creatorId=bob'), await top('from=2029-01-01')]).toEqual([
    ['untagged', 'hello'],
    ['hello', 'old'],
    ['old'],
    ['old', 'untagged'],
  ]);
});

test("a tag's statistics include the clicks of expired links, and state those of deleted links", async () => {
  const body = { code: 'sale', tags: ['a'], url: 'https://example.com/', expiresAt: '2030-03-10T13:00:00Z' };
  await api.request('POST', '/api/v1/links', { body });
  await add('sale', { count: 3 });
  await add('hello', { count: 4 });
  await api.request('DELETE', '/api/v1/links/hello');
  api.shards.nowMs += 7_200_000;
  await expect
    .poll(async () => get('clicks?tag=a&domain=default&top=5'))
    .toMatchObject({
      total: 3,
      topLinks: [{ code: 'sale' }],
      coverage: { basis: 'links', links: 1, deleted: { links: 1, clicks: 4, total: 4, complete: true } },
    });
  expect(clickCsv(await get('clicks?tag=a'))).toContain('\nunlisted,clicksOfDeletedLinks,4\r');
  expect((await get('clicks?tag=a&country=DE')).coverage?.deleted).toMatchObject({ clicks: 0, total: 4 });
});

test.each([
  ['&format=csv', '*/*'],
  ['', 'text/csv'],
])('returns CSV for the query "%s" and Accept: %s', async (query, accept) => {
  await add('hello', { referrer: '=HYPERLINK("https://example.com")' });
  const response = await fetch(`${api.origin}/api/v1/clicks?code=hello&from=2030-03-10${query}`, {
    headers: { accept, authorization: `Bearer ${apiToken}` },
  });
  expect(response.headers.get('content-type')).toBe('text/csv; charset=utf-8');
  expect((await response.text()).replaceAll('\r\n', ' ')).toBe(
    'dimension,name,count total,clicks,1 total,bots,0 total,previews,0 period,clicks,1 period,bots,0 period,previews,0 ' +
      'day,2030-03-10,1 country,unknown,1 device,unknown,1 browser,unknown,1 referrer,other,1 os,unknown,1 app,none,1 source,other,1 ' +
      'rule,none,1 destination,https://example.com/,1 utmSource,none,1 utmMedium,none,1 utmCampaign,none,1 selection,from=2030-03-10,0 selection,to=2030-03-10,0 selection,timeZone=UTC,0 selection,code=hello,0 ',
  );
});

test('escapes CSV cells that a spreadsheet would evaluate as formulas', async () => {
  const csv = clickCsv({ ...(await get('clicks')), referrers: [{ name: '=A1,"x"', clicks: 1 }] });
  expect(csv).toContain(`\r\nreferrer,"'=A1,""x""",1\r\n`);
});

test.each(['Sale;=1+1;', 'Sale\t@A1', ' =A1', '＝A1', '\tA1', 'Sale; 10% off'])(
  'escapes %j in an export of clicks as in an export of links',
  (title) => {
    const line = exportText('links', 'csv').linesOf([{ code: 'sale', title }]);
    expect(line.replace(/,+\n$/, '\r\n')).toBe(csvLine(['sale', '', title]));
  },
);

test.each([
  ['code=missing', 404, ''],
  ['code=', 404, ''],
  ['code=hello&creatorId=ann', 422, 'not both'],
  ['code=hello&tag=a', 422, 'not both'],
  ['codes=hello&tags=a', 422, 'not both'],
  ['country=Germany', 422, 'two-letter'],
  ['device=phone', 422, 'must be one of desktop'],
  ['referrer=https://a.example/', 422, 'not a URL'],
  ['timeZone=Berlin', 422, 'IANA name'],
  ['from=10.03.2030', 422, 'must be a date such as'],
  ['from=2030-02-30', 422, 'must be a date such as'],
  ['from=2030-03-11', 422, 'must not be after today'],
  ['from=2020-01-01', 422, 'maximum by day is 1100'],
  ['from=2029-01-01&interval=hour', 422, 'maximum by hour is 92'],
  ['creatorId=%00', 422, 'control character'],
])('rejects the query %s', async (query, status, detail) => {
  expect(await get(`clicks?${query}`)).toMatchObject({ status, detail: expect.stringContaining(detail) });
});

test("reading a link's clicks requires read access to the link, and importing clicks requires an administrator", async () => {
  await create('other', 'bob', ['b']);
  await add('hello', { count: 2 });
  await add('other', { count: 7 });
  const key = await api.request('POST', '/api/v1/api-keys', {
    token: adminToken,
    body: { name: 'ann', role: 'member', creatorId: 'ann' },
  });
  const { token: member } = key.body as { token: string };
  const outcomes = async (token: string) =>
    Promise.all(
      ['code=hello', 'code=other', 'creatorId=ann', 'creatorId=bob', ''].map(async (query) => {
        const { total, status } = await get<{ total?: number; status?: number }>(`clicks?${query}`, token);
        return total ?? status;
      }),
    );
  expect(await get('clicks?domain=default&top=5', member)).toMatchObject({ total: 2, topLinks: [{ code: 'hello' }] });
  expect(await get('clicks?creatorId=ann&top=5', pageToken)).toMatchObject({ status: 403 });
  for (const search of [
    'top=1',
    'currentLinks=true',
    'tags=b',
    'utmSource=none',
    'tag=b',
    'domain=default',
    'top=1&format=csv',
  ])
    expect(await get(`clicks?creatorId=bob&${search}`, member)).toMatchObject({ status: 403 });
  expect(await get('clicks?creatorId=ann&top=1', member)).toMatchObject({ total: 2 });
  for (const [query, ...statuses] of [
    ['clicks?codes=hello&codes=other', 404, 403],
    ['clicks?creatorId=ann&currentLinks=true', undefined, 403],
    ['clicks?creatorId=ann&utmSource=x', undefined, 403],
    ['clicks?creatorId=ann&includeImported=true', undefined, 403],
    ['clicks:export?creatorId=bob', 403, 403],
    ['clicks:export?creatorId=ann', undefined, 403],
    ['clicks:export?code=other', 404, 403],
    ['clicks:export?rows=combinations&cursor=~0~~2~other', 422, 403],
    ['clicks:export?rows=combinations&code=hello&cursor=~0~~2~other', 422, 422],
    ['clicks:export?cursor=s.', 422, 403],
    ['clicks:export?code=hello&cursor=s0.', 422, 422],
    ['clicks:export?creatorId=bob&format=csv', 403, 403],
  ] as const) {
    const statusOf = async (token: string) => (await get<{ status?: number }>(query, token)).status;
    expect([query, await statusOf(member), await statusOf(pageToken)]).toEqual([query, ...statuses]);
  }
  expect(await get('clicks:export', member)).toMatchObject({ links: [{ code: 'hello' }] });
  expect(await outcomes(apiToken)).toEqual([2, 7, 2, 7, 9]);
  expect(await outcomes(member)).toEqual([2, 404, 2, 403, 2]);
  expect(await outcomes(pageToken)).toEqual([2, 403, 2, 403, 403]);
  expect((await get<Api.TagList>('tags?sort=clicks', member)).tags.map(({ clicks }) => clicks)).toEqual([2, 2]);
  const body = { code: 'hello', visits: [] };
  expect((await api.request('POST', '/api/v1/clicks:import', { body })).status).toBe(403);
});

test('search results and tags can be sorted by clicks, with unclicked links last', async () => {
  for (const code of ['zero', 'top', 'tie', 'none', 'gone']) await create(code, 'bob', ['a', 'ab']);
  for (const [code, count] of Object.entries({ hello: 2, tie: 2, top: 9, gone: 50 })) await add(code, { count });
  await get('links:search?sort=clicks');
  await api.request('DELETE', '/api/v1/links/gone');
  const all = async (query: string, cursor = ''): Promise<string[]> => {
    const page = await get<Api.SearchPage>(`links:search?${query}&cursor=${cursor}`);
    const rest = page.nextCursor === undefined ? [] : await all(query, page.nextCursor);
    return [...page.links.map(({ code, clicks }) => `${code} ${clicks}`), ...rest];
  };
  for (const limit of [1, 2, 3, 9])
    expect(await all(`sort=clicks&limit=${limit}`)).toEqual(['top 9', 'tie 2', 'hello 2', 'none 0', 'zero 0']);
  expect(await all('sort=clicks&q=t&tag=ab')).toEqual(['top 9', 'tie 2']);
  expect(await all('sort=clicks&creatorId=bo')).toEqual([]);
  expect(await all('includeClicks=true')).toEqual(['none 0', 'tie 2', 'top 9', 'zero 0', 'hello 2']);
  expect((await get<Api.TagList>('tags?sort=clicks')).tags).toEqual([
    { tag: 'a', count: 5, clicks: 13 },
    { tag: 'ab', count: 4, clicks: 11 },
    { tag: 'b"\\', count: 1, clicks: 2 },
  ]);
});

test('an import that is retried with its idempotency key counts once', async () => {
  const visits = Array.from({ length: 500 }, (_, day) => ({ at: new Date(Date.UTC(2028, 0, day)).toISOString() }));
  const request = { body: { code: 'hello', visits }, token: adminToken, headers: { 'idempotency-key': 'once' } };
  for (let i = 0; i < 2; i++) expect((await api.request('POST', '/api/v1/clicks:import', request)).status).toBe(200);
  for (const query of ['code=hello', 'creatorId=ann', ''])
    expect(await get(`clicks?${query}`)).toMatchObject({ total: 500 });
});

test('scans and breakdowns cover exactly the days of the time zone', async () => {
  const scans = (at: string, count: number) => ({ at, count, scan: true, country: 'US' });
  await add(
    'hello',
    scans('2030-03-04T19:00:00-08:00', 500),
    scans('2030-03-05T11:00:00-08:00', 20),
    scans('2030-03-06T11:00:00-08:00', 300),
  );
  expect(
    await get('clicks?timeZone=America/Los_Angeles&from=2030-03-05&to=2030-03-05&country=us&scan=true'),
  ).toMatchObject({
    total: 820,
    period: { clicks: 20, scans: 20 },
    countries: [{ name: 'US', clicks: 20 }],
    caveats: ['totalsUnfiltered'],
  });
});

test('after a transfer, an owner has the clicks of its current links, or on request its own past clicks', async () => {
  await create('other', 'bob');
  await add('hello', { count: 3 });
  await add('other', { count: 4 });
  await api.request('POST', '/api/v1/links:transfer', { body: { code: 'hello', creatorId: 'bob' }, token: adminToken });
  expect(await get('clicks?creatorId=bob&currentLinks=false')).toMatchObject({ period: { clicks: 4 } });
  await expect
    .poll(async () => get('clicks?creatorId=bob&top=5'))
    .toMatchObject({ period: { clicks: 7 }, topLinks: [{ clicks: 4 }, { clicks: 3 }] });
  expect(await get('clicks?creatorId=bob&currentLinks=false&top=5')).toMatchObject({
    period: { clicks: 4 },
    coverage: { basis: 'history', links: 2, linkClicks: 7 },
  });
  expect(clickCsv(await get('clicks?creatorId=bob&currentLinks=false&top=1'))).toContain(
    '\nunlisted,clicksOfOtherLinks,3\r',
  );
  expect(await get('clicks?creatorId=ann&currentLinks=true')).toMatchObject({ total: 0 });
});

test('groups the hosts and the in-app browser of a service, and names rules by their destination', async () => {
  const rule = 'https://apps.example/ios';
  await api.request('PATCH', '/api/v1/links/hello', { body: { rules: [{ devices: ['ios'], url: rule }] } });
  await add(
    'hello',
    ...['www', 'm', 'l', 'lm'].map((host) => ({ referrer: `https://${host}.facebook.com/`, count: 3 })),
    { userAgent: `${userAgents.iPhone} Instagram 309.0.0.28.111`, count: 2, rule },
    { referrer: 'android-app://com.google.android.gm/', rule: 'https://removed.example/' },
  );
  expect(await get('clicks?code=hello')).toMatchObject({
    sources: [
      { name: 'Facebook', clicks: 12 },
      { name: 'Instagram', clicks: 2 },
      { name: 'Gmail', clicks: 1 },
    ],
    apps: [{ name: 'none' }, { name: 'Instagram', clicks: 2 }],
    rules: [{ name: 'none' }, { name: rule, clicks: 2 }, { name: expect.stringMatching(/^rule-/), clicks: 1 }],
  });
  const queries = [
    'referrer=facebook',
    'referrer=m.facebook.com&referrer=Instagram',
    `rule=${rule}&os=iOS`,
    'rule=none&os=ios',
  ];
  expect(await Promise.all(queries.map(async (query) => (await get(`clicks?${query}`)).period.clicks))).toEqual([
    12, 5, 2, 0,
  ]);
});

test('names a rule that was changed from the history of its link, if the caller may read that', async () => {
  const before = 'https://old.example/';
  const now = 'https://new.example/';
  for (const [url, count] of [
    [before, 2],
    [now, 1],
  ] as const) {
    await api.request('PATCH', '/api/v1/links/hello', { body: { rules: [{ devices: ['ios'], url }] } });
    await add('hello', { rule: url, count });
  }
  const rules = [
    { name: before, clicks: 2, former: true },
    { name: now, clicks: 1 },
  ];
  for (const query of ['code=hello', 'tag=a', 'top=1']) expect((await get(`clicks?${query}`)).rules).toEqual(rules);
  const exported = async (token: string) =>
    (await get<Api.ClickExportPage>('clicks:export?code=hello&rows=combinations', token)).combinations?.map(
      ({ rule }) => rule,
    );
  expect(await exported(apiToken)).toEqual(expect.arrayContaining([before, now]));
  const id = expect.stringMatching(/^rule-/) as string;
  expect((await get('clicks?code=hello', pageToken)).rules?.[0]).toEqual({ name: id, clicks: 2, former: true });
  expect(await exported(pageToken)).toEqual(expect.arrayContaining([id, now]));
});

test('selects links by several tags, codes or UTM parameters, and counts each link once', async () => {
  for (const [code, query, count] of [
    ['mail', 'utm_source=Newsletter&utm_campaign=spring%20sale', 2],
    ['ad', 'utm_source=google&utm_campaign=Spring+Sale', 4],
    ['later', 'utm_source=google&utm_campaign=spring+sale+2', 8],
  ] as const) {
    await api.request('POST', '/api/v1/links', {
      body: { code, url: `https://example.com/?${query}`, tags: [code, 'b'] },
    });
    await add(code, { count });
  }
  await add('hello', {});
  expect(await get('clicks?utmCampaign=Spring Sale')).toMatchObject({
    total: 6,
    utmSources: [
      { name: 'google', clicks: 4 },
      { name: 'newsletter', clicks: 2 },
    ],
  });
  const queries = [
    'tags=Mail&tags=b&tags=a',
    'tags=mail&tags=a&tag=b',
    'codes=ad&codes=hello&codes=ad',
    'utmSource=none',
  ];
  expect(await Promise.all(queries.map(async (query) => (await get(`clicks?${query}`)).period.clicks))).toEqual([
    15, 2, 5, 1,
  ]);
});
