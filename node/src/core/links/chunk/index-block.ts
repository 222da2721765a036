// SPDX-License-Identifier: Apache-2.0
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { Block } from '../../chunk/format/block.ts';
import type { ChunkCodec } from '../../chunk/format/chunk-codec.ts';
import { chunkLimits } from '../../chunk/format/chunk-limits.ts';
import type { ChunkRow } from '../../chunk/format/chunk-row.ts';
import { readFrame } from '../../chunk/format/frame.ts';
import { decodeNumbers } from '../../chunk/format/number-column.ts';
import { codeCount, codeMaxDigits, writeCode } from './code-numbers.ts';
import { indexKinds } from './index-block-layout.ts';
import { indexCodeMaxBytes, joinIndexRow } from './index-row-parts.ts';

/** The maximum size of a creator ID, including its length prefix. */
const headMaxBytes = 256;
const { tombstone, namedCode, opaque } = indexKinds;

/**
 * A decoded block of creator or expiry index rows. The input is the output of `encodeIndexBlock` without its first
 * byte. All rows are decoded eagerly, because index rows are usually scanned rather than looked up.
 */
export class IndexBlock implements Block {
  readonly rowCount: number;
  readonly memoryBytes: number;
  readonly heapBytes: number;
  readonly #rows: ChunkRow[];

  constructor(
    reader: ByteReader,
    rowCount: number,
    context: { readonly codec: ChunkCodec; readonly namespace: number },
  ) {
    this.rowCount = rowCount;
    this.#rows = new IndexBlockDecoder(reader, rowCount, context.codec).rows(context.namespace);
    // A measured estimate. Each row needs an object, two arrays and their bytes.
    this.memoryBytes = rowCount * 500;
    this.heapBytes = this.memoryBytes;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    let low = 0;
    let high = this.#rows.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const row = this.#rows[middle];
      const order = row === undefined ? 1 : compareBytes(row.key, key);
      if (order === 0) return row?.value;
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return undefined;
  }

  rows(): ChunkRow[] {
    return [...this.#rows];
  }
}

/**
 * Decodes the rows of a block in order.
 * @throws DecodeError
 */
class IndexBlockDecoder {
  readonly #codeLength: number;
  readonly #kinds: Float64Array;
  readonly #runRows: Float64Array;
  readonly #firstNumbers: Float64Array;
  readonly #differences: Float64Array;
  readonly #codes: Float64Array;
  readonly #heads: readonly Uint8Array[];
  readonly #others: ByteReader;
  #run = -1;
  /** Number of rows that remain in the current run. */
  #left = 0;
  #number = 0;
  #nextDifference = 0;
  #nextCode = 0;

  constructor(reader: ByteReader, rowCount: number, codec: ChunkCodec) {
    this.#codeLength = reader.uint8();
    const runCount = reader.varint();
    if (this.#codeLength > codeMaxDigits || runCount > rowCount)
      throw new DecodeError(`invalid run count ${runCount} for ${rowCount} rows`);
    this.#kinds = decodeNumbers(reader.bytes(), rowCount);
    if (this.#kinds.some((kind) => kind > opaque)) throw new DecodeError('unknown index row kind');
    const inRuns = this.#kinds.filter((kind) => kind !== opaque).length;
    if (inRuns < runCount) throw new DecodeError(`run count ${runCount} does not match the ${inRuns} rows in runs`);
    this.#runRows = decodeNumbers(reader.bytes(), runCount);
    this.#firstNumbers = decodeNumbers(reader.bytes(), runCount);
    this.#differences = decodeNumbers(reader.bytes(), inRuns - runCount);
    const coded = this.#kinds.filter((kind) => kind !== opaque && (kind & namedCode) === 0).length;
    this.#codes = decodeNumbers(reader.bytes(), coded);
    const text = readFrame(reader, { codec, maxBytes: chunkLimits.blockMaxRawBytes });
    reader.end();
    this.#others = new ByteReader(text);
    this.#heads = Array.from({ length: runCount }, () => {
      const head = this.#others.bytes();
      if (head.length > headMaxBytes) throw new DecodeError(`invalid index row head length ${head.length}`);
      return head;
    });
  }

  rows(namespace: number): ChunkRow[] {
    const rows: ChunkRow[] = [];
    for (const kind of this.#kinds) {
      if (kind === opaque) {
        rows.push({ key: this.#others.bytes(), value: this.#others.bytes() });
        continue;
      }
      this.#advance();
      const head = this.#heads[this.#run];
      if (head === undefined) throw new DecodeError('an index row does not belong to any run');
      const isTombstone = (kind & tombstone) !== 0;
      rows.push(joinIndexRow(namespace, { head, number: this.#number, code: this.#readCode(kind), isTombstone }));
    }
    this.#others.end();
    return rows;
  }

  #advance(): void {
    if (this.#left === 0) {
      this.#run++;
      this.#left = this.#runRows[this.#run] ?? 0;
      this.#number = this.#firstNumbers[this.#run] ?? 0;
      if (this.#left === 0) throw new DecodeError('empty run of index rows');
    } else {
      this.#number += this.#differences[this.#nextDifference++] ?? 0;
      if (!Number.isSafeInteger(this.#number)) throw new DecodeError('a number in an index row exceeds 2^53');
    }
    this.#left--;
  }

  #readCode(kind: number): Uint8Array {
    if ((kind & namedCode) !== 0) {
      const code = this.#others.bytes();
      if (code.length > indexCodeMaxBytes) throw new DecodeError(`invalid code length ${code.length} in an index row`);
      return code;
    }
    const code = new Uint8Array(this.#codeLength);
    const number = this.#codes[this.#nextCode++] ?? 0;
    if (number >= codeCount(this.#codeLength)) throw new DecodeError(`a code has more than ${this.#codeLength} digits`);
    writeCode(code, code.length, code.length, number);
    return code;
  }
}
