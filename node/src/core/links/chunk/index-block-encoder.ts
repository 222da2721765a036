// SPDX-License-Identifier: Apache-2.0
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { equalBytes } from '@shortlink/common/bytes.ts';
import { blockEncodings } from '../../chunk/format/block.ts';
import type { ChunkRow } from '../../chunk/format/chunk-row.ts';
import { writeFrame } from '../../chunk/format/frame.ts';
import type { Compression } from '../../chunk/format/frame.ts';
import { encodeNumbers } from '../../chunk/format/number-column.ts';
import { codeNumber, usualCodeLength } from './code-numbers.ts';
import { indexKinds } from './index-block-layout.ts';
import { splitIndexRow } from './index-row-parts.ts';
import type { IndexRowParts } from './index-row-parts.ts';

/**
 * Encodes a block of creator or expiry index rows in columns. Consecutive rows with the same `head` (see
 * `IndexRowParts`) form a run.
 */
export function encodeIndexBlock(rows: readonly ChunkRow[], compression: Compression): Uint8Array {
  const parts = rows.map(splitIndexRow);
  const codeLength = usualCodeLength(parts.filter((one) => one !== undefined).map(({ code }) => code));
  const encoder = new IndexBlockEncoder(codeLength);
  for (const [i, row] of rows.entries()) {
    const split = parts[i];
    if (split === undefined) encoder.addOpaque(row);
    else encoder.add(split);
  }
  return encoder.finish(compression);
}

class IndexBlockEncoder {
  readonly #codeLength: number;
  readonly #kinds: number[] = [];
  readonly #runRows: number[] = [];
  readonly #firstNumbers: number[] = [];
  readonly #differences: number[] = [];
  readonly #codes: number[] = [];
  readonly #heads = new ByteWriter();
  readonly #others = new ByteWriter();
  #last: IndexRowParts | undefined;

  constructor(codeLength: number) {
    this.#codeLength = codeLength;
  }

  add(parts: IndexRowParts): void {
    const last = this.#last;
    const run = this.#runRows.length - 1;
    if (last !== undefined && equalBytes(last.head, parts.head)) {
      this.#runRows[run] = (this.#runRows[run] ?? 0) + 1;
      this.#differences.push(parts.number - last.number);
    } else {
      this.#runRows.push(1);
      this.#firstNumbers.push(parts.number);
      this.#heads.bytes(parts.head);
    }
    this.#last = parts;
    const code = this.#codeLength === 0 ? undefined : codeNumber(parts.code, 0, this.#codeLength);
    if (code === undefined) this.#others.bytes(parts.code);
    else this.#codes.push(code);
    this.#kinds.push((parts.isTombstone ? indexKinds.tombstone : 0) | (code === undefined ? indexKinds.namedCode : 0));
  }

  addOpaque({ key, value }: ChunkRow): void {
    this.#kinds.push(indexKinds.opaque);
    this.#others.bytes(key).bytes(value);
  }

  finish(compression: Compression): Uint8Array {
    const writer = new ByteWriter().uint8(blockEncodings.indexRows).uint8(this.#codeLength);
    writer.varint(this.#runRows.length);
    for (const column of [this.#kinds, this.#runRows, this.#firstNumbers, this.#differences, this.#codes])
      writer.bytes(encodeNumbers(column));
    writeFrame(writer, this.#heads.raw(this.#others.finish()).finish(), compression);
    return writer.finish();
  }
}
