// SPDX-License-Identifier: Apache-2.0
// Verifies and decodes the stored bytes of one block, using the chunk's tail.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { decodeBlock } from './blocks/decode-block.ts';
import type { Block } from './format/block.ts';
import type { ChunkCodec } from './format/chunk-codec.ts';
import type { ChunkTail } from './tail/chunk-tail.ts';
import type { BlockEntry, NumberedBlock } from './tail/index-page.ts';

/** @throws DecodeError if the bytes do not have the checksum that the index records. */
export function checkStoredBlock({ crc }: BlockEntry, bytes: Uint8Array, codec: ChunkCodec): void {
  const actual = codec.crc32(bytes);
  if (actual !== crc) throw new DecodeError(`its checksum is ${actual} instead of ${crc}`);
}

/** @throws DecodeError, which the methods of the returned block may also throw. */
export function decodeStoredBlock(tail: ChunkTail, block: NumberedBlock, bytes: Uint8Array, codec: ChunkCodec): Block {
  checkStoredBlock(block, bytes, codec);
  const { number, rowCount, rawBytes } = block;
  return decodeBlock(bytes, { codec, model: tail.model, namespace: tail.namespaceOf(number), rowCount, rawBytes });
}
