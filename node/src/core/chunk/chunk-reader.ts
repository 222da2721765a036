// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes, copyBytes } from '@shortlink/common/bytes.ts';
import { readExactly } from './chunk-source.ts';
import type { ChunkSource } from './chunk-source.ts';
import type { Block } from './format/block.ts';
import type { ChunkCodec } from './format/chunk-codec.ts';
import { decoding } from './format/chunk-corrupt-error.ts';
import type { ChunkRow } from './format/chunk-row.ts';
import { checkStoredBlock, decodeStoredBlock } from './stored-block.ts';
import { pageOfBlock } from './tail/block-index.ts';
import type { ByteRange, ChunkTail, OptionalPart } from './tail/chunk-tail.ts';
import type { BlockRange, IndexPage, NumberedBlock } from './tail/index-page.ts';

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
 * Returns a block or a page of the index from a cache, or calls `read`. Callers use this hook to cache them and to
 * deduplicate concurrent reads.
 */
export type Loader<T> = (number: number, read: () => Promise<T>) => Promise<T>;

export interface ChunkReaderOptions {
  readonly tail: ChunkTail;
  readonly source: ChunkSource;
  readonly codec: ChunkCodec;
  readonly loadBlock?: Loader<Block> | undefined;
  /** Used only if the tail lacks the pages of its index. */
  readonly loadPage?: Loader<IndexPage> | undefined;
}

/** The reads that one call has started: groups of blocks by offset, and pages of the index by number. */
class Reads {
  readonly groups = new Map<number, Promise<Uint8Array>>();
  readonly pages = new Map<number, Promise<IndexPage>>();
}

/** The read size for sequential block reads. */
const readAheadBytes = 1024 * 1024;
/** Number of blocks or pages that one call of `getMany` reads in parallel. */
const parallelReads = 8;
/**
 * Small blocks are read in aligned groups of this many, if their rows take at most `groupMaxRawBytes`. Scans and caches
 * of a remote chunk then need no more requests than with large blocks. Only the requested block is decoded. A group
 * lies within one page of the index.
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
  readonly #loadBlock: Loader<Block>;
  readonly #loadPage: Loader<IndexPage>;

  constructor({ tail, source, codec, loadBlock, loadPage }: ChunkReaderOptions) {
    this.tail = tail;
    this.#source = source;
    this.#codec = codec;
    this.#loadBlock = loadBlock ?? ((_, read) => read());
    this.#loadPage = loadPage ?? ((_, read) => read());
  }

  /**
   * Checks for a key without any I/O. Returns false only if the chunk definitely does not contain the key. The false
   * positive rate is a few per thousand if the tail has its filter.
   */
  mayContain(key: Uint8Array): boolean {
    return this.tail.candidatePage(key) !== undefined;
  }

  /** Reads only one part of the tail, and returns the tail with it. */
  async readPart(part: OptionalPart): Promise<ChunkTail> {
    const bytes = copyBytes(await this.#read(this.tail.rangeOf(part)));
    return decoding('the tail', () => this.tail.with(part, bytes, this.#codec));
  }

  /** Returns a page of the index, and reads it unless it is in memory. */
  async page(number: number): Promise<IndexPage> {
    const { tail } = this;
    return (
      tail.index.residentPage(number) ??
      this.#loadPage(number, async () => {
        const bytes = copyBytes(await this.#read(tail.rangeOfPage(number)));
        return decoding(`page ${number} of the index`, () => tail.index.checkedPage(number, bytes, this.#codec));
      })
    );
  }

  /** Returns the value of a key, or undefined if there is no row. Reads at most one page and one block. */
  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    return (await this.getMany([key]))[0];
  }

  /** Returns the values in the order of the keys. Reads no page or block twice. */
  async getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    const values = keys.map((): Uint8Array | undefined => undefined);
    const wanted = keys.map((key, position) => ({ key, position }));
    const byPage = groupsOf(wanted, ({ key }) => this.tail.candidatePage(key));
    if (byPage.length === 0) return values;
    const blocks: { page: IndexPage; block: number; ofBlock: typeof wanted }[] = [];
    await inParallel(byPage, async ([number, ofPage]) => {
      const page = this.tail.index.residentPage(number) ?? (await this.page(number));
      for (const [block, ofBlock] of groupsOf(ofPage, ({ key }) => this.tail.blockIn(page, key)))
        blocks.push({ page, block, ofBlock });
    });
    const reads = new Reads();
    await inParallel(blocks, async ({ page, block, ofBlock }) => {
      const loaded = await this.#loadBlock(block, async () => this.#readBlock(page, block, reads));
      for (const { key, position } of ofBlock) values[position] = decoding(`block ${block}`, () => loaded.get(key));
    });
    return values;
  }

  /** Returns a page of the rows in a range. Blocks are loaded through `loadBlock`. */
  async scan(
    range: ChunkRange,
    { limit, maxBytes = Infinity, reverse = false }: ChunkScanOptions,
  ): Promise<ChunkRow[]> {
    const reads = new Reads();
    const { firstBlock, endBlock } = await this.#blocksOf(range, reads);
    const found: ChunkRow[] = [];
    let bytes = 0;
    for (let i = firstBlock; i < endBlock && found.length < limit && bytes <= maxBytes; i++) {
      const block = reverse ? endBlock - 1 - (i - firstBlock) : i;
      const read = async (): Promise<Block> =>
        this.#readBlock(await this.#pageOnce(pageOfBlock(block), reads), block, reads);
      const rows = within(this.#rowsOf(block, await this.#loadBlock(block, read)), range);
      if (reverse) rows.reverse();
      found.push(...rows.slice(0, limit - found.length));
      bytes += sizeOfRows(rows);
    }
    return found;
  }

  /** Yields all rows of a range in key order, one block at a time. It reads ahead and bypasses `loadBlock`. */
  async *rows(range: ChunkRange = everything): AsyncGenerator<readonly ChunkRow[]> {
    for await (const { block, bytes } of this.#storedBlocks(range))
      yield within(this.#rowsOf(block.number, this.#decode(block, bytes)), range);
  }

  /** Compares every block with its checksum, without decoding it. */
  async checkBlocks(): Promise<void> {
    for await (const { block, bytes } of this.#storedBlocks(everything))
      decoding(`block ${block.number}`, () => checkStoredBlock(block, bytes, this.#codec));
  }

  async *#storedBlocks(
    range: ChunkRange,
  ): AsyncGenerator<{ readonly block: NumberedBlock; readonly bytes: Uint8Array }> {
    for await (const blocks of this.#readAheads(await this.#blocksOf(range, new Reads()))) {
      const span = spanOf(blocks);
      const bytes = await this.#read(span);
      for (const block of blocks) {
        const start = block.offset - span.offset;
        yield { block, bytes: bytes.subarray(start, start + block.storedBytes) };
      }
    }
  }

  /** Divides consecutive blocks into lists of at most `readAheadBytes`, or of one larger block. */
  async *#readAheads({ firstBlock, endBlock }: BlockRange): AsyncGenerator<readonly NumberedBlock[]> {
    let blocks: NumberedBlock[] = [];
    let bytes = 0;
    for (let number = firstBlock; number < endBlock;) {
      const page = await this.page(pageOfBlock(number));
      for (; number < Math.min(endBlock, page.endBlock); number++) {
        const block = page.entry(number);
        if (blocks.length > 0 && bytes + block.storedBytes > readAheadBytes) {
          yield blocks;
          blocks = [];
          bytes = 0;
        }
        blocks.push(block);
        bytes += block.storedBytes;
      }
    }
    if (blocks.length > 0) yield blocks;
  }

  async #readBlock(page: IndexPage, number: number, reads: Reads): Promise<Block> {
    const first = number - (number % groupBlocks);
    const group: NumberedBlock[] = [];
    for (let one = first; one < Math.min(first + groupBlocks, page.endBlock); one++) group.push(page.entry(one));
    const block = defined(group[number - first], 'a block of its group');
    if (group.reduce((sum, { rawBytes }) => sum + rawBytes, 0) > groupMaxRawBytes)
      return this.#decode(block, await this.#read(spanOf([block])));
    const span = spanOf(group);
    const read = reads.groups.get(span.offset) ?? this.#read(span);
    reads.groups.set(span.offset, read);
    const start = block.offset - span.offset;
    // The copy prevents a cached block from keeping its whole group in memory.
    return this.#decode(block, copyBytes((await read).subarray(start, start + block.storedBytes)));
  }

  #pageOnce(number: number, reads: Reads): Promise<IndexPage> {
    const page = reads.pages.get(number) ?? this.page(number);
    reads.pages.set(number, page);
    return page;
  }

  #read({ offset, length }: ByteRange): Promise<Uint8Array> {
    return readExactly(this.#source, offset, length);
  }

  #decode(block: NumberedBlock, bytes: Uint8Array): Block {
    return decoding(`block ${block.number}`, () => decodeStoredBlock(this.tail, block, bytes, this.#codec));
  }

  #rowsOf(block: number, decoded: Block): ChunkRow[] {
    return decoding(`block ${block}`, () => decoded.rows());
  }

  /** Returns the blocks that may contain keys of a range. */
  async #blocksOf({ gte, lt }: ChunkRange, reads: Reads): Promise<BlockRange> {
    const { index } = this.tail;
    const firstPage = index.pageOf(gte);
    const firstBlock = firstPage < 0 ? 0 : (await this.#pageOnce(firstPage, reads)).blockOf(gte);
    if (lt === undefined) return { firstBlock, endBlock: index.blockCount };
    const lastPage = index.pageOf(lt);
    return { firstBlock, endBlock: lastPage < 0 ? 0 : (await this.#pageOnce(lastPage, reads)).endBefore(lt) };
  }
}

/** Returns the bytes of consecutive blocks. */
function spanOf(blocks: readonly NumberedBlock[]): ByteRange {
  const { offset } = defined(blocks[0], 'a block');
  return { offset, length: blocks.reduce((sum, { storedBytes }) => sum + storedBytes, 0) };
}

/** Groups items by a number, and omits those without one. */
function groupsOf<T>(items: readonly T[], numberOf: (item: T) => number | undefined): [number, T[]][] {
  const groups = new Map<number, T[]>();
  for (const item of items) {
    const number = numberOf(item);
    if (number === undefined) continue;
    const group = groups.get(number);
    if (group === undefined) groups.set(number, [item]);
    else group.push(item);
  }
  return [...groups];
}

async function inParallel<T>(items: readonly T[], read: (item: T) => Promise<void>): Promise<void> {
  for (let i = 0; i < items.length; i += parallelReads) await Promise.all(items.slice(i, i + parallelReads).map(read));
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
