// SPDX-License-Identifier: Apache-2.0

/**
 * Column families. `raft`: logs and hard states. `state`: rows of state machines. `meta`: identity and directory of
 * replicas.
 */
export const columns = ['raft', 'state', 'meta'] as const;
export type Column = (typeof columns)[number];

export interface Row {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** Keys in [gte, lt), in the order of unsigned bytes, or in reverse order with `reverse`. */
export interface KeyRange {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
}

export interface ScanOptions {
  readonly reverse?: boolean | undefined;
  /** Maximum number of rows. */
  readonly limit: number;
  /** The scan stops after the row that exceeds this many bytes of keys and values. */
  readonly maxBytes?: number | undefined;
}

/**
 * Synchronous reads of keys and ranges, safe on any thread that shares the store.
 * Every call may throw StoreFailedError or StoreCorruptError; the store cannot be used after either of them.
 */
export interface KvReader {
  get(column: Column, key: Uint8Array): Uint8Array | undefined;
  getMany(column: Column, keys: readonly Uint8Array[]): (Uint8Array | undefined)[];
  scan(column: Column, range: KeyRange, options: ScanOptions): Row[];
  /** Returns a cursor over the rows as they are now; it does not see later writes. It must be closed. */
  cursor(column: Column, range: KeyRange): Cursor;
}

/** A page of a cursor ends after the row that exceeds this many bytes of keys and values. */
export const cursorPageBytes: number = 1024 * 1024;

export interface Cursor {
  /**
   * Returns the next rows, at most `limit`, and fewer when they are large (`cursorPageBytes`). Only an empty page says
   * that the cursor is at its end.
   */
  next(limit: number): Row[];
  /** Moves forwards or backwards to the first row at or after `key`, which must lie in the cursor's range. */
  seek(key: Uint8Array): void;
  close(): void;
}

/** Writes that become visible and durable together. */
export interface WriteBatch {
  put(column: Column, key: Uint8Array, value: Uint8Array): void;
  delete(column: Column, key: Uint8Array): void;
  readonly count: number;
}

export interface WriteOptions {
  /** True when the write must be on the disk (fsync) before the call returns. */
  readonly sync: boolean;
}

/** A write or an fsync failed. What is on the disk is unknown, so the process must end without a second try. */
export class StoreFailedError extends Error {
  override readonly name = 'StoreFailedError';
}

/** Bytes on the disk are not those that were written. The node must be replaced as a new one, and never start empty. */
export class StoreCorruptError extends Error {
  override readonly name = 'StoreCorruptError';
}

/**
 * Declares what the engine uses of RocksDB: reads, scans, cursors, and batches that are written as a whole. Only the
 * thread that owns it may write and close.
 */
export interface KvEngine extends KvReader {
  /** Returns a new batch, which can be written once and to this store only. */
  batch(): WriteBatch;
  /** @throws StoreFailedError; all later calls throw it, too. */
  write(batch: WriteBatch, options: WriteOptions): void;
  /** Removes a range with a range tombstone. Idempotent; not part of a batch; durable with the next synchronous write. */
  deleteRange(column: Column, range: KeyRange): void;
  close(): Promise<void>;
}
