// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { hmacSha256 } from '../../../adapters/hmac.ts';
import { seriesPerBlock } from '../../../ports/click-store.ts';
import { callWithin } from '../../../ports/deadline.ts';
import { newImportExportService } from '../../links/import-export/import-export.ts';
import type { ImportedLink } from '../../links/import-export/imported-link.ts';
import { newLinksService } from '../../links/links.ts';
import { readLinks } from '../../links/search/read-links.ts';
import { fakeDependencies } from '../../testing/fake-shards.ts';
import { memorySearch } from '../../testing/memory-search.ts';
import { ruleIdOf } from '../click-storage/combinations.ts';
import { SharedReports } from '../shared-reports/shared-reports.ts';
import { ClickService } from './clicks.ts';
import type { ClickQuery } from './clicks.ts';
import { updateIntervalMs } from './index/click-index.ts';
import { newClickReader } from './query/click-reader.ts';
import { clickCluster, nowMs, options, person } from './testing/click-cluster.ts';
import { storeDailySums } from './testing/recorded-daily-sums.ts';
import { TestIndex } from './testing/test-index.ts';

const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
const url = 'https://example.com/';
const day = { interval: 'day', top: 100, includePrevious: true } as const;
const times = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));

/** `clicks` treats a selection of more than four links as large. `listing` has no click index. */
function setUp({ maxLinks = 10_000, hasIndex = true, keepDays = 0 } = {}) {
  const { shards, tools, reader: rowReader, record, fold } = clickCluster();
  const index = new TestIndex({
    ...tools,
    readLinks: async (codes, reading) => readLinks({ ...tools, historyMs: 30 * dayMs }, codes, reading),
  });
  const reader = hasIndex ? newClickReader(tools, index) : rowReader;
  const links = newLinksService(tools, policy);
  const search = memorySearch(tools, maxLinks);
  const dependencies = { ...tools, links, search, reader };
  const settings = { enabled: 'true', keepDays } as const;
  const clicks = new ClickService({ ...dependencies, batchLinks: 4 }, settings);
  const add = async (rows: readonly ImportedLink[]): Promise<void> => {
    shards.nowMs++;
    const filled = rows.map((row) => ({ url, creatorId: 'ann', ...row }));
    await newImportExportService(tools, policy).import(filled, { ...options, onConflict: 'skip' });
  };
  const visit = async (code: string, count: number, daysAgo = 0, referrerHost = 'a.example'): Promise<void> => {
    const link = await links.get(code, { ...options, consistency: 'linearizable' });
    const visitor = { ...person, hasReferrer: true, referrerHost };
    await record(
      times(count, () => ({ link, visitor, atMs: nowMs - daysAgo * dayMs, destinationId: ruleIdOf(link.url) })),
    );
  };
  const reports = new SharedReports({ hmacSha256, ...dependencies, clicks });
  return {
    shards,
    reader,
    index,
    record,
    links,
    search,
    clicks,
    listing: new ClickService({ ...dependencies, reader: rowReader }, settings),
    reports,
    add,
    visit,
    fold,
  };
}

/** Sixty imported links, of which the first twelve have one to twelve clicks. The first is then blocked, and the second deleted. */
async function imported(limits?: Parameters<typeof setUp>[0]) {
  const cluster = setUp(limits);
  const codeOf = (i: number): string => `${i % 2 === 0 ? 'a' : 'z'}${i}`;
  await cluster.add(
    times(60, (i) => ({
      code: codeOf(i),
      url: i % 4 === 0 ? `${url}${i}` : `${url}?utm_campaign=summer`,
      tags: i % 2 === 0 ? ['all', 'even'] : ['all'],
      creatorId: i % 3 === 0 ? 'bob' : 'ann',
      clicks: 1000,
    })),
  );
  await cluster.visit('a20', 100, 40);
  for (let i = 0; i < 12; i++) {
    await cluster.visit(codeOf(i), i + 1);
    if (i === 5) await cluster.fold();
  }
  await cluster.links.setBlocked('a0', true, options);
  await cluster.links.delete('z1', options);
  return cluster;
}

test('ranks links by their clicks in the period, without listing them', async () => {
  const { clicks, search } = await imported();
  const listed = vi.spyOn(search, 'links');
  expect(await clicks.stats({ interval: 'day', top: 2 }, options)).toMatchObject({
    topLinks: [
      { link: { code: 'z11' }, clicks: 12 },
      { link: { code: 'a10' }, clicks: 11 },
    ],
    topTags: [
      { name: 'all', clicks: 76 },
      { name: 'even', clicks: 36 },
    ],
    utm: {
      utmCampaign: [
        { name: 'summer', clicks: 61 },
        { name: 'none', clicks: 15 },
      ],
    },
    coverage: { links: 59, linkClicks: 76, complete: true },
    caveats: [],
  });
  expect(listed).not.toHaveBeenCalled();
});

test('the index and a listing agree on more links and destinations than one block has', async () => {
  const { clicks, listing, links, add, record, fold } = setUp();
  const codes = times(seriesPerBlock + 100, (i) => `${i % 2 === 0 ? 'a' : 'z'}${i}`);
  const urlOf = (i: number): string => `${url}${i % 700}?utm_campaign=c${i % 2}`;
  const rows = codes.map((code, i) => ({ code, url: urlOf(i), tags: [`t${i % 3}`] }));
  while (rows.length > 0) await add(rows.splice(0, 1000));
  const all = await Promise.all(
    codes.map(async (code) => links.get(code, { ...options, consistency: 'linearizable' })),
  );
  const visits = all.map((link) => ({ link, visitor: person, atMs: nowMs, destinationId: ruleIdOf(link.url) }));
  await record(visits);
  await fold();
  await record(visits.filter((_, i) => i % 31 === 0));
  for (const selector of [{ currentLinks: true }, { tag: 't1' }, { utmCampaign: 'c1' }]) {
    const query = { ...day, ...selector };
    const expected = await listing.stats(query, options);
    expect(expected).toMatchObject({ topLinks: { length: 100 }, destinations: { length: 101 }, caveats: [] });
    expect(await clicks.stats(query, options)).toEqual(expected);
  }
});

test('a large report waits for the first build of the index', async () => {
  const { clicks, index, search, shards } = await imported();
  const summarize = search.summarize.bind(search);
  const gate = Promise.withResolvers<void>();
  vi.spyOn(search, 'summarize').mockImplementationOnce(async (query) => {
    const found = await summarize(query, options);
    shards.gate = gate.promise;
    return { ...found, summary: { ...found.summary, links: 100_000 } };
  });
  const listed = vi.spyOn(search, 'links');
  const stats = clicks.stats({ ...day, tag: 'even' }, options);
  await expect.poll(() => existsSync(index.directory)).toBe(true);
  await index.timers.advance(3000);
  gate.resolve();
  expect(await stats).toMatchObject({ period: { clicks: 36 }, coverage: { links: 100_000 }, caveats: [] });
  expect(listed).not.toHaveBeenCalled();
});

test('the files of the index keep nothing of a former owner, a removed tag or a purged link', async () => {
  const { clicks, index, links, add, visit } = setUp();
  const campaign = `${url}?utm_campaign=secret-campaign`;
  await add([
    { code: 'secret-code', url: campaign },
    { code: 'kept', creatorId: 'secret-owner', tags: ['secret-tag'] },
  ]);
  for (const code of ['secret-code', 'kept']) await visit(code, 1);
  const secrets = (): readonly string[] =>
    readdirSync(index.directory).flatMap(
      (name) => readFileSync(join(index.directory, name), 'latin1').match(/secret-[a-z]+/g) ?? [],
    );
  await clicks.stats(day, options);
  expect(new Set(secrets()).size).toBe(4);
  await links.purge('secret-code', options);
  await links.update('kept', { tags: [] }, options);
  await links.transfer('kept', 'ann', options);
  await index.timers.advance(updateIntervalMs);
  expect(secrets()).toEqual([]);
});

test('ranks the links whose visits are in daily sums', async () => {
  const { clicks, shards, links, add } = setUp();
  await add(times(6, (i) => ({ code: `a${i}` })));
  for (let i = 0; i < 6; i++)
    await storeDailySums(shards, await links.get(`a${i}`, { ...options, consistency: 'linearizable' }), {
      '2030-03-12': { n: 1, 'h:12': 1 },
    });
  expect((await clicks.stats(day, options)).topLinks).toHaveLength(6);
});

test('a large selection has the figures that reading every match gives, for any caller', async () => {
  const { clicks, listing } = await imported();
  const selectors: Partial<ClickQuery>[] = [
    {},
    { tag: ' EVEN' },
    { tags: ['even', 'all'] },
    { creatorId: 'bob', currentLinks: true },
    { domain: 'default' },
    { utmCampaign: 'Summer' },
    { utmCampaign: 'none' },
    { tag: 'all', referrer: ['b.example'] },
  ];
  for (const selector of selectors)
    for (const ifCreator of [undefined, 'bob']) {
      const statsOf = async (service: ClickService) => {
        const { caveats, ...stats } = await service.stats({ ...day, ...selector }, { ...options, ifCreator });
        return { ...stats, caveats: caveats.filter((one) => one !== 'totalsUnfiltered') };
      };
      expect(await statsOf(clicks), JSON.stringify(selector)).toEqual(await statsOf(listing));
      expect(await statsOf(clicks.within(() => true))).toEqual(await statsOf(listing.within(() => true)));
    }
});

test("all-time clicks of all links include imported totals by default, and only the caller's", async () => {
  const { clicks } = await imported();
  expect(await clicks.stats({ ...day, includeImported: false }, options)).toMatchObject({
    allTime: { clicks: 178 },
    imported: 59_000,
  });
  const query = { interval: 'day' } as const;
  expect((await clicks.stats(query, options)).allTime.clicks).toBe(59_178);
  expect((await clicks.stats(query, { ...options, ifCreator: 'bob' })).allTime.clicks).toBe(20_022);
});

test('a large shared report reveals nothing of blocked links, other owners or other campaigns', async () => {
  const { reports } = await imported();
  const report = { hash: '', issuerId: '', createdBy: '', createdAtMs: 0, creatorId: 'bob' };
  expect(await reports.stats({ ...report, tag: 'even' }, day, options)).toMatchObject({
    allTime: { clicks: 9007 },
    topLinks: [{ link: { code: 'a6' } }],
  });
  expect(await reports.stats({ ...report, utmCampaign: 'summer' }, day, options)).toMatchObject({
    allTime: { clicks: 21 },
    imported: 0,
    hidesTotals: true,
  });
});

/** Lets a listing read four links, after which reading more fails with this delay. */
async function interrupted(query: Partial<ClickQuery>, delayMs: number) {
  const { clicks, reader, shards, visit } = await imported({ hasIndex: false });
  await visit('z59', 500);
  const sum = reader.sum.bind(reader);
  let batches = 0;
  vi.spyOn(reader, 'sum').mockImplementation(async (one) => {
    if (one.mayBePartial || batches++ === 0) return sum(one, options);
    shards.nowMs += delayMs;
    throw new ServiceError('unavailable', 'no response');
  });
  return clicks.stats({ ...day, ...query }, callWithin(fakeDependencies(shards).clock, 5000));
}

test('a listing that runs out of time says how much is missing, but other failures are errors', async () => {
  await expect(interrupted({ tag: 'all' }, 0)).rejects.toThrow('no response');
  expect(await interrupted({ tag: 'all' }, 3500)).toMatchObject({
    period: { clicks: 500 },
    coverage: { links: 4, complete: false, overLimit: { links: 55, total: 55_176, complete: true } },
    caveats: ['linksOmitted', 'topLinksIncomplete'],
  });
});

test('reports the top links as incomplete only if a link that was not read could rank among them', async () => {
  expect((await interrupted({ top: 1 }, 3500)).caveats).toEqual([]);
  expect((await interrupted({ top: 2 }, 3500)).caveats).toEqual(['topLinksIncomplete']);
});

test('links beyond the rows of one read are summed by the next, and the top referrers stay exact', async () => {
  const { clicks, reader, add, visit } = setUp({ hasIndex: false });
  await add([
    { code: 'a', tags: ['t'] },
    { code: 'b', tags: ['t'] },
  ]);
  for (let i = 0; i < 100; i++) await visit('a', 2, 0, `h${i}.example`);
  await visit('a', 1);
  await visit('b', 2);
  const whole = await clicks.stats({ ...day, tag: 't' }, options);
  const sum = reader.sum.bind(reader);
  vi.spyOn(reader, 'sum').mockImplementation(async (query) =>
    sum({ ...query, series: query.series.slice(0, 1) }, options),
  );
  expect(await clicks.stats({ ...day, tag: 't' }, options)).toEqual(whole);
  expect(whole.period.referrers).toHaveLength(101);
  expect(whole.period.referrers[0]).toEqual({ name: 'a.example', clicks: 3 });
});

test('beyond search.maxLinks, the figures and exports of a tag, campaign or owner stay complete', async () => {
  const { clicks, add, visit } = setUp({ maxLinks: 10 });
  await add([
    { code: 'tagged', tags: ['t'] },
    { code: 'campaign', url: `${url}?utm_campaign=c` },
    { code: 'owned', creatorId: 'bob' },
  ]);
  for (const code of ['tagged', 'campaign', 'owned']) await visit(code, 5);
  await add(times(20, (i) => ({ code: `new${i}` })));
  for (const selector of [{ tag: 't' }, { utmCampaign: 'c' }, { creatorId: 'bob', currentLinks: true }]) {
    const query = { ...day, ...selector };
    expect(await clicks.stats(query, options)).toMatchObject({ period: { clicks: 5 }, caveats: [] });
    expect(await clicks.exportLinks(query, undefined, options)).toMatchObject({ rows: [{ clicks: 5 }], caveats: [] });
  }
  expect(await clicks.stats(day, options)).toMatchObject({ topLinks: { length: 3 }, caveats: ['importsOmitted'] });
});

test.each([
  ['the cluster', {}],
  ['an owner', { creatorId: 'ann', currentLinks: true }],
])('an export of %s has every link once, even if the search index overflows meanwhile', async (_, selector) => {
  const { clicks, add, visit } = setUp({ maxLinks: 600 });
  const codes = times(600, (i) => `${i % 2 === 0 ? 'a' : 'z'}${i}`);
  await add(codes.map((code) => ({ code })));
  await visit('a0', 5);
  let page = await clicks.exportLinks({ ...day, ...selector }, undefined, options);
  const rows = [...page.rows];
  await add(times(50, (i) => ({ code: `new${i}`, creatorId: 'bob' })));
  while (page.nextCursor !== undefined) {
    page = await clicks.exportLinks({ ...day, ...selector }, page.nextCursor, options);
    expect(page.caveats).toEqual([]);
    rows.push(...page.rows);
  }
  expect(rows.map(({ link }) => link.code).toSorted()).toEqual(codes.toSorted());
  expect(rows.filter((row) => row.clicks > 0)).toMatchObject([{ link: { code: 'a0' }, clicks: 5 }]);
});

test("an owner's report fails instead of omitting the links that it has no time to read", async () => {
  await expect(interrupted({ creatorId: 'ann' }, 3500)).rejects.toThrow('without the click index');
});

test("an owner's report has all clicks even if their links cannot be counted", async () => {
  const { clicks, search } = await imported();
  const query = { ...day, creatorId: 'ann' };
  const { period, topLinks } = await clicks.stats(query, options);
  const summarize = search.summarize.bind(search);
  vi.spyOn(search, 'summarize').mockImplementation(async (one) => ({
    ...(await summarize(one, options)),
    summary: { links: 0, imported: 0 },
    complete: false,
  }));
  expect(await clicks.stats(query, options)).toMatchObject({ period, topLinks, caveats: ['importsOmitted'] });
});

test("an owner's report keeps its meaning if time runs out", async () => {
  const { clicks, search } = await imported();
  const query = { interval: 'day', creatorId: 'ann' } as const;
  vi.spyOn(search, 'summarize').mockRejectedValueOnce(new ServiceError('timeout', 'deadline exceeded'));
  await expect(clicks.stats(query, options)).rejects.toMatchObject({ kind: 'timeout' });
  vi.spyOn(search, 'summarize').mockRejectedValueOnce(new ServiceError('searchDisabled', 'search is disabled'));
  expect((await clicks.stats(query, options)).coverage.basis).toBe('history');
});

test('adds a caveat if the current period exceeds the retention, and omits a previous period that exceeds it', async () => {
  const stats = async (days: number) => {
    const from = { ms: nowMs - (days - 1) * dayMs, isDate: true };
    return setUp({ keepDays: 9 }).clicks.stats({ from, interval: 'day', includePrevious: true }, options);
  };
  expect(await stats(5)).toMatchObject({ previous: { clicks: 0 }, caveats: [] });
  expect(await stats(10)).toMatchObject({ previous: undefined, caveats: [] });
  expect((await stats(11)).caveats).toEqual(['retention']);
});

test("a caller that is confined to one owner cannot select another owner's clicks", async () => {
  const stats = setUp().clicks.stats({ creatorId: 'ann', interval: 'day' }, { ...options, ifCreator: 'bob' });
  await expect(stats).rejects.toMatchObject({ kind: 'forbidden' });
});
