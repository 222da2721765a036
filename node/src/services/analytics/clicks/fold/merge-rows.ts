// SPDX-License-Identifier: Apache-2.0
// Computes the rows that result from folding entries into their series. Most series have one small row per day. Once
// that row is full, further visits go to a row per hour, so that a fold never rewrites much more than it adds.
//
// An import adds a few visits to every hour of a year, link after link, and would rewrite all of those rows each time. A
// past day therefore gets overflow rows instead, which are written once.
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { FoldedRow, SeriesFold } from '../../../../core/links/clicks/commands/fold-clicks.ts';
import {
  addBlock,
  decodeClickRow,
  encodeBlockAsRow,
  encodeClickRow,
  headerOf,
  mergeBlocks,
} from '../../../../core/links/clicks/rows/click-cells.ts';
import type { CellBlock } from '../../../../core/links/clicks/rows/click-cells.ts';
import { clickRowKey, overflowNumber } from '../../../../core/links/clicks/rows/click-records.ts';
import type { StoredEntry } from '../../../../core/links/clicks/rows/click-records.ts';
import { bounded, needsBound, quartersPerDay } from '../../click-storage/combinations.ts';
import { withVisits } from '../../click-storage/segment-entries.ts';
import type { ClickHead, StoredClicks } from '../../click-storage/stored-clicks.ts';

export interface PendingFold {
  /** It must have been read before the rows. */
  readonly head: ClickHead;
  /** The next entries, in order. */
  readonly entries: readonly StoredEntry[];
}

export interface RowPolicy {
  /** The value of `clicks.keepDays`. */
  readonly keepDays: number;
  /** Entries of earlier days count only towards the all-time totals. */
  readonly firstDay: number;
  /** Earlier days can get overflow rows. */
  readonly firstRecentDay: number;
}

interface Target {
  readonly head: ClickHead;
  readonly day: number;
  readonly hourOfDay: number | undefined;
  /** The new visits. Each block is within one hour. */
  readonly blocks: readonly CellBlock[];
  /** The list to which the merged row is added. */
  readonly rows: FoldedRow[];
}

const dayRowMaxCells = 1000;
const overflowMinCells = 250;
const overflowMaxCells = 10_000;

export async function mergeRows(
  stored: StoredClicks,
  pending: readonly PendingFold[],
  { keepDays, firstDay, firstRecentDay }: RowPolicy,
): Promise<SeriesFold[]> {
  const days: Target[] = [];
  const folds = pending.map(({ head, entries }) => {
    const rows: FoldedRow[] = [];
    for (const [day, blocks] of Map.groupBy(entries, (one) => Math.floor(headerOf(one).quarter / quartersPerDay)))
      if (day >= firstDay) days.push({ head, day, hourOfDay: undefined, blocks, rows });
    const to = defined(entries.at(-1), 'an entry to fold').position;
    return { series: head.series, from: head.position, to, totals: withVisits(new Map(), entries), rows };
  });
  const merge = ({ day, hourOfDay, blocks, rows }: Target, row: readonly CellBlock[]): void => {
    const block = mergeBlocks([...row, ...blocks]);
    const value = needsBound(block) ? encodeClickRow(bounded(addBlock(new Map(), block))) : encodeBlockAsRow(block);
    rows.push({ day, hourOfDay, value, expiresAtMs: keepDays === 0 ? undefined : (day + 1 + keepDays) * dayMs });
  };
  const hours: Target[] = [];
  for (const [target, row] of await withRows(stored, days)) {
    const fit = (blocks: readonly CellBlock[]): boolean => cellsIn(row) + cellsIn(blocks) <= dayRowMaxCells;
    // Entries can repeat cells, so they may still fit once they are added up.
    const blocks = fit(target.blocks)
      ? target.blocks
      : [...Map.groupBy(target.blocks, hourOf).values()].map(mergeBlocks);
    const overflow = { ...target, hourOfDay: overflowNumber(target.head.revision) };
    if (fit(blocks)) {
      merge({ ...target, blocks }, row);
    } else if (target.day >= firstRecentDay || cellsIn(blocks) > overflowMaxCells) {
      for (const block of blocks) hours.push({ ...target, hourOfDay: hourOf(block) % 24, blocks: [block] });
    } else if (cellsIn(blocks) >= overflowMinCells) {
      merge({ ...overflow, blocks }, []);
    } else {
      // Small rows slow down reads, so the full row of the day becomes the overflow row, and the new visits replace it.
      merge({ ...overflow, blocks: [] }, row);
      merge({ ...target, blocks }, []);
    }
  }
  for (const [target, row] of await withRows(stored, hours)) merge(target, row);
  return folds;
}

function cellsIn(blocks: readonly CellBlock[]): number {
  return blocks.reduce((sum, block) => sum + headerOf(block).cells, 0);
}

function hourOf(block: CellBlock): number {
  return Math.floor(headerOf(block).quarter / 4);
}

async function withRows(stored: StoredClicks, targets: readonly Target[]) {
  const records = await stored.records(
    targets.map(({ head, day, hourOfDay }) => clickRowKey(head.series, day, hourOfDay)),
  );
  return targets.map(
    (target, i) => [target, records[i] === undefined ? [] : [decodeClickRow(records[i].value)]] as const,
  );
}
