// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import { KeyTable } from '../rows/key-table.ts';
import type { ShardScope, StateRange } from '../rows/keys.ts';
import { readForWrites } from './read-for-writes.ts';
import { scanAll } from './scan-all.ts';
import type { StateReader } from './state-reader.ts';

export interface StateWrite {
  readonly key: Uint8Array;
  /** Undefined deletes the row. */
  readonly value: Uint8Array | undefined;
}

interface KnownRow {
  readonly key: Uint8Array;
  value: Uint8Array | undefined;
}

interface Write extends StateWrite {
  /** Undefined for writes made with `append`. */
  readonly row: KnownRow | undefined;
}

interface OldValue {
  readonly row: KnownRow;
  readonly before: Uint8Array | undefined;
}

/**
 * Buffers the row changes of log entries, and lets reads see those uncommitted changes. An instance lives for one
 * batch: the engine applies one or more entries, writes `writes` and the shard state row in a single atomic batch,
 * deletes `droppedRanges`, and discards the instance.
 */
export class StateTx {
  readonly scope: ShardScope;
  /**
   * Ranges that are no longer read and are deleted after the batch. If a crash loses such a delete, it only wastes disk
   * space.
   */
  readonly droppedRanges: StateRange[] = [];
  readonly #reader: StateReader;
  readonly #known = new KeyTable<KnownRow>();
  readonly #writes: Write[] = [];
  /** The undo log of the running `attempt`, or undefined if none is running. */
  #undo: OldValue[] | undefined;

  constructor(reader: StateReader, scope: ShardScope) {
    this.#reader = reader;
    this.scope = scope;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const row = this.#known.find(key);
    if (row !== undefined) return row.value;
    const value = this.#reader.get(key);
    this.#known.add({ key, value });
    return value;
  }

  /**
   * Loads uncached rows from RocksDB in bulk, for later calls to `get`. Large values of key-value pairs are discarded.
   */
  prefetch(keys: readonly Uint8Array[]): void {
    const missing: KnownRow[] = [];
    for (const key of keys) {
      if (this.#known.find(key) !== undefined) continue;
      const row = { key, value: undefined };
      this.#known.add(row);
      missing.push(row);
    }
    if (missing.length === 0) return;
    const values = readForWrites(
      this.#reader,
      missing.map(({ key }) => key),
    );
    let next = 0;
    for (const row of missing) row.value = values[next++];
  }

  /**
   * Returns the values of all rows in a range, in no particular order. Use it only for ranges that are known to be
   * small.
   */
  values({ gte, lt }: StateRange): Uint8Array[] {
    const written = new KeyTable<KnownRow>();
    const rows: KnownRow[] = [];
    for (const { key, value } of this.#writes) {
      if (compareBytes(gte, key) > 0 || compareBytes(key, lt) >= 0) continue;
      const known = written.find(key);
      if (known !== undefined) {
        known.value = value;
        continue;
      }
      const row = { key, value };
      written.add(row);
      rows.push(row);
    }
    const stored = scanAll(this.#reader, { gte, lt }).filter(({ key }) => written.find(key) === undefined);
    return [...stored, ...rows].map(({ value }) => value).filter((value) => value !== undefined);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#write(key, value);
  }

  /** A faster `put` for rows that will not be read back with `get`. */
  append(key: Uint8Array, value: Uint8Array): void {
    this.#writes.push({ key, value, row: undefined });
  }

  delete(key: Uint8Array): void {
    this.#write(key, undefined);
  }

  /** Runs `work`, and rolls back its writes if it returns false. Attempts cannot be nested. */
  attempt(work: () => boolean): boolean {
    assert(this.#undo === undefined, 'attempts cannot be nested');
    const undo: OldValue[] = [];
    this.#undo = undo;
    const count = this.#writes.length;
    const isKept = work();
    this.#undo = undefined;
    if (isKept) return true;
    this.#writes.length = count;
    for (const { row, before } of undo.reverse()) row.value = before;
    return false;
  }

  /**
   * The buffered writes in order, so that the last write to a key wins. Some writes may delete rows that never existed.
   * Overwritten values are omitted, such as the intermediate heads of a stream with several appends.
   */
  get writes(): readonly StateWrite[] {
    return this.#writes.filter(({ row, value }) => row === undefined || row.value === value);
  }

  #write(key: Uint8Array, value: Uint8Array | undefined): void {
    // Load the current value, so that it can be restored on rollback.
    if (this.#undo !== undefined) this.get(key);
    const known = this.#known.find(key);
    const row = known ?? { key, value };
    if (known === undefined) this.#known.add(row);
    this.#undo?.push({ row, before: row.value });
    row.value = value;
    this.#writes.push({ key, value, row });
  }
}
