// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import { decodeChunkModel } from '../../links/chunk/chunk-model.ts';
import type { ChunkModel } from '../../links/chunk/chunk-model.ts';
import type { ChunkCodec } from '../format/chunk-codec.ts';
import { chunkLimits } from '../format/chunk-limits.ts';
import { hashKey } from '../format/key-hash.ts';
import { BlockIndex, copyBuffer } from './block-index.ts';
import type { Allocate, BlockIndexData, FilterEntry } from './block-index.ts';
import { decodeFooter, footerBytes, tailBytesOf } from './chunk-footer.ts';
import type { ChunkFooter, SectionEntry } from './chunk-footer.ts';
import { decodeChunkProperties } from './chunk-properties.ts';
import type { ChunkProperties, NamespaceProperties } from './chunk-properties.ts';
import { FuseFilter } from './fuse-filter.ts';

/** The blocks of one namespace. */
interface BlockRun {
  readonly properties: NamespaceProperties;
  readonly firstBlock: number;
  readonly endBlock: number;
  /** The index of the namespace's first block, counting only blocks that have a filter. */
  readonly firstFiltered: number;
}

interface FilterPart {
  readonly filter: FuseFilter;
  /** The index after the last block that this filter part covers, counting only blocks that have a filter. */
  readonly endFiltered: number;
}

/** The verified sections of a tail. It is plain data, so it can be sent to another thread. */
export interface TailData {
  readonly footer: ChunkFooter;
  readonly model: Uint8Array;
  /** Undefined if the filter was dropped to save memory. */
  readonly filter: Uint8Array | undefined;
  readonly index: BlockIndexData;
  readonly properties: ChunkProperties;
}

type TailSections = Omit<TailData, 'index'> & { readonly index: BlockIndex };

/**
 * The decoded tail of a chunk, which is everything except the blocks. The tail's index and filter determine whether the
 * chunk may contain a key, and in which block. A tail is immutable, so it can be shared and cached.
 */
export class ChunkTail {
  readonly chunkBytes: number;
  readonly tailBytes: number;
  readonly filterBytes: number;
  readonly indexBytes: number;
  readonly modelBytes: number;
  readonly properties: ChunkProperties;
  readonly index: BlockIndex;
  readonly model: ChunkModel;
  /** Without its filter, a tail names a block for nearly every key. */
  readonly hasFilter: boolean;
  /** Approximate memory without the filter. */
  readonly indexMemoryBytes: number;
  /** Approximate memory after decoding. */
  readonly memoryBytes: number;
  readonly #runs: readonly BlockRun[];
  readonly #filter: readonly FilterPart[];
  readonly #sections: TailSections;

  /**
   * Decodes the last `tailBytes` bytes of a chunk, or uses the result of `copyData` without copying its filter and
   * index.
   * @throws DecodeError
   */
  constructor(source: Uint8Array | TailData, codec: ChunkCodec) {
    this.#sections =
      'footer' in source ? { ...source, index: new BlockIndex(source.index) } : readSections(source, codec);
    const { footer, model, filter, index, properties } = this.#sections;
    this.tailBytes = tailBytesOf(footer);
    this.chunkBytes = footer.chunkBytes;
    this.filterBytes = footer.filterBytes;
    this.indexBytes = footer.index.bytes;
    this.modelBytes = footer.model.bytes;
    this.model = decodeChunkModel(model, codec);
    this.index = index;
    this.properties = properties;
    if (this.index.dataBytes !== this.chunkBytes - this.tailBytes)
      throw new DecodeError('the block sizes do not add up to the chunk size');
    this.#runs = runsOf(this.properties.namespaces, this.index.blockCount);
    this.hasFilter = filter !== undefined;
    this.#filter = filter === undefined ? [] : readFilter(filter, index.filters);
    const filtered = this.#runs.reduce(
      (sum, run) => sum + (run.properties.hasFilter ? run.properties.blockCount : 0),
      0,
    );
    if (this.hasFilter && (this.#filter.at(-1)?.endFiltered ?? 0) !== filtered)
      throw new DecodeError('the filter does not cover its blocks');
    this.indexMemoryBytes = this.modelBytes + footer.properties.bytes + index.memoryBytes + this.model.memoryBytes;
    this.memoryBytes = this.indexMemoryBytes + (filter?.length ?? 0);
  }

  /**
   * Returns a tail that shares this one's index, and has the given stored filter, or none.
   * @throws DecodeError
   */
  withFilter(filter: Uint8Array | undefined, codec: ChunkCodec): ChunkTail {
    if (filter !== undefined) checkFilter(filter, this.index, codec);
    return new ChunkTail({ ...this.#sections, filter, index: this.index.data }, codec);
  }

  /** Returns the tail as plain data, with the parts that grow with the number of rows in memory from `allocate`. */
  copyData(allocate: Allocate): TailData {
    const { filter, index } = this.#sections;
    return {
      ...this.#sections,
      filter: filter && new Uint8Array(copyBuffer(filter, allocate)),
      index: index.copyData(allocate),
    };
  }

  /**
   * Returns the only block that may contain the key, or undefined if the index or the filter shows that the key is not
   * in the chunk.
   */
  candidateBlock(key: Uint8Array): number | undefined {
    const block = this.index.blockOf(key);
    const run = this.#runs.find((one) => block >= one.firstBlock && block < one.endBlock);
    if (run === undefined || run.properties.namespace !== key[0]) return undefined;
    if (!this.hasFilter || !run.properties.hasFilter) return block;
    const filtered = run.firstFiltered + block - run.firstBlock;
    return this.#filterOf(filtered).mayContain(hashKey(key)) ? block : undefined;
  }

  /** Returns the namespace of a block's rows. */
  namespaceOf(block: number): number {
    const run = this.#runs.find((one) => block < one.endBlock);
    if (run === undefined) throw new RangeError(`there is no block ${block}`);
    return run.properties.namespace;
  }

  #filterOf(filteredBlock: number): FuseFilter {
    let low = 0;
    let high = this.#filter.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (filteredBlock < (this.#filter[middle]?.endFiltered ?? 0)) high = middle;
      else low = middle + 1;
    }
    return defined(this.#filter[low], 'filter of a block').filter;
  }
}

/** Verifies the sections, and copies those that are retained, so that the stored index does not stay in memory. */
function readSections(bytes: Uint8Array, codec: ChunkCodec): TailSections {
  const footer = decodeFooter(bytes.subarray(Math.max(0, bytes.length - footerBytes)), codec);
  const tailBytes = checkLengths(footer);
  if (bytes.length !== tailBytes) throw new DecodeError(`the tail is ${bytes.length} bytes, expected ${tailBytes}`);
  let end = 0;
  const take = (length: number): Uint8Array => bytes.subarray(end, (end += length));
  const section = (what: string, entry: SectionEntry): Uint8Array => checked(what, take(entry.bytes), entry.crc, codec);
  const model = copyBytes(section('model', footer.model));
  const filter = copyBytes(take(footer.filterBytes));
  const index = new BlockIndex(section('index', footer.index));
  const properties = decodeChunkProperties(section('properties', footer.properties));
  checkFilter(filter, index, codec);
  return { footer, model, filter, index, properties };
}

function checkFilter(filter: Uint8Array, index: BlockIndex, codec: ChunkCodec): void {
  for (const { offset, storedBytes, crc } of index.filters)
    checked('filter', filter.subarray(offset, offset + storedBytes), crc, codec);
}

function checked(what: string, bytes: Uint8Array, crc: number, codec: ChunkCodec): Uint8Array {
  const actual = codec.crc32(bytes);
  if (actual !== crc) throw new DecodeError(`checksum of the ${what}: ${actual} instead of ${crc}`);
  return bytes;
}

/**
 * Returns the length of the tail.
 * @throws DecodeError if a section of the tail exceeds its limit in `chunkLimits`.
 */
function checkLengths(footer: ChunkFooter): number {
  const isPossible =
    footer.model.bytes <= chunkLimits.modelMaxBytes &&
    footer.index.bytes <= chunkLimits.indexMaxBytes &&
    footer.properties.bytes <= chunkLimits.propertiesMaxBytes;
  const tailBytes = tailBytesOf(footer);
  if (!isPossible || tailBytes > footer.chunkBytes) throw new DecodeError('invalid lengths in the footer');
  return tailBytes;
}

function runsOf(namespaces: readonly NamespaceProperties[], blockCount: number): BlockRun[] {
  const runs: BlockRun[] = [];
  let firstBlock = 0;
  let firstFiltered = 0;
  for (const properties of namespaces) {
    const endBlock = firstBlock + properties.blockCount;
    runs.push({ properties, firstBlock, endBlock, firstFiltered });
    firstBlock = endBlock;
    if (properties.hasFilter) firstFiltered += properties.blockCount;
  }
  if (firstBlock !== blockCount)
    throw new DecodeError(`the namespaces have ${firstBlock} blocks, but the index has ${blockCount}`);
  return runs;
}

function readFilter(bytes: Uint8Array, entries: readonly FilterEntry[]): FilterPart[] {
  let endFiltered = 0;
  let end = 0;
  const parts = entries.map(({ offset, storedBytes, blockCount }) => {
    endFiltered += blockCount;
    end = offset + storedBytes;
    return { filter: FuseFilter.decode(bytes.subarray(offset, end)), endFiltered };
  });
  if (end !== bytes.length) throw new DecodeError('the filter part sizes do not add up to the filter size');
  return parts;
}
