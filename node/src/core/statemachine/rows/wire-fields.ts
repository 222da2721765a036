// SPDX-License-Identifier: Apache-2.0
// Encodes the flags, optional fields and version bytes that the state machine's formats share. An absent optional field
// is encoded as 0, and a present one as 1 followed by its value.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';

export function writeFlag(writer: ByteWriter, flag: boolean): void {
  writer.uint8(flag ? 1 : 0);
}

/** @throws DecodeError when the byte is neither 0 nor 1. */
export function readFlag(reader: ByteReader): boolean {
  const flag = reader.uint8();
  if (flag > 1) throw new DecodeError(`invalid flag value ${flag}`);
  return flag === 1;
}

export function writeOptional<T>(writer: ByteWriter, value: T | undefined, write: (value: T) => void): void {
  writeFlag(writer, value !== undefined);
  if (value !== undefined) write(value);
}

export function readOptional<T>(reader: ByteReader, read: () => T): T | undefined {
  return readFlag(reader) ? read() : undefined;
}

export function writeOptionalNumber(writer: ByteWriter, value: number | undefined): void {
  writeFlag(writer, value !== undefined);
  if (value !== undefined) writer.varint(value);
}

export function readOptionalNumber(reader: ByteReader): number | undefined {
  return readFlag(reader) ? reader.varint() : undefined;
}

/** Reads an index into `names` and returns that element. @throws DecodeError if the index is out of range. */
export function readName<T>(reader: ByteReader, names: readonly T[]): T {
  const index = reader.uint8();
  const name = names[index];
  if (name === undefined) throw new DecodeError(`unknown enum value ${index}`);
  return name;
}

/** Reads and returns a format's version byte. @throws DecodeError if it is not one of `known`. */
export function expectVersion(reader: ByteReader, known: number | readonly number[], what: string): number {
  const actual = reader.uint8();
  const isKnown = typeof known === 'number' ? actual === known : known.includes(actual);
  if (!isKnown) throw new DecodeError(`${what} of unknown version ${actual}`);
  return actual;
}

export function writeList<T>(
  writer: ByteWriter,
  items: readonly T[],
  write: (writer: ByteWriter, item: T) => void,
): void {
  writer.varint(items.length);
  for (const item of items) write(writer, item);
}

export function readList<T>(reader: ByteReader, read: (reader: ByteReader) => T): T[] {
  const items: T[] = [];
  const count = reader.varint();
  for (let i = 0; i < count; i++) items.push(read(reader));
  return items;
}

export function readPositive(reader: ByteReader, field: string): number {
  const value = reader.varint();
  if (value === 0) throw new DecodeError(`${field} is 0`);
  return value;
}
