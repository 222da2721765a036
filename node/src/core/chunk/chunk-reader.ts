// SPDX-License-Identifier: Apache-2.0
import { compareBytes, copyBytes } from '@shortlink/common/bytes.ts';
import { readExactly } from './chunk-source.ts';
import type { ChunkSource } from './chunk-source.ts';
import type { Block } from './format/block.ts';
import type { ChunkCodec } from './format/chunk-codec.ts';
import { decoding } from './format/chunk-corrupt-error.ts';
import type { ChunkRow } from './format/chunk-row.ts';
import { checkStoredBlock, decodeStoredBlock } from './stored-block.ts';
import type { ChunkTail } from './tail/chunk-tail.ts';

/** The keys in the range [gte, lt). If `lt` is undefined, the range has no upper bound. */
export interface ChunkRange {
  readonly gte: Uint8Array;
  readonly lt?: Uint8Array | undefined;
}

export interface ChunkScanOptions {
  /** The maximum number of rows. */
  readonly limit: number;
  /** The scan stops after the block that brings the total size of keys and values above this limit. */
  readonly maxBytes?: number | undefined;
  readonly reverse?: boolean | undefined;
}

/**
 * Returns a block from a cache, or calls `read`. Callers use this hook to cache blocks and to deduplicate concurrent
 * reads.
 */
export type BlockLoader = (block: number, read: () => Promise<Block>) => Promise<Block>;

export interface ChunkReaderOptions {
  readonly tail: ChunkTail;
  readonly source: ChunkSource;
  readonly codec: ChunkCodec;
  readonly loadBlock?: BlockLoader | undefined;
}

/** The reads that one call has started, by offset. */
type Reads = Map<number, Promise<Uint8Array>>;

/** The read size for sequential block reads. */
const readAheadBytes = 1024 * 1024;
/** Number of blocks that one call of `getMany` reads in parallel. */
const parallelReads = 8;
/**
 * Small blocks are read in aligned groups of this many, if their rows take at most `groupMaxRawBytes`. Scans and caches
 * of a remote chunk then need no more requests than with large blocks. Only the requested block is decoded.
 */
const groupBlocks = 8;
const groupMaxRawBytes = 32 * 1024;
const everything: ChunkRange = { gte: new Uint8Array(0) };

/**
 * Looks up keys and scans key ranges in an opened chunk. Every method throws ChunkCorruptError if the bytes are
 * damaged, and propagates errors from the source.
 */
export class ChunkReader {
  readonly tail: ChunkTail;
  readonly #source: ChunkSource;
  readonly #codec: ChunkCodec;
  readonly #loadBlock: BlockLoader;

  constructor({ tail, source, codec, loadBlock }: ChunkReaderOptions) {
    this.tail = tail;
    this.#source = source;
    this.#codec = codec;
    this.#loadBlock = loadBlock ?? ((_, read) => read());
  }

  /**
   * Checks for a key without any I/O. Returns false only if the chunk definitely does not contain the key. The false
   * positive rate is a few per thousand if the tail has its filter.
   */
  mayContain(key: Uint8Array): boolean {
    return this.tail.candidateBlock(key) !== undefined;
  }

  /** Reads only the filter, and returns the tail with it. */
  async readFilter(): Promise<ChunkTail> {
    const { index, modelBytes, filterBytes } = this.tail;
    const filter = copyBytes(await readExactly(this.#source, index.dataBytes + modelBytes, filterBytes));
    return decoding('the tail', () => this.tail.withFilter(filter, this.#codec));
  }

  /** Returns the value of a key, or undefined if there is no row. Makes at most one read. */
  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    const block = this.tail.candidateBlock(key);
    return block === undefined ? undefined : this.#getFrom(block, key, await this.#load(block, new Map()));
  }

  /** Returns the values in the order of the keys. Reads no block twice. */
  async getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    const keyIndexesByBlock = new Map<number, number[]>();
    for (const [keyIndex, key] of keys.entries()) {
      const block = this.tail.candidateBlock(key);
      if (block !== undefined) keyIndexesByBlock.set(block, [...(keyIndexesByBlock.get(block) ?? []), keyIndex]);
    }
    const values = keys.map((): Uint8Array | undefined => undefined);
    const wanted = [...keyIndexesByBlock];
    const reads: Reads = new Map();
    for (let i = 0; i < wanted.length; i += parallelReads) {
      await Promise.all(
        wanted.slice(i, i + parallelReads).map(async ([block, ofBlock]) => {
          const loaded = await this.#load(block, reads);
          for (const keyIndex of ofBlock)
            values[keyIndex] = this.#getFrom(block, keys[keyIndex] ?? everything.gte, loaded);
        }),
      );
    }
    return values;
  }

  /** Returns a page of the rows in a range. Blocks are loaded through the `BlockLoader`. */
  async scan(
    range: ChunkRange,
    { limit, maxBytes = Infinity, reverse = false }: ChunkScanOptions,
  ): Promise<ChunkRow[]> {
    const { first, end } = this.#blocksOf(range);
    const found: ChunkRow[] = [];
    const reads: Reads = new Map();
    let bytes = 0;
    for (let i = first; i < end && found.length < limit && bytes <= maxBytes; i++) {
      const block = reverse ? end - 1 - (i - first) : i;
      const rows = within(this.#rowsOf(block, await this.#load(block, reads)), range);
      if (reverse) rows.reverse();
      found.push(...rows.slice(0, limit - found.length));
      bytes += sizeOfRows(rows);
    }
    return found;
  }

  /** Yields all rows of a range in key order, one block at a time. It reads ahead and bypasses the `BlockLoader`. */
  async *rows(range: ChunkRange = everything): AsyncGenerator<readonly ChunkRow[]> {
    for await (const { block, bytes } of this.#storedBlocks(range))
      yield within(this.#rowsOf(block, this.#decode(block, bytes)), range);
  }

  /** Compares every block with its checksum, without decoding it. */
  async checkBlocks(): Promise<void> {
    for await (const { block, bytes } of this.#storedBlocks(everything))
      decoding(`block ${block}`, () => checkStoredBlock(this.tail, block, bytes, this.#codec));
  }

  async *#storedBlocks(range: ChunkRange): AsyncGenerator<{ readonly block: number; readonly bytes: Uint8Array }> {
    const { first, end } = this.#blocksOf(range);
    for (let from = first; from < end;) {
      const to = this.#readAheadEnd(from, end);
      const start = this.tail.index.entry(from).offset;
      const last = this.tail.index.entry(to - 1);
      const bytes = await readExactly(this.#source, start, last.offset + last.storedBytes - start);
      for (let block = from; block < to; block++) {
        const { offset, storedBytes } = this.tail.index.entry(block);
        yield { block, bytes: bytes.subarray(offset - start, offset - start + storedBytes) };
      }
      from = to;
    }
  }

  async #load(block: number, reads: Reads): Promise<Block> {
    return this.#loadBlock(block, async () => {
      const { offset, storedBytes } = this.tail.index.entry(block);
      const group = this.#groupOf(block);
      if (group === undefined) return this.#decode(block, await readExactly(this.#source, offset, storedBytes));
      const read = reads.get(group.offset) ?? readExactly(this.#source, group.offset, group.length);
      reads.set(group.offset, read);
      const start = offset - group.offset;
      // The copy prevents a cached block from keeping its whole group in memory.
      return this.#decode(block, copyBytes((await read).subarray(start, start + storedBytes)));
    });
  }

  /** Returns the bytes of a block's group, or undefined if the block is read alone. */
  #groupOf(block: number): { readonly offset: number; readonly length: number } | undefined {
    const { index } = this.tail;
    const first = block - (block % groupBlocks);
    let length = 0;
    let rawBytes = 0;
    for (let one = first; one < Math.min(first + groupBlocks, index.blockCount); one++) {
      const entry = index.entry(one);
      length += entry.storedBytes;
      rawBytes += entry.rawBytes;
    }
    return rawBytes > groupMaxRawBytes ? undefined : { offset: index.entry(first).offset, length };
  }

  #decode(block: number, bytes: Uint8Array): Block {
    return decoding(`block ${block}`, () => decodeStoredBlock(this.tail, block, bytes, this.#codec));
  }

  #getFrom(block: number, key: Uint8Array, decoded: Block): Uint8Array | undefined {
    return decoding(`block ${block}`, () => decoded.get(key));
  }

  #rowsOf(block: number, decoded: Block): ChunkRow[] {
    return decoding(`block ${block}`, () => decoded.rows());
  }

  /** Returns the blocks that may contain keys of a range. */
  #blocksOf({ gte, lt }: ChunkRange): { readonly first: number; readonly end: number } {
    const { index } = this.tail;
    const first = Math.max(0, index.blockOf(gte));
    let end = lt === undefined ? index.blockCount : index.blockOf(lt) + 1;
    if (end > 0 && lt !== undefined && compareBytes(index.separator(end - 1), lt) === 0) end--;
    return { first, end };
  }

  #readAheadEnd(from: number, end: number): number {
    const limit = this.tail.index.entry(from).offset + readAheadBytes;
    let to = from + 1;
    while (to < end && this.tail.index.entry(to).offset + this.tail.index.entry(to).storedBytes <= limit) to++;
    return to;
  }
}

/** Returns the rows of one block that are in a range. */
function within(rows: ChunkRow[], { gte, lt }: ChunkRange): ChunkRow[] {
  const isBefore = (row: ChunkRow | undefined, key: Uint8Array): boolean =>
    row !== undefined && compareBytes(row.key, key) < 0;
  const isWhole = !isBefore(rows[0], gte) && (lt === undefined || isBefore(rows.at(-1), lt));
  if (isWhole) return rows;
  return rows.filter((row) => !isBefore(row, gte) && (lt === undefined || isBefore(row, lt)));
}

/** Returns the total size of the keys and values. */
export function sizeOfRows(rows: readonly ChunkRow[]): number {
  return rows.reduce((bytes, { key, value }) => bytes + key.length + value.length, 0);
}
