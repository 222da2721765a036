// SPDX-License-Identifier: Apache-2.0
// Generates rows with long, similar keys, so that the block separators fill a chunk's index.
import { defaultChunkParameters } from '../format/chunk-parameters.ts';
import type { ChunkParameters } from '../format/chunk-parameters.ts';
import type { ChunkRow } from '../format/chunk-row.ts';
import { batchRow } from './stream-rows.ts';

/** With these chunk parameters, each block holds exactly one row from `longKeyRows`. */
export const longKeyBlocks: ChunkParameters = { ...defaultChunkParameters, blockMaxBytes: 2200, compressionLevel: 1 };

/**
 * Returns up to 255 message rows of a stream whose name has the maximum length. When one of these rows starts a block,
 * the block's separator is the row's whole key.
 */
export function longKeyRows(count: number): ChunkRow[] {
  return Array.from({ length: count }, (_, i) => batchRow(`{${'a'.repeat(1022)}}`, i + 1, 'text'));
}

/**
 * Returns two test cases, one for each limit on the size of a chunk's index. In each case, the limit is set so that the
 * index is full after exactly `blocks` blocks of rows from `longKeyRows`. The first block's separator is empty, so it
 * takes no space.
 */
export function limitsFullAt(blocks: number) {
  const keyBytes = longKeyRows(1)[0]?.key.length ?? 0;
  return [
    { limit: 'separatorsMaxBytes', value: (blocks - 1) * keyBytes },
    { limit: 'blocksMax', value: blocks },
  ] as const;
}
