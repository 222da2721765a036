// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { Api } from '@shortlink/client';
import { dayMs } from '@shortlink/common/durations.ts';
import fc from 'fast-check';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { partitionOf } from '../../../core/links/clicks/rows/click-records.ts';
import { ruleIdOf } from '../../../services/analytics/click-storage/combinations.ts';
import { foldPartitions } from '../../../services/analytics/clicks/fold/fold-partitions.ts';
import { sharesOf } from '../../../services/analytics/clicks/read/shares.ts';
import { nowMs, options, person, recordVisits } from '../../../services/analytics/clicks/testing/click-cluster.ts';
import { storeDailySums } from '../../../services/analytics/clicks/testing/recorded-daily-sums.ts';
import { linkSeries } from '../../../services/shared/link-series.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { adminToken, apiToken, fakeServices, pageToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

const spring = 'https://example.com/a?utm_campaign=spring';
const summer = 'https://example.com/b?utm_campaign=summer';
const urls = [spring, summer, 'https://example.com/c?utm_campaign=spring', 'https://example.com/d'];
const campaignOf = (url: string): string => url.split('=')[1] ?? 'none';

let api: ApiFixture;
beforeEach(async () => {
  api = await startApi();
  api.shards.nowMs = nowMs;
  await api.request('POST', '/api/v1/links', { body: { code: 'hello', url: spring, creatorId: 'ann' } });
});
afterEach(async () => api.server.close());

const edit = async (url: string) => api.request('PATCH', '/api/v1/links/hello', { body: { url } });
const post = async (path: string, body: object, headers = {}) =>
  api.request('POST', `/api/v1/${path}`, { body, headers, token: adminToken });
const click = async (count: number, headers = {}) =>
  post('clicks:import', { code: 'hello', visits: [{ at: '2030-03-12', count }] }, headers);
const get = async (query: string, token = apiToken) =>
  (await api.request('GET', `/api/v1/clicks${query}`, { token })).body as Api.ClickStats & Api.ClickExportPage;

async function reuse(): Promise<void> {
  await click(3);
  await edit(summer);
  await click(2);
}

const anyStep = fc.record({
  code: fc.constantFrom('a', 'z'),
  action: fc.constantFrom('url', 'url', 'rule', 'endTest', 'restore', 'trash', 'transfer', 'wait', 'fold'),
  url: fc.constantFrom(...urls),
  takesRule: fc.array(fc.boolean(), { maxLength: 4 }),
});

test('destinations and campaigns agree with a plain list of visits after any edits', async () => {
  const property = fc.asyncProperty(fc.array(anyStep, { minLength: 10 }), async (steps) => {
    const { shards, links, clicks } = fakeServices();
    const reading = { ...options, consistency: 'linearizable', mayReadHistory: true } as const;
    const tools = { ...fakeDependencies(shards), keepDays: 0, pace: async () => {} };
    shards.nowMs = nowMs;
    for (const code of ['a', 'z']) await links.create({ code, url: spring, creatorId: 'ann' }, options);
    const visits: { code: string; url: string; campaign: string }[] = [];
    for (const { code, action, url, takesRule } of steps) {
      const link = await links.get(code, reading);
      const rules = takesRule.map((takes) => (takes ? link.rules?.[0]?.url : undefined));
      for (const rule of rules)
        visits.push({
          code,
          url: rule ?? link.url,
          campaign: campaignOf(rule?.includes('utm_') === true ? rule : link.url),
        });
      await recordVisits(
        tools,
        rules.map((rule) => ({
          link,
          visitor: person,
          atMs: shards.nowMs,
          ruleId: rule === undefined ? 0 : ruleIdOf(rule),
          destinationId: ruleIdOf(rule ?? link.url),
          linkUrlId: rule === undefined ? 0 : ruleIdOf(link.url),
        })),
      );
      if (action === 'url') await links.update(code, { url }, options);
      if (action === 'rule') await links.update(code, { rules: [{ percent: 50, url }] }, options);
      if (action === 'endTest') await links.update(code, { url: link.rules?.[0]?.url, rules: [] }, options);
      if (action === 'trash') await links.delete(code, options);
      if ((action === 'trash' || action === 'restore') && (await links.history(code, reading)).length > 1)
        await links.restore(code, options);
      if (action === 'transfer') await links.transfer(code, 'bob', options);
      // The history of the links expires.
      if (action === 'wait') shards.nowMs += 31 * dayMs;
      if (action === 'fold') await foldPartitions(tools, code === 'a' ? 1 : 2, [partitionOf(linkSeries(link))]);
    }
    const cases = [
      [{ code: 'a' }, visits.filter(({ code }) => code === 'a')] as const,
      ...urls.map((url) => [{ destination: [url] }, visits.filter((one) => one.url === url)] as const),
      ...['spring', 'summer', 'none'].map(
        (utmCampaign) => [{ utmCampaign }, visits.filter(({ campaign }) => campaign === utmCampaign)] as const,
      ),
    ];
    for (const [selector, expected] of cases) {
      const shares = expected.map(({ url }) => ({ name: url, clicks: 1 }));
      const stats = await clicks.stats({ ...selector, interval: 'day', from: { ms: nowMs, isDate: true } }, reading);
      expect(stats).toMatchObject({ period: { clicks: expected.length }, assumedClicks: 0 });
      expect(sharesOf(stats.destinations ?? [])).toEqual(sharesOf(shares));
      expect(stats.utm?.utmCampaign).toEqual(sharesOf(expected.map(({ campaign }) => ({ name: campaign, clicks: 1 }))));
    }
  });
  await fc.assert(property, { numRuns: 8 });
});

test('a former campaign keeps its clicks in statistics, in both exports and in the trash', async () => {
  await reuse();
  for (const links of ['', '&code=hello', '&codes=hello'])
    expect(await get(`?utmCampaign=Spring${links}`)).toMatchObject({
      period: { clicks: 3 },
      destinations: [{ name: spring, clicks: 3, former: true }],
      caveats: ['totalsUnfiltered'],
    });
  expect((await api.request('GET', '/api/v1/clicks?code=hello&utmCampaign=winter')).status).toBe(404);
  expect((await get(':export')).links).toMatchObject([{ clicks: 5, utmCampaign: 'spring,summer' }]);
  expect((await get(':export?utmCampaign=spring')).links).toMatchObject([{ clicks: 3, utmCampaign: 'spring' }]);
  expect((await get(':export?utmCampaign=spring&rows=combinations')).combinations).toMatchObject([
    { count: 3, destination: spring, utmCampaign: 'spring' },
  ]);
  await api.request('DELETE', '/api/v1/links/hello');
  expect((await get('?utmCampaign=spring')).coverage?.deleted).toMatchObject({ clicks: 3 });
});

test.each(['daily sums', 'combinations'])(
  'clicks in %s without a destination count towards the current URL, with a caveat once the link changes',
  async (form) => {
    const link = await api.links.get('hello', { ...options, consistency: 'linearizable' });
    const visits = Array.from({ length: 10 }, () => ({ link, visitor: person, atMs: nowMs }));
    if (form === 'daily sums') await storeDailySums(api.shards, link, { '2030-03-12': { n: 10, 'h:0': 10 } });
    else await recordVisits(fakeDependencies(api.shards), visits);
    expect(await get('?code=hello')).not.toHaveProperty('assumedClicks');
    await reuse();
    expect(await get('?code=hello')).toMatchObject({ assumedClicks: 10, caveats: [] });
    for (const [campaign, clicks] of Object.entries({ spring: 3, summer: 12 }))
      expect(await get(`?utmCampaign=${campaign}`)).toMatchObject({
        period: { clicks },
        caveats: ['totalsUnfiltered', 'destinationAssumed'],
      });
  },
);

test.each([
  [false, { spring: 1, summer: 3 }, ['totalsUnfiltered', 'destinationAssumed']],
  [true, { spring: 4, summer: 0 }, ['totalsUnfiltered']],
])(
  'a rule without UTM values inherits those of its link (URL recorded: %s)',
  async (hasLinkUrl, afterEdit, caveats) => {
    const rule = 'https://example.com/de';
    await post('links', { code: 'ruled', url: spring, rules: [{ languages: ['de'], url: rule }] });
    const link = await api.links.get('ruled', { ...options, consistency: 'linearizable' });
    const plain = { link, visitor: person, atMs: nowMs, destinationId: ruleIdOf(spring) };
    const ruled = { ...plain, ruleId: ruleIdOf(rule), destinationId: ruleIdOf(rule) };
    if (hasLinkUrl)
      await post('clicks:import', {
        code: 'ruled',
        visits: [{ at: '2030-03-12' }, { at: '2030-03-12', count: 3, rule }],
      });
    else await recordVisits(fakeDependencies(api.shards), [plain, ruled, ruled, ruled]);
    expect(await get('?utmCampaign=spring')).toMatchObject({ period: { clicks: 4 }, caveats: [] });
    expect(await get('?utmCampaign=none')).toMatchObject({ total: 0, period: { clicks: 0 } });
    expect((await get(`:export?rows=combinations&destination=${rule}`)).combinations).toMatchObject([
      { count: 3, destination: rule, utmCampaign: 'spring' },
    ]);
    await api.request('PATCH', '/api/v1/links/ruled', { body: { url: summer } });
    for (const [campaign, clicks] of Object.entries(afterEdit))
      expect(await get(`?utmCampaign=${campaign}`)).toMatchObject({ period: { clicks }, caveats });
  },
);

test.each([0, ruleIdOf(summer)])(
  'a template without UTM values inherits those of its link (URL ID: %i)',
  async (linkUrlId) => {
    const urlTemplate = 'https://example.com/docs/{path}';
    await post('links', { code: 'docs', url: summer, urlTemplate });
    const link = await api.links.get('docs', { ...options, consistency: 'linearizable' });
    const target = { destinationId: ruleIdOf(urlTemplate), linkUrlId };
    await recordVisits(fakeDependencies(api.shards), [{ link, visitor: person, atMs: nowMs, ...target }]);
    expect((await get('?utmCampaign=summer')).destinations).toEqual([{ name: urlTemplate, clicks: 1 }]);
  },
);

test('a caller who may not read histories sees an ID for a former destination, and can filter by it', async () => {
  await reuse();
  const [{ name } = { name: '' }] = (await get('?code=hello', pageToken)).destinations ?? [];
  expect(name).toMatch(/^destination-/);
  expect((await get(`:export?code=hello&rows=combinations&destination=${name}`, pageToken)).combinations).toMatchObject(
    [{ destination: name, count: 3 }],
  );
  const search = await api.request('GET', `/api/v1/clicks?creatorId=ann&destination=${name}`, { token: pageToken });
  expect(search.status).toBe(403);
});

test('a shared report has the former campaign, but no destination', async () => {
  await reuse();
  const { token } = (await post('shared-reports', { code: 'hello' })).body as { token: string };
  const { body } = await post('shared-reports:read', { token });
  expect(body).toMatchObject({ utmCampaigns: [{ name: 'spring' }, { name: 'summer' }] });
  expect(JSON.stringify(body)).not.toContain('example.com');
  expect((await post('shared-reports:read?destination=https://example.com/', { token })).status).toBe(422);
});

test('an import that is retried after an edit counts once', async () => {
  await click(3, { 'idempotency-key': 'once' });
  await edit(summer);
  expect((await click(3, { 'idempotency-key': 'once' })).status).toBe(200);
  expect((await get('?code=hello')).destinations).toMatchObject([{ name: spring, clicks: 3 }]);
});

test('the clicks of a destination that is no longer kept belong to no other campaign', async () => {
  await click(3);
  for (const letter of 'abcdef') await edit(`${summer}#${letter.repeat(8000)}`);
  expect((await get('?code=hello')).utmCampaigns).toEqual([{ name: '(unknown)', clicks: 3 }]);
  const { token } = (await post('shared-reports', { utmCampaign: 'summer' })).body as { token: string };
  expect((await post('shared-reports:read?from=2030-01-01&to=2030-01-02', { token })).body).toMatchObject({ total: 0 });
  expect(await get('?utmCampaign=summer')).toMatchObject({
    period: { clicks: 0 },
    caveats: ['filterIncomplete', 'totalsUnfiltered'],
  });
});

test('a fallback URL does not put its link in another campaign, unless it has been the destination', async () => {
  const change = async (body: object) => api.request('PATCH', '/api/v1/links/hello', { body });
  await click(3);
  for (const expiredUrl of [summer, 'https://example.com/over']) {
    expect((await change({ expiredUrl })).status).toBe(200);
    for (const other of ['summer', 'none'])
      expect(await get(`?utmCampaign=${other}`)).toMatchObject({ total: 0, coverage: { links: 0 } });
    expect(await get('?utmCampaign=spring')).toMatchObject({ total: 3, caveats: [] });
  }
  await change({ url: summer, expiredUrl: spring });
  expect((await get('?utmCampaign=spring')).destinations).toEqual([{ name: spring, clicks: 3, former: true }]);
});

test('saving percents that total 100 stores them unchanged, and warns with the effective split', async () => {
  const rules = [
    { percent: 70, url: spring },
    { percent: 30, url: summer },
  ];
  const { body } = await api.request('PATCH', '/api/v1/links/hello', { body: { rules } });
  expect(body).toMatchObject({ rules, warnings: [expect.stringContaining('70%, 9%')] });
});

test('testStart leaves out the clicks before an A/B test, also those of the same quarter hour', async () => {
  const visit = async (time: string, count: number, rule?: string) =>
    post('clicks:import', { code: 'hello', visits: [{ at: `2030-03-12T${time}:00Z`, count, rule }] });
  await visit('10:01', 120);
  await api.request('PATCH', '/api/v1/links/hello', { body: { rules: [{ percent: 50, url: summer }] } });
  await visit('09:59', 9, summer);
  await visit('10:06', 40);
  await visit('10:06', 53, summer);
  await visit('10:15', 7);
  expect((await get('?code=hello&testStart=2030-03-12T10:05:00Z')).destinations).toEqual([
    { name: summer, clicks: 53 },
    { name: spring, clicks: 47 },
  ]);
  expect((await get('?code=hello')).destinations?.[0]).toEqual({ name: spring, clicks: 167 });
  expect(await get('?testStart=2030-03-12T10:05:00Z')).toMatchObject({ status: 422, field: 'testStart' });
});
