// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, test } from 'vitest';
import type { Link } from '../../core/statemachine/rows/link.ts';
import { dayMs } from '../click-storage/click-series.ts';
import { linkOfSeries } from '../shared/link-series.ts';
import { fakeDependencies, FakeShards } from '../testing/fake-shards.ts';
import { ClickService } from './clicks.ts';
import type { ClickDependencies } from './clicks.ts';
import { newClickReader } from './query/click-reader.ts';
import { selectionMaxLinks } from './query/link-selection.ts';

const options = { deadlineMs: Infinity };
const todayMs = Date.parse('2030-03-10');

/** Returns a service in which link `i` has `clicks[i]` clicks today. Link 0 is the newest. */
function serviceWith(clicks: readonly number[], keepDays = 0): ClickService {
  const shards = new FakeShards();
  [shards.level, shards.nowMs] = [4, todayMs + 1];
  const links = clicks.map((_, i) => ({ code: String(i), url: 'https://example.com/', createRevision: 1 }) as Link);
  const reader = newClickReader(fakeDependencies(shards));
  const clicksOf = (series: string): number =>
    clicks[Number(linkOfSeries(series)?.code)] ?? clicks.reduce((sum, count) => sum + count);
  const dependencies: ClickDependencies = {
    ...fakeDependencies(shards),
    links: { get: async () => defined(links[0], 'a link'), history: async () => [] },
    search: {
      byCodes: async () => new Map(),
      links: async ({ byClicks, limit, cursor = '0' }) => {
        const all = byClicks ? links.toSorted((a, b) => (clicks[+b.code] ?? 0) - (clicks[+a.code] ?? 0)) : links;
        const end = Number(cursor) + limit;
        return {
          links: all.slice(end - limit, end),
          nextCursor: end < all.length ? `${end}` : undefined,
          complete: true,
        };
      },
    },
    reader: {
      ...reader,
      totals: async (series) => series.map(clicksOf),
      async sum(query) {
        const empty = await reader.sum({ ...query, series: [] }, options);
        const countsOf = (series: string) => ({ clicks: clicksOf(series), bots: 0, previews: 0, scans: 0 });
        return {
          ...empty,
          stats: { ...empty.stats, clicks: query.series.reduce((sum, series) => sum + clicksOf(series), 0) },
          bySeries: new Map(
            query.series.map((series) => [series, { ...countsOf(series), targets: [], allTime: countsOf(series) }]),
          ),
        };
      },
    },
  };
  return new ClickService(dependencies, { enabled: 'true', keepDays });
}

const ones = (count: number): number[] => Array.from({ length: count }, () => 1);

test('if a tag has too many links, counts only the most-clicked links and reports the omission', async () => {
  const query = { tag: 'a', interval: 'day' } as const;
  expect((await serviceWith(ones(selectionMaxLinks)).stats(query, options)).caveats).toEqual([]);
  expect(await serviceWith([...ones(selectionMaxLinks), 500]).stats(query, options)).toMatchObject({
    period: { clicks: 500 + selectionMaxLinks - 1 },
    caveats: ['linksOmitted'],
  });
});

test.each([
  [3000, { links: 1000, total: 1000, complete: true }],
  [10_001, { links: 8000, total: 8000, complete: false }],
])('says how many of %i links and of their clicks are over the limit', async (count, overLimit) => {
  expect(await serviceWith(ones(count)).stats({ tag: 'a', interval: 'day' }, options)).toMatchObject({
    allTime: { clicks: selectionMaxLinks },
    coverage: { basis: 'links', links: selectionMaxLinks, overLimit },
  });
});

test('reports the top links as incomplete only if a link that was not read could rank among them', async () => {
  const service = serviceWith([...ones(selectionMaxLinks + 5), 500, 8]);
  const top = async (count: number) => service.stats({ top: count, interval: 'day' }, options);
  expect(await top(2)).toMatchObject({ topLinks: [{ clicks: 500 }, { clicks: 8 }], caveats: [] });
  expect((await top(3)).caveats).toEqual(['topLinksIncomplete']);
});

test('adds a caveat if the current period exceeds the retention, and omits a previous period that exceeds it', async () => {
  const stats = async (days: number) => {
    const from = { ms: todayMs - (days - 1) * dayMs, isDate: true };
    return serviceWith([1], 9).stats({ from, interval: 'day', includePrevious: true }, options);
  };
  expect(await stats(5)).toMatchObject({ previous: { clicks: 0 }, caveats: [] });
  expect(await stats(10)).toMatchObject({ previous: undefined, caveats: [] });
  expect((await stats(11)).caveats).toEqual(['retention']);
});

test("a caller that is confined to one owner cannot select another owner's clicks", async () => {
  const stats = serviceWith([1]).stats({ creatorId: 'ann', interval: 'day' }, { ...options, ifCreator: 'bob' });
  await expect(stats).rejects.toMatchObject({ kind: 'forbidden' });
});
