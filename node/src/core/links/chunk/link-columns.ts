// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import { decodeNumbers, NumberColumn } from '../../chunk/format/number-column.ts';
import { isLinkKind, linkColumnNames, linkColumns } from './link-block-layout.ts';
import type { LinkColumn } from './link-block-layout.ts';

/** After this many reads of single values, the whole column is decoded. */
const singleReads = 3;

interface StoredColumn {
  readonly numbers: NumberColumn;
  /** Maps each row to the index of its value in the column. Undefined if every row has a value. */
  readonly valueIndexes: Uint32Array | undefined;
  values: Float64Array | undefined;
  reads: number;
}

/**
 * Reads the numeric columns of a link block (codes, revisions, times and creators). Columns are decoded lazily, because
 * a lookup needs only one value from most of them.
 */
export class LinkColumns {
  readonly #rowCount: number;
  /** The kinds that occur in the block. */
  readonly #known: Uint8Array;
  /** The stored columns, in the order of `linkColumnNames`. */
  readonly #bytes: readonly Uint8Array[];
  readonly #columns = new Map<LinkColumn, StoredColumn>();
  #lazyKinds: Uint8Array | undefined;

  /**
   * Locates the columns without decoding them.
   *
   * @throws DecodeError, which the methods may also throw.
   */
  constructor(reader: ByteReader, rowCount: number) {
    this.#known = reader.bytes();
    if (!this.#known.every(isLinkKind)) throw new DecodeError('a link block lists a kind that does not exist');
    this.#bytes = linkColumnNames.map(() => reader.bytes());
    this.#rowCount = rowCount;
  }

  /** The kind of each row. */
  get kinds(): Uint8Array {
    this.#lazyKinds ??= this.#readKinds();
    return this.#lazyKinds;
  }

  kindOf(row: number): number {
    return this.#lazyKinds?.[row] ?? this.#knownKind(this.valueOf('kind', row));
  }

  /** Returns the index of the generated code that exceeds the block's first code by `distance`. */
  indexOfCode(distance: number): number | undefined {
    return this.#column('code').numbers.indexInGaps(distance);
  }

  /** Returns true if any kind listed for this block has at least one of `bits` set. */
  hasKind(bits: number): boolean {
    return this.#known.some((kind) => (kind & bits) !== 0);
  }

  valueOf(name: LinkColumn, row: number): number {
    const column = this.#column(name);
    const valueIndex = column.valueIndexes?.[row] ?? row;
    if (column.values === undefined && column.reads < singleReads) {
      column.reads++;
      return column.numbers.at(valueIndex);
    }
    return this.values(name)[valueIndex] ?? 0;
  }

  /** Returns all values of a column, in row order. Rows that have no value in the column are skipped. */
  values(name: LinkColumn): Float64Array {
    const column = this.#column(name);
    column.values ??= column.numbers.values();
    return column.values;
  }

  countOf(name: LinkColumn): number {
    return this.#column(name).numbers.count;
  }

  /** Returns how many rows before `row` have a value in the column. */
  valueIndexOf(name: LinkColumn, row: number): number {
    return this.#column(name).valueIndexes?.[row] ?? row;
  }

  #column(name: LinkColumn): StoredColumn {
    let column = this.#columns.get(name);
    if (column === undefined) {
      const bytes = this.#bytesOf(name);
      const { valueIndexes, count } = this.#valueIndexesOf(name);
      column = { numbers: new NumberColumn(bytes, count), valueIndexes, values: undefined, reads: 0 };
      this.#columns.set(name, column);
    }
    return column;
  }

  #valueIndexesOf(name: LinkColumn): { readonly valueIndexes: Uint32Array | undefined; readonly count: number } {
    const has = linkColumns[name];
    const rowCount = this.#rowCount;
    if (this.#known.every(has)) return { valueIndexes: undefined, count: rowCount };
    const { kinds } = this;
    const valueIndexes = new Uint32Array(rowCount);
    let count = 0;
    for (let row = 0; row < rowCount; row++) {
      valueIndexes[row] = count;
      if (has(kinds[row] ?? 0)) count++;
    }
    return { valueIndexes, count };
  }

  #bytesOf(name: LinkColumn): Uint8Array {
    return defined(this.#bytes[linkColumnNames.indexOf(name)], 'a column');
  }

  #readKinds(): Uint8Array {
    const indexes = decodeNumbers(this.#bytesOf('kind'), this.#rowCount);
    const kinds = new Uint8Array(indexes.length);
    for (let row = 0; row < kinds.length; row++) kinds[row] = this.#knownKind(indexes[row] ?? 0);
    return kinds;
  }

  #knownKind(index: number): number {
    const kind = this.#known[index];
    if (kind === undefined) throw new DecodeError(`a link block has no row kind at index ${index}`);
    return kind;
  }
}
