// SPDX-License-Identifier: Apache-2.0
// Opens the RocksDB database of a node, writes to it (with fsync where it is asked for), and closes it. A failed
// write is final, as on a full disk: the process ends.
import { mkdirSync } from 'node:fs';
import { InvariantError, assert, defined } from '@shortlink/common/assert.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { ColumnFamily, DatabaseContext, OpenOptions } from 'rocksdb/binding.js';
import type {
  Column,
  Cursor,
  KeyRange,
  KvEngine,
  KvReader,
  Row,
  ScanOptions,
  WriteBatch,
  WriteOptions,
} from '../../ports/kv-engine.ts';
import { StoreCorruptError, StoreFailedError } from '../../ports/kv-engine.ts';
import { binding } from './native-binding.ts';
import { RocksBatch, RocksBatchPool } from './rocks-batch.ts';
import { isLocked, storeError } from './rocks-errors.ts';
import { RocksGate } from './rocks-gate.ts';
import type { ColumnOptions } from './rocks-kv-reader.ts';
import { RocksKvReader, columnOptions } from './rocks-kv-reader.ts';
import type { RocksBudget } from './rocks-options.ts';
import { defaultRocksBudget, openOptions } from './rocks-options.ts';
import { checkStoreFiles, findStore, noteManifestSize } from './store-files.ts';
import type { WalCheck } from './wal-scan.ts';

export interface RocksOpenOptions {
  /** Directory of the database. Created when it is missing. */
  readonly path: string;
  readonly budget?: RocksBudget | undefined;
  /** True when this node has stored data here before: an empty directory then means that the data was lost. */
  readonly mustExist?: boolean | undefined;
  /** Lets the database outlive the thread that opens it. Without it, the database must be closed before the thread ends. */
  readonly keeper?: bigint | undefined;
}

/** Lets another thread read the same database. Can be sent by postMessage. */
export interface RocksHandle {
  readonly pointer: bigint;
  readonly gate: Int32Array<SharedArrayBuffer>;
}

/** How long `close` waits for calls of other threads, which take far less. */
const closeTimeoutMs = 10_000;
const syncWrite: { readonly sync: boolean } = { sync: true };

/** The store of a node in RocksDB. One instance in the process owns the database; other threads read through its handle. */
export class RocksKvEngine implements KvEngine {
  readonly #path: string;
  readonly #db: DatabaseContext;
  readonly #columns: ColumnOptions;
  readonly #gate: RocksGate;
  readonly #reader: RocksKvReader;
  readonly #batches = new RocksBatchPool();

  /** Result of the check of the write-ahead logs, made before the database was opened. */
  readonly walCheck: WalCheck;

  private constructor(path: string, db: DatabaseContext, columns: ColumnOptions, walCheck: WalCheck) {
    this.#path = path;
    this.#db = db;
    this.#columns = columns;
    this.#gate = new RocksGate();
    this.#reader = new RocksKvReader(db, columns, this.#gate);
    this.walCheck = walCheck;
  }

  /**
   * Checks the files of the database and opens it, or creates it when there is none.
   * @throws StoreCorruptError, or StoreFailedError when the directory cannot be used or another process has it open.
   */
  static async open(options: RocksOpenOptions): Promise<RocksKvEngine> {
    const { path } = options;
    try {
      return await this.#open(options);
    } catch (error) {
      if (error instanceof StoreCorruptError || error instanceof StoreFailedError) throw error;
      throw storeError(error, `opening ${path}`);
    }
  }

  static async #open(options: RocksOpenOptions): Promise<RocksKvEngine> {
    const { path } = options;
    const native = openOptions(options.budget ?? defaultRocksBudget);
    const found = findStore(path);
    if (found === 'missing') {
      if (options.mustExist === true)
        throw new StoreCorruptError(`the database that this node created in ${path} is missing`);
      mkdirSync(path, { recursive: true });
    } else {
      // The check must not read files that another process is changing.
      await assertUnlocked(path, native);
    }
    const walCheck = checkStoreFiles(path, found);
    const created = binding.db_init(options.keeper ?? path);
    const opened = await openNative(created, { ...native, createIfMissing: found === 'missing' });
    const engine = new RocksKvEngine(path, opened.db, columnOptions(opened.families), walCheck);
    engine.#noteManifestSize();
    return engine;
  }

  get handle(): RocksHandle {
    return { pointer: binding.db_get_handle(this.#db), gate: this.#gate.words };
  }

  get(column: Column, key: Uint8Array): Uint8Array | undefined {
    return this.#reader.get(column, key);
  }

  getMany(column: Column, keys: readonly Uint8Array[]): (Uint8Array | undefined)[] {
    return this.#reader.getMany(column, keys);
  }

  scan(column: Column, range: KeyRange, options: ScanOptions): Row[] {
    return this.#reader.scan(column, range, options);
  }

  cursor(column: Column, range: KeyRange): Cursor {
    return this.#reader.cursor(column, range);
  }

  batch(): RocksBatch {
    return new RocksBatch(this.#batches.acquire(), this.#columns);
  }

  write(batch: WriteBatch, options: WriteOptions): void {
    assert(batch instanceof RocksBatch, 'a batch is written by the store that made it');
    const native = batch.take();
    this.#gate.enter();
    try {
      binding.batch_write(this.#db, native, options.sync ? syncWrite : undefined);
      this.#batches.release(native, batch.bytes);
    } catch (error) {
      throw this.#failed(error, options.sync ? 'writing with fsync' : 'writing');
    } finally {
      this.#gate.leave();
    }
  }

  deleteRange(column: Column, range: KeyRange): void {
    this.#gate.enter();
    try {
      if (compareBytes(range.gte, range.lt) >= 0) return;
      binding.db_clear(this.#db, { column: this.#columns[column]?.column, gte: range.gte, lt: range.lt });
    } catch (error) {
      throw this.#failed(error, 'deleting a range');
    } finally {
      this.#gate.leave();
    }
  }

  /** Reads an integer property of RocksDB, such as `rocksdb.estimate-num-keys`; undefined when it does not exist. */
  property(name: string): number | undefined {
    this.#gate.enter();
    try {
      const text = binding.db_get_property(this.#db, name);
      return text === '' ? undefined : Number(text);
    } finally {
      this.#gate.leave();
    }
  }

  async close(): Promise<void> {
    if (!this.#gate.close()) return;
    await this.#gate.drained(closeTimeoutMs);
    this.#noteManifestSize();
    await new Promise<void>((resolve, reject) => {
      binding.db_close(this.#db, (error) => {
        if (error === null) resolve();
        else reject(storeError(error, 'closing'));
      });
    });
  }

  /** After a failed flush or compaction, the end of the manifest may never reach the disk, whatever a later fsync says. */
  #noteManifestSize(): void {
    if (binding.db_get_property(this.#db, 'rocksdb.background-errors') === '0') noteManifestSize(this.#path);
  }

  /** Refuses all further calls: after a failed fsync, the kernel may have lost pages and report success the next time. */
  #failed(error: unknown, doing: string): Error {
    this.#gate.fail();
    return storeError(error, doing);
  }
}

interface OpenedNative {
  readonly db: DatabaseContext;
  readonly families: Readonly<Record<string, ColumnFamily>>;
}

async function openNative(db: DatabaseContext, options: OpenOptions): Promise<OpenedNative> {
  return new Promise((resolve, reject) => {
    binding.db_open(db, options, (error, families) => {
      if (error === null) resolve({ db, families: defined(families, 'column families') });
      else reject(error);
    });
  });
}

/** Checks that no other process has the database open. RocksDB takes its file lock first, and this option makes it stop there. */
async function assertUnlocked(path: string, options: OpenOptions): Promise<void> {
  const probe = openNative(binding.db_init(path), { ...options, createIfMissing: false, errorIfExists: true });
  const error: unknown = await probe.then(
    () => new InvariantError(`${path} was opened by a probe`),
    (reason: unknown) => reason,
  );
  if (isLocked(error) || error instanceof InvariantError) throw storeError(error, `opening ${path}`);
}

/** Returns a reader for a database that another thread of this process owns and closes. */
export function attachReader(handle: RocksHandle): KvReader {
  const gate = new RocksGate(handle.gate);
  gate.enter();
  try {
    const db = binding.db_init(handle.pointer);
    const families = binding.db_open(db, {}, () => {});
    return new RocksKvReader(db, columnOptions(defined(families, 'column families of an open database')), gate);
  } finally {
    gate.leave();
  }
}
