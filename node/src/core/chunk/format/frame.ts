// SPDX-License-Identifier: Apache-2.0
// Compresses the contents of a chunk with zstd, and decompresses them.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { ChunkCodec } from './chunk-codec.ts';

/** The encodings of a frame. The numbers are part of the format. */
const stored = 0;
const zstd = 1;
const zstdWithDictionary = 2;

/** The compression settings of one chunk. */
export interface Compression {
  readonly codec: ChunkCodec;
  readonly level: number;
}

/** Writes the bytes compressed, or uncompressed if that is shorter. */
export function writeFrame(
  writer: ByteWriter,
  bytes: Uint8Array,
  { codec, level }: Compression,
  dictionary?: Uint8Array,
): void {
  const packed = bytes.length === 0 ? bytes : codec.compress(bytes, { level, dictionary });
  if (packed.length >= bytes.length) {
    writer.uint8(stored).bytes(bytes);
    return;
  }
  writer
    .uint8(dictionary === undefined ? zstd : zstdWithDictionary)
    .varint(bytes.length)
    .bytes(packed);
}

export interface FrameOptions {
  readonly codec: ChunkCodec;
  /** The maximum size after decompression. */
  readonly maxBytes: number;
  readonly dictionary?: Uint8Array | undefined;
}

/**
 * Reads the output of writeFrame.
 * @throws DecodeError
 */
export function readFrame(reader: ByteReader, { codec, maxBytes, dictionary }: FrameOptions): Uint8Array {
  const method = reader.uint8();
  if (method > zstdWithDictionary) throw new DecodeError(`unknown frame compression method ${method}`);
  const length = method === stored ? undefined : reader.varint();
  const bytes = reader.bytes();
  if ((length ?? bytes.length) > maxBytes) throw new DecodeError(`a frame exceeds the limit of ${maxBytes} bytes`);
  if (length === undefined) return bytes;
  if (method === zstd) return codec.decompress(bytes, length, undefined);
  if (dictionary === undefined) throw new DecodeError('a frame needs a dictionary that the chunk does not have');
  return codec.decompress(bytes, length, dictionary);
}

/**
 * Returns how much memory `readFrame` allocates for a frame.
 * @throws DecodeError
 */
export function decompressedBytes(frame: Uint8Array): number {
  const reader = new ByteReader(frame);
  return reader.uint8() === stored ? 0 : reader.varint();
}
