// SPDX-License-Identifier: Apache-2.0
// Encodes command results, for other nodes and for idempotency rows.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { readLink, writeLink } from '../../links/rows/link.ts';
import { expectVersion, readName } from '../rows/wire-fields.ts';
import { notCreatedReasons, resultCodecs } from './command-result.ts';
import type { CommandResult, CreatedLinks, LinkNotCreated, SingleResult } from './command-result.ts';

const formatVersion = 1;

interface ResultCodec<Result> {
  /** Identifies the kind on the wire and in idempotency rows. Never change or reuse a number. */
  readonly number: number;
  write(writer: ByteWriter, result: Result): void;
  read(reader: ByteReader): Result;
}

/** One codec for each kind of result. A missing kind is a compile error. */
const codecs: {
  readonly [Kind in CommandResult['kind']]: ResultCodec<Extract<CommandResult, { readonly kind: Kind }>>;
} = {
  ...resultCodecs,
  link: {
    number: 1,
    write: (writer, { link }) => writeLink(writer, link),
    read: (reader) => ({ kind: 'link', link: readLink(reader) }),
  },
  linksCreated: { number: 18, write: writeCreatedLinks, read: readCreatedLinks },
  atomicChange: {
    number: 21,
    write: (writer, { revision, results }) => {
      writer.varint(revision).varint(results.length);
      for (const result of results) writeResult(writer, result);
    },
    read: (reader) => {
      const revision = reader.varint();
      const results: SingleResult[] = [];
      for (let left = reader.varint(); left > 0; left--) results.push(readSingleResult(reader));
      return { kind: 'atomicChange', revision, results };
    },
  },
  atomicChangeRefused: {
    number: 22,
    write: (writer, { part, reason }) => writeResult(writer.varint(part), reason),
    read: (reader) => ({ kind: 'atomicChangeRefused', part: reader.varint(), reason: readSingleResult(reader) }),
  },
};

const codecsByNumber = new Map(
  Object.values(codecs).map((codec: ResultCodec<CommandResult>) => [codec.number, codec] as const),
);

export function encodeResult(result: CommandResult): Uint8Array {
  const writer = new ByteWriter().uint8(formatVersion);
  writeResult(writer, result);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeResult(bytes: Uint8Array): CommandResult {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'result');
  const result = readResult(reader);
  reader.end();
  return result;
}

export function writeResult(writer: ByteWriter, result: CommandResult): void {
  const codec: ResultCodec<CommandResult> = codecs[result.kind];
  codec.write(writer.uint8(codec.number), result);
}

/** @throws DecodeError */
export function readResult(reader: ByteReader): CommandResult {
  return readNumbered(reader, reader.uint8());
}

/** Rejects a nested transaction result before reading it, so that untrusted input cannot cause deep recursion. */
function readSingleResult(reader: ByteReader): SingleResult {
  const number = reader.uint8();
  const isSingle = number !== codecs.atomicChange.number && number !== codecs.atomicChangeRefused.number;
  if (!isSingle) throw new DecodeError('transactions cannot be nested');
  return readNumbered(reader, number) as SingleResult;
}

function readNumbered(reader: ByteReader, number: number): CommandResult {
  const codec = codecsByNumber.get(number);
  if (codec === undefined) throw new DecodeError(`result of unknown kind ${number}`);
  return codec.read(reader);
}

type LinksCreated = Extract<CommandResult, { readonly kind: 'linksCreated' }>;

function writeCreatedLinks(writer: ByteWriter, { created }: LinksCreated): void {
  writer.varint(created.codeLength).bytes(created.codes).varint(created.createdAtMs).varint(created.firstRevision);
  writer.varint(created.notCreated.length);
  for (const { row, reason } of created.notCreated) writer.varint(row).uint8(notCreatedReasons.indexOf(reason));
}

function readCreatedLinks(reader: ByteReader): LinksCreated {
  const codeLength = reader.varint();
  const codes = reader.bytes();
  const createdAtMs = reader.varint();
  const firstRevision = reader.varint();
  const notCreated: LinkNotCreated[] = [];
  const count = reader.varint();
  for (let i = 0; i < count; i++) {
    notCreated.push({ row: reader.varint(), reason: readName(reader, notCreatedReasons) });
  }
  const created: CreatedLinks = { codes, codeLength, createdAtMs, firstRevision, notCreated };
  return { kind: 'linksCreated', created };
}
