// SPDX-License-Identifier: Apache-2.0
// Encodes command results, for other nodes and for idempotency rows.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { readTexts, writeTexts } from '../../lifecycle/fields-codec.ts';
import { ignoreReasons } from '../../lifecycle/transitions.ts';
import { readDeadReason, readLink, writeDeadReason, writeLink } from '../../links/rows/link.ts';
import { expectVersion, readFlag, readName, writeFlag } from '../rows/wire-fields.ts';
import { kvWriteVerdicts, notCreatedReasons } from './command-result.ts';
import type { CommandResult, CreatedLinks, KvWriteOutcome, LinkNotCreated, SingleResult } from './command-result.ts';
import { readStreamResult, writeStreamResult } from './stream-result.ts';

const formatVersion = 1;
const lifecycleVerdicts = ['done', ...ignoreReasons] as const;
const hashVerdicts = ['equal', 'different', 'unknown'] as const;

interface ResultCodec<Result> {
  /** Identifies the kind on the wire and in idempotency rows. Never change or reuse a number. */
  readonly number: number;
  write(writer: ByteWriter, result: Result): void;
  read(reader: ByteReader): Result;
}

/** Returns the codec of a result that has no fields. */
function withoutFields<Result extends CommandResult>(number: number, result: Result): ResultCodec<Result> {
  return { number, write: () => undefined, read: () => result };
}

/** One codec for each kind of result. A missing kind is a compile error. */
const codecs: {
  readonly [Kind in CommandResult['kind']]: ResultCodec<Extract<CommandResult, { readonly kind: Kind }>>;
} = {
  link: {
    number: 1,
    write: (writer, { link }) => writeLink(writer, link),
    read: (reader) => ({ kind: 'link', link: readLink(reader) }),
  },
  deleted: {
    number: 2,
    write: (writer, { revision }) => writer.varint(revision),
    read: (reader) => ({ kind: 'deleted', revision: reader.varint() }),
  },
  purged: {
    number: 26,
    write: (writer, { revision, seriesRevision }) => writer.varint(revision).varint(seriesRevision),
    read: (reader) => ({ kind: 'purged', revision: reader.varint(), seriesRevision: reader.varint() }),
  },
  taken: {
    number: 3,
    write: (writer, { dead }) => writeFlag(writer, dead),
    read: (reader) => ({ kind: 'taken', dead: readFlag(reader) }),
  },
  redraw: withoutFields(4, { kind: 'redraw' }),
  notFound: withoutFields(5, { kind: 'notFound' }),
  versionNotFound: withoutFields(23, { kind: 'versionNotFound' }),
  blocked: withoutFields(24, { kind: 'blocked' }),
  statusConflict: {
    number: 25,
    write: (writer, { option }) => writer.text(option),
    read: (reader) => ({ kind: 'statusConflict', option: reader.text() }),
  },
  gone: {
    number: 6,
    write: (writer, { reason }) => writeDeadReason(writer, reason),
    read: (reader) => ({ kind: 'gone', reason: readDeadReason(reader) }),
  },
  revisionMismatch: {
    number: 7,
    write: (writer, { actual }) => writer.varint(actual),
    read: (reader) => ({ kind: 'revisionMismatch', actual: reader.varint() }),
  },
  idempotencyMismatch: withoutFields(8, { kind: 'idempotencyMismatch' }),
  kv: {
    number: 9,
    write: (writer, { revision, existed }) => writeFlag(writer.varint(revision), existed),
    read: (reader) => ({ kind: 'kv', revision: reader.varint(), existed: readFlag(reader) }),
  },
  kvBatch: {
    number: 10,
    write: (writer, { revision }) => writer.varint(revision),
    read: (reader) => ({ kind: 'kvBatch', revision: reader.varint() }),
  },
  kvBatchMismatch: {
    number: 11,
    write: (writer, { operation, actual }) => writer.varint(operation).varint(actual),
    read: (reader) => ({ kind: 'kvBatchMismatch', operation: reader.varint(), actual: reader.varint() }),
  },
  collected: withoutFields(12, { kind: 'collected' }),
  nothing: withoutFields(13, { kind: 'nothing' }),
  stateHash: {
    number: 14,
    write: (writer, { verdict }) => writer.uint8(hashVerdicts.indexOf(verdict)),
    read: (reader) => ({ kind: 'stateHash', verdict: readName(reader, hashVerdicts) }),
  },
  moved: withoutFields(50, { kind: 'moved' }),
  lookAgain: withoutFields(15, { kind: 'lookAgain' }),
  lifecycle: {
    number: 16,
    write: (writer, { verdict }) => writer.uint8(lifecycleVerdicts.indexOf(verdict)),
    read: (reader) => ({ kind: 'lifecycle', verdict: readName(reader, lifecycleVerdicts) }),
  },
  holdings: {
    number: 17,
    write: (writer, { kept }) => writeTexts(writer, kept),
    read: (reader) => ({ kind: 'holdings', kept: readTexts(reader) }),
  },
  linksCreated: { number: 18, write: writeCreatedLinks, read: readCreatedLinks },
  kvWrites: { number: 19, write: writeOutcomes, read: readOutcomes },
  stream: { number: 20, write: writeStreamResult, read: readStreamResult },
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

type KvWritesDone = Extract<CommandResult, { readonly kind: 'kvWrites' }>;

function writeOutcomes(writer: ByteWriter, { outcomes }: KvWritesDone): void {
  writer.varint(outcomes.length);
  for (const { verdict, existed, revision } of outcomes)
    writeFlag(writer.uint8(kvWriteVerdicts.indexOf(verdict)).varint(revision), existed);
}

function readOutcomes(reader: ByteReader): KvWritesDone {
  const outcomes: KvWriteOutcome[] = [];
  const count = reader.varint();
  for (let i = 0; i < count; i++)
    outcomes.push({ verdict: readName(reader, kvWriteVerdicts), revision: reader.varint(), existed: readFlag(reader) });
  return { kind: 'kvWrites', outcomes };
}
