// SPDX-License-Identifier: Apache-2.0
import type { DroppedRows } from './types.ts';

/** The row count and checksum of a chunk or of the dropped rows. */
type Counted = DroppedRows;

/** Checksums are sums modulo 2^256 (core/chunk/rows/row-sum.ts). */
const modulus = 2n ** 256n;

export function sumOf(parts: readonly Counted[]): Counted {
  let rows = 0;
  let checksum = 0n;
  for (const part of parts) {
    rows += part.rows;
    checksum += BigInt(`0x${part.checksum}`);
  }
  return { rows, checksum: (checksum % modulus).toString(16).padStart(64, '0') };
}

/**
 * Checks that a chunk merge neither lost nor added a row. The input rows must equal the output rows plus the dropped
 * rows.
 */
export function isBalanced(inputs: readonly Counted[], outputs: readonly Counted[], dropped: Counted): boolean {
  const before = sumOf(inputs);
  const after = sumOf([...outputs, dropped]);
  return before.rows === after.rows && before.checksum === after.checksum;
}
