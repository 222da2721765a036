// SPDX-License-Identifier: Apache-2.0
// Defines the block encodings of a chunk, and the common interface for reading blocks.
import type { ChunkRow } from './chunk-row.ts';

/**
 * The first byte of a stored block, which determines its layout. The numbers are part of the format and must never be
 * reused.
 */
export const blockEncodings = { rows: 1, links: 2, indexRows: 3, markedLinks: 4 } as const;

/** A block whose checksum is correct. Data is decoded on demand, so each method may throw DecodeError. */
export interface Block {
  readonly rowCount: number;
  /** The approximate memory usage of the decoded block, which caches count towards their size limits. */
  readonly memoryBytes: number;
  /**
   * The approximate JavaScript heap usage. It is tracked separately because less memory is available on the heap than
   * outside it.
   */
  readonly heapBytes: number;
  /** If a value has to be assembled, `copy` allocates the result. By default, it gets its own buffer. */
  get(key: Uint8Array, copy?: (bytes: Uint8Array) => Uint8Array): Uint8Array | undefined;
  /** Returns all rows in the order of their keys. */
  rows(): ChunkRow[];
}
