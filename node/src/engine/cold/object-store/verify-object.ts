// SPDX-License-Identifier: Apache-2.0
import { ChunkReader } from '../../../core/chunk/chunk-reader.ts';
import { openTail } from '../../../core/chunk/chunk-source.ts';
import type { ChunkSource } from '../../../core/chunk/chunk-source.ts';
import type { ChunkCodec } from '../../../core/chunk/format/chunk-codec.ts';
import { ChunkCorruptError } from '../../../core/chunk/format/chunk-corrupt-error.ts';
import type { DescribeRow } from '../../../core/chunk/format/chunk-row.ts';
import { describeStateRow } from '../../../core/chunk/rows/describe-state-row.ts';
import { verifyChunk } from '../../../core/chunk/verify-chunk.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { isSameObject, objectOf } from './chunk-object.ts';
import { pacedSource } from './paced-source.ts';
import type { Pacing } from './paced-source.ts';

interface ChunkReading extends Pacing {
  readonly codec: ChunkCodec;
}

/**
 * Verifies a chunk by decoding every row, and comparing the rows with the chunk's properties and the shard's record.
 * @throws ChunkCorruptError
 */
export async function verifyObject(
  context: ChunkReading,
  object: ChunkObject,
  source: ChunkSource,
  describe: DescribeRow = describeStateRow,
): Promise<void> {
  await verifyChunk(await openObject(context, object, source), { codec: context.codec, describe });
}

/**
 * Verifies a chunk's checksums, and compares its properties with its record. This is many times faster than
 * `verifyObject`, and sufficient for a chunk whose rows were verified when it was created.
 * @throws ChunkCorruptError
 */
export async function checkObjectBytes(context: ChunkReading, object: ChunkObject, source: ChunkSource): Promise<void> {
  await (await openObject(context, object, source)).checkBlocks();
}

async function openObject(context: ChunkReading, object: ChunkObject, source: ChunkSource): Promise<ChunkReader> {
  const { codec } = context;
  const { name, sizeBytes: chunkBytes, tailBytes } = object;
  const paced = pacedSource(context, source);
  const tail = await openTail(paced, { codec, chunkBytes, tailBytes });
  if (!isSameObject(objectOf(name, tail), object))
    throw new ChunkCorruptError(`${name} is a valid chunk but does not match its recorded metadata`);
  return new ChunkReader({ tail, source: paced, codec });
}

/** Returns false if a verification throws ChunkCorruptError. */
export async function passes(verification: Promise<void>): Promise<boolean> {
  try {
    await verification;
    return true;
  } catch (error) {
    if (error instanceof ChunkCorruptError) return false;
    throw error;
  }
}
