// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of one record and of a page of records. Most of them treat expired records as nonexistent.
import { prefixEnd } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { namespaces } from '../rows/keys.ts';
import { decodeRecordRow, recordIdOf, recordKinds, recordTimeMs, unexpired } from '../rows/record-row.ts';
import { routingKeyOfRow } from '../rows/row-owner.ts';
import {
  readList,
  readOptional,
  readOptionalNumber,
  readPositive,
  writeList,
  writeOptional,
  writeOptionalNumber,
} from '../rows/wire-fields.ts';
import type { HotScan } from '../state/generations.ts';
import type { ReadContext, ReadSpec, ResultSpec } from './base/read-spec.ts';
import type { ReadOpOf, ReadResultOf, RecordEntry } from './base/reads.ts';
import { getRow, getRows, scanRows } from './base/tiers.ts';
import type { Tiers } from './base/tiers.ts';

export const recordRead: ReadSpec<ReadOpOf<'record'>> = {
  number: 11,
  write: (writer, { key }) => void writer.bytes(key),
  read: (reader) => ({ type: 'record', key: reader.bytes() }),
  revealedLink: () => 'none',
  routingKey: ({ key }) => routingKeyOfRow(namespaces.record, key),
  execute: ({ key }, tiers, { state }) => ({
    kind: 'records',
    records: entriesOf(key, getRow(tiers, namespaces.record, key), state),
    next: undefined,
  }),
  executeMany(operations, tiers, { state }) {
    const keys = operations.map(({ key }) => key);
    const rows = getRows(tiers, namespaces.record, keys);
    return keys.map((key, i) => ({ kind: 'records', records: entriesOf(key, rows[i], state), next: undefined }));
  },
};

export const recordsRead: ReadSpec<ReadOpOf<'records'>> = {
  number: 12,
  write: (writer, { gte, limit }) => void writer.bytes(gte).varint(limit),
  read: (reader) => ({ type: 'records', gte: reader.bytes(), limit: readPositive(reader, 'limit') }),
  revealedLink: () => 'none',
  execute: ({ gte, limit }, tiers, { state }) =>
    readPage(tiers, { gte, lt: prefixEnd(gte.subarray(0, 1)), limit }, state),
};

export const recordRangeRead: ReadSpec<ReadOpOf<'recordRange'>> = {
  number: 34,
  write: (writer, { gte, lt }) => void writer.bytes(gte).bytes(lt),
  read: (reader) => ({ type: 'recordRange', gte: reader.bytes(), lt: reader.bytes() }),
  revealedLink: () => 'none',
  execute: ({ gte, lt }, tiers, { state }) => readPage(tiers, { gte, lt, limit: Infinity }, state),
};

export const storedRecordsRead: ReadSpec<ReadOpOf<'storedRecords'>> = {
  number: 35,
  write: (writer, { gte, lt }) => void writer.bytes(gte).bytes(lt),
  read: (reader) => ({ type: 'storedRecords', gte: reader.bytes(), lt: reader.bytes() }),
  revealedLink: () => 'none',
  execute: ({ gte, lt }, tiers, { state }) =>
    readPage(tiers, { gte, lt, limit: Infinity }, { ...state, timeMs: 0, heldAtMs: undefined }),
};

export const recordsResult: ResultSpec<ReadResultOf<'records'>> = {
  number: 14,
  write(writer, { records, next }) {
    writeList(writer, records, (_, { id, value, revision, expiresAtMs }) =>
      writeOptionalNumber(writer.text(id).bytes(value).varint(revision), expiresAtMs),
    );
    writeOptional(writer, next, (id) => writer.text(id));
  },
  read: (reader) => ({
    kind: 'records',
    records: readList(reader, () => ({
      id: reader.text(),
      value: reader.bytes(),
      revision: reader.varint(),
      expiresAtMs: readOptionalNumber(reader),
    })),
    next: readOptional(reader, () => reader.text()),
  }),
};

function entriesOf(key: Uint8Array, row: Uint8Array | undefined, state: ReadContext['state']): RecordEntry[] {
  // Nodes check the expiry of a session with their own clock, so that people can sign in while shard time is ahead.
  const timeMs = key[0] === recordKinds.session ? 0 : recordTimeMs(key, state.timeMs, state.heldAtMs);
  const record = unexpired(decodeRecordRow(row), timeMs);
  return record === undefined ? [] : [{ ...record, id: recordIdOf(key) }];
}

function readPage(
  tiers: Tiers,
  { gte, lt, limit }: Pick<HotScan, 'gte' | 'lt' | 'limit'>,
  state: ReadContext['state'],
): ReadResultOf<'records'> {
  const size = { limit: Math.min(limit, limits.rangePageMaxRows), maxBytes: limits.rangePageMaxBytes };
  const { rows, more } = scanRows(tiers, namespaces.record, { gte, lt, ...size });
  const records = rows.flatMap(({ key, value }) => entriesOf(key, value, state));
  const last = more ? rows.at(-1) : undefined;
  return { kind: 'records', records, next: last && recordIdOf(last.key) };
}
