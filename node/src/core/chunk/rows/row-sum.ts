// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { ChunkCodec } from '../format/chunk-codec.ts';
import type { ChunkRow } from '../format/chunk-row.ts';

export const rowSumBytes = 32;

const lanes = rowSumBytes / 4;
const laneModulus = 0x1_0000_0000;
/**
 * The sum is split into lanes that are stored as doubles. A lane stays exact for at least this many additions of 32-bit
 * numbers.
 */
const additionsBeforeCarry = 2 ** 20;

/**
 * An order-independent checksum of rows, which proves that a merge lost no rows. The checksum is the sum of the rows'
 * SHA-256 hashes modulo 2^256, so equal multisets of rows have equal sums. The sum of a merge's inputs must equal the
 * sum of its outputs and dropped rows. The technique comes from the `setsum` library.
 */
export class RowSum {
  readonly #codec: ChunkCodec;
  /** The most significant lane comes first. */
  readonly #lanes = new Float64Array(lanes);
  #additions = 0;
  readonly #writer = new ByteWriter();

  constructor(codec: ChunkCodec) {
    this.#codec = codec;
  }

  add(row: ChunkRow): void {
    this.#change(this.#hashOf(row), 1);
  }

  /** Subtracts a row. The row need not have been added, because only the final totals are compared. */
  subtract(row: ChunkRow): void {
    this.#change(this.#hashOf(row), -1);
  }

  /** Adds a checksum that was computed over another set of rows. */
  addSum(sum: Uint8Array): void {
    this.#change(sum, 1);
  }

  #hashOf(row: ChunkRow): Uint8Array {
    this.#writer.clear();
    this.#writer.bytes(row.key).bytes(row.value);
    return this.#codec.sha256Of(this.#writer.view());
  }

  #change(sum: Uint8Array, sign: 1 | -1): void {
    assert(sum.length === rowSumBytes, 'a row sum has the wrong length');
    const values = this.#lanes;
    for (let lane = 0, at = 0; lane < lanes; lane++, at += 4) {
      const high = ((sum[at] ?? 0) << 8) | (sum[at + 1] ?? 0);
      const low = ((sum[at + 2] ?? 0) << 8) | (sum[at + 3] ?? 0);
      values[lane] = (values[lane] ?? 0) + sign * (high * 0x1_0000 + low);
    }
    if (++this.#additions >= additionsBeforeCarry) this.#carry();
  }

  /** Returns the sum as 32 bytes, big endian. */
  value(): Uint8Array {
    this.#carry();
    const writer = new ByteWriter();
    for (const lane of this.#lanes) writer.uint32(lane);
    return writer.finishOwned();
  }

  #carry(): void {
    let carry = 0;
    for (let lane = lanes - 1; lane >= 0; lane--) {
      const value = (this.#lanes[lane] ?? 0) + carry;
      carry = Math.floor(value / laneModulus);
      this.#lanes[lane] = value - carry * laneModulus;
    }
    this.#additions = 0;
  }
}
