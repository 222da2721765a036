// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { concatBytes } from '@shortlink/common/bytes.ts';
import type { ChunkCodec } from '../../../core/chunk/format/chunk-codec.ts';
import { decodeStoredBlock } from '../../../core/chunk/stored-block.ts';
import type { ChunkTail } from '../../../core/chunk/tail/chunk-tail.ts';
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

/** A block that may contain a key, or `unknown` if this thread cannot tell. */
type Candidate = { readonly name: string; readonly tail: ChunkTail; readonly block: number } | 'unknown';

/** Decoding a larger block would delay other visitors. Only a chunk whose index overflowed has such blocks. */
const blockMaxRawBytes = 32 * 1024;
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
  /** Decompresses every block into the same buffer, because no block is used after its lookup. */
  readonly #blockCodec: ChunkCodec;

  constructor(options: LocalChunkReaderOptions) {
    this.#options = options;
    // This thread reads blocks only from local copies. For a tail, the holders are merely a hint to the cold thread.
    this.#sets = new ChunkSets(options.reader);
    this.#tails = new BorrowedTails(options.tails, options.codec);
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
    const key = concatBytes(linkNamespace, suffix);
    const runs = this.#sets.runs(scope, version);
    if (runs === undefined) return true;
    return runs.some((run) => {
      const candidate = this.#candidateIn(run, key);
      if (candidate === undefined) return false;
      return candidate === 'unknown' || candidate.tail.hasFilter || this.#read(candidate, key) !== undefined;
    });
  }

  /**
   * Call about once per second, so that this thread notices new and replaced copies, and does not keep deleted copies
   * or evicted tails alive. Returns the number of bytes of shared memory that were released.
   */
  sweep(): number {
    this.#options.files.closeFiles();
    return this.#tails.sweep();
  }

  /** Returns the only block of a run that may contain the key, if there is one. */
  #candidateIn(run: ChunkRun, key: Uint8Array): Candidate | undefined {
    const chunk = candidateOf(run, key);
    if (chunk === undefined) return undefined;
    const tail = this.#tails.get(chunk);
    if (tail === undefined) return 'unknown';
    const block = tail.candidateBlock(key);
    return block === undefined ? undefined : { name: chunk.object.name, tail, block };
  }

  #read({ name, tail, block }: Exclude<Candidate, 'unknown'>, key: Uint8Array): Uint8Array | 'unknown' | undefined {
    const { files, onRead } = this.#options;
    const { offset, storedBytes, rawBytes } = tail.index.entry(block);
    const bytes = rawBytes > blockMaxRawBytes ? undefined : this.#disk.run(() => files.read(name, offset, storedBytes));
    if (bytes === undefined) return 'unknown';
    onRead(storedBytes);
    try {
      return decodeStoredBlock(tail, block, bytes, this.#blockCodec).get(key, concatBytes);
    } catch (error) {
      if (error instanceof DecodeError) return 'unknown';
      throw error;
    }
  }
}
