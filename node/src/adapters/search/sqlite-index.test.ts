// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { freshLink } from '../../core/links/rows/link.ts';
import type { Link } from '../../core/links/rows/link.ts';
import type { IndexedLink, LinkFilter, SearchHit } from '../../ports/search-index.ts';
import { sampleStride } from './schema.ts';
import { SqliteIndex } from './sqlite-index.ts';

const startMs = Date.UTC(2030, 0, 1);

function link(n: number, fields: Partial<IndexedLink> = {}): IndexedLink {
  const base = { code: `c${n}`, url: 'https://example.com/', creatorId: 'ann', expiresAtMs: undefined };
  return { ...freshLink({ ...base, createdAtMs: startMs + n, revision: n }), status: 'active', ...fields };
}

function put(index: SqliteIndex, links: readonly IndexedLink[], logIndex = 1): void {
  index.update({ shard: 1, progress: { logIndex, scanAfter: undefined }, links, removedCodes: [] });
}

function indexOf(links: readonly IndexedLink[], maxLinks = 1000): SqliteIndex {
  const index = new SqliteIndex(':memory:', 'test', maxLinks);
  onTestFinished(() => index.close());
  put(index, links);
  return index;
}

function codes(index: SqliteIndex, filter: LinkFilter = {}): string[] {
  return index.find(filter, 1000).map(({ code }) => code);
}

function temporaryFile(): string {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-search-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return join(directory, 'index.db');
}

test.each<[string, Partial<Link>]>([
  ['spri', { code: 'sale/Spring_30' }],
  ['a.b/c', { url: 'https://a.b/catalog' }],
  ['  REPORT\u00A0quart ', { title: 'Quarterly report' }],
  ['phish.example', { rules: [{ devices: ['ios'], url: 'https://phish.example/' }] }],
  ['phish.example/late', { expiredUrl: 'https://phish.example/late' }],
  ['phish.example/t', { urlTemplate: 'https://phish.example/t/{path}' }],
  ['launch', { tags: ['q3 launch'] }],
  ['poster', { notes: 'Printed on\nposters' }],
  ['cafe', { title: 'Café' }],
  ['cafe\u0301', { title: 'CAFÉ' }],
  ['lodz tromso da nang', { title: 'Łódź Tromsø Đà Nẵng' }],
  ['ŒUVRE Þór', { title: 'oeuvre Thor' }],
  ['STRASSE', { title: 'Straße' }],
  ['istanbul', { title: 'İSTANBUL' }],
  ['ΚΟΣ', { title: 'κόσμος' }],
  ['ａｂｃ', { title: 'abc' }],
  ['москв', { url: new URL('https://example.com/wiki/Москва').href }],
  ['bücher', { url: new URL('https://bücher.example/').href }],
  ['xn--bcher-kva.example', { url: 'https://xn--bcher-kva.example/' }],
  ['タワー', { title: '東京タワーの歴史' }],
  ['史', { title: '東京タワーの歴史' }],
  ['果iphone', { title: '苹果新iPhone' }],
  ['서울', { title: '서울에서' }],
  ['ไทย', { title: 'ภาษาไทยง่าย' }],
  ['हिन्', { title: 'हिन्दी' }],
  ['كتاب', { title: 'كِتَاب' }],
  ['🚀', { title: 'Launch🚀' }],
  ['"rock" AND (roll*', { title: 'Rock and roll' }],
  ['title:x -y ^z', { notes: 'title x y z' }],
])('the query %j finds a link with %j', (text, fields) => {
  expect(codes(indexOf([link(1, fields), link(2)]), { text })).toEqual([fields.code ?? 'c1']);
});

test.each(['c1 OR c2', 'example NOT c1', '*', '"', 'xample', '_c616e6e', '京都'])(
  'the query %j finds nothing',
  (text) => {
    expect(codes(indexOf([link(1, { title: '東京の都' }), link(2)]), { text })).toEqual([]);
  },
);

test(
  'a link can be found by searching for its title, whatever characters the title contains',
  { tags: ['slow'] },
  () => {
    const index = indexOf([]);
    const unit = fc.oneof(fc.string({ unit: 'binary' }), fc.string({ unit: 'grapheme' }), fc.string());
    fc.assert(
      fc.property(fc.string({ unit }), (title) => {
        put(index, [link(1, { title })]);
        expect(codes(index, { text: `c1 ${title}` })).toEqual(['c1']);
      }),
    );
  },
);

test("filters match exactly, and a link's text cannot imitate a filter token", () => {
  const index = indexOf([
    link(1, { tags: ['a', 'b'], url: 'https://example.org/' }),
    link(2, { tags: ['a'], creatorId: 'anna', disabled: true }),
    link(3, { tags: ['a b'], creatorId: 'Ann', title: '_c616e6e ＿t61 _d', url: 'https://example.org/x' }),
  ]);
  expect(codes(index, { tags: ['a'] })).toEqual(['c2', 'c1']);
  expect(codes(index, { tags: ['a', 'b'] })).toEqual(['c1']);
  expect(codes(index, { creatorId: 'ann' })).toEqual(['c1']);
  expect(codes(index, { creatorId: '' })).toEqual([]);
  expect(codes(index, { url: 'HTTPS://Example.org' })).toEqual(['c1']);
  expect(codes(index, { disabled: true })).toEqual(['c2']);
  expect(codes(index, { disabled: false, text: 'org' })).toEqual(['c3', 'c1']);
});

test('a count agrees with a search for every choice of statuses', () => {
  const index = indexOf(linkStatuses.map((status, n) => link(n + 1, { status, tags: ['a'] })));
  const filters: LinkFilter[] = [
    {},
    { creatorId: 'ann' },
    { tags: ['a'], text: 'exam' },
    { createdBeforeMs: startMs + 3 },
  ];
  const choices = fc.option(fc.subarray([...linkStatuses]), { nil: undefined });
  fc.assert(
    fc.property(fc.constantFrom(...filters), choices, (filter, statuses) => {
      expect(index.count({ ...filter, statuses }, 100)).toBe(codes(index, { ...filter, statuses }).length);
    }),
  );
});

test('for a frequent prefix, row-by-row matching returns the same results as an index lookup', () => {
  const titles = ['common', 'common', 'uncommon'];
  const links = Array.from({ length: 60 }, (_, n) => link(n, { title: titles[n % 3] ?? '' }));
  const sampled = indexOf(links.map((one) => ({ ...one, createRevision: one.createRevision * sampleStride })));
  expect(codes(sampled, { text: 'comm' })).toHaveLength(40);
  for (const text of ['comm', 'comm c1', 'comm exam'])
    expect(codes(sampled, { text })).toEqual(codes(indexOf(links), { text }));
});

test('a query that expands to thousands of common words succeeds, and its filters still apply', () => {
  const text = '㌖'.repeat(1024);
  const index = indexOf(
    Array.from({ length: 40 }, (_, n) => link(n * sampleStride, { title: '㌖㌖', creatorId: `${n}` })),
  );
  expect(codes(index, { text, creatorId: '0' })).toEqual(['c0']);
});

test.each([{}, { text: 'example' }])(
  'with the filter %j, pagination can continue on an index that was built in a different order',
  (filter) => {
    const links = Array.from({ length: 20 }, (_, n) => link(n, { createdAtMs: startMs + Math.floor(n / 7) }));
    const [one, other] = [indexOf(links), indexOf(links.toReversed())];
    const hits: SearchHit[] = [];
    for (let page = 0; page < 8; page++) hits.push(...(page % 2 === 0 ? one : other).find(filter, 3, hits.at(-1)));
    expect(hits.map(({ code }) => code)).toEqual(links.map(({ code }) => code).toReversed());
    const oldest: SearchHit[] = [];
    for (let page = 0; page < 8; page++)
      oldest.push(...(page % 2 === 0 ? one : other).findOldest(filter, 3, oldest.at(-1)));
    expect(oldest).toEqual(hits.toReversed());
    expect(one.find(filter, 3, link(0, { createdAtMs: Number.MAX_SAFE_INTEGER }))).toHaveLength(3);
  },
);

test('keeps the newest links when the index exceeds its limit', () => {
  const index = indexOf([link(2, { creatorId: 'old' }), link(4)], 2);
  expect(index.isTruncated).toBe(false);
  put(index, [link(3)]);
  put(index, [link(1)]);
  expect(codes(index, { text: 'example' })).toEqual(['c4', 'c3']);
  expect([index.isTruncated, index.linkCount, index.countCreators({ creatorId: 'old' }, 9)]).toEqual([true, 2, []]);
});

test('a repeated import replaces the imported total and the date of a link, and keeps its counted clicks', () => {
  const index = indexOf([link(1, { origin: ',100' }), link(2, { origin: ',7' })]);
  index.setClicks([{ code: 'c1', createRevision: 1, clicks: 5 }]);
  put(index, [link(1, { origin: ',30' }), link(2)]);
  expect(index.findByClicks({}, 9)).toMatchObject([{ clicks: 35 }, { clicks: 0 }]);
  expect(index.summarize({}, false)).toEqual({ links: 2, imported: 30 });
  put(index, [link(1, { createdAtMs: Date.UTC(9999, 0) })]);
  expect(index.summarize({}, true)).toEqual({ links: 2, imported: 0, clicks: 5 });
  expect(codes(index)).toEqual(['c1', 'c2']);
});

test('removed links have a separate limit, and do not evict live links', () => {
  const removed = [3, 4, 5].map((n) => link(n, { status: 'expired', statusUntilMs: startMs - n }));
  const index = indexOf([link(1), link(2), ...removed], 2);
  expect([codes(index), index.isTruncated]).toEqual([['c2', 'c1'], false]);
  expect([codes(index, { statuses: ['expired'] }), index.isTrashFull]).toEqual([['c4', 'c3'], true]);
});

test.each(['c1', ' /C1 ', 'c%31'])(
  'with any page size, the query %j ranks exact code matches first, regardless of their domain',
  (text) => {
    const index = indexOf([link(1), link(2, { code: 'c1@go.example' }), link(10), link(11), link(20)]);
    for (const limit of [1, 2, 3, 4]) {
      const hits: SearchHit[] = [];
      for (let page = 0; page < 5; page++) hits.push(...index.findByRelevance({ text }, limit, hits.at(-1)));
      expect(hits.map(({ code }) => code)).toEqual(['c1@go.example', 'c1', 'c11', 'c10']);
    }
    expect(index.findByRelevance({ text, creatorId: 'bob' }, 9)).toEqual([]);
    expect([index.count({ text }, 9), index.count({ text }, 2), index.count({ domain: 'go.example' }, 9)]).toEqual([
      4, 2, 1,
    ]);
  },
);

test('links and indexing progress are committed atomically', () => {
  const file = temporaryFile();
  const first = new SqliteIndex(file, 'test', 1);
  put(first, [link(1), link(2)], 7);
  first.commit();
  put(first, [link(3)], 8);
  first.close();
  const second = new SqliteIndex(file, 'test', 1);
  expect([codes(second), second.progress(1)?.logIndex, second.linkCount, second.isTruncated]).toEqual([
    ['c2'],
    7,
    1,
    true,
  ]);
  second.close();
  expect(() => new SqliteIndex(file, 'another cluster', 1)).toThrow('was built for');
  writeFileSync(file, 'x'.repeat(5000));
  expect(() => new SqliteIndex(file, 'test', 1)).toThrow('not a database');
});

function fill(index: SqliteIndex, first: number, count: number): void {
  for (let start = first; start < first + count; start += 50)
    put(
      index,
      Array.from({ length: 50 }, (_, i) => link(start + i, { notes: `issue ${start + i}` })),
    );
  index.commit();
}

test('an index stops growing at its disk budget, and keeps the newest links', () => {
  const file = temporaryFile();
  const maxBytes = 400_000;
  const index = new SqliteIndex(file, 'test', 1e8, { budget: () => ({ maxBytes, isLogFull: false }) });
  fill(index, 0, 4000);
  expect([index.limitReached, index.rescanIfRoom(), codes(index)[0]]).toEqual(['disk', false, 'c3999']);
  expect(index.linkCount).toBeGreaterThan(500);
  index.close();
  expect(statSync(file).size).toBeLessThan(1.5 * maxBytes);
});

test('an index that exceeds its budget when it is opened keeps its size', () => {
  const file = temporaryFile();
  const first = new SqliteIndex(file, 'test', 2_000_000);
  fill(first, 0, 1000);
  first.close();
  const second = new SqliteIndex(file, 'test', 1e8, { budget: () => ({ maxBytes: 1, isLogFull: false }) });
  onTestFinished(() => second.close());
  expect([second.linkCount, second.progress(1)?.logIndex]).toEqual([1000, 1]);
  fill(second, 1000, 50);
  expect(second.linkCount).toBeGreaterThan(900);
});

test.each(['active', 'deleted'] as const)('a higher limit makes an index scan for its evicted %s links', (status) => {
  const file = temporaryFile();
  const stateWith = (maxLinks: number, links: readonly IndexedLink[] = []) => {
    const index = new SqliteIndex(file, 'test', maxLinks);
    if (links.length > 0) put(index, links);
    index.commit();
    const state = [codes(index, { statuses: [status] }).length, index.limitReached, index.progress(1)?.logIndex];
    index.close();
    return state;
  };
  const links = [1, 2, 3].map((n) => link(n, { status }));
  expect(stateWith(2, links)).toEqual([2, 'maxLinks', 1]);
  expect(stateWith(2)).toEqual([2, 'maxLinks', 1]);
  expect(stateWith(3)).toEqual([2, undefined, undefined]);
  expect(stateWith(3, links)).toEqual([3, undefined, 1]);
  expect(() => stateWith(2)).toThrow('more than 2 links');
});

test('an update commits and empties a log that has become too large', () => {
  const file = temporaryFile();
  const first = new SqliteIndex(file, 'test', 10, { budget: () => ({ maxBytes: Infinity, isLogFull: true }) });
  put(first, [link(1)]);
  expect(statSync(`${file}-wal`).size).toBe(0);
  first.close();
  const second = new SqliteIndex(file, 'test', 10);
  onTestFinished(() => second.close());
  expect(codes(second)).toEqual(['c1']);
});

test('links of one millisecond are all found and counted, although they arrive in several updates', () => {
  const links = [1, 2, 3, 4, 5].map((n) => link(n, { createdAtMs: startMs, tags: ['print'] }));
  const index = indexOf(links.slice(0, 2));
  put(index, links.slice(1), 2);
  expect(codes(index, { tags: ['print'] })).toEqual(['c5', 'c4', 'c3', 'c2', 'c1']);
  expect(index.countTags({}, 10)).toEqual([{ tag: 'print', count: 5 }]);
  expect(index.countCreators({}, 10)).toEqual([{ creatorId: 'ann', count: 5 }]);
});

test('a scan keeps more changed pages in memory, but only until the next commit', () => {
  const file = temporaryFile();
  const index = new SqliteIndex(file, 'test', 1000, { scanCacheBytes: 64 * 2 ** 20 });
  onTestFinished(() => index.close());
  const largeLinks = (first: number): IndexedLink[] =>
    Array.from({ length: 300 }, (_, i) => link(first + i, { notes: 'x'.repeat(20_000) }));
  const writesToLog = (change: () => void): boolean => {
    const before = readFileSync(`${file}-wal`);
    change();
    return !readFileSync(`${file}-wal`).equals(before);
  };

  const progress = { logIndex: 1, scanAfter: 'c' };
  expect(writesToLog(() => index.update({ shard: 1, progress, links: largeLinks(0), removedCodes: [] }))).toBe(false);
  index.commit();
  expect(writesToLog(() => put(index, largeLinks(300)))).toBe(true);
});
