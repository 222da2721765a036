// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { NumberColumn } from '../../chunk/format/number-column.ts';
import { isLinkKind, linkColumnNames, linkColumns } from './link-block-layout.ts';
import type { LinkColumn } from './link-block-layout.ts';

/** After this many reads of single values, the whole column is decoded. */
const singleReads = 3;

interface StoredColumn {
  readonly numbers: NumberColumn;
  /** Returns whether a row of a given kind has a value. Undefined if every row has one. */
  readonly has: ((kind: number) => boolean) | undefined;
  /** The row at which `valueIndexOf` last stopped, so that reading rows in order counts each of them only once. */
  row: number;
  /** The number of values before `row`. */
  valueIndex: number;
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
  readonly #block: Uint8Array;
  /** The offset of each column in the block, in the order of `linkColumnNames`. */
  readonly #offsets: readonly number[];
  readonly #columns = linkColumnNames.map((): StoredColumn | undefined => undefined);
  #lazyKinds: Uint8Array | undefined;

  /**
   * Locates the columns without decoding them, and moves `reader`, which reads `block`, past them.
   *
   * @throws DecodeError, which the methods may also throw.
   */
  constructor(block: Uint8Array, reader: ByteReader, rowCount: number) {
    this.#known = reader.bytes();
    if (!this.#allKinds(isLinkKind)) throw new DecodeError('a link block lists a kind that does not exist');
    this.#block = block;
    this.#offsets = linkColumnNames.map(() => {
      const { offset } = reader;
      reader.skip(reader.varint());
      return offset;
    });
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
    return !this.#allKinds((kind) => (kind & bits) === 0);
  }

  valueOf(name: LinkColumn, row: number): number {
    const column = this.#column(name);
    const valueIndex = this.#valueIndex(column, row);
    if (column.values === undefined && column.reads < singleReads) {
      column.reads++;
      return column.numbers.at(valueIndex);
    }
    column.values ??= column.numbers.values();
    return column.values[valueIndex] ?? 0;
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
    return this.#valueIndex(this.#column(name), row);
  }

  #valueIndex(column: StoredColumn, row: number): number {
    if (column.has === undefined) return row;
    if (row >= column.row) column.valueIndex += this.countRows(column.has, column.row, row);
    else column.valueIndex -= this.countRows(column.has, row, column.row);
    column.row = row;
    return column.valueIndex;
  }

  /** Returns how many rows from `start` to `end` have a kind that passes the test. */
  countRows(test: (kind: number) => boolean, start = 0, end = this.#rowCount): number {
    const { kinds } = this;
    let count = 0;
    for (let row = start; row < end; row++) if (test(kinds[row] ?? 0)) count++;
    return count;
  }

  #column(name: LinkColumn): StoredColumn {
    const position = linkColumnNames.indexOf(name);
    return (this.#columns[position] ??= this.#openColumn(position, linkColumns[name]));
  }

  #openColumn(position: number, hasValue: (kind: number) => boolean): StoredColumn {
    const reader = new ByteReader(this.#block, defined(this.#offsets[position], 'a column'));
    const length = reader.varint();
    const has = this.#allKinds(hasValue) ? undefined : hasValue;
    const count = has === undefined ? this.#rowCount : this.countRows(has);
    const numbers = new NumberColumn(this.#block, count, reader.offset, reader.offset + length);
    return { numbers, has, row: 0, valueIndex: 0, values: undefined, reads: 0 };
  }

  /** Uses a loop, because V8 does not inline `every` of a typed array. */
  #allKinds(test: (kind: number) => boolean): boolean {
    for (let i = 0; i < this.#known.length; i++) if (!test(this.#known[i] ?? 0)) return false;
    return true;
  }

  #readKinds(): Uint8Array {
    const kinds = new Uint8Array(this.#rowCount);
    this.#column('kind').numbers.decodeInto(kinds, (index) => this.#knownKind(index));
    return kinds;
  }

  #knownKind(index: number): number {
    const kind = this.#known[index];
    if (kind === undefined) throw new DecodeError(`a link block has no row kind at index ${index}`);
    return kind;
  }
}
