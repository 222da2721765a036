// SPDX-License-Identifier: Apache-2.0
// Encodes the run marks of the live rows in a link block. Nearly all links have the same mark, so a block lists the
// distinct ones, followed by a column with each row's number in that list. The number 0 stands for no mark.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { equalBytes } from '@shortlink/common/bytes.ts';
import { encodeNumbers, NumberColumn } from '../../chunk/format/number-column.ts';
import { readList, writeList } from '../../statemachine/rows/wire-fields.ts';

export function encodeRunMarks(marks: readonly (Uint8Array | undefined)[]): Uint8Array {
  const distinct: Uint8Array[] = [];
  const numbers = marks.map((mark) => {
    if (mark === undefined) return 0;
    const index = distinct.findIndex((known) => equalBytes(known, mark));
    return index === -1 ? distinct.push(mark) : index + 1;
  });
  const writer = new ByteWriter();
  writeList(writer, distinct, (_, mark) => writer.bytes(mark));
  return writer.raw(encodeNumbers(numbers)).finish();
}

export class RunMarks {
  readonly #distinct: readonly Uint8Array[];
  readonly #numbers: NumberColumn;

  /** @throws DecodeError, which `at` may also throw. */
  constructor(bytes: Uint8Array, liveRows: number) {
    const reader = new ByteReader(bytes);
    this.#distinct = readList(reader, () => reader.bytes());
    this.#numbers = new NumberColumn(bytes, liveRows, reader.offset, bytes.length);
  }

  at(liveIndex: number): Uint8Array | undefined {
    const number = this.#numbers.at(liveIndex);
    if (number > this.#distinct.length) throw new DecodeError(`a link block has no run mark ${number}`);
    return number === 0 ? undefined : this.#distinct[number - 1];
  }
}
