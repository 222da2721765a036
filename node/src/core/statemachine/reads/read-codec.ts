// SPDX-License-Identifier: Apache-2.0
// Encodes reads and their results, as nodes send them to each other.
import { unreachable } from '@shortlink/common/assert.ts';
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { readTexts, writeTexts } from '../../lifecycle/fields-codec.ts';
import { readLifecycleView, writeLifecycleView } from '../../lifecycle/view-codec.ts';
import { pointNamespaces } from '../rows/keys.ts';
import type { Link } from '../rows/link-in-answers.ts';
import { readDeadReason, readLink, writeDeadReason, writeLink } from '../rows/link-in-answers.ts';
import { decodeStreamHead, encodeStreamHead } from '../rows/stream-head.ts';
import { expectVersion, readFlag, readOptional, writeFlag, writeOptional } from '../rows/wire-fields.ts';
import type { ChangedPoint } from './change-log.ts';
import type { ChangedRow, KvRow, ReadOp, ReadResult } from './reads.ts';

const formatVersion = 1;

/** Numbers on the wire between nodes: never change one, never use one again. */
const operationTypes = {
  link: 1,
  links: 2,
  kvGet: 3,
  kvRange: 4,
  lifecycle: 5,
  changes: 6,
  stream: 7,
  streams: 8,
  changedRows: 9,
} as const satisfies Record<ReadOp['type'], number>;
const resultKinds = {
  link: 1,
  notFound: 2,
  gone: 3,
  links: 4,
  kv: 5,
  kvRange: 6,
  lifecycle: 7,
  changes: 8,
  streamRead: 9,
  streams: 10,
  cold: 11,
  changedRows: 12,
} as const satisfies Record<ReadResult['kind'], number>;

export function encodeReadOp(operation: ReadOp): Uint8Array {
  const writer = new ByteWriter().uint8(formatVersion).uint8(operationTypes[operation.type]);
  switch (operation.type) {
    case 'link':
      writer.text(operation.code);
      break;
    case 'links':
      writer.text(operation.creatorId).varint(operation.afterRevision).varint(operation.limit);
      break;
    case 'kvGet':
      writer.bytes(operation.key);
      break;
    case 'lifecycle':
      writer.varint(operation.knownVersion);
      break;
    case 'stream':
      writer.text(operation.name).varint(operation.maxBytes);
      writeOptional(writer, operation.from, (number) => writer.varint(number));
      writeFlag(writer, operation.byShardTime ?? false);
      break;
    case 'streams':
      writer.text(operation.prefix).text(operation.after).varint(operation.limit);
      break;
    case 'changes':
      writeOptional(writer, operation.after, (index) => writer.varint(index));
      writeFlag(writer, operation.withOwners);
      break;
    case 'changedRows':
      writeFlag(writer.varint(operation.after), operation.withOwners);
      break;
    case 'kvRange':
      writer.bytes(operation.gte);
      writeOptional(writer, operation.lt, (lt) => writer.bytes(lt));
      writeFlag(writer, operation.reverse);
      writer.varint(operation.limit).varint(operation.maxBytes);
      writeFlag(writer, operation.keysOnly);
      break;
    default:
      unreachable(operation);
  }
  return writer.finish();
}

/** @throws DecodeError, also for an operation that breaks a limit: nothing invalid comes in from another node. */
export function decodeReadOp(bytes: Uint8Array): ReadOp {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'read operation');
  const operation = readOperation(reader);
  reader.end();
  if (operation.type === 'links') checkCreator(operation);
  return operation;
}

/** The keys of the index of creators have no room for more. */
function checkCreator({ creatorId, afterRevision }: Extract<ReadOp, { readonly type: 'links' }>): void {
  if (!fitsUtf8(creatorId, limits.creatorIdMaxBytes))
    throw new DecodeError(`creatorId must have at most ${limits.creatorIdMaxBytes} bytes`);
  if (afterRevision === Number.MAX_SAFE_INTEGER) throw new DecodeError('there is no revision after 2^53 - 1');
}

function readOperation(reader: ByteReader): ReadOp {
  const type = reader.uint8();
  switch (type) {
    case operationTypes.link:
      return { type: 'link', code: reader.text() };
    case operationTypes.links:
      return {
        type: 'links',
        creatorId: reader.text(),
        afterRevision: reader.varint(),
        limit: readPositive(reader, 'limit'),
      };
    case operationTypes.kvGet:
      return { type: 'kvGet', key: reader.bytes() };
    case operationTypes.lifecycle:
      return { type: 'lifecycle', knownVersion: reader.varint() };
    case operationTypes.stream: {
      const name = reader.text();
      const maxBytes = reader.varint();
      const from = readOptional(reader, () => reader.varint());
      return { type: 'stream', name, maxBytes, from, byShardTime: readFlag(reader) };
    }
    case operationTypes.streams:
      return {
        type: 'streams',
        prefix: reader.text(),
        after: reader.text(),
        limit: readPositive(reader, 'limit'),
      };
    case operationTypes.changes:
      return { type: 'changes', after: readOptional(reader, () => reader.varint()), withOwners: readFlag(reader) };
    case operationTypes.changedRows:
      return { type: 'changedRows', after: reader.varint(), withOwners: readFlag(reader) };
    case operationTypes.kvRange:
      return {
        type: 'kvRange',
        gte: reader.bytes(),
        lt: readOptional(reader, () => reader.bytes()),
        reverse: readFlag(reader),
        limit: readPositive(reader, 'limit'),
        maxBytes: readPositive(reader, 'maxBytes'),
        keysOnly: readFlag(reader),
      };
    default:
      throw new DecodeError(`read operation of unknown type ${type}`);
  }
}

function readPositive(reader: ByteReader, field: string): number {
  const value = reader.varint();
  if (value === 0) throw new DecodeError(`${field} is 0`);
  return value;
}

export function encodeReadResult(result: ReadResult): Uint8Array {
  const writer = new ByteWriter().uint8(formatVersion).uint8(resultKinds[result.kind]);
  switch (result.kind) {
    case 'link':
      writeLink(writer, result.link);
      break;
    case 'notFound':
    case 'cold':
      break;
    case 'lifecycle':
      writeLifecycleView(writer, result.view);
      break;
    case 'streamRead':
      writer.bytes(encodeStreamHead(result.head)).varint(result.batches.length);
      for (const { number, batch } of result.batches) writer.varint(number).bytes(batch);
      writeFlag(writer, result.more);
      break;
    case 'streams':
      writer.varint(result.names.length);
      for (const name of result.names) writer.text(name);
      writeOptional(writer, result.next, (next) => writer.text(next));
      break;
    case 'changes':
      writer.varint(result.index).varint(result.revision);
      writeFlag(writer, result.isWhole);
      writeOptional(writer, result.points, (points) => writePoints(writer, points));
      break;
    case 'changedRows':
      writeOptional(writer.varint(result.index), result.rows, (rows) => writeChangedRows(writer, rows));
      break;
    case 'gone':
      writeDeadReason(writer, result.reason);
      break;
    case 'links':
      writer.varint(result.links.length);
      for (const link of result.links) writeLink(writer, link);
      writeOptional(writer, result.nextRevision, (revision) => writer.varint(revision));
      break;
    case 'kv':
      writeOptional(writer, result.row, (row) => writeRow(writer, row));
      writer.varint(result.shardRevision);
      break;
    case 'kvRange':
      writer.varint(result.rows.length);
      for (const row of result.rows) writeRow(writer, row);
      writeFlag(writer, result.more);
      writer.varint(result.shardRevision);
      // Without a flag before it, so that all other pages are as release 0.1 reads them.
      if (result.skippedTo !== undefined) writer.bytes(result.skippedTo);
      break;
    default:
      unreachable(result);
  }
  return writer.finish();
}

/** @throws DecodeError */
export function decodeReadResult(bytes: Uint8Array): ReadResult {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'read result');
  const result = readResult(reader);
  reader.end();
  return result;
}

function readResult(reader: ByteReader): ReadResult {
  const kind = reader.uint8();
  switch (kind) {
    case resultKinds.link:
      return { kind: 'link', link: readLink(reader) };
    case resultKinds.notFound:
      return { kind: 'notFound' };
    case resultKinds.cold:
      return { kind: 'cold' };
    case resultKinds.lifecycle:
      return { kind: 'lifecycle', view: readLifecycleView(reader) };
    case resultKinds.gone:
      return { kind: 'gone', reason: readDeadReason(reader) };
    case resultKinds.streamRead:
      return {
        kind: 'streamRead',
        head: decodeStreamHead(reader.bytes()),
        batches: readList(reader, () => ({ number: reader.varint(), batch: reader.bytes() })),
        more: readFlag(reader),
      };
    case resultKinds.streams:
      return {
        kind: 'streams',
        names: readList(reader, () => reader.text()),
        next: readOptional(reader, () => reader.text()),
      };
    case resultKinds.changes:
      return {
        kind: 'changes',
        index: reader.varint(),
        revision: reader.varint(),
        isWhole: readFlag(reader),
        points: readOptional(reader, () => readList(reader, readPoint)),
      };
    case resultKinds.changedRows:
      return {
        kind: 'changedRows',
        index: reader.varint(),
        rows: readOptional(reader, () => readList(reader, readChangedRow)),
      };
    case resultKinds.links: {
      const links: Link[] = readList(reader, readLink);
      return { kind: 'links', links, nextRevision: readOptional(reader, () => reader.varint()) };
    }
    case resultKinds.kv: {
      const row = readOptional(reader, () => readRow(reader));
      return { kind: 'kv', row, shardRevision: reader.varint() };
    }
    case resultKinds.kvRange: {
      const rows = readList(reader, readRow);
      const page = { kind: 'kvRange', rows, more: readFlag(reader), shardRevision: reader.varint() } as const;
      return page.more && rows.length === 0 ? { ...page, skippedTo: reader.bytes() } : page;
    }
    default:
      throw new DecodeError(`read result of unknown kind ${kind}`);
  }
}

function writePoints(writer: ByteWriter, points: readonly ChangedPoint[]): void {
  writer.varint(points.length);
  for (const point of points) writePoint(writer, point);
}

function writePoint(writer: ByteWriter, { namespace, suffix, owners }: ChangedPoint): void {
  writer.uint8(namespace).bytes(suffix);
  writeOptional(writer, owners, (names) => writeTexts(writer, names));
}

function writeChangedRows(writer: ByteWriter, rows: readonly ChangedRow[]): void {
  writer.varint(rows.length);
  for (const { point, result } of rows) {
    writePoint(writer, point);
    writer.bytes(encodeReadResult(result));
  }
}

function readChangedRow(reader: ByteReader): ChangedRow {
  const point = readPoint(reader);
  const bytes = reader.bytes();
  if (bytes[1] === resultKinds.changedRows) throw new DecodeError('changed rows within a changed row');
  return { point, result: decodeReadResult(bytes) };
}

function readPoint(reader: ByteReader): ChangedPoint {
  const namespace = reader.uint8();
  const known = pointNamespaces.find((one) => one === namespace);
  if (known === undefined) throw new DecodeError(`changed row of an unknown kind ${namespace}`);
  const point = { namespace: known, suffix: reader.bytes() };
  const owners = readOptional(reader, () => readTexts(reader));
  return owners === undefined ? point : { ...point, owners };
}

function readList<T>(reader: ByteReader, read: (reader: ByteReader) => T): T[] {
  const items: T[] = [];
  const count = reader.varint();
  for (let i = 0; i < count; i++) items.push(read(reader));
  return items;
}

function writeRow(writer: ByteWriter, row: KvRow): void {
  writer.bytes(row.key).bytes(row.value).varint(row.createRevision).varint(row.revision).varint(row.version);
}

function readRow(reader: ByteReader): KvRow {
  return {
    key: reader.bytes(),
    value: reader.bytes(),
    createRevision: reader.varint(),
    revision: reader.varint(),
    version: reader.varint(),
  };
}
