// SPDX-License-Identifier: Apache-2.0
// A chunk is an immutable file of sorted rows. Read `blocks/block-encoder.ts` next, and then `chunk-reader.ts`.
import { assert, defined, InvariantError } from '@shortlink/common/assert.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import { encodeChunkModel } from '../links/chunk/chunk-model.ts';
import { namespaces, pointNamespaces } from '../statemachine/rows/keys.ts';
import { BlockCutter } from './blocks/block-cutter.ts';
import type { BlockRows } from './blocks/block-cutter.ts';
import { BlockEncoder } from './blocks/block-encoder.ts';
import type { ChunkCodec } from './format/chunk-codec.ts';
import { chunkLimits } from './format/chunk-limits.ts';
import { defaultChunkParameters, linkBlockMaxBytes } from './format/chunk-parameters.ts';
import type { ChunkParameters } from './format/chunk-parameters.ts';
import type { ChunkRow, DescribeRow } from './format/chunk-row.ts';
import type { Compression } from './format/frame.ts';
import { ContentDigest } from './rows/content-digest.ts';
import { RowSum } from './rows/row-sum.ts';
import { encodeBlockIndex, separatorOf } from './tail/block-index.ts';
import type { BlockIndexEntry, FilterEntry } from './tail/block-index.ts';
import { encodeFooter, footerBytes, tailBytesOf } from './tail/chunk-footer.ts';
import type { ChunkFooter } from './tail/chunk-footer.ts';
import { encodeChunkProperties } from './tail/chunk-properties.ts';
import type { ChunkOrigin, ChunkProperties } from './tail/chunk-properties.ts';
import { FilterBuilder } from './tail/filter-builder.ts';
import { NamespaceTotals } from './tail/namespace-totals.ts';
import { RevisionSpan } from './tail/revision-span.ts';

export interface ChunkWriterOptions {
  readonly codec: ChunkCodec;
  readonly origin: ChunkOrigin;
  readonly describe: DescribeRow;
  /** Receives the next bytes of the chunk, during calls of `add` and `finish`. */
  readonly emit: (bytes: Uint8Array) => void;
  readonly parameters?: ChunkParameters | undefined;
}

/** The properties of a finished chunk that its owner must store. */
export interface ChunkSummary {
  readonly chunkBytes: number;
  /** The size of the tail. A single ranged read of the tail opens the chunk. */
  readonly tailBytes: number;
  readonly filterBytes: number;
  readonly indexBytes: number;
  readonly modelBytes: number;
  readonly properties: ChunkProperties;
}

/**
 * The number of queued blocks to encode whenever a new block is added. This number must be greater than one, so that
 * the queue drains.
 */
const blocksAtOnce = 3;

/**
 * The namespaces that support point lookups. Their keys go into a membership filter, which rules out most absent keys
 * without reading a block.
 */
const filtered: ReadonlySet<number> = new Set(pointNamespaces);

/**
 * Writes sorted rows as one chunk. A chunk consists of compressed blocks followed by a tail, which holds the model
 * (shared dictionaries and tables), the filter, the block index, the properties and the footer. The first blocks of
 * links and of key-value pairs are buffered as a sample to train the model. See docs/spec/chunk-format.md.
 *
 * The writer streams its output. It keeps only the sample, the current block, the index and the filter in memory.
 * Callers must not modify rows after adding them.
 */
export class ChunkWriter {
  readonly #options: ChunkWriterOptions;
  readonly #compression: Compression;
  readonly #parameters: ChunkParameters;
  readonly #digest: ContentDigest;
  readonly #sum: RowSum;
  readonly #encoder: BlockEncoder;
  readonly #filter = new FilterBuilder();
  readonly #index: BlockIndexEntry[] = [];
  readonly #totals: NamespaceTotals[] = [];
  readonly #revisions = new RevisionSpan();
  #cutter: BlockCutter;
  /** The blocks collected for training. Undefined once training is done. */
  #sample: BlockRows[] | undefined;
  #sampleBytes = 0;
  /** Blocks waiting to be encoded after training, oldest first. */
  #pending: BlockRows[] = [];
  #pendingBytes = 0;
  /** The number of blocks started so far, including those not yet written. */
  #blockCount = 0;
  #separatorBytes = 0;
  #offset = 0;
  #lastKey: Uint8Array | undefined;
  /** The last key of the most recently written block. */
  #lastWrittenKey: Uint8Array | undefined;

  constructor(options: ChunkWriterOptions) {
    const { codec, parameters = defaultChunkParameters } = options;
    checkParameters(parameters);
    this.#options = options;
    this.#parameters = parameters;
    this.#compression = { codec, level: parameters.compressionLevel };
    this.#digest = new ContentDigest(codec);
    this.#sum = new RowSum(codec);
    this.#cutter = new BlockCutter(parameters.blockMaxBytes);
    this.#encoder = new BlockEncoder(this.#compression, parameters);
  }

  /**
   * Returns false if the row would start a new block and the index is full. The result depends only on the rows and
   * parameters.
   */
  canAdd(row: ChunkRow): boolean {
    if (!this.#beginsBlock(row)) return true;
    const separatorBytes = this.#separatorBytes + separatorOf(this.#lastKey, row.key).length;
    return this.#blockCount < chunkLimits.blocksMax && separatorBytes <= chunkLimits.separatorsMaxBytes;
  }

  /**
   * Adds a row.
   *
   * @throws InvariantError if the keys are not strictly ascending, the row exceeds a limit, or the chunk is full.
   */
  add(row: ChunkRow): void {
    const { key, value } = row;
    if (key.length === 0 || key.length > chunkLimits.keyMaxBytes)
      throw new InvariantError(`key of ${key.length} bytes in a chunk`);
    if (value.length > chunkLimits.valueMaxBytes) throw new InvariantError(`value of ${value.length} bytes in a chunk`);
    assert(
      this.#lastKey === undefined || compareBytes(this.#lastKey, key) < 0,
      'chunk keys are not in ascending order',
    );
    if (this.#beginsBlock(row)) {
      assert(this.canAdd(row), 'too many blocks or long keys in a chunk');
      this.#blockCount++;
      this.#separatorBytes += separatorOf(this.#lastKey, key).length;
    }
    if (this.#lastKey?.[0] !== key[0]) this.#beginNamespace(key);
    const facts = this.#options.describe(key, value);
    this.#digest.add(row);
    this.#sum.add(row);
    this.#revisions.add(facts.revision);
    this.#lastKey = key;
    const full = this.#cutter.add(row, facts);
    if (full !== undefined) this.#takeBlock(full);
  }

  /** The size of the keys and values that have been added but not yet emitted. */
  get waitingBytes(): number {
    return this.#sampleBytes + this.#pendingBytes + this.#cutter.rawBytes;
  }

  /**
   * Writes the rest of the chunk. For a merged chunk, `inputs` names the source chunks if they were not known when
   * writing began.
   */
  finish(inputs?: readonly string[]): ChunkSummary {
    this.#endNamespace();
    const { codec, origin } = this.#options;
    const properties: ChunkProperties = {
      origin: inputs === undefined ? origin : { ...origin, inputs },
      parameters: this.#parameters,
      contentDigest: this.#digest.finish(),
      rowSum: this.#sum.value(),
      revisions: this.#revisions.range,
      namespaces: this.#totals.map((totals) => totals.properties()),
    };
    const model = encodeChunkModel(this.#encoder.model(), this.#compression);
    this.#emit(model);
    const filters = this.#emitFilter();
    const index = encodeBlockIndex(this.#index, filters);
    assert(index.length <= chunkLimits.indexMaxBytes, `index of ${index.length} bytes in a chunk`);
    this.#emit(index);
    const propertiesBytes = encodeChunkProperties(properties);
    this.#emit(propertiesBytes);
    const section = (bytes: Uint8Array) => ({ bytes: bytes.length, crc: codec.crc32(bytes) });
    const parts = {
      model: section(model),
      filterBytes: filters.reduce((sum, filter) => sum + filter.storedBytes, 0),
      index: section(index),
      properties: section(propertiesBytes),
    };
    return this.#emitFooter(parts, properties);
  }

  #emitFooter(parts: Omit<ChunkFooter, 'chunkBytes'>, properties: ChunkProperties): ChunkSummary {
    const chunkBytes = this.#offset + footerBytes;
    const footer = { ...parts, chunkBytes };
    this.#emit(encodeFooter(footer, this.#options.codec));
    return {
      chunkBytes,
      tailBytes: tailBytesOf(footer),
      filterBytes: parts.filterBytes,
      indexBytes: parts.index.bytes,
      modelBytes: parts.model.bytes,
      properties,
    };
  }

  #emitFilter(): FilterEntry[] {
    const entries: FilterEntry[] = [];
    let offset = 0;
    for (const { bytes, blockCount, keyCount } of this.#filter.finish()) {
      entries.push({ offset, storedBytes: bytes.length, crc: this.#options.codec.crc32(bytes), blockCount, keyCount });
      offset += bytes.length;
      this.#emit(bytes);
    }
    return entries;
  }

  #beginsBlock(row: ChunkRow): boolean {
    return this.#lastKey?.[0] !== row.key[0] || this.#cutter.beginsBlock(row);
  }

  #beginNamespace(firstKey: Uint8Array): void {
    this.#endNamespace();
    const namespace = firstKey[0] ?? 0;
    this.#totals.push(new NamespaceTotals(namespace, filtered.has(namespace), firstKey));
    const isLinks = namespace === namespaces.link;
    this.#cutter = new BlockCutter(isLinks ? linkBlockMaxBytes(this.#parameters) : this.#parameters.blockMaxBytes);
    this.#sample = BlockEncoder.needsTraining(namespace) ? [] : undefined;
    this.#sampleBytes = 0;
  }

  #endNamespace(): void {
    const last = this.#cutter.take();
    if (last !== undefined) this.#takeBlock(last);
    this.#endSample();
    this.#writePending(Infinity);
  }

  #takeBlock(block: BlockRows): void {
    if (this.#sample === undefined) {
      // Queue the new block behind the sample blocks, so that blocks stay in order.
      this.#pending.push(block);
      this.#pendingBytes += block.rawBytes;
      this.#writePending(blocksAtOnce);
      return;
    }
    this.#sample.push(block);
    this.#sampleBytes += block.rawBytes;
    if (this.#sampleBytes >= this.#parameters.sampleBytes) this.#endSample();
  }

  #endSample(): void {
    const sample = this.#sample;
    this.#sample = undefined;
    this.#sampleBytes = 0;
    if (sample === undefined) return;
    this.#encoder.train(
      this.#namespace().namespace,
      sample.map((block) => block.rows),
    );
    for (const block of sample) {
      this.#pending.push(block);
      this.#pendingBytes += block.rawBytes;
    }
  }

  /**
   * Encodes only a few blocks per call, because encoding the whole sample would block the thread for most of a second.
   */
  #writePending(count: number): void {
    for (const block of this.#pending.splice(0, count)) {
      this.#pendingBytes -= block.rawBytes;
      this.#writeBlock(block);
    }
  }

  #writeBlock(block: BlockRows): void {
    const totals = this.#namespace();
    const bytes = this.#encoder.encode(totals.namespace, block.rows);
    const firstKey = defined(block.rows[0], 'first row of a block').key;
    this.#index.push({
      separator: separatorOf(this.#lastWrittenKey, firstKey),
      offset: this.#offset,
      storedBytes: bytes.length,
      crc: this.#options.codec.crc32(bytes),
      rowCount: block.rows.length,
      rawBytes: block.rawBytes,
      latestExpiryMs: block.latestExpiryMs,
    });
    this.#lastWrittenKey = defined(block.rows.at(-1), 'last row of a block').key;
    totals.add(block, bytes.length, this.#lastWrittenKey);
    if (totals.hasFilter) {
      for (const { key } of block.rows) this.#filter.add(key);
      this.#filter.endBlock();
    }
    this.#emit(bytes);
  }

  #namespace(): NamespaceTotals {
    return defined(this.#totals.at(-1), 'namespace of a block');
  }

  #emit(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.#offset += bytes.length;
    this.#options.emit(bytes);
  }
}

function checkParameters({ blockMaxBytes, compressionLevel, dictionaryMaxBytes, sampleBytes }: ChunkParameters): void {
  const isPossible =
    blockMaxBytes > 0 &&
    blockMaxBytes <= chunkLimits.blockMaxTargetBytes &&
    compressionLevel >= 1 &&
    compressionLevel <= 19 &&
    dictionaryMaxBytes <= chunkLimits.dictionaryMaxBytes &&
    sampleBytes <= chunkLimits.sampleMaxBytes;
  const parameters = JSON.stringify({ blockMaxBytes, compressionLevel, dictionaryMaxBytes, sampleBytes });
  assert(isPossible, `parameters of a chunk out of range: ${parameters}`);
}
