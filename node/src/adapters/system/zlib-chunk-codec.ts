// SPDX-License-Identifier: Apache-2.0
// Compresses and decompresses chunk contents, and computes their checksums.
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import type { ChunkCodec, Sha256 } from '../../core/chunk/format/chunk-codec.ts';
import { sha256 as sha256Of } from './sha256.ts';
import { zstdCompress } from './zstd-compress.ts';
import { zstdDecompress } from './zstd-decompress.ts';

/** Returns a plain Uint8Array view of the bytes, because the `ChunkCodec` interface must not return Buffers. */
function plain(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
}

function decompress(
  bytes: Uint8Array,
  rawLength: number,
  dictionary: Uint8Array | undefined,
  scratch?: Uint8Array,
): Uint8Array {
  const raw = decompressOrThrow(bytes, rawLength, dictionary, scratch);
  if (raw.length !== rawLength)
    throw new DecodeError(`a zstd frame decompressed to ${raw.length} bytes, expected ${rawLength}`);
  // A small result is part of Node.js's buffer pool, which a cached block must not keep in memory.
  return scratch === undefined && raw.buffer.byteLength > 2 * raw.length ? copyBytes(raw) : raw;
}

function decompressOrThrow(
  bytes: Uint8Array,
  rawLength: number,
  dictionary: Uint8Array | undefined,
  scratch?: Uint8Array,
): Uint8Array {
  try {
    return zstdDecompress(bytes, rawLength, dictionary, scratch);
  } catch (cause) {
    throw new DecodeError('a zstd frame cannot be decompressed', { cause });
  }
}

function sha256(): Sha256 {
  const running = createHash('sha256');
  return {
    update: (bytes) => void running.update(bytes),
    digest: () => plain(running.digest()),
  };
}

/** The chunk codec for Node.js: zstd and CRC-32 from node:zlib, and SHA-256 from node:crypto. */
export const zlibChunkCodec: ChunkCodec = {
  compress: (bytes, options) => plain(zstdCompress(bytes, options)),
  decompress,
  crc32: (bytes) => crc32(bytes),
  sha256,
  sha256Of,
};
