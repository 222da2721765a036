// SPDX-License-Identifier: Apache-2.0
// The temporary file of an external merge sort. It is a sequence of runs, each of which holds rows in key order. A run is
// divided into pages, whose first keys and checksums stay in memory in the form of a chunk's block index.
import { closeSync, openSync, readSync, writeFileSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { defined } from '@shortlink/common/assert.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import { BlockIndex, decodeBlockIndex, encodeBlockIndex, separatorOf } from '../../core/chunk/tail/block-index.ts';
import type { BlockIndexData, BlockIndexEntry } from '../../core/chunk/tail/block-index.ts';
import { StoreCorruptError } from '../../ports/kv-engine.ts';
import type { KeyRange, Row } from '../../ports/kv-engine.ts';
import { compareKeyAt, rowAt, rowEnd } from './row-buffer.ts';
import type { RowBuffer } from './row-buffer.ts';

export interface Run {
  readonly offset: number;
  readonly pages: BlockIndexData;
}

/** Describes a complete file. It can be sent to another thread. */
export interface SortedRuns {
  readonly path: string;
  readonly runs: readonly Run[];
}

const pageBytes = 16 * 1024;
const mergedMaxRows = 1024;

/** The methods throw the errors of the file system, and StoreCorruptError. */
export class RunFile implements Disposable {
  readonly #path: string;
  readonly #descriptor: number;
  #length = 0;

  constructor(path: string, mode: 'create' | 'read') {
    this.#path = path;
    this.#descriptor = openSync(path, mode === 'create' ? 'w+' : 'r');
  }

  /** Moves the rows of the buffer to a new run. */
  append(buffer: RowBuffer): Run {
    const { bytes } = buffer;
    const offsets = buffer.takeSorted();
    const start = this.#length;
    const entries: BlockIndexEntry[] = [];
    const page = new ByteWriter();
    for (let next = 0; next < offsets.length; page.clear()) {
      const first = next;
      const before = first === 0 ? undefined : rowAt(bytes, offsets[first - 1] ?? 0).key;
      while (next < offsets.length && page.length < pageBytes) {
        const offset = offsets[next++] ?? 0;
        page.raw(bytes.subarray(offset, rowEnd(bytes, offset)));
      }
      writeFileSync(this.#descriptor, page.view());
      entries.push({
        separator: separatorOf(before, rowAt(bytes, offsets[first] ?? 0).key),
        offset: this.#length - start,
        storedBytes: page.length,
        crc: crc32(page.view()),
        rowCount: next - first,
        rawBytes: page.length,
        latestExpiryMs: undefined,
      });
      this.#length += page.length;
    }
    const index = new BlockIndex(decodeBlockIndex(encodeBlockIndex(entries, []), { crc32 }));
    return { offset: start, pages: index.copyData((size) => new SharedArrayBuffer(size)) };
  }

  /** Reads one page at most. */
  get(run: Run, key: Uint8Array): Uint8Array | undefined {
    const page = this.page(run, new BlockIndex(run.pages).blockOf(key));
    for (let offset = 0; page !== undefined && offset < page.length; offset = rowEnd(page, offset))
      if (compareKeyAt(page, offset, key) === 0) return rowAt(page, offset).value;
    return undefined;
  }

  /** Returns undefined if the run has no such page. */
  page(run: Run, number: number): Uint8Array | undefined {
    const index = new BlockIndex(run.pages);
    if (number < 0 || number >= index.blockCount) return undefined;
    const { offset, storedBytes, crc } = index.entry(number);
    const page = new Uint8Array(storedBytes);
    const length = readSync(this.#descriptor, page, 0, storedBytes, run.offset + offset);
    if (length < storedBytes || crc32(page) !== crc) throw new StoreCorruptError(`${this.#path} is damaged`);
    return page;
  }

  [Symbol.dispose](): void {
    closeSync(this.#descriptor);
  }
}

/** Yields the rows of a range in key order, in batches. It holds one page of each run, and one open file. */
export function* mergeRuns({ path, runs }: SortedRuns, range: KeyRange): Generator<readonly Row[]> {
  using file = new RunFile(path, 'read');
  // A sorted array is a valid binary heap.
  const heap = runs
    .map((run) => new RunCursor(file, run, range))
    .filter((cursor) => cursor.advance())
    .toSorted((a, b) => compareBytes(a.row.key, b.row.key));
  while (heap.length > 0) {
    const rows: Row[] = [];
    for (let first = heap[0]; first !== undefined && rows.length < mergedMaxRows; first = heap[0]) {
      rows.push(first.row);
      const moved = first.advance() ? first : defined(heap.pop(), 'cursor');
      if (heap.length > 0) replaceFirst(heap, moved);
    }
    yield rows;
  }
}

function replaceFirst(heap: RunCursor[], cursor: RunCursor): void {
  let at = 0;
  for (let left = 1; left < heap.length; left = 2 * at + 1) {
    const isRight = left + 1 < heap.length && isBefore(heap[left + 1], heap[left]);
    const child = heap[isRight ? left + 1 : left];
    if (child === undefined || isBefore(cursor, child)) break;
    heap[at] = child;
    at = isRight ? left + 1 : left;
  }
  heap[at] = cursor;
}

function isBefore(a: RunCursor | undefined, b: RunCursor | undefined): boolean {
  return a !== undefined && b !== undefined && compareBytes(a.row.key, b.row.key) < 0;
}

class RunCursor {
  /** Valid after `advance` has returned true. */
  row: Row;
  readonly #file: RunFile;
  readonly #run: Run;
  readonly #end: Uint8Array;
  #number: number;
  #page: Uint8Array | undefined;
  #offset = 0;

  constructor(file: RunFile, run: Run, { gte, lt }: KeyRange) {
    this.row = { key: gte, value: gte };
    this.#file = file;
    this.#run = run;
    this.#end = lt;
    this.#number = new BlockIndex(run.pages).blockOf(gte);
    const page = (this.#page = file.page(run, this.#number));
    while (page !== undefined && this.#offset < page.length && compareKeyAt(page, this.#offset, gte) < 0)
      this.#offset = rowEnd(page, this.#offset);
  }

  /** Moves to the next row, and returns false after the last row of the range. */
  advance(): boolean {
    if (this.#offset === this.#page?.length) {
      this.#page = this.#file.page(this.#run, ++this.#number);
      this.#offset = 0;
    }
    if (this.#page === undefined) return false;
    this.row = rowAt(this.#page, this.#offset);
    this.#offset = rowEnd(this.#page, this.#offset);
    return compareBytes(this.row.key, this.#end) < 0;
  }
}
