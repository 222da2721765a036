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
  /** Undefined for what was appended. */
  readonly row: KnownRow | undefined;
}

interface OldValue {
  readonly row: KnownRow;
  readonly before: Uint8Array | undefined;
}

/**
 * Collects the changes of rows by log entries until they are written, and reads rows as if they were. It lives for one
 * batch: the engine applies one or more entries, writes `writes` and the shard-state row in ONE batch, deletes
 * `droppedRanges` and drops the object.
 */
export class StateTx {
  readonly scope: ShardScope;
  /** Ranges whose rows are no longer read, to be deleted after the batch. If a crash loses one, it only costs space. */
  readonly droppedRanges: StateRange[] = [];
  readonly #reader: StateReader;
  readonly #known = new KeyTable<KnownRow>();
  readonly #writes: Write[] = [];
  /** What rows were before each write of an attempt; undefined: none is under way. */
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

  /** Reads rows that are not known yet in few calls of RocksDB, for the `get`s that follow. Leaves out large values of keys. */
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
    for (const [i, row] of missing.entries()) row.value = values[i];
  }

  /** Returns the values of every row of a range, in no order: for ranges that are known to be small. */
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

  /** Does the same as `put` for rows that no `get` reads, and is faster. */
  append(key: Uint8Array, value: Uint8Array): void {
    this.#writes.push({ key, value, row: undefined });
  }

  delete(key: Uint8Array): void {
    this.#write(key, undefined);
  }

  /** Takes back all writes of `work` when it returns false. Attempts do not contain each other. */
  attempt(work: () => boolean): boolean {
    assert(this.#undo === undefined, 'an attempt contains another one');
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
   * The writes in their order: the last write of a key counts. Some may delete rows that never existed. Values that were replaced
   * are left out, such as the head of a stream after each append but the last.
   */
  get writes(): readonly StateWrite[] {
    return this.#writes.filter(({ row, value }) => row === undefined || row.value === value);
  }

  #write(key: Uint8Array, value: Uint8Array | undefined): void {
    // So that the row is known as it was.
    if (this.#undo !== undefined) this.get(key);
    const known = this.#known.find(key);
    const row = known ?? { key, value };
    if (known === undefined) this.#known.add(row);
    this.#undo?.push({ row, before: row.value });
    row.value = value;
    this.#writes.push({ key, value, row });
  }
}
