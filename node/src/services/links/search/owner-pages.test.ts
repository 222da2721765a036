// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import { expect, test, vi } from 'vitest';
import { linkMatcher } from '../../../adapters/search/link-matcher.ts';
import { callWithin } from '../../../ports/deadline.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { memorySearch } from '../../testing/memory-search.ts';
import { newImportExportService } from '../import-export/import-export.ts';
import type { ImportedLink } from '../import-export/imported-link.ts';
import { newLinksService } from '../links.ts';
import { newSearchService } from './search.ts';
import type { SearchQuery, SearchService } from './search.ts';

const options = { deadlineMs: Infinity };
const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
const times = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));
const codeOf = (i: number): string => `${i % 3 === 0 ? 'a' : 'z'}${i}`;

function setUp() {
  const shards = new FakeShards(['m']);
  const dependencies = fakeDependencies(shards);
  const add = async (rows: readonly ImportedLink[]): Promise<void> => {
    for (let i = 0; i < rows.length; i += 1000) {
      shards.nowMs++;
      const some = rows.slice(i, i + 1000).map((row) => ({ url: 'https://example.com/', creatorId: 'ann', ...row }));
      await newImportExportService(dependencies, policy).import(some, { ...options, onConflict: 'skip' });
    }
  };
  const read = shards.read.bind(shards);
  const cost = { links: 0, msPerRead: 0, wait: (ms: number) => (shards.nowMs += ms) };
  vi.spyOn(shards, 'read').mockImplementation(async (shard, operations, given) => {
    const results = await read(shard, operations, given);
    for (const result of results)
      if (result.kind === 'links' || result.kind === 'linksByTime') cost.links += result.links.length;
    if (results.some(({ kind }) => ['links', 'linksByTime', 'trash'].includes(kind))) shards.nowMs += cost.msPerRead;
    return results;
  });
  const page = async (search: SearchService, query: SearchQuery) =>
    search.links({ creatorId: 'ann', ...query }, callWithin(dependencies.clock, 4000));
  const list = async (search: SearchService, query: SearchQuery): Promise<string[]> => {
    const codes: string[] = [];
    let { cursor } = query;
    do {
      const { links, complete, nextCursor } = await page(search, { ...query, cursor });
      expect(complete).toBe(true);
      codes.push(...links.map(({ code }) => code));
      cursor = nextCursor;
    } while (cursor !== undefined);
    return codes;
  };
  return { dependencies, links: newLinksService(dependencies, policy), add, cost, page, list };
}

/** Forty links of one owner, of which five are deleted, followed by newer ones of another. */
async function mixedLinks(isImported: (i: number) => boolean) {
  const cluster = setUp();
  for (let i = 0; i < 40; i++) {
    const createdAtMs = isImported(i) ? 1000 + ((i * 17) % 40) : undefined;
    await cluster.add([{ code: codeOf(i), createdAtMs, tags: i % 4 === 1 ? ['rare'] : [] }]);
  }
  for (const i of [1, 2, 17, 21, 39]) await cluster.links.delete(codeOf(i), options);
  await cluster.add(times(10, (i) => ({ code: `other${i}`, creatorId: 'bob' })));
  return { ...cluster, whole: memorySearch(cluster.dependencies) };
}

async function untilWhole<T extends { readonly complete: boolean }>(request: () => Promise<T>): Promise<T> {
  for (let i = 0; i < 5; i++) {
    const response = await request();
    if (response.complete) return response;
  }
  return expect.fail('the response is still incomplete');
}

const queries = [{}, { oldestFirst: true }, { tags: ['rare'] }, { text: 'z1', byRelevance: true }].flatMap((query) =>
  [1, 6].map((limit) => ({ ...query, limit, statuses: linkStatuses })),
);

test('a page of the newest links reads few of them, however many the owner has', async () => {
  const { dependencies, add, cost, page, list } = setUp();
  await add(times(5100, (i) => ({ code: codeOf(i) })));
  await add(times(10, (i) => ({ code: `other${i}`, creatorId: 'bob' })));
  const search = memorySearch(dependencies, 10);
  const first = await page(search, { limit: 20 });
  const second = await page(search, { limit: 20, cursor: first.nextCursor });
  expect([first.links.length, second.links.length]).toEqual([20, 20]);
  expect(cost.links).toBeLessThan(200);
  expect(new Set(await list(search, { limit: 1000 })).size).toBe(5100);
  expect(await page(search, { limit: 1, includeTotal: true })).toMatchObject({ total: 5100, complete: true });
});

test.each([3, 8])(
  'with room for %i links in the index, imported and deleted ones keep their order',
  async (maxLinks) => {
    const { dependencies, whole, list } = await mixedLinks((i) => i % 5 === 2);
    const limited = memorySearch(dependencies, maxLinks);
    for (const query of queries)
      expect(await list(limited, query), JSON.stringify(query)).toEqual(await list(whole, query));
  },
);

test('windows that end early keep the order of links that were not imported', async () => {
  const { dependencies, whole, cost, list } = await mixedLinks(() => false);
  const limited = memorySearch(dependencies, 8);
  cost.msPerRead = 300;
  for (const query of queries)
    expect(await list(limited, query), JSON.stringify(query)).toEqual(await list(whole, query));
});

test.each([3, 8])(
  'with room for %i links in the index, windows that end early return each match once',
  async (maxLinks) => {
    const { dependencies, whole, cost, list } = await mixedLinks((i) => i % 2 === 1);
    const limited = memorySearch(dependencies, maxLinks);
    cost.msPerRead = 300;
    for (const query of [...queries, { limit: 4, statuses: linkStatuses, anyOrder: true }])
      expect((await list(limited, query)).toSorted(), JSON.stringify(query)).toEqual(
        (await list(whole, query)).toSorted(),
      );
  },
);

test('a cursor is valid on a node with another index, but not for another order or for all owners', async () => {
  const { dependencies, whole, page, list } = await mixedLinks((i) => i % 5 === 2);
  const limited = memorySearch(dependencies, 8);
  const rest = (await list(whole, { limit: 50 })).slice(5);
  const fromIndex = (await page(whole, { limit: 5 })).nextCursor;
  const cursor = (await page(limited, { limit: 5 })).nextCursor;
  expect(await list(limited, { limit: 5, cursor: fromIndex })).toEqual(rest);
  expect(await list(whole, { limit: 5, cursor })).toEqual(rest);
  for (const other of [{ oldestFirst: true }, { byClicks: true }, { creatorId: undefined }])
    await expect(page(limited, { limit: 5, cursor, ...other })).rejects.toMatchObject({ kind: 'invalid' });
});

test('totals that take longer than a request become whole when it is repeated', async () => {
  const { dependencies, links, add, cost, page } = setUp();
  await add(times(2500, (i) => ({ code: codeOf(i), tags: [`t${i % 2}`], clicks: i })));
  const search = memorySearch(dependencies, 10);
  const call = () => callWithin(dependencies.clock, 4000);
  const countTags = async (cursor?: string) => search.tags({ creatorId: 'ann', limit: 1, cursor }, call());
  cost.msPerRead = 700;
  const requests: readonly (readonly [() => Promise<object>, object])[] = [
    [async () => page(search, { limit: 5, includeTotal: true }), { total: 2500 }],
    [
      async () => page(search, { limit: 1, byClicks: true }),
      { complete: true, links: [expect.objectContaining({ code: codeOf(2499) })] },
    ],
    [countTags, { complete: true, tags: [{ tag: 't0', count: 1250 }] }],
    [
      async () => search.creators({ limit: 5 }, { ...call(), ifCreator: 'ann' }),
      { complete: true, creators: [{ creatorId: 'ann', count: 2500 }] },
    ],
    [
      async () => search.summarize({ creatorId: 'ann' }, call()),
      { complete: true, summary: { links: 2500, imported: 3_123_750 } },
    ],
  ];
  for (const [request, whole] of requests) {
    cost.links = 0;
    expect(await request()).not.toMatchObject(whole);
    expect(cost.links).toBeLessThan(2500);
    const responses = [];
    for (let i = 0; i < 3; i++) responses.push(...(await Promise.all([request(), request()])));
    expect(responses).toContainEqual(expect.objectContaining(whole));
  }

  const { nextCursor } = await untilWhole(countTags);
  expect(await countTags(nextCursor)).toMatchObject({ complete: true, tags: [{ tag: 't1', count: 1250 }] });
  await links.update(codeOf(0), { tags: ['t1'] }, options);
  expect(await untilWhole(countTags)).toMatchObject({ tags: [{ tag: 't1', count: 1251 }] });
  cost.wait(120_000);
  expect(await search.summarize({ creatorId: 'ann' }, call())).toMatchObject({ complete: false });
});

test('an unfinished count has neither a total nor a next page', async () => {
  const { dependencies, add, cost, page } = setUp();
  await add(times(2500, (i) => ({ code: codeOf(i), tags: [`t${i % 2}`], clicks: i })));
  const search = memorySearch(dependencies, 10);
  await page(search, { limit: 1 });
  cost.msPerRead = 700;
  const unfinished = { complete: false, linksRead: expect.any(Number), nextCursor: undefined };
  const ranked = await page(search, { limit: 1, byClicks: true, includeTotal: true });
  expect(ranked).toMatchObject({ ...unfinished, total: undefined });
  const tags = await search.tags({ creatorId: 'ann', limit: 1 }, callWithin(dependencies.clock, 4000));
  expect(tags).toMatchObject(unfinished);
});

test('a large export of all links reads them in the order of their codes', async () => {
  const { dependencies, add, list } = setUp();
  const codes = times(400, codeOf);
  await add(codes.map((code) => ({ code })));
  const search = memorySearch(dependencies);
  const query = { creatorId: undefined, utm: [], anyOrder: true };
  const newestFirst = await list(search, { ...query, limit: 100 });
  expect(newestFirst).not.toEqual(codes.toSorted());
  expect(await list(search, { ...query, limit: 2 })).toEqual(codes.toSorted());
});

test('many slow totals that take turns all become whole', async () => {
  const { dependencies, add, cost, page } = setUp();
  await add(times(1100, (i) => ({ code: codeOf(i) })));
  const search = memorySearch(dependencies, 10);
  cost.msPerRead = 700;
  const pending = new Set(times(10, (i) => i + 1));
  for (let round = 0; round < 3; round++)
    for (const limit of pending) if ((await page(search, { limit, byClicks: true })).complete) pending.delete(limit);
  expect([...pending]).toEqual([]);
});

test('the index fills a short page of an owner’s trash, unless search is disabled', async () => {
  const { dependencies, links, whole } = await mixedLinks(() => false);
  await links.delete('other0', options);
  const query = { creatorId: 'ann', limit: 3 };
  const all = await links.trash({ ...query, limit: 10 }, { ...options, consistency: 'linearizable' });
  const short = await links.trash({ ...query, limit: 1 }, { ...options, consistency: 'linearizable' });
  const filled = await whole.fillTrashPage(short, query, options);
  const rest = await whole.fillTrashPage({ removals: [], cursor: filled.cursor }, query, options);
  const entries = (...pages: (typeof all)[]) =>
    pages.flatMap(({ removals }) => removals.map(({ link, timeMs, action }) => [link.code, timeMs, action]));
  expect([filled.removals.length, rest.cursor]).toEqual([3, undefined]);
  expect(entries(filled, rest)).toEqual(entries(all));
  const disabled = newSearchService({ ...dependencies, historyMs: 30 * 86_400_000, matcherOf: linkMatcher }, undefined);
  expect(await disabled.fillTrashPage(short, query, options)).toBe(short);
});

test.each(['ann', undefined])('an export for the owner %s needs no search index', async (creatorId) => {
  const { dependencies, whole, list } = await mixedLinks((i) => i % 5 === 2);
  const disabled = newSearchService({ ...dependencies, historyMs: 30 * 86_400_000, matcherOf: linkMatcher }, undefined);
  const query = { creatorId, limit: 4, statuses: linkStatuses, anyOrder: true };
  expect((await list(disabled, query)).toSorted()).toEqual((await list(whole, query)).toSorted());
});
