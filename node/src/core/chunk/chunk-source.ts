// SPDX-License-Identifier: Apache-2.0
// Opens a chunk by reading and checking its tail. The chunk may be in a local file, in the object store or on another
// node.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ChunkCodec } from './format/chunk-codec.ts';
import { ChunkCorruptError, decoding } from './format/chunk-corrupt-error.ts';
import { decodeFooter, footerBytes, tailBytesOf } from './tail/chunk-footer.ts';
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
}

/**
 * Reads and checks everything except the blocks.
 * @throws ChunkCorruptError
 */
export async function openTail(source: ChunkSource, options: OpenOptions): Promise<ChunkTail> {
  const { codec, chunkBytes } = options;
  const tailBytes = options.tailBytes ?? (await tailLength(source, options));
  if (tailBytes > chunkBytes)
    throw new ChunkCorruptError(`invalid tail length ${tailBytes} for a chunk of ${chunkBytes} bytes`);
  const bytes = await readExactly(source, chunkBytes - tailBytes, tailBytes);
  return decoding('the tail', () => {
    const tail = new ChunkTail(decodeTail(bytes, codec));
    if (tail.chunkBytes !== chunkBytes)
      throw new DecodeError(`the chunk is ${chunkBytes} bytes, expected ${tail.chunkBytes}`);
    return tail;
  });
}

async function tailLength(source: ChunkSource, { codec, chunkBytes }: OpenOptions): Promise<number> {
  if (chunkBytes < footerBytes) throw new ChunkCorruptError(`${chunkBytes} bytes is too short for a chunk`);
  const footer = await readExactly(source, chunkBytes - footerBytes, footerBytes);
  return decoding('the footer', () => tailBytesOf(decodeFooter(footer, codec)));
}
