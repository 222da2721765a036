// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of one record and of a page of records. Most of them treat expired records as nonexistent.
import { prefixEnd } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { namespaces } from '../rows/keys.ts';
import { decodeRecordRow, recordIdOf, recordKinds, recordTimeMs, unexpired } from '../rows/record-row.ts';
import { routingKeyOfRow } from '../rows/row-owner.ts';
import type { HotScan } from '../state/generations.ts';
import type { ReadContext, ReadSpec } from './base/read-spec.ts';
import { readCodecs } from './base/reads.ts';
import type { ReadOpOf, ReadResultOf, RecordEntry } from './base/reads.ts';
import { getRow, getRows, scanRows } from './base/tiers.ts';
import type { Tiers } from './base/tiers.ts';

export const recordRead: ReadSpec<ReadOpOf<'record'>> = {
  ...readCodecs.record,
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
  ...readCodecs.records,
  revealedLink: () => 'none',
  execute: ({ gte, limit }, tiers, { state }) =>
    readPage(tiers, { gte, lt: prefixEnd(gte.subarray(0, 1)), limit }, state),
};

export const recordRangeRead: ReadSpec<ReadOpOf<'recordRange'>> = {
  ...readCodecs.recordRange,
  revealedLink: () => 'none',
  execute: ({ gte, lt }, tiers, { state }) => readPage(tiers, { gte, lt, limit: Infinity }, state),
};

export const storedRecordsRead: ReadSpec<ReadOpOf<'storedRecords'>> = {
  ...readCodecs.storedRecords,
  revealedLink: () => 'none',
  execute: ({ gte, lt }, tiers, { state }) =>
    readPage(tiers, { gte, lt, limit: Infinity }, { ...state, timeMs: 0, heldAtMs: undefined }),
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
