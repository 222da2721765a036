// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ServiceError } from '@shortlink/common/errors.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isUnusableIndex } from '../../../adapters/search/index-errors.ts';
import { linkMatcher } from '../../../adapters/search/link-matcher.ts';
import { SqliteIndex } from '../../../adapters/search/sqlite-index.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import type { NewLink } from '../fields/link-fields.ts';
import { newImportExportService } from '../import-export/import-export.ts';
import { newLinksService } from '../links.ts';
import { takeVisit } from '../visit/visit-limits.ts';
import { newIndexRouter } from './index-router.ts';
import { Indexer } from './indexer.ts';
import { newSearchService } from './search.ts';
import type { SearchQuery } from './search.ts';

const options = { deadlineMs: Infinity };
const url = 'https://example.com/';
const historyMs = 30 * 24 * 3_600_000;

function setUp(maxLinks = 10_000) {
  const shards = new FakeShards(['m']);
  const dependencies = { ...fakeDependencies(shards), historyMs, matcherOf: linkMatcher };
  const time = new ManualClock();
  const storage = {
    open: vi.fn<(source: string) => SqliteIndex>((source) => new SqliteIndex(':memory:', source, maxLinks)),
    isUnusable: isUnusableIndex,
    remove: vi.fn<() => void>(),
    hasSpace: (): boolean => true,
  };
  const indexer = new Indexer({ ...dependencies, timers: time, storage, onFailure: () => {} });
  onTestFinished(() => indexer.stop());
  const router = newIndexRouter(dependencies, { local: indexer.query, nodes: [], remote: () => indexer.query });
  const search = newSearchService(dependencies, router);
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const links = newLinksService(dependencies, { destinations, codeLength: 8 });
  const create = async (code: string, fields: Partial<NewLink> = {}) => {
    shards.nowMs++;
    await links.create({ code, url, creatorId: 'ann', ...fields }, options);
  };
  const find = async (query: Partial<SearchQuery> = {}, ifCreator?: string) => {
    const { links: found, ...page } = await search.links({ limit: 50, ...query }, { ...options, ifCreator });
    return { codes: found.map(({ code }) => code), ...page };
  };
  const tags = async (ifCreator?: string, creatorId?: string) => {
    const page = await search.tags({ limit: 50, creatorId }, { ...options, ifCreator });
    return page.tags.map(({ tag, count }) => `${tag}=${count}`);
  };
  return { shards, dependencies, time, storage, indexer, links, search, create, find, tags };
}

test('a search reflects every write that was acknowledged before it', async () => {
  const { create, find, tags, links } = setUp();
  await create('z', { title: 'Draft', tags: ['a'] });
  expect(await find()).toEqual({ codes: ['z'], complete: true });
  for (const code of ['a', 'b', 'c', 'd', 'y']) await create(code, { tags: ['b'] });
  await links.update('z', { title: 'Final', tags: ['b', 'c'] }, options);
  await links.delete('b', options);
  expect(await find({ tags: [' B '] })).toEqual({ codes: ['y', 'd', 'c', 'a', 'z'], complete: true });
  expect((await find({ text: 'draft' })).codes).toEqual([]);
  expect((await find({ text: 'final' })).codes).toEqual(['z']);
  expect(await tags()).toEqual(['b=5', 'c=1']);
});

test('an index that gives way is rebuilt within its budget, and is completed once it has room again', async () => {
  const { create, find, storage, indexer, time } = setUp();
  const budget = { maxBytes: Infinity, isLogFull: false };
  let file = 'first.db';
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-search-'));
  storage.open.mockImplementation(
    (source) => new SqliteIndex(join(directory.path, file), source, 1000, { budget: () => budget }),
  );
  storage.remove.mockImplementation(() => void (file = 'second.db'));
  for (const code of ['a', 'b', 'c', 'd']) await create(code, { notes: code.repeat(2000) });
  expect(await find()).toMatchObject({ codes: { length: 4 }, complete: true });

  budget.maxBytes = 1;
  indexer.giveWay();
  await find();
  expect(storage.remove).toHaveBeenCalledOnce();
  for (const code of ['e', 'f', 'g', 'h']) await create(code);
  expect(await find()).toMatchObject({ codes: ['h', 'g', 'f', 'e'], truncated: true });
  await time.advance(5000);
  expect(indexer.limitReached).toBe('disk');

  budget.maxBytes = Infinity;
  await time.advance(5000);
  expect(await find()).toMatchObject({ codes: { length: 8 }, complete: true });
  expect(indexer.limitReached).toBeUndefined();
  indexer.stop();
});

test('a search waits for a new index catch-up instead of relying on one that is already running', async () => {
  const { create, find, shards, time } = setUp();
  await find();
  await create('a');
  const slowRead = Promise.withResolvers<void>();
  shards.chunks.set('a', slowRead.promise);
  await time.advance(250);
  await create('b');
  const found = find();
  await time.advance(0);
  slowRead.resolve();
  expect(await found).toEqual({ codes: ['b', 'a'], complete: true });
});

test('the index follows writes in the background, and reads nothing while idle', async () => {
  const { create, find, shards, time, indexer } = setUp();
  await find();
  await create('a');
  await time.advance(250);
  expect([indexer.linkCount, indexer.isComplete]).toEqual([1, true]);
  shards.calls.length = 0;
  await time.advance(2000);
  expect(shards.calls).toEqual([]);
});

test("a member never sees other creators' links in results, cursors or tag counts", async () => {
  const { create, find, tags } = setUp();
  await create('secret1', { creatorId: 'bob', tags: ['shared', 'secret'] });
  await create('a', { tags: ['shared'] });
  await create('secret2', { creatorId: 'bob' });
  await create('b');
  const { codes, nextCursor: cursor = '' } = await find({ limit: 1 }, 'ann');
  expect(codes).toEqual(['b']);
  expect(JSON.parse(Buffer.from(cursor, 'base64url').toString())).toMatchObject({ code: 'b' });
  expect(await find({ limit: 1, cursor }, 'ann')).toEqual({ codes: ['a'], complete: true });
  for (const query of [{ text: 'secret' }, { tags: ['secret'] }])
    expect(await find({ ...query, limit: 1 }, 'ann')).toEqual({ codes: [], complete: true });
  expect(await tags('ann')).toEqual(['shared=1']);
  await expect(tags('ann', 'bob')).rejects.toMatchObject({ kind: 'forbidden' });
});

test('an expired link disappears from results and tag counts, even though its expiry writes no log entry', async () => {
  const { create, find, tags, shards } = setUp();
  await create('a', { tags: ['t'], expiresAtMs: shards.nowMs + 60_000 });
  expect(await tags()).toEqual(['t=1']);
  shards.nowMs += 60_000;
  expect([await tags(), (await find()).codes]).toEqual([[], []]);
});

test.each(['before', 'after'])(
  'if the index is built %s a link expires, an upgraded cluster lists the link as expired beyond the history retention',
  async (when) => {
    const { create, find, search, shards } = setUp();
    shards.keepsExpiredLinks = false;
    await create('a', { title: 'Spring', tags: ['t'], expiresAtMs: shards.nowMs + 60_000 });
    const statuses = ['expired'] as const;
    if (when === 'before') expect((await find({ statuses })).codes).toEqual([]);
    shards.nowMs += 60_000;
    const query = { text: 'spring', statuses, includeTotal: true };
    expect(await find(query)).toEqual({ codes: ['a'], total: 1, complete: true });
    expect(await find(query, 'bob')).toEqual({ codes: [], total: 0, complete: true });
    expect((await search.tags({ statuses, limit: 9 }, options)).tags).toEqual([{ tag: 't', count: 1 }]);
    shards.nowMs += historyMs;
    expect(await find(query)).toEqual({ codes: ['a'], total: 1, complete: true });
  },
);

test("a link's status in search results follows each step of the link's lifecycle", async () => {
  const { create, find, links, shards, dependencies } = setUp();
  const statusOf = async () => {
    const totals: (number | undefined)[] = [];
    for (const status of linkStatuses) totals.push((await find({ statuses: [status], includeTotal: true })).total);
    return linkStatuses.filter((_, i) => totals[i] === 1).join();
  };
  await create('a', { maxVisits: 1, validFromMs: shards.nowMs + 60_000 });
  expect(await statusOf()).toBe('scheduled');
  shards.nowMs += 60_000;
  expect(await statusOf()).toBe('active');
  await takeVisit(dependencies, await links.get('a', { ...options, consistency: 'linearizable' }), options);
  expect([await statusOf(), (await find()).codes]).toEqual(['usedUp', ['a']]);
  await links.delete('a', options);
  expect([await statusOf(), (await find()).codes]).toEqual(['deleted', []]);
  await links.restore('a', options);
  await links.update('a', { disabled: true }, options);
  expect(await statusOf()).toBe('disabled');
  await links.delete('a', options);
  expect(await statusOf()).toBe('deleted');
  await links.purge('a', options);
  expect(await statusOf()).toBe('');
});

test('a search by relevance puts the link with that code first', async () => {
  const { create, find } = setUp();
  for (const code of ['menu', 'menu2']) await create(code);
  expect((await find({ text: 'menu' })).codes).toEqual(['menu2', 'menu']);
  expect((await find({ text: 'menu', byRelevance: true })).codes).toEqual(['menu', 'menu2']);
});

test('after log compaction, the index rescans the affected shard and keeps the links of other shards', async () => {
  const { create, find, links, shards, indexer } = setUp();
  await links.createBatch(
    Array.from({ length: 1000 }, (_, i) => ({ code: `b${i}`, url })),
    options,
  );
  for (const code of ['a', 'c', 'l', 'm']) await create(code);
  await find();
  for (const code of ['a', 'b998', 'b999', 'l']) await links.delete(code, options);
  await create('d');
  shards.logOf(1).cut();
  expect(await find({ limit: 3 })).toMatchObject({ codes: ['d', 'm', 'c'], complete: true });
  expect(indexer.linkCount).toBe(1001);
});

test('results are incomplete while a shard is unavailable or slow', async () => {
  const { create, find, shards, time } = setUp();
  await create('a');
  await create('z');
  shards.failures.set(2, new ServiceError('unavailable', 'no quorum'));
  expect(await find()).toEqual({ codes: ['a'], complete: false });
  shards.failures.clear();
  expect(await find()).toEqual({ codes: ['z', 'a'], complete: true });
  await create('y');
  shards.chunks.set('y', Promise.withResolvers<void>().promise);
  const [found] = await Promise.all([find(), time.advance(2000)]);
  expect(found).toEqual({ codes: ['z', 'a'], complete: false });
});

test('a slow shard delays only the first lookup of aliases, until it has caught up', async () => {
  const { create, search, shards, time } = setUp();
  const aliases = async () => search.aliasesOf(['a'], options);
  await create('a');
  await aliases();
  await create('y', { url: 'alias-of:a' });
  const slowRead = Promise.withResolvers<void>();
  shards.chunks.set('y', slowRead.promise);
  await Promise.all([aliases(), time.advance(2000)]);
  await create('b', { url: 'alias-of:a' });
  expect(await aliases()).toMatchObject({ links: [{ code: 'b' }], complete: false });
  slowRead.resolve();
  await time.advance(0);
  expect(await aliases()).toMatchObject({ links: { length: 2 }, complete: true });
});

test('a lookup of aliases reads each shard once, and leaves other changes to the next poll', async () => {
  const { create, search, links, shards, indexer } = setUp();
  for (const code of ['a', 'b', 'c']) await create(code);
  await search.aliasesOf(['a'], options);
  await links.delete('a', options);
  shards.calls.length = 0;
  expect(await search.aliasesOf(['a'], options)).toEqual({ links: [], complete: true });
  expect(shards.calls).toHaveLength(2);
  expect(indexer.linkCount).toBe(3);
  shards.nowMs += 250;
  await search.aliasesOf(['b'], options);
  expect(indexer.linkCount).toBe(2);
});

test('a lookup of aliases reflects every write that was acknowledged before it', async () => {
  const { create, search, links } = setUp();
  const aliases = async () => (await search.aliasesOf(['a'], options)).links.map(({ code }) => code).toSorted();
  for (const code of ['a', 'b']) await create(code);
  expect(await aliases()).toEqual([]);
  await create('z', { url: 'alias-of:a' });
  expect(await aliases()).toEqual(['z']);
  await links.update('b', { url: 'alias-of:a' }, options);
  expect(await aliases()).toEqual(['b', 'z']);
  await links.delete('z', options);
  expect(await aliases()).toEqual(['b']);
  await search.links({ limit: 1 }, options);
  await links.restore('z', options);
  expect(await aliases()).toEqual(['b', 'z']);
  await links.update('b', { url }, options);
  expect(await aliases()).toEqual(['z']);
});

test('on a full disk, the index stops growing, but results still omit deleted links', async () => {
  const { create, find, links, storage } = setUp();
  for (const code of ['a', 'b']) await create(code);
  await find();
  storage.hasSpace = () => false;
  await links.delete('b', options);
  await create('c');
  expect(await find()).toEqual({ codes: ['a'], complete: false });
});

test('results are incomplete if there are more links than the index may hold', async () => {
  const { create, find, shards } = setUp(2);
  for (const code of ['z', 'a', 'y']) await create(code);
  expect(await find()).toEqual({
    codes: ['y', 'a'],
    complete: false,
    truncated: true,
    truncatedAtMs: shards.nowMs - 2,
  });
});

test('an evicted link is still found by its code and by its owner, but not by another member', async () => {
  const { create, find, indexer } = setUp(2);
  for (const code of ['old', 'b', 'z']) await create(code, { creatorId: 'bob', title: `Title ${code}` });
  await create('new');
  expect(await find({ text: '/OLD', byRelevance: true })).toMatchObject({ codes: ['old'], truncated: true });
  expect(await find({ text: 'old' }, 'ann')).toEqual({ codes: [], complete: true });
  await expect(find({ creatorId: 'bob' }, 'ann')).rejects.toMatchObject({ kind: 'forbidden' });
  expect((await find({ text: 'old', disabled: true })).codes).toEqual([]);
  const first = await find({ creatorId: 'bob', limit: 2, includeTotal: true });
  expect(first).toMatchObject({ codes: ['z', 'b'], total: 3, complete: true });
  expect(await find({ creatorId: 'bob', cursor: first.nextCursor })).toEqual({ codes: ['old'], complete: true });
  expect((await find({ text: 'title', oldestFirst: true }, 'bob')).codes).toEqual(['old', 'b', 'z']);
  expect([(await find({ text: 'title' })).codes, indexer.linkCount]).toEqual([['z'], 2]);
});

test('tags stay complete until a tagged link is evicted, and the newest links are kept from then on', async () => {
  const { create, find, links } = setUp(2);
  await create('a', { tags: ['t'] });
  for (const code of ['b', 'c', 'd']) await create(code);
  expect(await find({ tags: ['t'] })).toEqual({ codes: ['a'], complete: true });
  await links.update('b', { tags: ['t'] }, options);
  expect(await find({ tags: ['t'] })).toEqual({ codes: ['b', 'a'], complete: true });
  await links.update('a', { tags: [] }, options);
  expect(await find({ tags: ['t'] })).toEqual({ codes: ['b'], complete: true });
  for (const code of ['e', 'f']) await create(code, { tags: ['t'] });
  expect(await find({ tags: ['t'] })).toMatchObject({ codes: ['f', 'e'], complete: false, truncated: true });
  await create('g');
  expect((await find()).codes).toEqual(['g', 'f']);
});

test('imported links are ordered by their creation date', async () => {
  const { create, find, shards, dependencies } = setUp();
  await create('today');
  const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
  for (const year of [2021, 1970]) {
    shards.nowMs++;
    const rows = [{ code: `y${year}`, url, createdAtMs: Date.UTC(year, 0) }];
    await newImportExportService(dependencies, policy).import(rows, { ...options, onConflict: 'skip' });
  }
  expect((await find()).codes).toEqual(['today', 'y2021', 'y1970']);
  expect((await find({ oldestFirst: true })).codes).toEqual(['y1970', 'y2021', 'today']);
});

test.each(['progress', 'update', 'find'] as const)(
  'the index is rebuilt if %s() fails with a corruption error',
  async (method) => {
    const { create, find, storage } = setUp();
    await create('a');
    const damaged = new SqliteIndex(':memory:', '', 10);
    damaged[method] = () => {
      throw Object.assign(new Error('database disk image is malformed'), { errcode: 11 });
    };
    storage.open.mockReturnValueOnce(damaged);
    expect(await find()).toEqual({ codes: ['a'], complete: true });
    expect(storage.remove).toHaveBeenCalledOnce();
  },
);

test.each(['find', 'update'] as const)(
  'the index is not rebuilt if %s() fails for a reason other than corruption',
  async (method) => {
    const { create, find, storage } = setUp();
    await create('a');
    const index = new SqliteIndex(':memory:', '', 10);
    vi.spyOn(index, method).mockImplementationOnce(() => {
      throw Object.assign(new Error('database or disk is full'), { errcode: 13 });
    });
    storage.open.mockReturnValueOnce(index);
    expect(await find()).toEqual({ codes: ['a'], complete: true });
    expect(storage.remove).not.toHaveBeenCalled();
    expect(storage.open).toHaveBeenCalledTimes(method === 'find' ? 1 : 2);
  },
);

test('reports a distinct error for each reason that a search cannot run', async () => {
  const { find, storage, dependencies, indexer } = setUp();
  await expect(find({ cursor: 'e30' })).rejects.toMatchObject({ kind: 'invalid', field: 'cursor' });
  const disabled = newSearchService(dependencies, undefined);
  await expect(disabled.links({ limit: 1 }, options)).rejects.toMatchObject({ kind: 'searchDisabled' });
  const router = newIndexRouter(dependencies, { local: undefined, nodes: ['typo'], remote: () => indexer.query });
  await expect(router({ type: 'tags', filter: {}, limit: 1 }, options)).rejects.toThrow('(typo) names no member');
  storage.open.mockImplementation(() => {
    throw new Error('read-only file system');
  });
  await expect(find()).rejects.toThrow('the search index on this node is unavailable');
});
