// SPDX-License-Identifier: Apache-2.0
// Generates rows with long, similar keys, so that their separators fill a chunk's index.
import { defaultChunkParameters } from '../format/chunk-parameters.ts';
import type { ChunkParameters } from '../format/chunk-parameters.ts';
import type { ChunkRow } from '../format/chunk-row.ts';
import { batchRow } from './stream-rows.ts';

/** Chunk parameters with which each block holds exactly one row from `longKeyRows`. */
export const longKeyBlocks: ChunkParameters = { ...defaultChunkParameters, blockMaxBytes: 2200, compressionLevel: 1 };

/**
 * Returns up to 255 message rows of a stream whose name has the maximum length. Each row's separator is its whole key.
 */
export function longKeyRows(count: number): ChunkRow[] {
  return Array.from({ length: count }, (_, i) => batchRow(`{${'a'.repeat(1022)}}`, i + 1, 'text'));
}

/**
 * Returns both index limits, each with the value at which exactly `blocks` blocks of long-key rows fill the index. The
 * first block's separator is empty.
 */
export function limitsFullAt(blocks: number) {
  const keyBytes = longKeyRows(1)[0]?.key.length ?? 0;
  return [
    { limit: 'separatorsMaxBytes', value: (blocks - 1) * keyBytes },
    { limit: 'blocksMax', value: blocks },
  ] as const;
}
