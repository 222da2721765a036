// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import { expect, test, vi } from 'vitest';
import { decodeClickRow, headerOf } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { Cells } from '../../../../core/links/clicks/rows/click-cells.ts';
import { allPartitions, encodeSegment, segmentForSeries } from '../../../../core/links/clicks/rows/click-records.ts';
import { recordsOf } from '../../../data/series/stored-series.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { overviewSeries } from '../../click-storage/click-series.ts';
import { eraseClicks } from '../../click-storage/erase-clicks.ts';
import { sumOf } from '../read/shares.ts';
import { importVisits } from '../record/import-visits.ts';
import { clickCluster, link, nowMs, options, person } from '../testing/click-cluster.ts';
import { foldPartitions } from './fold-partitions.ts';

type Cluster = ReturnType<typeof clickCluster>;
const pastMs = Math.floor(nowMs / dayMs - 5) * dayMs;
const cellsOf = ({ value }: { readonly value: Uint8Array }): number => headerOf(decodeClickRow(value)).cells;

/** Each request adds four new cells to every hour of one day. */
async function importDay({ tools }: Cluster, requests: number): Promise<void> {
  for (let request = 0; request < requests; request++) {
    const visitor = { ...person, hasReferrer: true, referrerHost: `r${1000 + request}.example` };
    const visits = Array.from({ length: 96 }, (_, i) => ({ visitor, atMs: pastMs + (i * hourMs) / 4, count: 1 }));
    await importVisits(tools, [{ link, visits }], options);
  }
}

async function workOfFold(requests: number, sliceBytes: number) {
  const cluster = clickCluster();
  const { shards, tools, sum, records } = cluster;
  await importDay(cluster, requests);
  const reads = vi.spyOn(shards, 'read');
  const writes = vi.spyOn(shards, 'write');
  expect(await foldPartitions({ ...tools, sliceBytes }, 1, allPartitions)).toBe(true);
  const read = reads.mock.settledResults
    .flatMap((result) => (result.type === 'fulfilled' ? result.value : []))
    .flatMap((result) => recordsOf(result).records);
  const written = writes.mock.calls
    .flatMap(([, commands]) => commands)
    .flatMap((command) => (command.type === 'foldClicks' ? command.folds : []))
    .flatMap(({ rows }) => rows);
  for (const series of [linkSeries(link), overviewSeries(undefined)])
    expect(sumOf((await sum([series])).stats.series)).toBe(96 * requests);
  expect(await records('clickSegment')).toEqual([]);
  return {
    bytesRead: read.reduce((total, { value }) => total + value.length, 0),
    rowsWritten: written.length,
    cellsWritten: written.reduce((total, row) => total + cellsOf(row), 0),
  };
}

// Small slices stand for a backlog of millions of visits.
test.each([2000, 10_000])(
  'in slices of %i bytes, folding four times the visits takes under five times the work',
  async (sliceBytes) => {
    const small = await workOfFold(30, sliceBytes);
    const large = await workOfFold(120, sliceBytes);
    for (const name of ['bytesRead', 'rowsWritten', 'cellsWritten'] as const)
      expect(large[name] / small[name], name).toBeLessThan(5);
  },
);

test('a backlog that fits in memory writes each cell once', async () => {
  expect(await workOfFold(100, Infinity)).toMatchObject({ rowsWritten: 3, cellsWritten: 3 * 9600 });
});

test('visits on more days than fit into a command are folded in several steps', async () => {
  const { shards, tools, reader, fold, records } = clickCluster();
  const visits = Array.from({ length: 1600 }, (_, i) => ({ visitor: person, atMs: nowMs - i * dayMs, count: 1 }));
  await importVisits(tools, [{ link, visits }], options);
  const writes = vi.spyOn(shards, 'write');
  await fold();
  const folds = writes.mock.calls.flatMap(([, [command]]) => (command?.type === 'foldClicks' ? command.folds : []));
  expect(folds.filter(({ series }) => series === linkSeries(link))).toHaveLength(3);
  expect([await reader.totals([linkSeries(link)], options), await records('clickSegment')]).toEqual([[1600], []]);
});

test.each([
  [1, 24],
  [5, 1],
])('a full day that is folded after %i days takes %i rows, which a purge erases', async (days, count) => {
  const cluster = clickCluster();
  const rows = async () => (await cluster.records('clickRow')).filter(({ id }) => id.startsWith(linkSeries(link)));
  cluster.shards.nowMs = pastMs + days * dayMs;
  await importDay(cluster, 11);
  await cluster.fold();
  expect(await rows()).toHaveLength(count);
  await eraseClicks(cluster.tools, { code: link.code, latest: link }, options);
  expect(await rows()).toEqual([]);
});

test('the copy of a segment for another series has the bytes that stored fingerprints cover', () => {
  const hours = [4, 400].map((quarter): Cells => new Map([[quarter, new Map([[`person\nDE\n${quarter}`, 2]])]]));
  const segmentOf = (series: string): Uint8Array => encodeSegment(hours.map((cells) => ({ series, cells })));
  const series = overviewSeries('é'.repeat(100));
  expect(segmentForSeries(segmentOf(linkSeries(link)), series)).toEqual(segmentOf(series));
});
