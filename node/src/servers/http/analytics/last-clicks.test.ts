// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { Api } from '@shortlink/client';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { SqliteIndex } from '../../../adapters/search/sqlite-index.ts';
import { runCli } from '../../../cli/testing/fake-io.ts';
import { allPartitions } from '../../../core/links/clicks/rows/click-records.ts';
import { unusedLinks } from '../../../services/analytics/attention/unused-links.ts';
import { StoredClicks } from '../../../services/analytics/click-storage/stored-clicks.ts';
import { foldPartitions } from '../../../services/analytics/clicks/fold/fold-partitions.ts';
import { sweepOldClicks } from '../../../services/analytics/clicks/fold/sweep-old-clicks.ts';
import { newClickReader } from '../../../services/analytics/clicks/query/click-reader.ts';
import { storeDailySums } from '../../../services/analytics/clicks/testing/recorded-daily-sums.ts';
import { adminToken } from '../../testing/api-fixture.ts';
import { startAttention } from '../../testing/attention-fixture.ts';

const url = 'https://example.com/';
const lastClicks = { a: '2030-03-15T09:15:00.000Z', b: '2030-02-01T00:00:00.000Z', c: '2027-01-01T10:45:00.000Z' };

/** The last clicks are in a segment, a row and a daily sum. The link `d` has only had a bot. */
async function withClicks() {
  const fixture = await startAttention();
  const { node, api, tools } = fixture;
  const click = async (code: string, at: string, userAgent = '') =>
    api.importClicks({ body: { code, visits: [{ at, userAgent }] } });
  for (const code of ['a', 'b', 'c', 'd']) await api.createLink({ body: { code, url } });
  const oldest = await node.links.get('c', { deadlineMs: Infinity, consistency: 'linearizable' });
  await storeDailySums(node.shards, oldest, { '2027-01-01': { n: 1, 'h:10': 1 } });
  for (const code of ['a', 'b']) await click(code, lastClicks.b);
  await foldPartitions({ ...tools, keepDays: 0, pace: async () => {} }, 1, allPartitions);
  await click('a', lastClicks.a);
  for (const code of ['b', 'd']) await click(code, '2030-03-14', 'Googlebot/2.1');
  /** Returns the codes, and whether no link was omitted for lack of knowledge. */
  const unused = async (unusedSince: string) => {
    const { links, complete, unusedCaveat } = await api.searchLinks({ unusedSince, omitNew: false, sort: 'oldest' });
    return [links.map(({ code }) => code).join(), complete && unusedCaveat === undefined];
  };
  return { ...fixture, click, unused };
}

test('search pages through links by their last click', async () => {
  const { api } = await withClicks();
  const found = [];
  let cursor: string | undefined;
  do {
    const page = await api.searchLinks({ sort: 'lastClick', limit: 1, cursor });
    found.push(...page.links.map(({ code, lastClickAt }) => [code, lastClickAt]));
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  expect(found).toEqual([...Object.entries(lastClicks), ['d', undefined]]);
  const { nextCursor } = await api.searchLinks({ limit: 1 });
  await expect(api.searchLinks({ sort: 'lastClick', cursor: nextCursor })).rejects.toThrow('same sort order');
});

test('a page with totals and last clicks reads the click records once', async () => {
  const { api } = await withClicks();
  await api.importLinks({ body: { links: [{ code: 'imported', url, clicks: 7 }] } });
  const totalsOf = async (includeLastClick: boolean) => {
    const { links } = await api.searchLinks({ includeClicks: true, includeLastClick });
    return Object.fromEntries(links.map(({ code, clicks }) => [code, clicks]));
  };
  const expected = { a: 2, b: 1, c: 1, d: 0, imported: 7 };
  using scans = vi.spyOn(StoredClicks.prototype, 'scanSegments');
  expect(await totalsOf(false)).toEqual(expected);
  const scansForTotals = scans.mock.calls.length;
  scans.mockClear();
  expect(await totalsOf(true)).toEqual(expected);
  expect(scans).toHaveBeenCalledTimes(scansForTotals);
});

test('a visited link or an alias is never unused, even if the index does not know its visit', async () => {
  const { api, click, visit, unused } = await withClicks();
  await api.createLink({ body: { code: 'alias', url: 'alias-of:a' } });
  expect(await unused('2030-02-01T00:10:00Z')).toEqual(['c,d', true]);
  expect(await unused('2030-02-02')).toEqual(['b,c,d', true]);
  using _ = vi.spyOn(SqliteIndex.prototype, 'setClicks').mockReturnValue();
  await click('c', '2030-03-01');
  await api.updateLink({ code: 'd', body: { disabled: true } });
  await visit('d');
  expect(await unused('2030-02-02')).toEqual(['b', true]);
  await expect(unused('2031-01-01')).rejects.toThrow('must not be in the future');
});

test('links with imported or reset clicks are omitted, until those must be older than the date', async () => {
  const { node, api, unused } = await withClicks();
  node.shards.nowMs += 2 * dayMs;
  await api.importLinks({ body: { links: [{ code: 'e', url, clicks: 9, createdAt: '2020-01-01T00:00:00Z' }] } });
  await api.resetClicks({ body: { code: 'a' } });
  expect(await unused('2030-03-16')).toEqual(['b,c,d', false]);
  node.shards.nowMs += dayMs;
  expect(await unused('2030-03-18')).toEqual(['e,a,b,c,d', true]);
});

test('a link that was imported without a total may have had visitors until its import', async () => {
  const { api, unused } = await withClicks();
  await api.importLinks({ body: { links: [{ code: 'e', url, createdAt: '2020-01-01T00:00:00Z' }] } });
  expect(await unused('2030-03-01')).toEqual(['b,c,d', false]);
});

test('a former alias is omitted, because its target counted its clicks', async () => {
  const { node, api, unused } = await withClicks();
  await api.createLink({ body: { code: 'e', url: 'alias-of:a' } });
  for (const code of ['d', 'e']) await api.updateLink({ code, body: { url: `${url}new` } });
  expect(await unused('2030-03-01')).toEqual(['b,c,d', false]);
  node.shards.nowMs += dayMs;
  expect(await unused('2030-03-16')).toEqual(['a,b,c,d,e', true]);
});

test('a link is in use if one of its aliases had visitors before it led there', async () => {
  const { api, unused } = await withClicks();
  await api.updateLink({ code: 'a', body: { url: 'alias-of:d' } });
  await api.createLink({ body: { code: 'e', url: 'alias-of:b' } });
  expect(await unused('2030-03-01')).toEqual(['b,c', true]);
  await api.updateLink({ code: 'e', body: { url: 'alias-of:c' } });
  expect(await unused('2030-03-01')).toEqual(['b', false]);
});

test('a link whose clicks are past the retention is unused only as far back as the statistics reach', async () => {
  const { tools, unused, serviceWith } = await withClicks();
  await sweepOldClicks({ ...tools, keepDays: 100 }, 1, async () => {});
  expect(await unused('2030-03-01')).toEqual(['b,c,d', true]);
  expect(await unused('2026-01-01')).toEqual(['d', false]);
  const shorter = serviceWith({ keepDays: 10 });
  const page = await shorter.unusedLinks({ limit: 9, omitNew: false }, Date.parse('2030-03-01'), {
    deadlineMs: Infinity,
  });
  expect(page).toMatchObject({ links: { length: 2 }, unusedCaveat: expect.stringContaining('has no date') });
});

test('a link whose misprint has visitors is in use, until the misprint is dismissed', async () => {
  const { api, node, visit } = await startAttention();
  for (const code of ['poster2026', 'leaflet', 'brochure']) await api.createLink({ body: { code, url } });
  node.shards.nowMs += 2 * dayMs;
  const unusedSince = '2030-03-16';
  const unused = async () => (await api.searchLinks({ unusedSince })).links.map(({ code }) => code).toSorted();
  await visit('poster2O26', 3);
  await visit('leafflet', 3, 'curl/8.0');
  expect(await unused()).toEqual(['brochure', 'leaflet']);
  await expect(api.deleteLink({ code: 'poster2026', ifUnusedSince: unusedSince })).rejects.toThrow('a misprint');
  await api.dismissAttention({ body: { kind: 'unknownCode', code: 'poster2O26' } });
  expect(await unused()).toEqual(['brochure', 'leaflet', 'poster2026']);
});

test('a page with a total has the caveat of the later pages', async () => {
  const { api, node } = await startAttention();
  for (const code of ['a', 'b', 'c']) await api.createLink({ body: { code, url } });
  node.shards.nowMs += 2 * dayMs;
  await api.importLinks({ body: { links: [{ code: 'undated', url, createdAt: '2030-03-15T18:00:00Z', clicks: 7 }] } });
  const page = await api.searchLinks({ unusedSince: '2030-03-16', sort: 'oldest', limit: 1, includeTotal: true });
  expect(page).toMatchObject({ total: 3, complete: true, unusedCaveat: expect.stringContaining('has no date') });
});

test('no link is unused while clicks may be missing', async () => {
  const { node, unused, serviceWith } = await withClicks();
  const page = await serviceWith({ enabled: 'false' }).unusedLinks({ limit: 9 }, dayMs, { deadlineMs: Infinity });
  expect(page).toMatchObject({ links: [], complete: false, unusedCaveat: expect.stringContaining('not counted') });
  const admin = vi.spyOn(node.shards, 'admin').mockRejectedValue(new ServiceError('unavailable', 'no leader'));
  expect(await unused('2030-03-01')).toEqual(['', false]);
  admin.mockRestore();
});

test('new, scheduled and requested links are omitted, or marked on request', async () => {
  const { node, api, click } = await withClicks();
  node.shards.nowMs += dayMs;
  await api.createLink({ body: { code: 'scheduled', url, validFrom: '2031-01-01T00:00:00Z' } });
  await api.createLink({ body: { code: 'started', url, validFrom: '2030-04-20T00:00:00Z' } });
  node.shards.nowMs += 40 * dayMs;
  await click('b', '2030-04-20', 'Feedly/1.0 (+http://www.feedly.com/fetcher.html)');
  await api.createLink({ body: { code: 'poster', url: 'alias-of:c' } });
  for (const code of ['new1', 'new2']) await api.createLink({ body: { code, url } });
  const search = { unusedSince: '2030-04-01', sort: 'oldest' } as const;
  const warnings = async (omitNew?: boolean) =>
    (await api.searchLinks({ ...search, omitNew })).links.map((link) =>
      [link.code, link.unusedWarning].join(' ').trim(),
    );
  expect(await warnings(false)).toEqual([
    'a',
    'b requested',
    'c new',
    'd',
    'scheduled scheduled',
    'started new',
    'new1 new',
    'new2 new',
  ]);
  expect(await warnings()).toEqual(['a', 'd']);
  // The index skips new links, so that a large import does not leave the first pages empty.
  const newest = await api.searchLinks({ unusedSince: '2030-04-01', q: 'new', omitNew: true, limit: 1 });
  expect(newest).toEqual({ links: [], complete: true, omitNew: true, unusedSince: '2030-04-01T00:00:00.000Z' });
  await expect(api.searchLinks({ omitNew: true })).rejects.toThrow('requires unusedSince');
});

test('no link is unused while its aliases are unknown', async () => {
  const { node, unused } = await withClicks();
  node.shards.aliasRecordRebuilds = undefined;
  using _ = vi.spyOn(node.search, 'aliasesOf').mockResolvedValue({ links: [], complete: false });
  expect(await unused('2030-03-01')).toEqual(['', false]);
});

const unusedSince = '2030-05-01';

/** The links were created long before `unusedSince`, and the statistics reach back that far. */
async function withOldLinks(links: Readonly<Record<string, Partial<Api.NewLink>>>) {
  const fixture = await startAttention();
  const { node, api } = fixture;
  await api.createLinks({ body: { links: Object.entries(links).map(([code, more]) => ({ code, url, ...more })) } });
  await api.createLink({ body: { code: 'busy', url } });
  const click = async (code: string, at = '2030-08-01') => api.importClicks({ body: { code, visits: [{ at }] } });
  await click('busy', '2030-03-15');
  node.shards.nowMs += 150 * dayMs;
  await click('busy');
  const found = async (omitNew?: boolean) =>
    (await api.searchLinks({ unusedSince, omitNew })).links
      .map(({ code, unusedWarning }) => [code, unusedWarning].join(' ').trim())
      .toSorted();
  return { ...fixture, click, found };
}

test('a link that was edited, or whose form was opened, is in use', async () => {
  const { api, visit, listed, found, expiryIn } = await withOldLinks({
    idle: {},
    repointed: {},
    restored: {},
    extended: { expiresAt: '2031-01-01T00:00:00Z' },
    target: {},
    secret: { password: 'open sesame' },
    once: { confirmVisit: true, maxVisits: 1 },
    previewed: { maxVisits: 1 },
  });
  await api.updateLink({ code: 'repointed', body: { url: `${url}new` } });
  await api.deleteLink({ code: 'restored' });
  await api.restoreLink({ body: { code: 'restored' } });
  await api.updateLink({ code: 'extended', body: { expiresAt: expiryIn(900 * dayMs) } });
  await api.createLink({ body: { code: 'alias', url: 'alias-of:target' } });
  for (const code of ['secret', 'once']) await visit(code);
  await visit('previewed', 1, 'Slackbot-LinkExpanding 1.0');
  expect(await found()).toEqual(['idle']);
  expect(await found(false)).toEqual([
    'extended changed',
    'idle',
    'once requested',
    'previewed requested',
    'repointed changed',
    'restored changed',
    'secret requested',
    'target new',
  ]);
  // A form turns nobody away.
  expect([await listed(), await api.getLinkActivity({ code: 'secret' })]).toEqual([[], { turnedAway: [] }]);
});

test('a conditional write fails once the link is in use, and its retry gets the first result', async () => {
  const { node, api, click, found } = await withOldLinks({
    a: {},
    b: {},
    c: {},
    d: {},
    e: { url: 'https://e.example/' },
  });
  expect(await found()).toEqual(['a', 'b', 'c', 'd', 'e']);
  const conditions = async (code: string) => {
    const { revision } = await api.getLink({ code });
    return { code, ifUnusedSince: unusedSince, ifRevision: revision, idempotencyKey: code };
  };
  const disable = { body: { disabled: true } };
  await click('a');
  await api.createLink({ body: { code: 'alias', url: 'alias-of:b' } });
  for (const [code, cause] of Object.entries({ a: 'a visitor', b: 'was created', alias: 'is an alias' })) {
    const failure = { status: 412, field: 'ifUnusedSince', message: expect.stringContaining(cause) };
    await expect(api.deleteLink(await conditions(code))).rejects.toMatchObject(failure);
    await expect(api.updateLink({ ...(await conditions(code)), ...disable })).rejects.toMatchObject(failure);
  }
  const [deletion, update] = [await conditions('c'), await conditions('d')];
  for (let attempt = 0; attempt < 2; attempt++) {
    await api.deleteLink(deletion);
    expect(await api.updateLink({ ...update, ...disable })).toMatchObject({ disabled: true });
  }
  await expect(api.deleteLink({ ...update, idempotencyKey: 'stale' })).rejects.toMatchObject({ field: 'ifRevision' });
  const last = { code: 'e', ifUnusedSince: unusedSince };
  await expect(api.updateLink({ ...last, ...disable })).rejects.toThrow('needs the revision');
  await expect(api.deleteLink({ ...last, ifUnusedSince: '2031-01-01' })).rejects.toThrow('in the future');
  using _ = vi.spyOn(node.shards, 'admin').mockRejectedValue(new ServiceError('unavailable', 'no leader'));
  await expect(api.deleteLink(last)).rejects.toThrow('may hold recent clicks');
});

test('omitted links leave no page empty, and every page has the total', async () => {
  const codes = ['a', 'b', 'c', 'd', 'e'];
  const { api } = await withOldLinks(Object.fromEntries(codes.map((code) => [code, {}])));
  const links = Array.from({ length: 300 }, (_, i) => ({ code: `i${i}`, url, createdAt: '2030-04-01T00:00:00Z' }));
  await api.importLinks({ body: { links } });
  const pages = [];
  let cursor: string | undefined;
  do {
    const page = await api.searchLinks({ unusedSince, includeTotal: true, limit: 2, cursor });
    pages.push(page);
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  expect(pages.map((page) => `${page.links.length} of ${page.total}`)).toEqual(['2 of 5', '2 of 5', '1 of 5']);
  expect(pages.flatMap((page) => page.links.map(({ code }) => code)).toSorted()).toEqual(codes);
  expect(pages[0]?.unusedCaveat).toContain('has no date');
});

/** Imports more links than two rounds of candidates. They are newer than the one link that is unused. */
async function withManyImported() {
  const fixture = await withOldLinks({ old: {} });
  const links = Array.from({ length: 600 }, (_, i) => ({ code: `i${i}`, url, createdAt: '2030-04-01T00:00:00Z' }));
  await fixture.api.importLinks({ body: { links } });
  return fixture;
}

test('the CLI succeeds with a note if it omits only links whose clicks have no date', async () => {
  const { node } = await withManyImported();
  const env = { SHORTLINK_API: node.origin, SHORTLINK_TOKEN: adminToken };
  expect(await runCli(['link', 'search', '--unused-since', unusedSince, '--all'], env)).toMatchObject({
    exitCode: 0,
    out: expect.stringContaining('old'),
    err: expect.stringMatching(/^note: .* has no date/),
  });
});

test('the clicks of imported links are no longer read once the page has its caveat', async () => {
  const { api } = await withManyImported();
  using heads = vi.spyOn(StoredClicks.prototype, 'heads');
  const page = await api.searchLinks({ unusedSince });
  expect(page).toMatchObject({
    links: [{ code: 'old' }],
    complete: true,
    unusedCaveat: expect.stringContaining('has no date'),
  });
  expect(new Set(heads.mock.calls.flat(2)).size).toBeLessThan(300);
});

test('a search for unused links that runs out of time returns a cursor', async () => {
  const { node, tools } = await withManyImported();
  const clock = { ...tools.clock, monotonicMs: vi.fn<() => number>().mockReturnValueOnce(0).mockReturnValue(800) };
  const settings = { enabled: 'true', keepDays: 0, unknownCodes: true } as const;
  const context = {
    ...tools,
    clock,
    settings,
    search: node.search,
    similar: node.search,
    reader: newClickReader(tools),
  };
  const options = { deadlineMs: 1000 };
  const sinceMs = Date.parse(unusedSince);
  const first = await unusedLinks(context, { limit: 10 }, sinceMs, options);
  expect(first).toMatchObject({ links: [], nextCursor: expect.any(String) });
  const rest = await unusedLinks(context, { limit: 10, cursor: first.nextCursor }, sinceMs, options);
  expect(rest).toMatchObject({ links: [{ code: 'old' }], nextCursor: undefined });
});
