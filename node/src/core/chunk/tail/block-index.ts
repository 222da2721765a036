// SPDX-License-Identifier: Apache-2.0
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { commonPrefixLength, compareBytes, copyBytes } from '@shortlink/common/bytes.ts';
import { chunkLimits } from '../format/chunk-limits.ts';

/** The location of a block, and the metadata that a reader needs before reading it. */
export interface BlockEntry {
  readonly offset: number;
  readonly storedBytes: number;
  /** The CRC-32 of the stored bytes. */
  readonly crc: number;
  readonly rowCount: number;
  /** Size of the keys and values. */
  readonly rawBytes: number;
  /** The latest expiry time of the block's rows. Undefined if any row in the block never expires. */
  readonly latestExpiryMs: number | undefined;
}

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

/** Non-negative integers. */
type Integers = Uint16Array | Uint32Array | Float64Array;

/** A decoded index as plain data. It uses typed arrays, because a node may have millions of blocks. */
export interface BlockIndexData {
  readonly separators: Uint8Array;
  /** The offset of each separator. One extra element holds the offset at which the last separator ends. */
  readonly starts: Uint32Array;
  /** The offset of each block. One extra element holds the offset at which the last block ends. */
  readonly offsets: Integers;
  readonly crcs: Uint32Array;
  readonly rowCounts: Integers;
  readonly rawBytes: Integers;
  /**
   * The latest expiry time of each block's rows, or Infinity if any row in the block never expires. The array ends with
   * the last block that expires.
   */
  readonly expiries: Float64Array;
  readonly filters: readonly FilterEntry[];
}

/** Returns zeroed memory of the given size. */
export type Allocate = (bytes: number) => ArrayBufferLike;

/** Finds the only block of a chunk that may contain a key. */
export class BlockIndex {
  readonly blockCount: number;
  readonly filters: readonly FilterEntry[];
  /** Size of all blocks. */
  readonly dataBytes: number;
  readonly memoryBytes: number;
  readonly data: BlockIndexData;

  /**
   * Decodes a stored index, or uses the result of `copyData` without copying it.
   * @throws DecodeError
   */
  constructor(source: Uint8Array | BlockIndexData) {
    const data = 'offsets' in source ? source : decodeBlockIndex(source);
    this.data = data;
    this.blockCount = data.crcs.length;
    this.dataBytes = data.offsets[this.blockCount] ?? 0;
    this.filters = data.filters;
    const { filters: _, ...arrays } = data;
    this.memoryBytes = Object.values(arrays).reduce((sum, array) => sum + array.byteLength, 0);
  }

  copyData(allocate: Allocate): BlockIndexData {
    const { separators, starts, offsets, crcs, rowCounts, rawBytes, expiries, filters } = this.data;
    return {
      separators: new Uint8Array(copyBuffer(separators, allocate)),
      starts: new Uint32Array(copyBuffer(starts, allocate)),
      offsets: narrowed(offsets, allocate),
      crcs: new Uint32Array(copyBuffer(crcs, allocate)),
      rowCounts: narrowed(rowCounts, allocate),
      rawBytes: narrowed(rawBytes, allocate),
      expiries: new Float64Array(copyBuffer(expiries, allocate)),
      filters,
    };
  }

  separator(block: number): Uint8Array {
    const { separators, starts } = this.data;
    return separators.subarray(starts[block], starts[block + 1]);
  }

  entry(block: number): BlockEntry {
    const { offsets, crcs, rowCounts, rawBytes, expiries } = this.data;
    const offset = offsets[block] ?? 0;
    const expiry = expiries[block] ?? Infinity;
    return {
      offset,
      storedBytes: (offsets[block + 1] ?? 0) - offset,
      crc: crcs[block] ?? 0,
      rowCount: rowCounts[block] ?? 0,
      rawBytes: rawBytes[block] ?? 0,
      latestExpiryMs: expiry === Infinity ? undefined : expiry,
    };
  }

  /**
   * Returns the only block that may contain `key`, or -1 if there is none. That is the last block whose separator is at
   * most `key`.
   */
  blockOf(key: Uint8Array): number {
    let low = 0;
    let high = this.blockCount;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#compareSeparator(middle, key) <= 0) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  /** Compares in place, because creating a view would take longer than the comparison. */
  #compareSeparator(block: number, key: Uint8Array): number {
    const { separators, starts } = this.data;
    const start = starts[block] ?? 0;
    const length = (starts[block + 1] ?? 0) - start;
    for (let i = 0; i < length && i < key.length; i++) {
      const difference = (separators[start + i] ?? 0) - (key[i] ?? 0);
      if (difference !== 0) return difference;
    }
    return length - key.length;
  }
}

/** Copies the contents of an array into new memory. */
export function copyBuffer({ buffer, byteOffset, byteLength }: ArrayBufferView, allocate: Allocate): ArrayBufferLike {
  const copy = allocate(byteLength);
  new Uint8Array(copy).set(new Uint8Array(buffer, byteOffset, byteLength));
  return copy;
}

/** Copies integers into the smallest type of array that can hold them. */
function narrowed(values: Integers, allocate: Allocate = (bytes) => new ArrayBuffer(bytes)): Integers {
  let max = 0;
  for (const value of values) max = Math.max(max, value);
  let copy: Integers;
  if (max < 2 ** 16) copy = new Uint16Array(allocate(2 * values.length));
  else if (max < 2 ** 32) copy = new Uint32Array(allocate(4 * values.length));
  else copy = new Float64Array(allocate(8 * values.length));
  copy.set(values);
  return copy;
}

type BlockColumns = Omit<BlockIndexData, 'separators' | 'filters'>;

function decodeBlockIndex(bytes: Uint8Array): BlockIndexData {
  const reader = new ByteReader(bytes);
  const count = reader.varint();
  // A block needs at least ten bytes in the index, so a wrong count is detected before large arrays are allocated.
  if (count > chunkLimits.blocksMax || count * 10 > bytes.length)
    throw new DecodeError(`invalid index block count ${count}`);
  const columns = {
    starts: new Uint32Array(count + 1),
    offsets: new Float64Array(count + 1),
    crcs: new Uint32Array(count),
    rowCounts: new Uint32Array(count),
    rawBytes: new Uint32Array(count),
    expiries: new Float64Array(count),
  };
  const data = { ...columns, separators: readBlocks(reader, columns), filters: readFilters(reader) };
  reader.end();
  return {
    ...data,
    offsets: narrowed(data.offsets),
    rowCounts: narrowed(data.rowCounts),
    rawBytes: narrowed(data.rawBytes),
    expiries: data.expiries.slice(0, data.expiries.findLastIndex(Number.isFinite) + 1),
  };
}

/** Fills the columns, and returns the separators. */
function readBlocks(reader: ByteReader, columns: BlockColumns): Uint8Array {
  const separators = new ByteWriter();
  // Reuse one buffer, because allocating one per separator would dominate a chunk's first lookup.
  const separator = new Uint8Array(chunkLimits.keyMaxBytes);
  let length = 0;
  for (let block = 0; block < columns.crcs.length; block++) {
    const shared = reader.varint();
    const rest = reader.bytes();
    if (shared > length || shared + rest.length > chunkLimits.keyMaxBytes)
      throw new DecodeError(`invalid separator for block ${block}`);
    if (block > 0 && compareBytes(separator.subarray(shared, length), rest) >= 0)
      throw new DecodeError(`the separator of block ${block} is out of order`);
    separator.set(rest, shared);
    length = shared + rest.length;
    separators.raw(separator.subarray(0, length));
    if (separators.length > chunkLimits.separatorsMaxBytes) throw new DecodeError('the separators are too long');
    columns.starts[block + 1] = separators.length;
    readEntry(reader, columns, block);
  }
  return separators.finishOwned();
}

function readEntry(reader: ByteReader, columns: BlockColumns, block: number): void {
  const storedBytes = reader.varint();
  columns.crcs[block] = reader.uint32();
  const rowCount = reader.varint();
  const rawBytes = reader.varint();
  const hasExpiry = reader.uint8();
  if (hasExpiry > 1) throw new DecodeError(`invalid expiry for block ${block}`);
  columns.expiries[block] = hasExpiry === 1 ? reader.varint() : Infinity;
  const isPossible =
    storedBytes > 0 &&
    storedBytes <= chunkLimits.blockMaxStoredBytes &&
    rowCount > 0 &&
    rowCount <= chunkLimits.blockMaxRows &&
    rawBytes <= chunkLimits.blockMaxRawBytes;
  if (!isPossible) throw new DecodeError(`block ${block} has an invalid size: ${storedBytes} bytes, ${rowCount} rows`);
  columns.offsets[block + 1] = (columns.offsets[block] ?? 0) + storedBytes;
  columns.rowCounts[block] = rowCount;
  columns.rawBytes[block] = rawBytes;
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
