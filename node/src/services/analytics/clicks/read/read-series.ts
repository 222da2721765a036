// SPDX-License-Identifier: Apache-2.0
// Reads the visits of click series from all their sources: rows, segments that are not folded yet, and daily sums.
// Each visit is returned exactly once, even while folds run.
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { decodeClickRow, headerOf } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { CellBlock } from '../../../../core/links/clicks/rows/click-cells.ts';
import {
  clickPartitions,
  clickRowKey,
  dayOfClickRow,
  partitionOf,
  scanSegment,
  tagOf,
} from '../../../../core/links/clicks/rows/click-records.ts';
import type { StoredEntry } from '../../../../core/links/clicks/rows/click-records.ts';
import type { RecordEntry } from '../../../../core/statemachine/reads/base/reads.ts';
import { seriesRoutingKey } from '../../../../core/statemachine/rows/series-row.ts';
import type { Sums } from '../../../../core/statemachine/rows/series-row.ts';
import type { ReadOptions, Shards } from '../../../../ports/shards.ts';
import { currentMap, shardOfKey } from '../../../shared/find-shard.ts';
import type { Days } from '../../click-storage/click-series.ts';
import { quartersPerDay } from '../../click-storage/combinations.ts';
import { entriesBySeries, withVisits } from '../../click-storage/segment-entries.ts';
import { StoredClicks, unfolded } from '../../click-storage/stored-clicks.ts';
import type { ClickHead, KeyRange } from '../../click-storage/stored-clicks.ts';
import { bucketBytes, bucketRange, dailySumsOf } from '../daily/daily-buckets.ts';
import type { DailySums } from '../daily/daily-buckets.ts';

/** All visits of a series on some consecutive days. The parts of a series are returned in time order. */
export interface SeriesPart {
  readonly series: string;
  readonly allTime: Sums;
  readonly blocks: readonly CellBlock[];
  readonly dailySums: readonly DailySums[];
}

interface Found {
  readonly head: ClickHead;
  readonly entries: readonly StoredEntry[];
}

type Page = Awaited<ReturnType<StoredClicks['pages']>>[number];

/** Series are completed once this much of their segments is in memory. */
const segmentsMaxBytes = 8 * 1024 * 1024;
const partitionsPerRead = 4;
/** A forwarded read must fit into one peer frame. */
const readMaxBytes = 4 * 1024 * 1024;
const pageMaxBytes = 1024 * 1024;
/** An upper estimate of the size of a row that holds a single visit. */
const rowBytesPerVisit = 200;
const attemptsMax = 5;
const emptyPage: Page = { records: [], rest: undefined };

/** After a split or merge, it fails with `isMoved`, and must be started again. @throws ServiceError */
export async function* readSeries(
  shards: Pick<Shards, 'map' | 'read'>,
  series: readonly string[],
  days: Days,
  options: () => ReadOptions,
): AsyncGenerator<SeriesPart> {
  for await (const { stored, found } of findSeries(shards, series, options)) yield* readDays(stored, found, days);
}

/** Yields groups of the series, with their heads and their entries in segments. @throws ServiceError */
export async function* findSeries(
  shards: Pick<Shards, 'map' | 'read'>,
  series: readonly string[],
  options: () => ReadOptions,
): AsyncGenerator<{ readonly stored: StoredClicks; readonly found: readonly Found[] }> {
  const map = currentMap(shards);
  for (const [shard, own] of Map.groupBy(series, (one) => shardOfKey(map, seriesRoutingKey(one)))) {
    const stored = new StoredClicks(shards, shard, options);
    for await (const group of withEntries(stored, own)) {
      const heads = await stored.heads([...group.keys()]);
      const found = heads.map((head) => ({ head, entries: defined(group.get(head.series), 'entries of a series') }));
      yield { stored, found };
    }
  }
}

/** Reads some days of a group from `findSeries`. @throws ServiceError */
export async function* readDays(stored: StoredClicks, found: readonly Found[], days: Days): AsyncGenerator<SeriesPart> {
  for (const batch of withinReads(found, days)) yield* readBatch(stored, batch, days);
}

/** Yields groups of the series, with their entries in segments. */
async function* withEntries(
  stored: StoredClicks,
  series: readonly string[],
): AsyncGenerator<ReadonlyMap<string, readonly StoredEntry[]>> {
  const floor = await stored.floor();
  const byPartition = Map.groupBy(series, partitionOf);
  const rest = [...byPartition.keys()];
  while (rest.length > 0) {
    const group = new Map<string, StoredEntry[]>();
    let bytes = 0;
    while (rest.length > 0 && bytes < segmentsMaxBytes) {
      const partitions = rest.splice(0, partitionsPerRead);
      const wanted = partitions.flatMap((partition) => defined(byPartition.get(partition), 'series of a partition'));
      const tags = new Set(wanted.map(tagOf));
      for (const one of wanted) group.set(one, []);
      await stored.scanSegments(floor, partitions, (segment) => {
        bytes += segment.value.length;
        scanSegment(segment, tags, (one, entry) => group.get(one)?.push(entry));
      });
    }
    yield group;
  }
}

/** Divides series among reads, by an upper estimate of their first pages. */
export function* withinReads<T extends Pick<Found, 'head'>>(found: readonly T[], days: Days): Generator<readonly T[]> {
  let start = 0;
  let bytes = 0;
  for (const [i, { head }] of found.entries()) {
    bytes += firstPagesBytes(head, days);
    if (bytes < readMaxBytes && i < found.length - 1) continue;
    yield found.slice(start, i + 1);
    start = i + 1;
    bytes = 0;
  }
}

function firstPagesBytes(head: ClickHead, days: Days): number {
  if (days.end <= days.first) return 0;
  const rowBytes = head.foldedVisits * rowBytesPerVisit;
  return Math.min(pageMaxBytes, bucketBytes(head, days)) + Math.min(pageMaxBytes, rowBytes);
}

/** Reads the first pages of all series in one request, and then completes one series at a time. */
async function* readBatch(stored: StoredClicks, batch: readonly Found[], days: Days): AsyncGenerator<SeriesPart> {
  const hasDays = days.end > days.first;
  const wanted = batch.map((found) => ({
    found,
    buckets: hasDays ? bucketRange(found.head, days) : undefined,
    rows: hasDays && found.head.foldedVisits > 0 ? rowRange(found.head.series, days) : undefined,
  }));
  const ranges = wanted.flatMap(({ buckets, rows }) => [buckets, rows]).filter((range) => range !== undefined);
  const pages = await stored.pages(ranges);
  const firstPages = new Map(ranges.map((range, i) => [range, pages[i]]));
  const firstPageOf = (range: KeyRange | undefined): Page =>
    range === undefined ? emptyPage : defined(firstPages.get(range), 'the first page of a range');
  for (const { found, buckets, rows } of wanted) {
    const { records, rest } = firstPageOf(buckets);
    const dailySums = records.map(dailySumsOf);
    for await (const more of stored.scan(rest)) dailySums.push(...more.map(dailySumsOf));
    yield* partsOf(stored, { ...found, dailySums }, firstPageOf(rows), days);
  }
}

export function rowRange(series: string, { first, end }: Days): KeyRange {
  return { kind: 'clickRow', gte: clickRowKey(series, first), lt: clickRowKey(series, end) };
}

/**
 * Yields whole days as their rows arrive. A fold writes a head and its rows with one revision. Rows therefore agree
 * with a head that was read earlier, unless one of them is newer. In that case, both are read again.
 */
async function* partsOf(
  stored: StoredClicks,
  found: Found & Pick<SeriesPart, 'dailySums'>,
  firstPage: Page,
  days: Days,
): AsyncGenerator<SeriesPart> {
  const { entries, dailySums } = found;
  const { series } = found.head;
  const allTime = withVisits(found.head.totals, unfolded(entries, found.head));
  let { head } = found;
  let page = firstPage;
  // The days that have not been yielded, and those of their rows that have been read.
  let remaining = days;
  let rows: RecordEntry[] = [];
  let attempt = 1;
  for (;;) {
    const { revision } = head;
    if (page.records.some((record) => record.revision > revision)) {
      if (attempt === attemptsMax) throw new ServiceError('unavailable', 'the statistics are changing; try again');
      attempt += 1;
      head = defined((await stored.heads([series]))[0], 'the head of a series');
      page = await pageOf(stored, rowRange(series, remaining));
      rows = [];
      continue;
    }
    rows.push(...page.records);
    const whole = page.rest === undefined ? remaining : daysBeforeLastRow(remaining, rows);
    const isWhole = (day: number): boolean => day >= whole.first && day < whole.end;
    const blocks = [
      ...rows.filter(({ id }) => isWhole(dayOfClickRow(id))).map(({ value }) => decodeClickRow(value)),
      ...unfolded(entries, head).filter((entry) => isWhole(headerOf(entry).quarter / quartersPerDay)),
    ];
    yield { series, allTime, blocks, dailySums: dailySums.filter(({ startMs }) => isWhole(startMs / dayMs)) };
    if (page.rest === undefined) return;
    if (whole.end > whole.first) attempt = 1;
    remaining = { first: whole.end, end: days.end };
    rows = rows.filter(({ id }) => dayOfClickRow(id) >= whole.end);
    page = await pageOf(stored, page.rest);
  }
}

/** The rows of the last day may continue on the next page. */
function daysBeforeLastRow({ first }: Days, rows: readonly RecordEntry[]): Days {
  const last = rows.at(-1);
  return { first, end: last === undefined ? first : dayOfClickRow(last.id) };
}

async function pageOf(stored: StoredClicks, range: KeyRange): Promise<Page> {
  const [page] = await stored.pages([range]);
  return defined(page, 'the page of a range');
}

/** Yields the all-time totals of the series that have entries in segments, for one partition at a time. */
export async function* recentTotals(stored: StoredClicks): AsyncGenerator<ReadonlyMap<string, Sums>> {
  const floor = await stored.floor();
  for (let partition = 0; partition < clickPartitions; partition++) {
    const segments: RecordEntry[] = [];
    await stored.scanSegments(floor, [partition], (segment) => segments.push(segment));
    const bySeries = entriesBySeries(segments);
    const totals = new Map<string, Sums>();
    for (const head of await stored.heads([...bySeries.keys()])) {
      const entries = defined(bySeries.get(head.series), 'entries of a series');
      totals.set(head.series, withVisits(head.totals, unfolded(entries, head)));
    }
    if (totals.size > 0) yield totals;
  }
}
