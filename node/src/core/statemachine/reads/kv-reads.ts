// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of one key and of a range of keys.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { textOrUndefined } from '@shortlink/common/bytes.ts';
import {
  readFlag,
  readList,
  readOptional,
  readPositive,
  writeFlag,
  writeList,
  writeOptional,
} from '../rows/wire-fields.ts';
import type { ReadSpec, ResultSpec } from './base/read-spec.ts';
import type { KvRow, ReadOpOf, ReadResultOf } from './base/reads.ts';
import { readKey, readRange } from './read-range.ts';

export const kvGetRead: ReadSpec<ReadOpOf<'kvGet'>> = {
  number: 3,
  write: (writer, { key }) => void writer.bytes(key),
  read: (reader) => ({ type: 'kvGet', key: reader.bytes() }),
  revealedLink: ({ key }) => {
    const code = textOrUndefined(key);
    return code === undefined ? 'none' : { code };
  },
  routingKey: ({ key }) => key,
  execute(operation, tiers, { state }) {
    return { kind: 'kv', row: readKey(tiers, operation.key), shardRevision: state.revision };
  },
};

export const kvResult: ResultSpec<ReadResultOf<'kv'>> = {
  number: 5,
  write(writer, result) {
    writeOptional(writer, result.row, (row) => writeRow(writer, row));
    writer.varint(result.shardRevision);
  },
  read: (reader) => ({ kind: 'kv', row: readOptional(reader, () => readRow(reader)), shardRevision: reader.varint() }),
};

export const kvRangeRead: ReadSpec<ReadOpOf<'kvRange'>> = {
  number: 4,
  write(writer, operation) {
    writer.bytes(operation.gte);
    writeOptional(writer, operation.lt, (lt) => writer.bytes(lt));
    writeFlag(writer, operation.reverse);
    writer.varint(operation.limit).varint(operation.maxBytes);
    writeFlag(writer, operation.keysOnly);
  },
  read: (reader) => ({
    type: 'kvRange',
    gte: reader.bytes(),
    lt: readOptional(reader, () => reader.bytes()),
    reverse: readFlag(reader),
    limit: readPositive(reader, 'limit'),
    maxBytes: readPositive(reader, 'maxBytes'),
    keysOnly: readFlag(reader),
  }),
  revealedLink: () => 'any',
  execute: (operation, tiers, { state }) => ({
    kind: 'kvRange',
    ...readRange(tiers, operation),
    shardRevision: state.revision,
  }),
};

export const kvRangeResult: ResultSpec<ReadResultOf<'kvRange'>> = {
  number: 6,
  write(writer, result) {
    writeList(writer, result.rows, writeRow);
    writeFlag(writer, result.more);
    writer.varint(result.shardRevision);
    // This optional field needs no presence flag, because exactly the empty pages with `more` have it.
    if (result.skippedTo !== undefined) writer.bytes(result.skippedTo);
  },
  read(reader) {
    const rows = readList(reader, readRow);
    const page = { kind: 'kvRange', rows, more: readFlag(reader), shardRevision: reader.varint() } as const;
    return page.more && rows.length === 0 ? { ...page, skippedTo: reader.bytes() } : page;
  },
};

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
