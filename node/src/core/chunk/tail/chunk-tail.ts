// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import { chunkModelOf, copyModelData, decodeChunkModel } from '../../links/chunk/chunk-model.ts';
import type { ChunkModel, ChunkModelData } from '../../links/chunk/chunk-model.ts';
import type { ChunkCodec } from '../format/chunk-codec.ts';
import { chunkLimits } from '../format/chunk-limits.ts';
import { copyBuffer } from '../format/copy-buffer.ts';
import type { Allocate } from '../format/copy-buffer.ts';
import { hashKey } from '../format/key-hash.ts';
import { BlockIndex, decodeBlockIndex } from './block-index.ts';
import type { BlockIndexData, FilterEntry } from './block-index.ts';
import { decodeFooter, footerBytes, tailBytesOf } from './chunk-footer.ts';
import type { ChunkFooter, SectionEntry } from './chunk-footer.ts';
import { decodeChunkProperties } from './chunk-properties.ts';
import type { ChunkProperties, NamespaceProperties } from './chunk-properties.ts';
import { FuseFilter } from './fuse-filter.ts';
import type { BlockRange, IndexPage } from './index-page.ts';

/** The blocks of one namespace. */
interface BlockRun extends BlockRange {
  readonly properties: NamespaceProperties;
  /** The index of the namespace's first block, counting only blocks that have a filter. */
  readonly firstFiltered: number;
}

interface FilterPart {
  readonly filter: FuseFilter;
  /** The index after the last block that this filter part covers, counting only blocks that have a filter. */
  readonly endFiltered: number;
}

export interface ByteRange {
  readonly offset: number;
  readonly length: number;
}

/** The verified sections of a tail. It is plain data, so it can be sent to another thread. */
export interface TailData {
  readonly footer: ChunkFooter;
  readonly model: ChunkModelData;
  /** Undefined if the filter was dropped to save memory. */
  readonly filter: Uint8Array | undefined;
  readonly index: BlockIndexData;
  readonly properties: ChunkProperties;
}

/** The parts of a tail that only save reads: the pages of its index, and its filter. */
export type OptionalPart = 'pages' | 'filter';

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
  /** Approximate memory without the optional parts. */
  readonly requiredBytes: number;
  /** Approximate memory after decoding. */
  readonly memoryBytes: number;
  readonly #runs: readonly BlockRun[];
  readonly #filter: readonly FilterPart[];
  readonly #data: TailData;

  /**
   * Uses the result of `decodeTail` or `copyData` without copying it.
   * @throws DecodeError
   */
  constructor(data: TailData) {
    const { footer, model, filter, index, properties } = data;
    this.#data = data;
    this.tailBytes = tailBytesOf(footer);
    this.chunkBytes = footer.chunkBytes;
    this.filterBytes = footer.filterBytes;
    this.indexBytes = footer.index.bytes;
    this.modelBytes = footer.model.bytes;
    this.model = chunkModelOf(model);
    this.index = new BlockIndex(index);
    this.properties = properties;
    if (this.index.dataBytes !== this.chunkBytes - this.tailBytes)
      throw new DecodeError('the block sizes do not add up to the chunk size');
    this.#runs = runsOf(this.properties.namespaces, this.index.blockCount);
    this.#filter = filter === undefined ? [] : readFilter(filter, index.filters);
    const filtered = this.#runs.reduce(
      (sum, run) => sum + (run.properties.hasFilter ? run.properties.blockCount : 0),
      0,
    );
    if (filter !== undefined && (this.#filter.at(-1)?.endFiltered ?? 0) !== filtered)
      throw new DecodeError('the filter does not cover its blocks');
    this.requiredBytes = footer.properties.bytes + this.index.topLevelBytes + this.model.memoryBytes;
    this.memoryBytes = this.requiredBytes + (index.pages?.length ?? 0) + (filter?.length ?? 0);
  }

  /** Without its filter, a tail admits nearly every key. Without its pages, a lookup reads one from the chunk. */
  has(part: OptionalPart): boolean {
    return (part === 'pages' ? this.#data.index.pages : this.#data.filter) !== undefined;
  }

  /** Returns where an optional part is in the chunk. */
  rangeOf(part: OptionalPart): ByteRange {
    const offset = this.index.dataBytes + this.modelBytes;
    if (part === 'filter') return { offset, length: this.filterBytes };
    return { offset: offset + this.filterBytes, length: this.indexBytes };
  }

  /** Returns where a page of the index is in the chunk. */
  rangeOfPage(page: number): ByteRange {
    const { position, length } = this.index.positionOf(page);
    return { offset: this.rangeOf('pages').offset + position, length };
  }

  /**
   * Returns a tail that shares this one's memory, and also has a part that was read from the chunk.
   * @throws DecodeError
   */
  with(part: OptionalPart, bytes: Uint8Array, codec: ChunkCodec): ChunkTail {
    if (part === 'pages') checked('index', bytes, this.#data.footer.index.crc, codec);
    else checkFilter(bytes, this.index.filters, codec);
    return this.#replace(part, bytes);
  }

  /** Returns a tail that shares the rest of this one's memory. */
  without(part: OptionalPart): ChunkTail {
    return this.#replace(part, undefined);
  }

  /** Returns the tail as plain data, with its large arrays in memory from `allocate`. */
  copyData(allocate: Allocate): TailData {
    const { model, filter } = this.#data;
    return {
      ...this.#data,
      model: copyModelData(model, allocate),
      filter: filter && new Uint8Array(copyBuffer(filter, allocate)),
      index: this.index.copyData(allocate),
    };
  }

  /**
   * Returns the only page of the index whose blocks may contain the key, or undefined if the top level or the filter
   * shows that the key is not in the chunk.
   */
  candidatePage(key: Uint8Array): number | undefined {
    const page = this.index.pageOf(key);
    return page >= 0 && this.mayContain(key, this.index.blocksOf(page)) ? page : undefined;
  }

  /** Returns the only block of the key's candidate page that may contain it, if there is one. */
  blockIn(page: IndexPage, key: Uint8Array): number | undefined {
    const block = page.blockOf(key);
    return this.namespaceOf(block) === key[0] ? block : undefined;
  }

  /** Returns false if the namespaces or the filter show that none of these blocks contains the key. */
  mayContain(key: Uint8Array, blocks: BlockRange): boolean {
    const run = this.#runOf(key[0]);
    if (run === undefined) return false;
    const first = Math.max(blocks.firstBlock, run.firstBlock);
    const end = Math.min(blocks.endBlock, run.endBlock);
    if (first >= end) return false;
    if (!this.has('filter') || !run.properties.hasFilter) return true;
    const hash = hashKey(key);
    const toFiltered = run.firstFiltered - run.firstBlock;
    // A part of the filter covers far more blocks than a page lists, so there is rarely a second one.
    for (let part = this.#filterPartOf(first + toFiltered); ; part++) {
      const { filter, endFiltered } = defined(this.#filter[part], 'filter of a block');
      if (filter.mayContain(hash)) return true;
      if (endFiltered >= end + toFiltered) return false;
    }
  }

  /** Returns undefined if the chunk has no rows in the namespace. */
  blocksOf(namespace: number): BlockRange | undefined {
    return this.#runOf(namespace);
  }

  /** Returns the namespace of a block's rows. */
  namespaceOf(block: number): number {
    const run = this.#runs.find((one) => block < one.endBlock);
    if (run === undefined) throw new RangeError(`there is no block ${block}`);
    return run.properties.namespace;
  }

  #runOf(namespace: number | undefined): BlockRun | undefined {
    return this.#runs.find(({ properties }) => properties.namespace === namespace);
  }

  #replace(part: OptionalPart, bytes: Uint8Array | undefined): ChunkTail {
    const data = this.#data;
    return new ChunkTail(
      part === 'filter' ? { ...data, filter: bytes } : { ...data, index: { ...data.index, pages: bytes } },
    );
  }

  #filterPartOf(filteredBlock: number): number {
    let low = 0;
    let high = this.#filter.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (filteredBlock < (this.#filter[middle]?.endFiltered ?? 0)) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

/**
 * Verifies and decodes the last `tailBytes` bytes of a chunk. Each section is copied, so that it can be freed alone.
 * With `lacksFilter`, the bytes are all other sections.
 * @throws DecodeError
 */
export function decodeTail(bytes: Uint8Array, codec: ChunkCodec, { lacksFilter = false } = {}): TailData {
  const footer = decodeFooter(bytes.subarray(Math.max(0, bytes.length - footerBytes)), codec);
  const tailBytes = checkLengths(footer) - (lacksFilter ? footer.filterBytes : 0);
  if (bytes.length !== tailBytes) throw new DecodeError(`the tail is ${bytes.length} bytes, expected ${tailBytes}`);
  let end = 0;
  const take = (length: number): Uint8Array => bytes.subarray(end, (end += length));
  const section = (what: string, entry: SectionEntry): Uint8Array => checked(what, take(entry.bytes), entry.crc, codec);
  const model = decodeChunkModel(copyBytes(section('model', footer.model)), codec);
  const filter = lacksFilter ? undefined : copyBytes(take(footer.filterBytes));
  const index = decodeBlockIndex(copyBytes(section('index', footer.index)), codec);
  const properties = decodeChunkProperties(section('properties', footer.properties));
  if (filter !== undefined) checkFilter(filter, index.filters, codec);
  return { footer, model, filter, index, properties };
}

function checkFilter(filter: Uint8Array, parts: readonly FilterEntry[], codec: ChunkCodec): void {
  for (const { offset, storedBytes, crc } of parts)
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
