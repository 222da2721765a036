// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, test, vi } from 'vitest';
import { linearizable } from '../../../shared/dependencies.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { StoredClicks } from '../../click-storage/stored-clicks.ts';
import { clickCluster, link, nowMs, options, person } from '../testing/click-cluster.ts';
import { OrderedTotals } from './ordered-totals.ts';

const links = Array.from({ length: 60 }, (_, i) => ({ ...link, code: `a${String(i).padStart(2, '0')}` }));
const visits = links.flatMap((one, i) =>
  Array.from({ length: i % 4 }, () => ({ link: one, visitor: person, atMs: nowMs })),
);
const pages = Array.from({ length: 20 }, (_, i) => links.slice(3 * i, 3 * i + 3).map(linkSeries));

test.each([
  { keptEntries: 1000, scansMax: 1 },
  { keptEntries: 20, scansMax: 7 },
  { keptEntries: 1, scansMax: 20 },
])(
  'with room for $keptEntries entries, 20 pages need at most $scansMax scans, and a fold changes no total',
  async ({ keptEntries, scansMax }) => {
    const { shards, record, fold } = clickCluster();
    await record(visits);
    await fold();
    await record(visits);
    await record(visits);
    const stored = new StoredClicks(shards, 1, () => linearizable(options));
    const scans = vi.spyOn(stored, 'scanSegments');
    const ordered = new OrderedTotals(new ManualClock(), keptEntries);
    const totals: number[] = [];
    for (const [i, page] of pages.entries()) {
      if (i === 15) await fold();
      totals.push(...(await ordered.read(stored, page)));
    }
    expect(totals).toEqual(links.map((_, i) => 3 * (i % 4)));
    expect(scans.mock.calls.length).toBeLessThanOrEqual(scansMax);
  },
);

test('two concurrent exports do not evict each other’s entries', async () => {
  const { shards, record } = clickCluster();
  await record(visits);
  const stored = new StoredClicks(shards, 1, () => linearizable(options));
  const scans = vi.spyOn(stored, 'scanSegments');
  const ordered = new OrderedTotals(new ManualClock(), 10);
  for (let i = 0; i < 5; i++)
    for (const position of [i, 40 + i])
      expect(await ordered.read(stored, links.slice(position, position + 1).map(linkSeries))).toEqual([position % 4]);
  expect(scans).toHaveBeenCalledTimes(2);
});

test('the totals are complete if the heads do not fit in one page of a scan', async () => {
  const { shards, record, fold } = clickCluster();
  await record(visits);
  await fold();
  const stored = new StoredClicks(shards, 1, () => linearizable(options));
  const readPages = stored.pages.bind(stored);
  vi.spyOn(stored, 'pages').mockImplementation(async (ranges) =>
    ranges[0]?.kind === 'seriesHead' ? [{ records: [], rest: ranges[0] }] : readPages(ranges),
  );
  const totals = await new OrderedTotals(new ManualClock()).read(stored, links.map(linkSeries));
  expect(totals).toEqual(links.map((_, i) => i % 4));
});

test('later clicks are included after a minute', async () => {
  const { shards, click } = clickCluster();
  const clock = new ManualClock();
  const ordered = new OrderedTotals(clock);
  const read = async () => ordered.read(new StoredClicks(shards, 1, () => linearizable(options)), [linkSeries(link)]);
  expect(await read()).toEqual([0]);
  await click();
  await clock.advance(60_001);
  expect(await read()).toEqual([1]);
});

test('the first page of an export includes every committed click, in all shards', async () => {
  const { reader, click, record } = clickCluster();
  const other = { ...link, code: 'z' };
  const read = async (...wanted: (typeof link)[]) =>
    reader.totals(wanted.map(linkSeries), { ...options, orderedPage: 'first' });
  expect(await read(link)).toEqual([0]);
  await click(2);
  await record([{ link: other, visitor: person, atMs: nowMs }]);
  expect(await read(link, other)).toEqual([2, 1]);
});
