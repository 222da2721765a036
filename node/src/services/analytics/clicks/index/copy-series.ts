// SPDX-License-Identifier: Apache-2.0
// Makes the parts of some series equal to their rows. Every fold changes the head, so a series whose head has the copied
// revision needs no read. Otherwise, its rows are read from its last day with visits on. Folds only add visits, so if
// those rows account for the growth of the head's totals, no earlier row has changed. If not, all rows are read again.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { Clock } from '@shortlink/common/clock.ts';
import { seriesEndMs } from '@shortlink/common/data/series.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { decodeClickRow } from '../../../../core/links/clicks/rows/click-cells.ts';
import { dayOfClickRow } from '../../../../core/links/clicks/rows/click-records.ts';
import type { RecordEntry } from '../../../../core/statemachine/reads/base/reads.ts';
import { kindCounts } from '../../click-storage/click-series.ts';
import type { Days } from '../../click-storage/click-series.ts';
import type { ClickHead, KeyRange, StoredClicks } from '../../click-storage/stored-clicks.ts';
import { bucketRange, dailySumsOf, visitsInBuckets } from '../daily/daily-buckets.ts';
import { rowRange, withinReads } from '../read/read-series.ts';
import type { Catalog, IndexedSeries } from './catalog.ts';
import { withoutSeries } from './part-format.ts';
import { PartWriter } from './part-writer.ts';

export interface CopyTools {
  readonly catalog: Catalog;
  readonly clock: Clock;
  readonly keepDays: number;
  /** Awaited between steps, so that the thread continues to count visits. It may commit, and drop the oldest days. */
  readonly pace: () => Promise<void>;
}

/** What may have changed in a series, although its head has not. */
export interface SeriesChange {
  /** The first day whose rows may have changed. */
  readonly day?: number | undefined;
  readonly hasLinkChanged?: boolean | undefined;
}

interface Outdated {
  readonly head: ClickHead;
  readonly indexed: IndexedSeries;
  readonly days: Days;
  readonly isNew: boolean;
}

interface CopiedRow {
  readonly day: number;
  readonly visits: number;
}

type Page = Awaited<ReturnType<StoredClicks['pages']>>[number];

const attemptsMax = 5;
const allDays: Days = { first: 0, end: seriesEndMs / dayMs };

/** @throws ServiceError */
export async function copySeries(
  tools: CopyTools,
  stored: StoredClicks,
  heads: readonly ClickHead[],
  changeOf: (series: string) => SeriesChange | undefined,
): Promise<void> {
  for (let attempt = 1, current = heads; current.length > 0; attempt++) {
    if (attempt > attemptsMax) throw new ServiceError('unavailable', 'the statistics are changing; try again');
    const outdated = current.flatMap((head) => applyHead(tools.catalog, head, changeOf(head.series)) ?? []);
    const rest: string[] = [];
    await tools.pace();
    for (const batch of withinReads(outdated, allDays)) {
      const pages = await stored.pages(batch.map(({ head, days }) => rowRange(head.series, days)));
      for (const [i, one] of batch.entries())
        if (!(await copyRows(tools, stored, one, defined(pages[i], 'the page of a range')))) rest.push(one.head.series);
    }
    current = await stored.heads(rest);
  }
}

/** Returns undefined if no rows need to be read. */
function applyHead(
  catalog: Catalog,
  head: ClickHead,
  { day, hasLinkChanged }: SeriesChange = {},
): Outdated | undefined {
  const known = catalog.find(head.series);
  if (head.isErased) {
    if (known !== undefined) catalog.erase(known);
    return undefined;
  }
  const indexed = known ?? catalog.add(head.series);
  const { copy } = indexed;
  indexed.head = { ...kindCounts(head.totals), position: head.position };
  if (hasLinkChanged === true) indexed.linkUntilMs = 0;
  if (day !== undefined && day < copy.tailDay) copy.tailDay = 0;
  // A series without a head has no rows.
  const isCopied = head.revision === 0 || (day === undefined && copy.revision === head.revision);
  if (!isCopied) {
    // Any commit before the end of the copy must leave the series marked as incomplete.
    copy.revision = undefined;
    if (copy.tailDay === 0) copy.expiresAtMs = undefined;
  }
  catalog.save(indexed);
  if (known !== undefined) catalog.store.deleteUnfolded(indexed.id, head.position);
  if (isCopied) return undefined;
  const days = { ...allDays, first: Math.max(catalog.store.firstDay, copy.tailDay) };
  return { head, indexed, days, isNew: known === undefined };
}

/** Returns false if the series must be read again. */
async function copyRows(tools: CopyTools, stored: StoredClicks, outdated: Outdated, firstPage: Page): Promise<boolean> {
  const { catalog, clock } = tools;
  const { head, indexed, isNew } = outdated;
  const { copy } = indexed;
  if (!isNew) catalog.store.deleteParts(indexed.id, copy.tailDay, withoutSeries);
  const copied = await writeParts(tools, stored, outdated, firstPage);
  if (copied === undefined) return false;
  const visitsFrom = (first: number): number =>
    copied.reduce((sum, { day, visits }) => sum + (day >= first ? visits : 0), 0);
  const total = head.foldedVisits + visitsInBuckets(head);
  const isAccountedFor = total < Number.MAX_SAFE_INTEGER && total === copy.earlierVisits + visitsFrom(0);
  if (copy.tailDay > 0 && !isAccountedFor) {
    copy.tailDay = 0;
    catalog.save(indexed);
    return false;
  }
  copy.revision = head.revision;
  // A wrong clock can leave rows in the future, which new visits would precede.
  for (const { day } of copied) if (day * dayMs <= clock.nowMs()) copy.tailDay = Math.max(copy.tailDay, day);
  copy.earlierVisits = total - visitsFrom(copy.tailDay);
  catalog.save(indexed);
  return true;
}

/** Returns undefined if a fold has written rows since the head was read. */
async function writeParts(
  { catalog, clock, keepDays, pace }: CopyTools,
  stored: StoredClicks,
  { head, indexed, days }: Outdated,
  firstPage: Page,
): Promise<readonly CopiedRow[] | undefined> {
  const { copy } = indexed;
  const partCounts = new Map<number, number>();
  const writer = new PartWriter(catalog, indexed.id, (day, part) => {
    // The size limit may have dropped the day while its rows were read.
    if (day < catalog.store.firstDay) return;
    const number = partCounts.get(day) ?? 0;
    partCounts.set(day, number + 1);
    catalog.store.addPart({ day, seriesId: indexed.id, number }, part);
  });
  const today = Math.floor(clock.nowMs() / dayMs);
  const copied: CopiedRow[] = [];
  const noteExpiry = ({ expiresAtMs = Infinity }: RecordEntry, day: number): void => {
    const hiddenAtMs = keepDays === 0 ? Infinity : (day + 1 + keepDays) * dayMs;
    if (expiresAtMs < Math.min(hiddenAtMs, copy.expiresAtMs ?? Infinity)) copy.expiresAtMs = expiresAtMs;
  };
  for await (const buckets of stored.scan(bucketRange(head, days)))
    for (const bucket of buckets) {
      const sums = dailySumsOf(bucket);
      writer.addDailySums(sums);
      noteExpiry(bucket, sums.startMs / dayMs);
    }
  for await (const rows of pagesFrom(stored, firstPage, rowRange(head.series, { ...days, first: today - 1 }))) {
    for (const row of rows) {
      if (row.revision > head.revision) return undefined;
      const day = dayOfClickRow(row.id);
      copied.push({ day, visits: writer.addRow(day, decodeClickRow(row.value)) });
      noteExpiry(row, day);
      await pace();
    }
  }
  return copied;
}

/** Reads the recent rows early. Every fold rewrites them, so a copy that reached them after a minute would never finish. */
async function* pagesFrom(
  stored: StoredClicks,
  { records, rest }: Page,
  recent: KeyRange,
): AsyncGenerator<readonly RecordEntry[]> {
  yield records;
  if (rest === undefined) return;
  const ranges = compareBytes(rest.gte, recent.gte) < 0 ? [recent, { ...rest, lt: recent.gte }] : [rest];
  for (const range of ranges) yield* stored.scan(range);
}
