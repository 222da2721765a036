// SPDX-License-Identifier: Apache-2.0
// Merges the sorted rows of several chunks, keeping the newest row of each key. It drops deleted and expired stream
// messages, and tombstones that no longer shadow anything.
import { assert, defined } from '@shortlink/common/assert.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import type { ChunkRow, DescribeRow } from '../format/chunk-row.ts';
import type { RetainedRows } from './retained-rows.ts';

/** Batches of rows in the order of their keys, as `ChunkReader.rows` returns them. */
export type SortedRows = AsyncIterable<readonly ChunkRow[]>;

export interface MergeOptions {
  readonly describe: DescribeRow;
  /**
   * Called for each row that is dropped or trimmed. `remainder` is the part of the row that is kept, if any, and
   * `source` is the index of the row's source. The caller of `mergeRows` uses this callback to verify the checksums
   * (see `RowSum`).
   */
  readonly dropped: (row: ChunkRow, remainder: ChunkRow | undefined, source: number) => void;
  /**
   * Returns true if no data older than the sources can contain the key, in which case its tombstone can be dropped.
   * This is never called for links, because their tombstones are kept forever.
   */
  readonly nothingOlder: (key: Uint8Array) => boolean;
  /**
   * `remainderOf` is called in key order with each key's newest row, and returns the part to keep. If `retention` is
   * undefined, rows are kept unchanged.
   */
  readonly retention?: Pick<RetainedRows, 'remainderOf'> | undefined;
  /**
   * If set, only the rows of this source are returned or reported as dropped. The other sources are witnesses: their rows
   * only supersede its rows and inform `retention`.
   */
  readonly onlySource?: number;
  /** Called in key order with each key and the size of all rows before it. The merge ends once it returns true. */
  readonly endsBefore?: ((key: Uint8Array, readBytes: number) => boolean) | undefined;
}

const batchRows = 512;
/**
 * The size limit of an output batch. Dropped rows count towards this limit, because a dropped row stays in memory as
 * long as any retained row references the same source block.
 */
const batchBytes = 4 * 1024 * 1024;

/**
 * Merges sorted sources into one stream. `sources` must be ordered from newest to oldest. For each key, the merge keeps
 * the row with the highest revision. If revisions are equal or missing, it keeps the row of the newest source.
 */
export async function* mergeRows(
  sources: readonly SortedRows[],
  options: MergeOptions,
): AsyncGenerator<readonly ChunkRow[]> {
  const cursors = sources.map((rows, i) => new RowCursor(rows, i));
  try {
    for (const cursor of cursors) await cursor.fill();
    let batch: ChunkRow[] = [];
    let readBytes = 0;
    let yieldedBytes = 0;
    for (let lowest = lowestOf(cursors); lowest.length > 0; lowest = lowestOf(cursors)) {
      const winner = newestOf(lowest, options.describe);
      if (options.endsBefore?.(winner.row.key, readBytes) === true) break;
      for (const cursor of lowest) {
        const row = cursor.take();
        readBytes += row.key.length + row.value.length;
        const remainder = cursor === winner ? remainderOf(row, options) : undefined;
        if (options.onlySource === undefined || options.onlySource === cursor.source) {
          if (remainder !== undefined) batch.push(remainder);
          if (remainder !== row) options.dropped(row, remainder, cursor.source);
        }
        if (cursor.isEmpty) await cursor.fill();
      }
      if (batch.length === 0 || (batch.length < batchRows && readBytes - yieldedBytes < batchBytes)) continue;
      yield batch;
      batch = [];
      yieldedBytes = readBytes;
    }
    if (batch.length > 0) yield batch;
  } finally {
    for (const cursor of cursors) await cursor.close();
  }
}

/** Returns the cursors at the lowest key, newest source first. */
function lowestOf(cursors: readonly RowCursor[]): RowCursor[] {
  let lowest: RowCursor[] = [];
  for (const cursor of cursors) {
    if (cursor.isEmpty) continue;
    const order = lowest[0] === undefined ? -1 : compareBytes(cursor.row.key, lowest[0].row.key);
    if (order < 0) lowest = [cursor];
    else if (order === 0) lowest.push(cursor);
  }
  return lowest;
}

function newestOf(cursors: readonly RowCursor[], describe: DescribeRow): RowCursor {
  let winner = defined(cursors[0], 'row of a merge');
  if (cursors.length === 1) return winner;
  const revisionOf = ({ row }: RowCursor): number | undefined => describe(row.key, row.value).revision;
  let best = revisionOf(winner);
  for (const cursor of cursors.slice(1)) {
    const revision = revisionOf(cursor);
    if (revision === undefined || best === undefined || revision <= best) continue;
    winner = cursor;
    best = revision;
  }
  return winner;
}

function remainderOf(row: ChunkRow, { describe, nothingOlder, retention }: MergeOptions): ChunkRow | undefined {
  const remainder = retention === undefined ? row : retention.remainderOf(row);
  if (remainder === undefined) return undefined;
  const { key, value } = remainder;
  return key[0] !== namespaces.link && describe(key, value).tombstone && nothingOlder(key) ? undefined : remainder;
}

/** A position in one of the sources. */
class RowCursor {
  /** The index in the list of sources. */
  readonly source: number;
  readonly #batches: AsyncIterator<readonly ChunkRow[]>;
  #batch: readonly ChunkRow[] = [];
  #position = 0;
  #last: Uint8Array | undefined;

  constructor(rows: SortedRows, source: number) {
    this.source = source;
    this.#batches = rows[Symbol.asyncIterator]();
  }

  get isEmpty(): boolean {
    return this.#position >= this.#batch.length;
  }

  get row(): ChunkRow {
    return defined(this.#batch[this.#position], 'row of a cursor');
  }

  take(): ChunkRow {
    const row = this.row;
    assert(
      this.#last === undefined || compareBytes(this.#last, row.key) < 0,
      'merge source keys are not in ascending order',
    );
    this.#last = row.key;
    this.#position++;
    return row;
  }

  /** Reads until there is a row or the source ends. */
  async fill(): Promise<void> {
    while (this.isEmpty) {
      const next = await this.#batches.next();
      if (next.done === true) return;
      this.#batch = next.value;
      this.#position = 0;
    }
  }

  async close(): Promise<void> {
    await this.#batches.return?.();
  }
}
