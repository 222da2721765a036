// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { concatBytes } from '@shortlink/common/bytes.ts';
import type { Block } from '../../../core/chunk/format/block.ts';
import type { ChunkCodec } from '../../../core/chunk/format/chunk-codec.ts';
import { decodeStoredBlock } from '../../../core/chunk/stored-block.ts';
import type { ByteRange, ChunkTail } from '../../../core/chunk/tail/chunk-tail.ts';
import type { IndexPage } from '../../../core/chunk/tail/index-page.ts';
import { candidateOf } from '../../../core/lifecycle/chunk-set.ts';
import type { ChunkRun } from '../../../core/lifecycle/chunk-set.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import type { ShardScope } from '../../../core/statemachine/rows/keys.ts';
import type { BlockingChunkReader } from '../../../ports/chunk-files.ts';
import type { TailSharing } from '../../../ports/cold-tier.ts';
import type { KvReader } from '../../../ports/kv-engine.ts';
import { ChunkSets } from '../../cold/read/chunk-sets.ts';
import { BorrowedTails } from './borrowed-tails.ts';
import { SlowDiskGuard } from './slow-disk-guard.ts';
import type { ThreadClock } from './slow-disk-guard.ts';

export interface LocalChunkReaderOptions {
  readonly reader: KvReader;
  readonly files: BlockingChunkReader;
  readonly tails: TailSharing;
  readonly codec: ChunkCodec;
  readonly clock: ThreadClock;
  readonly onRead: (bytes: number) => void;
  /** Called for each read that suspends blocking reads. */
  readonly onSlowRead: () => void;
}

/** A page of a chunk's index, one of whose blocks may contain a key. */
interface Candidate {
  readonly name: string;
  readonly tail: ChunkTail;
  readonly page: number;
}

/** Decoding a larger block would delay other visitors. Only a chunk whose index overflowed has such blocks. */
const blockMaxRawBytes = 32 * 1024;
/** A larger page also lists blocks with very long keys, which are not links. */
const pageMaxBytes = 32 * 1024;
const linkNamespace = Uint8Array.of(namespaces.link);

/**
 * Reads links synchronously from this node's copies of chunks. Whenever it cannot search a chunk, it gives up instead
 * of trying older chunks, which may hold a previous destination (L-I10). The caller then asks the cold thread, which
 * has other sources, and which reports and replaces a damaged copy.
 */
export class LocalChunkReader {
  readonly #options: LocalChunkReaderOptions;
  readonly #sets: ChunkSets;
  readonly #tails: BorrowedTails;
  readonly #disk: SlowDiskGuard;
  /** Decompresses every block into the same buffer, because no block is used after the next read. */
  readonly #blockCodec: ChunkCodec;
  /** The block that is still in the buffers. */
  #latest: { readonly name: string; readonly number: number; readonly block: Block } | undefined;

  constructor(options: LocalChunkReaderOptions) {
    this.#options = options;
    // This thread reads blocks only from local copies. For a tail, the holders are merely a hint to the cold thread.
    this.#sets = new ChunkSets(options.reader);
    this.#tails = new BorrowedTails(options.tails);
    this.#disk = new SlowDiskGuard(options.clock, options.onSlowRead);
    const scratch = new Uint8Array(blockMaxRawBytes);
    this.#blockCodec = {
      ...options.codec,
      decompress: (bytes, rawLength, dictionary) => options.codec.decompress(bytes, rawLength, dictionary, scratch),
    };
  }

  /**
   * Returns a link's newest row in a version of the chunk set, or undefined if it has none or cannot be read here. The
   * next call of any method may overwrite the row.
   */
  find(scope: ShardScope, version: number, suffix: Uint8Array): Uint8Array | undefined {
    this.#latest = undefined;
    return this.findNext(scope, version, suffix);
  }

  /** Like `find`, for links in the order of their codes. It reuses the previous block if that may have the link. */
  findNext(scope: ShardScope, version: number, suffix: Uint8Array): Uint8Array | undefined {
    const key = concatBytes(linkNamespace, suffix);
    for (const run of this.#sets.runs(scope, version) ?? []) {
      const candidate = this.#candidateIn(run, key);
      if (candidate === undefined) continue;
      const row = candidate === 'unknown' ? candidate : this.#read(candidate, key);
      if (row === 'unknown') return undefined;
      if (row !== undefined) return row;
    }
    return undefined;
  }

  /** Returns false if no chunk has the link. Reads a block only in place of a filter that is not in memory. */
  mayContain(scope: ShardScope, version: number, suffix: Uint8Array): boolean {
    this.#latest = undefined;
    const key = concatBytes(linkNamespace, suffix);
    const runs = this.#sets.runs(scope, version);
    if (runs === undefined) return true;
    return runs.some((run) => {
      const candidate = this.#candidateIn(run, key);
      if (candidate === undefined) return false;
      return candidate === 'unknown' || candidate.tail.has('filter') || this.#read(candidate, key) !== undefined;
    });
  }

  /**
   * Call about once per second, so that this thread notices new and replaced copies, and does not keep deleted copies
   * or evicted tails alive. Returns the number of bytes of shared memory that were released.
   */
  sweep(): number {
    this.#latest = undefined;
    this.#options.files.closeFiles();
    return this.#tails.sweep();
  }

  /** Returns where a run may have the key, undefined if it does not, or `unknown` if this thread cannot tell. */
  #candidateIn(run: ChunkRun, key: Uint8Array): Candidate | 'unknown' | undefined {
    const chunk = candidateOf(run, key);
    if (chunk === undefined) return undefined;
    const tail = this.#tails.get(chunk);
    if (tail === undefined) return 'unknown';
    const page = tail.candidatePage(key);
    return page === undefined ? undefined : { name: chunk.object.name, tail, page };
  }

  #read(candidate: Candidate, key: Uint8Array): Uint8Array | 'unknown' | undefined {
    const { name, tail } = candidate;
    try {
      const page = tail.index.residentPage(candidate.page) ?? this.#readPage(candidate);
      if (page === undefined) return 'unknown';
      const number = tail.blockIn(page, key);
      if (number === undefined) return undefined;
      if (this.#latest?.number !== number || this.#latest.name !== name) {
        const block = page.entry(number);
        if (block.rawBytes > blockMaxRawBytes) return 'unknown';
        const bytes = this.#readBytes(name, { offset: block.offset, length: block.storedBytes });
        if (bytes === undefined) return 'unknown';
        this.#latest = { name, number, block: decodeStoredBlock(tail, block, bytes, this.#blockCodec) };
      }
      return this.#latest.block.get(key, concatBytes);
    } catch (error) {
      if (error instanceof DecodeError) return 'unknown';
      throw error;
    }
  }

  /** The next read overwrites the page. */
  #readPage({ name, tail, page }: Candidate): IndexPage | undefined {
    const range = tail.rangeOfPage(page);
    const bytes = range.length > pageMaxBytes ? undefined : this.#readBytes(name, range);
    return bytes && tail.index.checkedPage(page, bytes, this.#blockCodec);
  }

  #readBytes(name: string, { offset, length }: ByteRange): Uint8Array | undefined {
    this.#latest = undefined;
    const bytes = this.#disk.run(() => this.#options.files.read(name, offset, length));
    if (bytes !== undefined) this.#options.onRead(length);
    return bytes;
  }
}
