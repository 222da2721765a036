// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, test, vi } from 'vitest';
import { newImportExportService } from '../../../links/import-export/import-export.ts';
import { newLinksService } from '../../../links/links.ts';
import { fromBase64Url } from '../../../shared/base64url.ts';
import { linearizable } from '../../../shared/dependencies.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { memorySearch } from '../../../testing/memory-search.ts';
import { ClickService } from '../clicks.ts';
import type { ExportQuery } from '../clicks.ts';
import { LinkSeriesLister } from '../read/list-link-series.ts';
import { clickCluster, nowMs, options, person } from '../testing/click-cluster.ts';

const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
const codesOf = (prefix: string, length: number): string[] => Array.from({ length }, (_, i) => `${prefix}${i}`);

function setUp() {
  const cluster = clickCluster();
  const { tools, reader, record } = cluster;
  const links = newLinksService(tools, policy);
  const search = memorySearch(tools);
  const clicks = new ClickService({ ...tools, links, search, reader }, { enabled: 'true', keepDays: 0 });
  const add = async (creatorId: string, codes: readonly string[]): Promise<void> => {
    const rows = codes.map((code) => ({ code, creatorId, url: 'https://example.com/' }));
    await newImportExportService(tools, policy).import(rows, { ...options, onConflict: 'skip' });
  };
  /** A code without a link stands for a link that is no longer kept. */
  const visit = async (codes: readonly string[]): Promise<void> => {
    const found = await search.byCodes(codes, options);
    const linkOf = (code: string) => found.get(code) ?? { code, createRevision: 1, creatorId: 'bob' };
    await record(codes.map((code) => ({ link: linkOf(code), visitor: person, atMs: nowMs })));
  };
  const exported = async (query: Partial<ExportQuery>, ifCreator?: string, between = async () => {}) => {
    const codes: string[] = [];
    const cursors: string[] = [];
    for (let isLast = false; !isLast; await between()) {
      const all = { interval: 'day', omitUnvisited: true, ...query } as const;
      const { rows, nextCursor } = await clicks.exportLinks(all, cursors.at(-1), { ...options, ifCreator });
      codes.push(...rows.map(({ link }) => link.code));
      isLast = nextCursor === undefined;
      cursors.push(nextCursor ?? '');
    }
    return { codes: codes.toSorted(), cursors };
  };
  return { ...cluster, links, search, clicks, add, visit, exported };
}

test('an export of visited links lists one page of links, and selects the same links as a whole export', async () => {
  const { links, search, clicks, add, visit, fold, exported } = setUp();
  await add('ann', codesOf('a', 1000));
  await add('bob', ['z0', 'z1']);
  await visit(['a1', 'a2', 'a3', 'gone']);
  await fold();
  await visit(['a1', 'a4', 'z0']);
  await links.delete('a2', options);
  await links.resetClicks('a3', options);
  const listed = vi.spyOn(search, 'links');
  expect((await exported({})).codes).toEqual(['a1', 'a2', 'a4', 'gone', 'z0']);
  expect((await exported({ currentLinks: true })).codes).toEqual(['a1', 'a4', 'z0']);
  expect((await exported({ creatorId: 'ann' })).codes).toEqual(['a1', 'a2', 'a4']);
  expect((await exported({ currentLinks: true }, 'ann')).codes).toEqual(['a1', 'a4']);
  expect((await exported({}, 'bob')).codes).toEqual(['z0']);
  const combinations = await clicks.exportCombinations({ interval: 'day' }, undefined, options);
  expect(combinations).toMatchObject({ rows: { length: 5 }, nextCursor: undefined });
  expect(listed).toHaveBeenCalledTimes(7);
  expect((await exported({ omitUnvisited: false })).codes).toHaveLength(1003);
});

test('has every visited link once, although a fold moves its clicks between two pages', async () => {
  const { add, visit, fold, exported } = setUp();
  const codes = [...codesOf('a', 400), ...codesOf('z', 400)];
  await add('ann', codes);
  await visit(codes.filter((_, i) => i % 3 === 0));
  await fold();
  await visit(codes.filter((_, i) => i % 6 !== 0));
  expect((await exported({}, undefined, fold)).codes).toEqual(codes.toSorted());
});

test("lists an owner's links if few visited links are theirs, and names no other link in a cursor", async () => {
  const { add, visit, exported } = setUp();
  await add('ann', [...codesOf('a', 300), ...codesOf('z', 300)]);
  await visit(['a1', 'z1', ...codesOf('secret', 5100)]);
  const { codes, cursors } = await exported({ currentLinks: true }, 'ann');
  expect(codes).toEqual(['a1', 'z1']);
  expect(cursors[0]).toMatch(/^l/);
  const parts = cursors.flatMap((cursor) => cursor.split('.'));
  expect(parts.map((part) => Buffer.from(fromBase64Url(part) ?? []).toString()).join()).not.toContain('secret');
});

test('lists all series if they exceed its window, and if a scan of the segments takes several requests', async () => {
  const { shards, tools, visit, fold } = setUp();
  const codes = [...codesOf('a', 10), ...codesOf('z', 10)];
  await visit(codes.slice(5, 8));
  await fold();
  await visit(codes.slice(0, 5).concat(codes.slice(7)));
  const read = shards.read.bind(shards);
  vi.spyOn(shards, 'read').mockImplementation(async (...args) => {
    shards.nowMs += 10;
    return read(...args);
  });
  const lister = new LinkSeriesLister(tools, 7);
  const pages: (readonly string[])[] = [];
  for (let isLast = false; !isLast;) {
    const position = { listing: 1, after: pages.flat().at(-1) ?? '' };
    const page = await lister.list(position, linearizable({ deadlineMs: tools.clock.monotonicMs() + 1000 }));
    pages.push(page.series);
    ({ isLast } = page);
  }
  expect(pages.flat()).toEqual(codes.map((code) => linkSeries({ code, createRevision: 1 })));
  expect(pages).toContainEqual([]);
});
