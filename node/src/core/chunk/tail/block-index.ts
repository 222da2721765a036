// SPDX-License-Identifier: Apache-2.0
//
// The index that finds the block of a key. It is stored as one list of entries. Opening a chunk divides that list into
// pages, and derives a top level with the first separator and a checksum of each page. Only the top level must stay in
// memory, because a page can be read from the chunk when it is needed (ADR 0093). index-page.ts searches a page.
import { defined } from '@shortlink/common/assert.ts';
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { commonPrefixLength, compareBytes, copyBytes } from '@shortlink/common/bytes.ts';
import type { ChunkCodec } from '../format/chunk-codec.ts';
import { chunkLimits } from '../format/chunk-limits.ts';
import { copyBuffer } from '../format/copy-buffer.ts';
import type { Allocate } from '../format/copy-buffer.ts';
import { IndexPage } from './index-page.ts';
import type { BlockEntry, BlockRange, NumberedBlock } from './index-page.ts';

export interface BlockIndexEntry extends BlockEntry {
  /** A key that is less than or equal to every key in this block, and greater than every key in earlier blocks. */
  readonly separator: Uint8Array;
}

/**
 * A filter segment. It covers the `blockCount` blocks that follow those of the previous segment. Blocks in namespaces
 * without a filter are skipped.
 */
export interface FilterEntry {
  /** The offset from the beginning of the filter. */
  readonly offset: number;
  readonly storedBytes: number;
  readonly crc: number;
  readonly blockCount: number;
  readonly keyCount: number;
}

/**
 * Identifies the filter algorithm, which is `FuseFilter` with `hashKey`. The number is part of the format and must
 * never be reused.
 */
const filterPolicy = 1;

/**
 * Returns the shortest key that is greater than the last key of the previous block, and not greater than the first key
 * of this block.
 */
export function separatorOf(lastKeyBefore: Uint8Array | undefined, firstKey: Uint8Array): Uint8Array {
  if (lastKeyBefore === undefined) return new Uint8Array(0);
  return copyBytes(firstKey.subarray(0, commonPrefixLength(lastKeyBefore, firstKey) + 1));
}

/** Encodes the index. Offsets are omitted, because blocks and filter segments are stored contiguously. */
export function encodeBlockIndex(blocks: readonly BlockIndexEntry[], filters: readonly FilterEntry[]): Uint8Array {
  const writer = new ByteWriter().varint(blocks.length);
  let previous: Uint8Array = new Uint8Array(0);
  for (const block of blocks) {
    const shared = commonPrefixLength(previous, block.separator);
    writer.varint(shared).bytes(block.separator.subarray(shared));
    writer.varint(block.storedBytes).uint32(block.crc).varint(block.rowCount).varint(block.rawBytes);
    writer.uint8(block.latestExpiryMs === undefined ? 0 : 1);
    if (block.latestExpiryMs !== undefined) writer.varint(block.latestExpiryMs);
    previous = block.separator;
  }
  writer.uint8(filterPolicy).varint(filters.length);
  for (const filter of filters) {
    writer.varint(filter.storedBytes).uint32(filter.crc).varint(filter.blockCount).varint(filter.keyCount);
  }
  return writer.finish();
}

/** The number of blocks in a page. It is not part of the format. */
const pageBlocks = 64;
/** The size of a `FilterEntry` on the heap. */
const filterEntryBytes = 80;

type Checksums = Pick<ChunkCodec, 'crc32'>;

/** One element for each page. All but `crcs` have an extra element, which marks the end of the last page. */
interface TopLevel {
  /** The position of the page's first separator in `separators`. */
  readonly starts: Uint32Array;
  /** The offset of the page's first block in the chunk. */
  readonly offsets: Float64Array;
  /** The position of the page in the stored index. */
  readonly positions: Uint32Array;
  readonly crcs: Uint32Array;
}

/** A verified index as plain data. It uses typed arrays, because a node may have millions of pages. */
export interface BlockIndexData extends TopLevel {
  readonly blockCount: number;
  readonly separators: Uint8Array;
  readonly filters: readonly FilterEntry[];
  /** The stored index. Undefined if it was dropped to save memory. */
  readonly pages: Uint8Array | undefined;
}

/** Finds the only block of a chunk that may contain a key. */
export class BlockIndex {
  readonly blockCount: number;
  readonly filters: readonly FilterEntry[];
  /** Size of all blocks. */
  readonly dataBytes: number;
  readonly data: BlockIndexData;

  /** Uses the result of `decodeBlockIndex` or `copyData` without copying it. */
  constructor(data: BlockIndexData) {
    this.data = data;
    this.blockCount = data.blockCount;
    this.dataBytes = data.offsets[data.crcs.length] ?? 0;
    this.filters = data.filters;
  }

  get topLevelBytes(): number {
    const { separators, starts, offsets, positions, crcs } = this.data;
    const arrayBytes = [separators, starts, offsets, positions, crcs].reduce((sum, one) => sum + one.byteLength, 0);
    return arrayBytes + filterEntryBytes * this.filters.length;
  }

  copyData(allocate: Allocate): BlockIndexData {
    const { separators, starts, offsets, positions, crcs, pages } = this.data;
    return {
      ...this.data,
      separators: new Uint8Array(copyBuffer(separators, allocate)),
      starts: new Uint32Array(copyBuffer(starts, allocate)),
      offsets: new Float64Array(copyBuffer(offsets, allocate)),
      positions: new Uint32Array(copyBuffer(positions, allocate)),
      crcs: new Uint32Array(copyBuffer(crcs, allocate)),
      pages: pages && new Uint8Array(copyBuffer(pages, allocate)),
    };
  }

  /** Returns the last page whose first separator is at most `key`, or -1 if there is none. */
  pageOf(key: Uint8Array): number {
    let low = 0;
    let high = this.data.crcs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#compareSeparator(middle, key) <= 0) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  blocksOf(page: number): BlockRange {
    return { firstBlock: page * pageBlocks, endBlock: Math.min(this.blockCount, (page + 1) * pageBlocks) };
  }

  /** Returns the size of the blocks that a page lists. */
  dataBytesOf(page: number): number {
    const { offsets } = this.data;
    return (offsets[page + 1] ?? 0) - (offsets[page] ?? 0);
  }

  /** Returns where a page is within the stored index. */
  positionOf(page: number): { readonly position: number; readonly length: number } {
    const { positions } = this.data;
    const position = positions[page] ?? 0;
    return { position, length: (positions[page + 1] ?? 0) - position };
  }

  /** Returns undefined if the pages are not in memory. */
  residentPage(page: number): IndexPage | undefined {
    const { pages, positions } = this.data;
    return pages && this.#open(page, pages.subarray(positions[page], positions[page + 1]));
  }

  /**
   * Verifies a page that was read from the chunk.
   * @throws DecodeError
   */
  checkedPage(page: number, bytes: Uint8Array, codec: Checksums): IndexPage {
    const crc = this.data.crcs[page];
    const actual = codec.crc32(bytes);
    if (actual !== crc) throw new DecodeError(`its checksum is ${actual} instead of ${crc}`);
    return this.#open(page, bytes);
  }

  /** Returns the only block that may contain `key`, or -1 if there is none. The pages must be in memory. */
  blockOf(key: Uint8Array): number {
    const page = this.pageOf(key);
    return page < 0 ? -1 : this.#required(page).blockOf(key);
  }

  /** The pages must be in memory. */
  entry(block: number): NumberedBlock {
    return this.#required(pageOfBlock(block)).entry(block);
  }

  /** The pages must be in memory. */
  separator(block: number): Uint8Array {
    return this.#required(pageOfBlock(block)).separator(block);
  }

  #required(page: number): IndexPage {
    return defined(this.residentPage(page), 'the pages of an index');
  }

  #open(page: number, bytes: Uint8Array): IndexPage {
    const { separators, starts, offsets } = this.data;
    const { firstBlock, endBlock } = this.blocksOf(page);
    const separator = separators.subarray(starts[page], starts[page + 1]);
    return new IndexPage(bytes, { firstBlock, endBlock, offset: offsets[page] ?? 0, separator });
  }

  /** Compares in place, because creating a view would take longer than the comparison. */
  #compareSeparator(page: number, key: Uint8Array): number {
    const { separators, starts } = this.data;
    const start = starts[page] ?? 0;
    const length = (starts[page + 1] ?? 0) - start;
    for (let i = 0; i < length && i < key.length; i++) {
      const difference = (separators[start + i] ?? 0) - (key[i] ?? 0);
      if (difference !== 0) return difference;
    }
    return length - key.length;
  }
}

export function pageOfBlock(block: number): number {
  return Math.floor(block / pageBlocks);
}

/**
 * Validates every entry of a stored index, and derives the top level. The result refers to `bytes`.
 * @throws DecodeError
 */
export function decodeBlockIndex(bytes: Uint8Array, codec: Checksums): BlockIndexData {
  const reader = new ByteReader(bytes);
  const blockCount = reader.varint();
  // A block needs at least ten bytes in the index, so a wrong count is detected before large arrays are allocated.
  if (blockCount > chunkLimits.blocksMax || blockCount * 10 > bytes.length)
    throw new DecodeError(`invalid index block count ${blockCount}`);
  const pageCount = Math.ceil(blockCount / pageBlocks);
  const top = {
    starts: new Uint32Array(pageCount + 1),
    offsets: new Float64Array(pageCount + 1),
    positions: new Uint32Array(pageCount + 1),
    crcs: new Uint32Array(pageCount),
  };
  const separators = readBlocks(reader, blockCount, top);
  const filters = readFilters(reader);
  reader.end();
  for (let page = 0; page < pageCount; page++)
    top.crcs[page] = codec.crc32(bytes.subarray(top.positions[page], top.positions[page + 1]));
  return { ...top, blockCount, separators, filters, pages: bytes };
}

/** Fills the top level except for its checksums, and returns the first separator of each page. */
function readBlocks(reader: ByteReader, blockCount: number, top: TopLevel): Uint8Array {
  const separators = new ByteWriter();
  // Reuse one buffer, because allocating one per separator would dominate a chunk's first lookup.
  const separator = new Uint8Array(chunkLimits.keyMaxBytes);
  let length = 0;
  let totalLength = 0;
  let offset = 0;
  top.positions[0] = reader.offset;
  for (let block = 0; block < blockCount; block++) {
    const shared = reader.varint();
    const rest = reader.bytes();
    if (shared > length || shared + rest.length > chunkLimits.keyMaxBytes)
      throw new DecodeError(`invalid separator for block ${block}`);
    if (block > 0 && compareBytes(separator.subarray(shared, length), rest) >= 0)
      throw new DecodeError(`the separator of block ${block} is out of order`);
    separator.set(rest, shared);
    length = shared + rest.length;
    totalLength += length;
    if (totalLength > chunkLimits.separatorsMaxBytes) throw new DecodeError('the separators are too long');
    if (block % pageBlocks === 0) separators.raw(separator.subarray(0, length));
    offset += readFields(reader, block);
    const next = pageOfBlock(block) + 1;
    top.starts[next] = separators.length;
    top.offsets[next] = offset;
    top.positions[next] = reader.offset;
  }
  return separators.finishOwned();
}

/** Validates the fields that follow a separator, and returns the block's stored size. */
function readFields(reader: ByteReader, block: number): number {
  const storedBytes = reader.varint();
  reader.uint32();
  const rowCount = reader.varint();
  const rawBytes = reader.varint();
  const hasExpiry = reader.uint8();
  if (hasExpiry > 1) throw new DecodeError(`invalid expiry for block ${block}`);
  if (hasExpiry === 1) reader.varint();
  const isPossible =
    storedBytes > 0 &&
    storedBytes <= chunkLimits.blockMaxStoredBytes &&
    rowCount > 0 &&
    rowCount <= chunkLimits.blockMaxRows &&
    rawBytes <= chunkLimits.blockMaxRawBytes;
  if (!isPossible) throw new DecodeError(`block ${block} has an invalid size: ${storedBytes} bytes, ${rowCount} rows`);
  return storedBytes;
}

function readFilters(reader: ByteReader): FilterEntry[] {
  const policy = reader.uint8();
  if (policy !== filterPolicy) throw new DecodeError(`unknown filter policy ${policy}`);
  const count = reader.varint();
  if (count > chunkLimits.blocksMax) throw new DecodeError(`invalid filter part count ${count}`);
  const filters: FilterEntry[] = [];
  let offset = 0;
  for (let i = 0; i < count; i++) {
    const storedBytes = reader.varint();
    const crc = reader.uint32();
    const blockCount = reader.varint();
    const keyCount = reader.varint();
    if (blockCount === 0 || blockCount > chunkLimits.blocksMax) throw new DecodeError(`invalid filter part ${i}`);
    filters.push({ offset, storedBytes, crc, blockCount, keyCount });
    offset += storedBytes;
    if (!Number.isSafeInteger(offset)) throw new DecodeError(`invalid filter size: ${offset} bytes`);
  }
  return filters;
}
