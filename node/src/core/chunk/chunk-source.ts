// SPDX-License-Identifier: Apache-2.0
// Opens a chunk by reading and checking its tail. The chunk may be in a local file, in the object store or on another
// node.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { concatBytes } from '@shortlink/common/bytes.ts';
import type { ChunkCodec } from './format/chunk-codec.ts';
import { ChunkCorruptError, decoding } from './format/chunk-corrupt-error.ts';
import { decodeFooter, footerBytes, tailBytesOf } from './tail/chunk-footer.ts';
import type { ChunkFooter } from './tail/chunk-footer.ts';
import { ChunkTail, decodeTail } from './tail/chunk-tail.ts';

/** Provides the bytes of a chunk from a file, an object or another node. */
export interface ChunkSource {
  /**
   * Returns `length` bytes starting at `offset`, or fewer if the chunk ends first. Errors from the source are
   * propagated.
   */
  readonly read: (offset: number, length: number) => Promise<Uint8Array>;
}

/**
 * Reads exactly `length` bytes.
 * @throws ChunkCorruptError if the source has fewer bytes.
 */
export async function readExactly(source: ChunkSource, offset: number, length: number): Promise<Uint8Array> {
  const bytes = await source.read(offset, length);
  if (bytes.length === length) return bytes;
  throw new ChunkCorruptError(
    `read ${bytes.length} bytes at offset ${offset}, expected ${length}: the chunk is truncated`,
  );
}

export interface OpenOptions {
  readonly codec: ChunkCodec;
  readonly chunkBytes: number;
  /**
   * The tail size from the writer's summary, which lets the chunk be opened with one read. If undefined, the footer is
   * read first.
   */
  readonly tailBytes?: number | undefined;
  /** Leaves out the filter, which is most of a tail, at the cost of two more reads. */
  readonly lacksFilter?: boolean | undefined;
}

/**
 * Reads and checks everything except the blocks.
 * @throws ChunkCorruptError
 */
export async function openTail(source: ChunkSource, options: OpenOptions): Promise<ChunkTail> {
  const { codec, chunkBytes, lacksFilter = false } = options;
  const tailBytes = options.tailBytes ?? tailBytesOf(await readFooter(source, options));
  if (tailBytes > chunkBytes)
    throw new ChunkCorruptError(`invalid tail length ${tailBytes} for a chunk of ${chunkBytes} bytes`);
  const bytes = lacksFilter
    ? await readAroundFilter(source, options, tailBytes)
    : await readExactly(source, chunkBytes - tailBytes, tailBytes);
  return decoding('the tail', () => {
    const tail = new ChunkTail(decodeTail(bytes, codec, { lacksFilter }));
    if (tail.chunkBytes !== chunkBytes)
      throw new DecodeError(`the chunk is ${chunkBytes} bytes, expected ${tail.chunkBytes}`);
    return tail;
  });
}

async function readAroundFilter(source: ChunkSource, options: OpenOptions, tailBytes: number): Promise<Uint8Array> {
  const footer = await readFooter(source, options);
  if (tailBytesOf(footer) !== tailBytes)
    throw new ChunkCorruptError(`the tail is ${tailBytesOf(footer)} bytes, expected ${tailBytes}`);
  const restBytes = tailBytes - footer.model.bytes - footer.filterBytes;
  return concatBytes(
    await readExactly(source, options.chunkBytes - tailBytes, footer.model.bytes),
    await readExactly(source, options.chunkBytes - restBytes, restBytes),
  );
}

async function readFooter(source: ChunkSource, { codec, chunkBytes }: OpenOptions): Promise<ChunkFooter> {
  if (chunkBytes < footerBytes) throw new ChunkCorruptError(`${chunkBytes} bytes is too short for a chunk`);
  const footer = await readExactly(source, chunkBytes - footerBytes, footerBytes);
  return decoding('the footer', () => decodeFooter(footer, codec));
}
