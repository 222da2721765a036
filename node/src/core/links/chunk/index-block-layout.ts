// SPDX-License-Identifier: Apache-2.0
// Defines the flag bits of the rows in an index block.

/** The kind of an index row in a block, as bits. */
export const indexKinds = {
  tombstone: 1,
  /**
   * The row's code is stored in the block's text section, because it is not a generated code of the most common length
   * in the block.
   */
  namedCode: 2,
  /**
   * The key and value cannot be split, so they are stored in the block's text section. Such a row belongs to no run.
   */
  opaque: 4,
} as const;
