// SPDX-License-Identifier: Apache-2.0
// A node's key-value store, on RocksDB.
//
// Before opening the database, the engine checks its files for lost or corrupt data that RocksDB would silently ignore.
// Reads and writes are synchronous, and a write is fsynced if the caller requests it. Other threads read the same
// database through a `RocksHandle`, guarded by a `RocksGate`. A failed write, for example on a full disk, is never
// retried: all later calls fail, and the process exits.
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
import { checkStoreFiles, findStore, recordFlush, recordManifestSize } from './store-files.ts';
import type { WalCheck } from './wal-scan.ts';

export interface RocksOpenOptions {
  /** The database directory, which is created if necessary. */
  readonly path: string;
  readonly budget?: RocksBudget | undefined;
  /** True if this node has stored data in `path` before. An empty directory is then reported as data loss. */
  readonly mustExist?: boolean | undefined;
  /**
   * A `RocksKeeper` pointer, which lets the database outlive the thread that opens it. Without a keeper, the database
   * must be closed before that thread exits.
   */
  readonly keeper?: bigint | undefined;
}

/** Lets another thread read the same database. It can be sent with `postMessage`. */
export interface RocksHandle {
  readonly pointer: bigint;
  readonly gate: Int32Array<SharedArrayBuffer>;
}

/** How long `close` waits for RocksDB calls on other threads to finish. These calls normally take far less time. */
const closeTimeoutMs = 10_000;
const syncWrite: { readonly sync: boolean } = { sync: true };

/** One instance per process owns the database. Other threads read through its `handle`. */
export class RocksKvEngine implements KvEngine {
  readonly #path: string;
  readonly #budget: RocksBudget | undefined;
  readonly #db: DatabaseContext;
  readonly #columns: ColumnOptions;
  readonly #gate: RocksGate;
  readonly #reader: RocksKvReader;
  readonly #batches = new RocksBatchPool();

  /** The result of checking the write-ahead logs before the database was opened. */
  readonly walCheck: WalCheck;

  private constructor(
    { path, budget }: RocksOpenOptions,
    db: DatabaseContext,
    columns: ColumnOptions,
    walCheck: WalCheck,
  ) {
    this.#path = path;
    this.#budget = budget;
    this.#db = db;
    this.#columns = columns;
    this.#gate = new RocksGate();
    this.#reader = new RocksKvReader(db, columns, this.#gate);
    this.walCheck = walCheck;
  }

  /**
   * Checks the database files and opens the database, or creates it if it does not exist.
   * @throws StoreCorruptError if the files are damaged
   * @throws StoreFailedError if the directory is unusable, or another process has it open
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
      // Check the lock first, because `checkStoreFiles` must not read files that another process is changing.
      await assertUnlocked(path, native);
    }
    const walCheck = checkStoreFiles(path, found);
    const created = binding.db_init(options.keeper ?? path);
    const opened = await openNative(created, { ...native, createIfMissing: found === 'missing' });
    const engine = new RocksKvEngine(options, opened.db, columnOptions(opened.families), walCheck);
    engine.#recordManifestSize();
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
    assert(batch instanceof RocksBatch, 'a batch must be written by the store that created it');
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

  /** Reads an integer RocksDB property, such as `rocksdb.estimate-num-keys`. Returns undefined if it does not exist. */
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
    this.#recordManifestSize();
    await new Promise<void>((resolve, reject) => {
      binding.db_close(this.#db, (error) => {
        if (error === null) resolve();
        else reject(storeError(error, 'closing'));
      });
    });
  }

  /**
   * Closes the database so that it needs no write-ahead log. The binding cannot flush memtables, but RocksDB moves the
   * log into tables when it opens a database.
   * @returns the error if the log is still needed, for example because the disk is full.
   */
  async closeFlushed(): Promise<StoreCorruptError | StoreFailedError | undefined> {
    await this.close();
    try {
      await (await RocksKvEngine.open({ path: this.#path, budget: this.#budget, mustExist: true })).close();
    } catch (error) {
      if (error instanceof StoreCorruptError || error instanceof StoreFailedError) return error;
      throw error;
    }
    recordFlush(this.#path);
    return undefined;
  }

  /**
   * Records the manifest's durable size, unless a flush or compaction has failed. After such a failure, the end of the
   * manifest may never reach the disk, even if a later fsync succeeds.
   */
  #recordManifestSize(): void {
    if (binding.db_get_property(this.#db, 'rocksdb.background-errors') === '0') recordManifestSize(this.#path);
  }

  /**
   * Marks the store as failed, so that all further calls throw. Retrying is unsafe: after a failed fsync, the kernel
   * may drop dirty pages and still report success for the next fsync.
   */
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

/**
 * Checks that no other process has the database open, by trying to open it with `errorIfExists`. RocksDB takes its file
 * lock first, and then fails without touching the data.
 */
async function assertUnlocked(path: string, options: OpenOptions): Promise<void> {
  const probe = openNative(binding.db_init(path), { ...options, createIfMissing: false, errorIfExists: true });
  const error: unknown = await probe.then(
    () => new InvariantError(`the lock probe unexpectedly opened the database in ${path}`),
    (reason: unknown) => reason,
  );
  if (isLocked(error) || error instanceof InvariantError) throw storeError(error, `opening ${path}`);
}

/** Returns a reader for a database that is owned, and will be closed, by another thread of this process. */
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
