// SPDX-License-Identifier: Apache-2.0
// Checks how many links a query examines, which must not depend on the number of links that it does not select.
import { DatabaseSync } from 'node:sqlite';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { freshLink } from '../../core/links/rows/link.ts';
import type { IndexedLink, SearchHit } from '../../ports/search-index.ts';
import { shortListLinks } from './find-hits.ts';
import { SqliteIndex } from './sqlite-index.ts';

const startMs = Date.UTC(2030, 0, 1);
const linkCount = shortListLinks + 100;
/** The oldest links belong to a small team, expire first, and have the fewest clicks. */
const teamLinks = 20;
let index: SqliteIndex;
let examinedLinks = 0;

function link(n: number): IndexedLink {
  const creatorId = n < teamLinks ? 'team:small' : 'shop';
  const fields = { code: `c${n}`, url: 'https://example.com/', creatorId, expiresAtMs: startMs + n };
  const stored = freshLink({ ...fields, createdAtMs: startMs - linkCount + n, revision: n });
  return { ...stored, status: 'active', statusUntilMs: fields.expiresAtMs };
}

/** Every query tests the status of each link that it examines, so this makes that column count its reads. */
function countStatusReads(db: DatabaseSync): void {
  db.function('examine', { deterministic: true }, (status) => {
    examinedLinks++;
    return status;
  });
  db.exec(`
    ALTER TABLE links RENAME status TO stored_status;
    ALTER TABLE links ADD status TEXT AS (examine(stored_status))`);
}

function measured<T>(query: () => T): { readonly result: T; readonly examinedLinks: number } {
  examinedLinks = 0;
  const result = query();
  return { result, examinedLinks };
}

const codesOf = (hits: readonly SearchHit[]): string[] => hits.map(({ code }) => code);

beforeAll(() => {
  using exec = vi.spyOn(DatabaseSync.prototype, 'exec');
  index = new SqliteIndex(':memory:', 'test', linkCount);
  const links = Array.from({ length: linkCount }, (_, n) => link(n));
  index.update({ shard: 1, progress: { logIndex: 1, scanAfter: undefined }, links, removedCodes: [] });
  index.setClicks(links.map(({ code }, n) => ({ code, createRevision: n, clicks: n >> 1, lastClickMs: n >> 1 })));
  countStatusReads(exec.mock.contexts[0] as DatabaseSync);
});
afterAll(() => index.close());

test.each([
  [{}, linkCount],
  [{ creatorId: 'shop' }, linkCount - teamLinks],
  [{ statuses: ['deleted'] }, 0],
  [{ text: 'exam', creatorId: 'team:small' }, teamLinks],
  [{ domain: 'default', statuses: ['disabled', 'expired'] }, 0],
] as const)('counting the links of %j examines none', (filter, result) => {
  expect(measured(() => index.count(filter, 1e6))).toEqual({ result, examinedLinks: 0 });
  expect(index.count(filter, 5)).toBe(Math.min(5, result));
});

test('a count with a common prefix tests the rows of an owner only if that is cheaper than reading the prefix', () => {
  const count = (creatorId: string, limit: number) => measured(() => index.count({ text: 'exam', creatorId }, limit));
  expect(count('shop', 3000)).toEqual({ result: 3000, examinedLinks: 0 });
  expect(count('shop', 100)).toEqual({ result: 100, examinedLinks: 100 });
  expect(count('team:small', 3000)).toEqual({ result: teamLinks, examinedLinks: teamLinks });
});

test('a search for links that expire soon examines only those', () => {
  const filter = { statuses: ['active'], changesByMs: startMs + 2 } as const;
  expect(measured(() => codesOf(index.find(filter, 10)))).toEqual({ result: ['c2', 'c1', 'c0'], examinedLinks: 3 });
  expect(index.find({ ...filter, creatorId: 'shop' }, 10)).toEqual([]);
});

test('if many links expire soon, a search for those of a team examines only its links', () => {
  const filter = { creatorId: 'team:small', changesByMs: startMs + linkCount };
  expect(measured(() => index.find(filter, 100).length)).toEqual({ result: teamLinks, examinedLinks: teamLinks });
});

test.each(['findByClicks', 'findByLastClick'] as const)('%s examines only a page or a small selection', (method) => {
  for (const filter of [{}, { creatorId: 'shop' }, { creatorId: 'team:small' }, { changesByMs: startMs + 9 }])
    expect(measured(() => index[method](filter, 5)).examinedLinks).toBeLessThanOrEqual(teamLinks);
});

test.each(['findByClicks', 'findByLastClick'] as const)('%s orders a small selection like all links', (method) => {
  const pages: SearchHit[] = [];
  while (pages.length < teamLinks) pages.push(...index[method]({ creatorId: 'team:small' }, 3, pages.at(-1)));
  expect(pages).toEqual(index[method]({}, linkCount).slice(-teamLinks));
});
