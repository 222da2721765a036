// SPDX-License-Identifier: Apache-2.0
// Sorts more rows than fit in memory. Rows are collected in a buffer. Whenever it is full, they are sorted and appended
// to a file as a run, and `mergeRuns` finally reads all runs at once. Each row is therefore written and read only once.
// A sorter can also look up the rows that it has received: in the buffer through a hash table, and in the runs through
// Bloom filters.
import { defined } from '@shortlink/common/assert.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import { hashKey } from '../../core/chunk/format/key-hash.ts';
import { compareKeyAt, rowAt, RowBuffer } from './row-buffer.ts';
import type { BufferLimits } from './row-buffer.ts';
import { RunFile } from './run-file.ts';
import type { Run, SortedRuns } from './run-file.ts';
import { RunFilter } from './run-filter.ts';

interface SorterOptions {
  /** Enables lookups. They slow down once the filters, which take about 3 bytes per row, have reached this size. */
  readonly filterMaxBytes?: number;
  readonly limits?: BufferLimits;
}

interface Lookup {
  readonly filter: RunFilter;
  /** A hash table with linear probing. A slot holds the offset of a buffered row plus one, or 0. */
  readonly slots: Uint32Array;
}

const defaultLimits: BufferLimits = { rowsMax: 2 ** 19, maxBytes: 64 * 1024 * 1024 };

/** Keys must be distinct. The methods throw the errors of the file system, and StoreCorruptError. */
export class RowSorter implements Disposable {
  readonly #path: string;
  readonly #file: RunFile;
  readonly #buffer: RowBuffer;
  readonly #runs: Run[] = [];
  readonly #lookup: Lookup | undefined;

  constructor(path: string, { filterMaxBytes, limits = defaultLimits }: SorterOptions = {}) {
    this.#path = path;
    this.#buffer = new RowBuffer(limits);
    if (filterMaxBytes !== undefined)
      this.#lookup = {
        filter: new RunFilter(limits.rowsMax, filterMaxBytes),
        slots: new Uint32Array(4 * limits.rowsMax),
      };
    this.#file = new RunFile(path, 'create');
  }

  add(key: Uint8Array, value: Uint8Array): void {
    const lookup = this.#lookup;
    if (!this.#buffer.hasSpaceFor(key, value)) {
      lookup?.filter.endRun(this.#runs.length);
      lookup?.slots.fill(0);
      this.#runs.push(this.#file.append(this.#buffer));
    }
    const offset = this.#buffer.add(key, value);
    if (lookup === undefined) return;
    const hash = hashKey(key);
    lookup.slots[this.#slotOf(lookup.slots, key, hash.first)] = offset + 1;
    lookup.filter.add(hash);
  }

  /** Requires `filterMaxBytes`. */
  get(key: Uint8Array): Uint8Array | undefined {
    const { slots, filter } = defined(this.#lookup, 'filter of a sorter');
    const hash = hashKey(key);
    const entry = slots[this.#slotOf(slots, key, hash.first)] ?? 0;
    if (entry !== 0) return copyBytes(rowAt(this.#buffer.bytes, entry - 1).value);
    for (const number of filter.runsOf(hash)) {
      const value = this.#file.get(defined(this.#runs[number], 'run'), key);
      if (value !== undefined) return value;
    }
    return undefined;
  }

  /** No rows may be added or looked up afterwards. */
  finish(): SortedRuns {
    return { path: this.#path, runs: [...this.#runs, this.#file.append(this.#buffer)] };
  }

  [Symbol.dispose](): void {
    this.#file[Symbol.dispose]();
  }

  /** Returns the slot of a buffered key, or else the empty slot in which it belongs. */
  #slotOf(slots: Uint32Array, key: Uint8Array, hash: number): number {
    for (let slot = (hash >>> 1) % slots.length; ; slot = (slot + 1) % slots.length) {
      const entry = slots[slot] ?? 0;
      if (entry === 0 || compareKeyAt(this.#buffer.bytes, entry - 1, key) === 0) return slot;
    }
  }
}
