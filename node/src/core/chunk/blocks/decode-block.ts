// SPDX-License-Identifier: Apache-2.0
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ChunkModel } from '../../links/chunk/chunk-model.ts';
import { IndexBlock } from '../../links/chunk/index-block.ts';
import { LinkBlock } from '../../links/chunk/link-block.ts';
import { blockEncodings } from '../format/block.ts';
import type { Block } from '../format/block.ts';
import type { ChunkCodec } from '../format/chunk-codec.ts';
import { chunkLimits } from '../format/chunk-limits.ts';
import { readFrame } from '../format/frame.ts';
import { RowBlock } from './row-block.ts';

export interface BlockContext {
  readonly codec: ChunkCodec;
  readonly model: ChunkModel;
  /** The namespace of the block, which is the first byte of each of its keys. */
  readonly namespace: number;
  readonly rowCount: number;
  /** Size of the keys and values of all rows. */
  readonly rawBytes: number;
}

/**
 * Decodes a chunk block according to the encoding in its first byte.
 *
 * @throws DecodeError, which the methods of the returned block may also throw.
 */
export function decodeBlock(bytes: Uint8Array, context: BlockContext): Block {
  const { codec, model, namespace, rowCount } = context;
  const reader = new ByteReader(bytes);
  const encoding = reader.uint8();
  if (encoding === blockEncodings.links || encoding === blockEncodings.markedLinks)
    return new LinkBlock(bytes, rowCount, { codec, model: model.links, namespace });
  if (encoding === blockEncodings.indexRows) return new IndexBlock(reader, rowCount, { codec, namespace });
  if (encoding !== blockEncodings.rows) throw new DecodeError(`unknown block encoding ${encoding}`);
  const frame = { codec, maxBytes: chunkLimits.blockMaxRawBytes, dictionary: model.rowDictionary };
  const payload = readFrame(reader, frame);
  reader.end();
  return new RowBlock(payload, context);
}
