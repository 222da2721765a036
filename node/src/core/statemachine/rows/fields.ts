// SPDX-License-Identifier: Apache-2.0
// Derives the type, the encoding and the validation of a command, read, result or row from one list of its fields.
// The fields are encoded in the order of the list, without names or tags, so never reorder a list. Hot paths and
// irregular encodings are written by hand with `wire-fields.ts`. Read `../commands/kv/kv-put.ts` for an example.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import { expectVersion, readFlag, readList, readName, writeFlag, writeList } from './wire-fields.ts';

export interface Field<T> {
  readonly write: (writer: ByteWriter, value: T) => void;
  /** Does not call `problem`. @throws DecodeError */
  readonly read: (reader: ByteReader) => T;
  /** Returns why the value of the field `name` is invalid, or undefined if it is valid. */
  readonly problem?: Check<T>;
}

type Check<T> = (value: T, name: string) => string | undefined;

/** The encoding and validation of an object. */
export interface Codec<T> extends Field<T> {
  /** Returns the problem of the first invalid field. */
  readonly problem: (value: T) => string | undefined;
}

interface Omissible {
  readonly isOmissible: true;
}
type AnyField = Omit<Field<never>, 'read'> & Pick<Field<unknown>, 'read'>;
type Fields = Readonly<Record<string, AnyField>>;

/** The type that a field or a codec encodes. */
export type ValueOf<F extends AnyField> = ReturnType<F['read']>;

/** The type of an object with these fields. Its properties keep their doc comments. */
export type Values<F extends Fields> = {
  readonly [Name in keyof F as F[Name] extends Omissible ? never : Name]: ValueOf<F[Name]>;
} & { readonly [Name in keyof F as F[Name] extends Omissible ? Name : never]?: ValueOf<F[Name]> };

/** Makes the compiler's messages list an object's properties instead of the types that they are derived from. */
type Flat<T> = { [Name in keyof T]: T[Name] } & {};
type Tagged<Tag extends string, Name, F extends Fields> = Flat<Readonly<Record<Tag, Name>> & Values<F>>;

const varint: Field<number> = { write: (writer, value) => writer.varint(value), read: (reader) => reader.varint() };
const text: Field<string> = { write: (writer, value) => writer.text(value), read: (reader) => reader.text() };
const flag: Field<boolean> = { write: writeFlag, read: readFlag };
/** Reading returns a view of the input. */
const bytes: Field<Uint8Array> = { write: (writer, value) => writer.bytes(value), read: (reader) => reader.bytes() };
/** For a value that outlives the input. */
const copiedBytes: Field<Uint8Array> = { write: bytes.write, read: (reader) => copyBytes(reader.bytes()) };

/** Encodes the index of a name in one byte, so only append to `names`. */
function oneOf<const T>(names: readonly T[]): Field<T> {
  return { write: (writer, name) => writer.uint8(names.indexOf(name)), read: (reader) => readName(reader, names) };
}

/** Encodes undefined as 0, and any other value as 1 followed by the value. */
function optional<T>({ write, read, problem }: Field<T>): Field<T | undefined> {
  return {
    write(writer, value) {
      writeFlag(writer, value !== undefined);
      if (value !== undefined) write(writer, value);
    },
    read: (reader) => (readFlag(reader) ? read(reader) : undefined),
    ...(problem && { problem: (value, name) => (value === undefined ? undefined : problem(value, name)) }),
  };
}

/** Lets an object leave out the property of a field that can be undefined. The encoding is unchanged. */
function omissible<T>(value: Field<T | undefined>): Field<T | undefined> & Omissible {
  return { ...value, isOmissible: true };
}

/** Encodes the number of items, and then each item. */
function list<T>({ write, read, problem }: Field<T>): Field<readonly T[]> {
  return {
    write: (writer, items) => writeList(writer, items, write),
    read: (reader) => readList(reader, read),
    ...(problem && { problem: (items, name) => firstProblem(items, (item) => problem(item, name)) }),
  };
}

/** Adds a check, which runs before those that the field already has. */
function checked<T>({ write, read, problem }: Field<T>, check: Check<T>): Field<T> {
  return { write, read, problem: (value, name) => check(value, name) ?? problem?.(value, name) };
}

/** Encodes a value in the form of another field. */
function converted<T, Form>(form: Field<Form>, encode: (value: T) => Form, decode: (form: Form) => T): Field<T> {
  const { write, read, problem } = form;
  return {
    write: (writer, value) => write(writer, encode(value)),
    read: (reader) => decode(read(reader)),
    ...(problem && { problem: (value, name) => problem(encode(value), name) }),
  };
}

function struct<F extends Fields>(fields: F): Codec<Flat<Values<F>>> {
  return objectCodec(fields, () => ({}));
}

export const field = {
  varint,
  text,
  flag,
  bytes,
  copiedBytes,
  oneOf,
  optional,
  omissible,
  list,
  checked,
  converted,
  struct,
};

/** Returns the codec of a command's fields. Its `type` is not encoded, because the command's number precedes them. */
export function commandCodec<Type extends string, F extends Fields>(
  type: Type,
  fields: F,
): Codec<Tagged<'type', Type, F>> {
  return objectCodec(fields, () => ({ type }));
}

/** Encodes a version byte, and then the value. */
export function encodeRow<T>(version: number, { write }: Field<T>, value: T): Uint8Array {
  const writer = new ByteWriter().uint8(version);
  write(writer, value);
  return writer.finish();
}

/** @throws DecodeError if the row has another version, or bytes after the value. */
export function decodeRow<T>(version: number, { read }: Field<T>, row: Uint8Array, what: string): T {
  const reader = new ByteReader(row);
  expectVersion(reader, version, what);
  const value = read(reader);
  reader.end();
  return value;
}

interface Variant {
  /** Identifies the variant on the wire and in rows. Never change or reuse a number. */
  readonly number: number;
  readonly fields: Fields;
}

/** Returns the number and codec of each variant of a union. The property `tag` of a value names its variant. */
export function variantCodecs<Tag extends string, Table extends Readonly<Record<string, Variant>>>(
  tag: Tag,
  table: Table,
): { readonly [Name in keyof Table]: Codec<Tagged<Tag, Name, Table[Name]['fields']>> & Pick<Variant, 'number'> } {
  const codecs = Object.entries(table).map(([name, { number, fields }]) => [
    name,
    { number, ...objectCodec(fields, () => ({ [tag]: name })) },
  ]);
  return Object.fromEntries(codecs);
}

/** The union of the types in a table of codecs. */
export type VariantOf<Codecs extends Fields> = ValueOf<Codecs[keyof Codecs]>;

type Properties = Record<string, unknown>;

function objectCodec<T>(fields: Fields, create: () => Properties): Codec<T> {
  const all = Object.entries(fields).map(([name, one]) => ({ name, ...(one as Field<unknown>) }));
  const checks = all.flatMap(({ name, problem }) => (problem === undefined ? [] : [{ name, problem }]));
  return {
    write(writer, value) {
      for (const { name, write } of all) write(writer, (value as Properties)[name]);
    },
    read(reader) {
      const value = create();
      for (const { name, read } of all) value[name] = read(reader);
      return value as T;
    },
    problem: (value) => firstProblem(checks, ({ name, problem }) => problem((value as Properties)[name], name)),
  };
}

export function firstProblem<T>(items: Iterable<T>, problemOf: (item: T) => string | undefined): string | undefined {
  for (const item of items) {
    const problem = problemOf(item);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
