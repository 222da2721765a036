// SPDX-License-Identifier: Apache-2.0
// Reads whole stored states, and aligns the rows of several states by key, even if their shards differ.
// All functions throw ChunkCorruptError, ObjectMissingError and ObjectStoreError.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes, concatBytes, emptyBytes, fromUtf8, prefixEnd } from '@shortlink/common/bytes.ts';
import type { StoredShard } from '../../../core/backup/restore/stored-state.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import type { SortedRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { ShardInfo } from '../../../core/cluster/cluster-map.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { recordKinds } from '../../../core/statemachine/rows/record-row.ts';
import type { RecordKind } from '../../../core/statemachine/rows/record-row.ts';
import type { RestoreContext } from './restore-context.ts';
import { newestRows, sourcesOf } from './stored-rows.ts';
import type { KeyRange, Source, Target } from './stored-rows.ts';

/** A range of routing keys. */
export type Span = Pick<ShardInfo, 'start' | 'end'>;

/** The objects of each shard of a state, in key order. */
export type StateRows = readonly ShardRows[];

interface ShardRows extends Span {
  readonly sources: readonly Source[];
  /** Set if an object of the shard is lost or was never stored, so that the absence of a row proves nothing. */
  readonly hasGaps?: boolean;
  /** For a running shard, reads the rows that are not in chunks. The range lies within one namespace. */
  readonly hotRows?: (range: KeyRange) => SortedRows;
}

/** The links, or the records of one kind. */
export type Table = 'link' | RecordKind;

export interface AlignedRow {
  /** The code of the link, or the ID of the record. */
  readonly id: string;
  /** The value in each input, or undefined if that input lacks the row. */
  readonly values: readonly (Uint8Array | undefined)[];
}

const allKeys: Span = { start: emptyBytes, end: undefined };
const batchRows = 512;

export function rowsOfState(context: RestoreContext, shards: readonly StoredShard[], target: Target): StateRows {
  return shards.map((shard) => ({ ...shard.info, sources: sourcesOf(context, shard, target) }));
}

export function overlaps(a: Span, b: Span): boolean {
  const startsBeforeEnd = ({ start }: Span, { end }: Span): boolean =>
    end === undefined || compareBytes(start, end) < 0;
  return startsBeforeEnd(a, b) && startsBeforeEnd(b, a);
}

export function prefixOf(table: Table): Uint8Array {
  return table === 'link' ? Uint8Array.of(namespaces.link) : Uint8Array.of(namespaces.record, recordKinds[table]);
}

/** Yields the newest rows of a table, including tombstones. Their keys lack the table's prefix. */
export async function* tableRows(state: StateRows, table: Table, span: Span = allKeys): SortedRows {
  const prefix = prefixOf(table);
  const endOf = ({ end }: Span): Uint8Array =>
    end === undefined ? defined(prefixEnd(prefix), 'the end of a table') : concatBytes(prefix, end);
  for (const shard of state) {
    const gte = concatBytes(prefix, compareBytes(shard.start, span.start) > 0 ? shard.start : span.start);
    const lt = compareBytes(endOf(shard), endOf(span)) < 0 ? endOf(shard) : endOf(span);
    if (compareBytes(gte, lt) >= 0) continue;
    for await (const rows of newestRows(shard.sources, { gte, lt }, shard.hotRows?.({ gte, lt })))
      yield rows.map(({ key, value }) => ({ key: key.subarray(prefix.length), value }));
  }
}

/** Like `tableRows` for the event runs of one shard, whose IDs do not start with a routing key. */
export function runRows(shard: StateRows[number]): SortedRows {
  return tableRows([{ ...shard, ...allKeys }], 'eventRun');
}

/** Yields every key of the inputs once, in order. */
export async function* alignRows(inputs: readonly SortedRows[]): AsyncGenerator<readonly AlignedRow[]> {
  const cursors = inputs.map((rows) => new Cursor(rows));
  let batch: AlignedRow[] = [];
  for (;;) {
    let lowest: Uint8Array | undefined;
    for (const cursor of cursors) {
      while (cursor.needsRows) await cursor.fill();
      const key = cursor.row?.key;
      if (key !== undefined && (lowest === undefined || compareBytes(key, lowest) < 0)) lowest = key;
    }
    if (lowest === undefined) break;
    const key = lowest;
    batch.push({ id: fromUtf8(key), values: cursors.map((cursor) => cursor.take(key)) });
    if (batch.length < batchRows) continue;
    yield batch;
    batch = [];
  }
  yield batch;
}

class Cursor {
  readonly #batches: AsyncIterator<readonly ChunkRow[]>;
  /** Undefined after the last batch. */
  #batch: readonly ChunkRow[] | undefined = [];
  #position = 0;

  constructor(rows: SortedRows) {
    this.#batches = rows[Symbol.asyncIterator]();
  }

  get needsRows(): boolean {
    return this.#position === this.#batch?.length;
  }

  get row(): ChunkRow | undefined {
    return this.#batch?.[this.#position];
  }

  async fill(): Promise<void> {
    const next = await this.#batches.next();
    this.#batch = next.done === true ? undefined : next.value;
    this.#position = 0;
  }

  /** Returns the value of the current row and advances, if that row has this key. */
  take(key: Uint8Array): Uint8Array | undefined {
    const { row } = this;
    if (row === undefined || compareBytes(row.key, key) !== 0) return undefined;
    this.#position++;
    return row.value;
  }
}
