// SPDX-License-Identifier: Apache-2.0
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

export interface StoreHooks {
  /**
   * Called before each write. If this hook throws, it simulates a crash in which no part of the write reaches the
   * platter.
   */
  readonly beforeWrite: (sync: boolean) => void;
  /**
   * Called after each write. If this hook throws, it simulates a crash. If `sync` is true, the write is guaranteed to
   * survive that crash.
   */
  readonly afterWrite: (sync: boolean) => void;
  /** False for a mutant that ignores `sync`. */
  readonly honoursSync: boolean;
}

/** Lets a simulated process crash before or after each RocksDB write. */
export class SimStore implements KvEngine {
  readonly #disk: KvEngine;
  readonly #hooks: StoreHooks;

  constructor(disk: KvEngine, hooks: StoreHooks) {
    this.#disk = disk;
    this.#hooks = hooks;
  }

  get(column: Column, key: Uint8Array): Uint8Array | undefined {
    return this.#disk.get(column, key);
  }

  getMany(column: Column, keys: readonly Uint8Array[]): (Uint8Array | undefined)[] {
    return this.#disk.getMany(column, keys);
  }

  scan(column: Column, range: KeyRange, options: ScanOptions): Row[] {
    return this.#disk.scan(column, range, options);
  }

  cursor(column: Column, range: KeyRange): Cursor {
    return this.#disk.cursor(column, range);
  }

  batch(): WriteBatch {
    return this.#disk.batch();
  }

  write(batch: WriteBatch, options: WriteOptions): void {
    this.#hooks.beforeWrite(options.sync);
    this.#disk.write(batch, { sync: options.sync && this.#hooks.honoursSync });
    this.#hooks.afterWrite(options.sync);
  }

  deleteRange(column: Column, range: KeyRange): void {
    this.#hooks.beforeWrite(false);
    this.#disk.deleteRange(column, range);
    this.#hooks.afterWrite(false);
  }

  async close(): Promise<void> {
    await this.#disk.close();
  }
}
