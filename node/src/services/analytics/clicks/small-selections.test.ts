// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// A small selection takes its visited links from the click index, and reads only the others from their shards.
import { existsSync } from 'node:fs';
import { dayMs } from '@shortlink/common/durations.ts';
import { expect, test, vi } from 'vitest';
import { callWithin } from '../../../ports/deadline.ts';
import { noMetrics } from '../../../telemetry/sink.ts';
import { newImportExportService } from '../../links/import-export/import-export.ts';
import { newLinksService } from '../../links/links.ts';
import { readLinks } from '../../links/search/read-links.ts';
import { memorySearch } from '../../testing/memory-search.ts';
import { ClickService } from './clicks.ts';
import type { ClickQuery } from './clicks.ts';
import type { IndexTools } from './index/click-index.ts';
import { newClickReader } from './query/click-reader.ts';
import { clickCluster, nowMs, options, person } from './testing/click-cluster.ts';
import { TestIndex } from './testing/test-index.ts';

const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
const settings = { enabled: 'true', keepDays: 0 } as const;
const spring = 'https://example.com/?utm_campaign=spring';
const fall = 'https://example.com/?utm_campaign=fall';
const byTag: ClickQuery = { interval: 'day', top: 10, tag: 'red' };

/** Ann's links `a` and `z` have 2 and 3 clicks. Her link `unvisited` has only an imported total. */
async function setUp(indexSettings: Partial<IndexTools> = {}, importedOfZ = 0) {
  const { shards, tools } = clickCluster();
  const links = newLinksService(tools, policy);
  const search = memorySearch(tools);
  const index = new TestIndex({
    ...tools,
    readLinks: async (codes, reading) => readLinks({ ...tools, historyMs: 30 * dayMs }, codes, reading),
    ...indexSettings,
  });
  const rows = new ClickService({ ...tools, links, search, reader: newClickReader(tools) }, settings);
  const indexed = new ClickService(
    { ...tools, links, search, reader: newClickReader(tools, index), batchLinks: 4 },
    settings,
  );
  const link = { url: spring, creatorId: 'ann', tags: ['red'] };
  const imported = [
    { ...link, code: 'a' },
    { ...link, code: 'z', clicks: importedOfZ },
    { ...link, code: 'unvisited', clicks: 1000 },
  ];
  await newImportExportService(tools, policy).import(imported, { ...options, onConflict: 'skip' });
  await rows.import('a', [{ visitor: person, atMs: nowMs, count: 2 }], options);
  await rows.import('z', [{ visitor: person, atMs: nowMs, count: 3 }], options);
  /** Also checks that the rows give the same statistics. */
  const stats = async (query: ClickQuery, ifCreator?: string) => {
    const result = await indexed.stats(query, { ...options, ifCreator });
    expect(result).toEqual(await rows.stats(query, { ...options, ifCreator }));
    return result;
  };
  return { shards, clock: tools.clock, links, search, index, indexed, stats };
}

test('lists only the links without visits, and searches for none if all have visits', async () => {
  const { links, search, indexed, stats } = await setUp();
  expect(await stats(byTag)).toMatchObject({ allTime: { clicks: 1005 }, imported: 1000, coverage: { links: 3 } });
  const listed = vi.spyOn(search, 'links');
  await indexed.stats(byTag, options);
  const pages = listed.mock.settledResults.flatMap((one) => (one.type === 'fulfilled' ? one.value.links : []));
  expect(pages).toMatchObject([{ code: 'unvisited' }]);
  await links.purge('unvisited', options);
  listed.mockClear();
  expect(await indexed.stats(byTag, options)).toMatchObject({ allTime: { clicks: 5 }, coverage: { links: 2 } });
  expect(listed).not.toHaveBeenCalled();
});

test('a destination is current if only a link without visits still has it', async () => {
  const { links, stats } = await setUp();
  for (const code of ['a', 'z']) await links.update(code, { url: fall }, options);
  expect((await stats(byTag)).destinations).toEqual([{ name: spring, clicks: 5 }]);
});

test('the totals of a campaign are unfiltered only if a link without visits has had another campaign', async () => {
  const { links, stats } = await setUp();
  const byCampaign = { interval: 'day', utmCampaign: 'spring' } as const;
  expect(await stats(byCampaign)).toMatchObject({ imported: 1000, caveats: [] });
  await links.update('unvisited', { url: fall }, options);
  expect(await stats(byCampaign)).toMatchObject({ imported: 1000, caveats: ['totalsUnfiltered'] });
});

test('the next report shows a transfer, a change of tags and a deletion', async () => {
  const { links, stats } = await setUp();
  expect(await stats(byTag, 'ann')).toMatchObject({ allTime: { clicks: 1005 } });
  await links.transfer('z', 'bob', options);
  expect(await stats(byTag, 'ann')).toMatchObject({ allTime: { clicks: 1002 }, topLinks: [{ link: { code: 'a' } }] });
  expect(await stats(byTag, 'bob')).toMatchObject({ allTime: { clicks: 3 }, topLinks: [{ link: { code: 'z' } }] });
  await links.update('a', { tags: ['blue'] }, options);
  expect(await stats(byTag, 'ann')).toMatchObject({ allTime: { clicks: 1000 }, topLinks: [] });
  await links.delete('z', options);
  expect(await stats(byTag, 'bob')).toMatchObject({ allTime: { clicks: 0 }, coverage: { deleted: { clicks: 3 } } });
});

test.each([0, 1000])(
  'a link that joins during a report displaces no unvisited link (imported: %i)',
  async (imported) => {
    const { links, search, indexed } = await setUp({}, imported);
    await links.update('z', { tags: ['blue'] }, options);
    const summarize = search.summarize.bind(search);
    vi.spyOn(search, 'summarize').mockImplementationOnce(async (query) => {
      const counted = await summarize(query, options);
      await links.update('z', { tags: ['red'] }, options);
      return counted;
    });
    expect(await indexed.stats(byTag, options)).toMatchObject({
      allTime: { clicks: 1005 + imported },
      coverage: { links: 3 },
    });
  },
);

test('if time runs out while links without visits are listed, only the all-time figures are incomplete', async () => {
  const { shards, clock, links, search, indexed } = await setUp();
  // The search cannot exclude the links that have a campaign, so it lists all of them.
  for (const code of ['a', 'unvisited']) await links.update(code, { url: 'https://example.com/' }, options);
  for (const code of ['b', 'c', 'd', 'e']) await links.create({ code, url: fall, creatorId: 'ann' }, options);
  const list = search.links.bind(search);
  vi.spyOn(search, 'links').mockImplementation(async (query) => {
    shards.nowMs += 900;
    return list(query, options);
  });
  const stats = await indexed.stats({ interval: 'day', top: 10, utmCampaign: 'none' }, callWithin(clock, 5000));
  expect(stats).toMatchObject({ imported: 0, caveats: ['totalsUnfiltered', 'importsOmitted'] });
});

test('asks an index that declines only once, and then reads the rows', async () => {
  const counted: string[] = [];
  const add = (name: string, ..._rest: unknown[]): void => void counted.push(name);
  const { index, stats } = await setUp({ metrics: { ...noMetrics, add } });
  index.budget = { ...index.budget, mustGiveWay: true };
  expect(await stats(byTag)).toMatchObject({ period: { clicks: 5 } });
  expect(counted.filter((name) => name === 'shortlink_node_click_index_reads_total')).toHaveLength(1);
});

test('a selection of few links does not create the index', async () => {
  const { index, stats } = await setUp({ minLinks: 4 });
  expect(await stats(byTag)).toMatchObject({ period: { clicks: 5 } });
  expect(existsSync(index.directory)).toBe(false);
});
