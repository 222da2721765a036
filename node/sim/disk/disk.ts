// SPDX-License-Identifier: Apache-2.0
// Simulates RocksDB on a disk: which writes survive a crash, and how failed writes and corruption are reported.
import { assert } from '@shortlink/common/assert.ts';
import type {
  Column,
  Cursor,
  KeyRange,
  KvEngine,
  Row,
  ScanOptions,
  WriteBatch,
  WriteOptions,
} from '../../src/ports/kv-engine.ts';
import { StoreCorruptError, StoreFailedError, cursorPageBytes } from '../../src/ports/kv-engine.ts';
import type { Random } from '../../src/ports/random.ts';
import { SortedBytesMap, iterateRows } from './sorted-bytes-map.ts';

type Operation =
  | { readonly type: 'put'; readonly column: Column; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: 'delete'; readonly column: Column; readonly key: Uint8Array }
  | { readonly type: 'deleteRange'; readonly column: Column; readonly range: KeyRange };

/** One record of the write-ahead log. A crash either keeps or loses the whole record. */
type LogRecord = readonly Operation[];

type Maps = Readonly<Record<Column, SortedBytesMap>>;

function makeMaps(): Maps {
  return { raft: new SortedBytesMap(), state: new SortedBytesMap(), meta: new SortedBytesMap() };
}

function copyMaps({ raft, state, meta }: Maps): Maps {
  return {
    raft: new SortedBytesMap(raft.snapshot()),
    state: new SortedBytesMap(state.snapshot()),
    meta: new SortedBytesMap(meta.snapshot()),
  };
}

function apply(maps: Maps, record: LogRecord): void {
  for (const operation of record) {
    const map = maps[operation.column];
    if (operation.type === 'put') map.set(operation.key, operation.value);
    else if (operation.type === 'delete') map.delete(operation.key);
    else map.deleteRange(operation.range);
  }
}

/**
 * The data on one node's disk. This data persists across process restarts, and consists of the durable rows and the
 * unsynced log records. As in a write-ahead log, a crash keeps a prefix of the unsynced records.
 */
export class FakePlatter {
  readonly #durable: Maps;
  #unsynced: LogRecord[] = [];
  #owner: FakeDisk | undefined;
  #corrupt: string | undefined;

  constructor(durable: Maps = makeMaps()) {
    this.#durable = durable;
  }

  /** Returns another platter with the same durable rows. */
  fork(): FakePlatter {
    return new FakePlatter(copyMaps(this.#durable));
  }

  /** Number of records that a crash may still lose. */
  get unsyncedRecords(): number {
    return this.#unsynced.length;
  }

  /** Marks this platter as corrupt. The next engine that opens it reports the corruption. */
  corrupt(reason: string): void {
    this.#corrupt = reason;
  }

  /**
   * Connects an engine to the platter.
   * @throws StoreCorruptError if `corrupt` has been called, or StoreFailedError if another engine is using the platter.
   */
  attach(owner: FakeDisk): Maps {
    if (this.#owner !== undefined) throw new StoreFailedError('another process uses the store');
    if (this.#corrupt !== undefined) throw new StoreCorruptError(this.#corrupt);
    this.#owner = owner;
    this.sync();
    return copyMaps(this.#durable);
  }

  detach(owner: FakeDisk): void {
    assert(this.#owner === owner, 'a platter can be released only by its owner');
    this.#owner = undefined;
  }

  append(record: LogRecord): void {
    this.#unsynced.push(record);
  }

  sync(): void {
    for (const record of this.#unsynced) apply(this.#durable, record);
    this.#unsynced = [];
  }

  /** Keeps the first `records` unsynced records and discards the rest. */
  loseAfter(records: number): void {
    this.#unsynced.length = Math.min(records, this.#unsynced.length);
  }
}

export interface FakeWrite {
  readonly sync: boolean;
  readonly operations: number;
  /** Size of the keys and values. */
  readonly bytes: number;
}

export interface FakeDiskOptions {
  /** Called after each successful batch. */
  readonly onWrite?: ((write: FakeWrite) => void) | undefined;
}

type Condition = 'open' | 'failed' | 'closed' | 'crashed';

/**
 * An in-memory KvEngine. Like a write-ahead log, it may lose its unsynced writes in a crash. Only one engine at a time
 * can use a platter.
 */
export class FakeDisk implements KvEngine {
  readonly #platter: FakePlatter;
  readonly #maps: Maps;
  readonly #onWrite: ((write: FakeWrite) => void) | undefined;
  #condition: Condition = 'open';
  #failNext = false;

  constructor(platter: FakePlatter, options: FakeDiskOptions = {}) {
    this.#platter = platter;
    this.#onWrite = options.onWrite;
    this.#maps = platter.attach(this);
  }

  /**
   * Simulates a process crash: a random prefix of the unsynced records survives. Afterwards, open a new FakeDisk on the
   * platter.
   */
  crash(random: Random): void {
    if (this.#condition === 'closed' || this.#condition === 'crashed') return;
    this.#condition = 'crashed';
    this.#platter.loseAfter(random.int(this.#platter.unsyncedRecords + 1));
    this.#platter.detach(this);
  }

  /**
   * Makes the next write or range delete fail. The caller must then call `crash`, which decides whether the failed
   * write reached the disk.
   */
  failNextWrite(): void {
    this.#failNext = true;
  }

  get(column: Column, key: Uint8Array): Uint8Array | undefined {
    this.#assertUsable();
    return this.#maps[column].get(key)?.slice();
  }

  getMany(column: Column, keys: readonly Uint8Array[]): (Uint8Array | undefined)[] {
    this.#assertUsable();
    return keys.map((key) => this.#maps[column].get(key)?.slice());
  }

  scan(column: Column, range: KeyRange, options: ScanOptions): Row[] {
    this.#assertUsable();
    const rows: Row[] = [];
    if (options.limit <= 0) return rows;
    let bytes = 0;
    for (const row of this.#maps[column].iterate(range, options.reverse)) {
      rows.push(copyRow(row));
      bytes += row.key.length + row.value.length;
      if (rows.length >= options.limit || (options.maxBytes !== undefined && bytes > options.maxBytes)) break;
    }
    return rows;
  }

  cursor(column: Column, range: KeyRange): Cursor {
    this.#assertUsable();
    const lt = range.lt.slice();
    const { pages } = this.#maps[column].snapshot();
    const from: RowsFrom = (gte) => iterateRows(pages, { gte, lt }, false);
    return new FakeCursor(range.gte.slice(), from, () => this.#assertUsable());
  }

  batch(): FakeBatch {
    return new FakeBatch();
  }

  write(batch: WriteBatch, options: WriteOptions): void {
    assert(batch instanceof FakeBatch, 'a batch must be written by the engine that created it');
    const record = batch.take();
    this.#log(record, options.sync);
    this.#onWrite?.({ sync: options.sync, operations: record.length, bytes: batch.bytes });
  }

  deleteRange(column: Column, range: KeyRange): void {
    this.#log([{ type: 'deleteRange', column, range: { gte: range.gte.slice(), lt: range.lt.slice() } }], false);
  }

  async close(): Promise<void> {
    if (this.#condition === 'closed' || this.#condition === 'crashed') return;
    if (this.#condition === 'open') this.#platter.sync();
    this.#condition = 'closed';
    this.#platter.detach(this);
    return Promise.resolve();
  }

  #log(record: LogRecord, sync: boolean): void {
    this.#assertUsable();
    this.#platter.append(record);
    if (this.#failNext) {
      this.#condition = 'failed';
      throw new StoreFailedError('the fake disk fails this write');
    }
    if (sync) this.#platter.sync();
    apply(this.#maps, record);
  }

  #assertUsable(): void {
    if (this.#condition !== 'open') throw new StoreFailedError(`the store is ${this.#condition}`);
  }
}

export class FakeBatch implements WriteBatch {
  #operations: Operation[] | undefined = [];
  #count = 0;
  #bytes = 0;

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#bytes;
  }

  put(column: Column, key: Uint8Array, value: Uint8Array): void {
    this.#add({ type: 'put', column, key: key.slice(), value: value.slice() });
    this.#bytes += key.length + value.length;
  }

  delete(column: Column, key: Uint8Array): void {
    this.#add({ type: 'delete', column, key: key.slice() });
    this.#bytes += key.length;
  }

  take(): LogRecord {
    const operations = this.#operations;
    assert(operations !== undefined, 'a batch can be written only once');
    this.#operations = undefined;
    return operations;
  }

  #add(operation: Operation): void {
    assert(this.#operations !== undefined, 'a written batch cannot be changed');
    this.#operations.push(operation);
    this.#count++;
  }
}

type RowsFrom = (key: Uint8Array) => Iterator<Row, void, undefined>;

class FakeCursor implements Cursor {
  readonly #from: RowsFrom;
  readonly #assertUsable: () => void;
  #rows: Iterator<Row, void, undefined>;
  #closed = false;

  constructor(first: Uint8Array, from: RowsFrom, assertUsable: () => void) {
    this.#from = from;
    this.#assertUsable = assertUsable;
    this.#rows = from(first);
  }

  next(limit: number): Row[] {
    this.#assertUsable();
    const page: Row[] = [];
    let bytes = 0;
    while (!this.#closed && page.length < limit && bytes <= cursorPageBytes) {
      const next = this.#rows.next();
      if (next.done === true) break;
      page.push(copyRow(next.value));
      bytes += next.value.key.length + next.value.value.length;
    }
    return page;
  }

  seek(key: Uint8Array): void {
    this.#assertUsable();
    this.#rows = this.#from(key.slice());
  }

  close(): void {
    this.#closed = true;
  }
}

function copyRow(row: Row): Row {
  return { key: row.key.slice(), value: row.value.slice() };
}
