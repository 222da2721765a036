// SPDX-License-Identifier: Apache-2.0
// Encodes and validates the simple fields that the chunk lifecycle's log entries and rows share. Only commands are
// validated. Read `types.ts` next for the records that consist of these fields.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { fromHex, toHex, utf8 } from '@shortlink/common/bytes.ts';
import { numberProblem } from '../statemachine/commands/base/field-problems.ts';
import { field, firstProblem } from '../statemachine/rows/fields.ts';
import type { Field } from '../statemachine/rows/fields.ts';

/**
 * The maximum length of a list of nodes, replicas or names. It far exceeds the needs of any real cluster, but still
 * bounds memory use.
 */
const listMax = 100_000;

const digestPattern = /^[0-9a-f]{64}$/;
const checksumPattern = /^(?:[0-9a-f]{2}){1,64}$/;
/** Object names are limited because they are also used as row keys. */
const objectNameMaxBytes = 512;
const namesMax = 10_000;

/** An ID or an amount, which is a positive integer. */
export const countField = field.checked(field.varint, (value, name) => numberProblem(name, value, 1));
export const nodeField = field.checked(field.text, (node) => (node === '' ? 'node is empty' : undefined));
export const nameField = field.checked(field.text, nameProblem);
export const textsField = boundedList(field.text);

const hexField = field.converted(field.bytes, fromHex, toHex);
export const digestField = field.checked(hexField, (digest) =>
  digestPattern.test(digest) ? undefined : 'digest is not 64 hexadecimal digits',
);
export const checksumField = field.checked(hexField, (checksum) =>
  checksumPattern.test(checksum) ? undefined : 'checksum is not 1 to 64 bytes in hexadecimal',
);

function nameProblem(name: string): string | undefined {
  const bytes = utf8(name).length;
  if (bytes > 0 && bytes <= objectNameMaxBytes) return undefined;
  return `object name must be 1 to ${objectNameMaxBytes} bytes, got ${bytes}`;
}

export function namesProblem(names: readonly string[]): string | undefined {
  if (names.length > namesMax) return `at most ${namesMax} object names are allowed, got ${names.length}`;
  return firstProblem(names, nameProblem);
}

export function distinctNamesProblem(names: readonly string[]): string | undefined {
  return new Set(names).size === names.length ? namesProblem(names) : 'duplicate object name';
}

/** Like `field.list`, but reading rejects more than `listMax` items. */
export function boundedList<T>(item: Field<T>): Field<readonly T[]> {
  return { ...field.list(item), read: (reader) => readList(reader, () => item.read(reader)) };
}

export function writeTexts(writer: ByteWriter, texts: readonly string[]): void {
  writer.varint(texts.length);
  for (const text of texts) writer.text(text);
}

export function readTexts(reader: ByteReader): string[] {
  return readList(reader, () => reader.text());
}

/**
 * Reads a list.
 *
 * @throws DecodeError if its length exceeds `listMax`.
 */
function readList<T>(reader: ByteReader, read: () => T): T[] {
  const count = reader.varint();
  if (count > listMax) throw new DecodeError(`invalid list length ${count}`);
  const items: T[] = [];
  for (let i = 0; i < count; i++) items.push(read());
  return items;
}
