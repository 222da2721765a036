// SPDX-License-Identifier: Apache-2.0
// Reads the blocks, shared reports, webhooks and credentials of stored states.
// All functions throw ChunkCorruptError, ObjectMissingError and ObjectStoreError.
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { hasFields, isListOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { SortedRows } from '../../../core/chunk/rows/merge-rows.ts';
import { readShape } from '../../../core/cluster/map-codec.ts';
import { decodeEvent } from '../../../core/statemachine/rows/event-row.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { decodeLinkRow, isBlocked } from '../../../core/statemachine/rows/link-row.ts';
import type { LinkRow } from '../../../core/statemachine/rows/link-row.ts';
import { decodeRecordRow, recordIdOf, recordKinds, unexpired } from '../../../core/statemachine/rows/record-row.ts';
import type { RecordKind, RecordRow } from '../../../core/statemachine/rows/record-row.ts';
import { linkRange, newestRows } from './stored-rows.ts';
import type { KeyRange, Source } from './stored-rows.ts';

/** The objects of a state, with one list for each shard. */
export type StateObjects = readonly (readonly Source[])[];

const isWebhookList = isListOf(
  hasFields<{ id: string; paused?: string | undefined }>({ id: isText, paused: isOptional(isText) }),
);
/** The credential of audited requests while authentication is disabled. */
const anonymous = 'anonymous';
const hasDomain = hasFields<{ domain: string }>({ domain: isText });

/** Returns the codes of the restored links that are blocked only in the newer state. */
export async function lostBlocks(restored: StateObjects, newer: StateObjects): Promise<readonly string[]> {
  const blocked = new Set(await codesWhere(newer, isBlocked));
  return blocked.size === 0 ? [] : codesWhere(restored, (row, code) => blocked.has(code) && !isBlocked(row));
}

/** Returns the IDs of the unexpired reports that only the restored state has. */
export async function revivedReports(
  restored: StateObjects,
  newer: StateObjects,
  nowMs: number,
): Promise<readonly string[]> {
  const kept = await recordsOf(newer, 'sharedReport');
  return [...(await recordsOf(restored, 'sharedReport'))]
    .filter(([id, record]) => !kept.has(id) && unexpired(record, nowMs) !== undefined)
    .map(([id]) => id);
}

/** Returns the limits to a domain that the unexpired reports have only in the newer state, as `ID DOMAIN`. */
export async function lostReportLimits(
  restored: StateObjects,
  newer: StateObjects,
  nowMs: number,
): Promise<readonly string[]> {
  const domainOf = (record: RecordRow | undefined) => record && readShape(record.value, hasDomain)?.domain;
  const limited = await recordsOf(newer, 'sharedReport');
  return [...(await recordsOf(restored, 'sharedReport'))].flatMap(([id, record]) => {
    const domain = domainOf(limited.get(id));
    const isLost = domain !== undefined && domain !== domainOf(record) && unexpired(record, nowMs) !== undefined;
    return isLost ? `${id} ${domain}` : [];
  });
}

/** Returns the IDs of the webhooks that are paused only because of a restore. */
export async function pausedWebhooks(restored: StateObjects): Promise<readonly string[]> {
  return [...(await recordsOf(restored, 'webhook')).values()].flatMap(({ value }) => {
    const webhooks = readShape(value, isWebhookList) ?? [];
    return webhooks.filter(({ paused }) => paused === undefined).map(({ id }) => id);
  });
}

/** Node options are not stored, but only a cluster with authentication has a use for keys and users, or audits tokens. */
export async function showsAuthentication(state: StateObjects): Promise<boolean> {
  for (const kind of ['apiKey', 'user', 'event'] as const) {
    for await (const [, { value }] of recordsIn(state, kind))
      if (kind !== 'event' || (decodeEvent(value).credential ?? anonymous) !== anonymous) return true;
  }
  return false;
}

async function codesWhere(state: StateObjects, matches: (row: LinkRow, code: string) => boolean): Promise<string[]> {
  const codes: string[] = [];
  for await (const rows of rowsOf(state, linkRange)) {
    for (const { key, value } of rows) {
      const code = fromUtf8(key.subarray(1));
      if (matches(decodeLinkRow(code, value), code)) codes.push(code);
    }
  }
  return codes;
}

async function recordsOf(state: StateObjects, kind: RecordKind): Promise<ReadonlyMap<string, RecordRow>> {
  const records = new Map<string, RecordRow>();
  for await (const [id, record] of recordsIn(state, kind)) records.set(id, record);
  return records;
}

async function* recordsIn(state: StateObjects, kind: RecordKind): AsyncGenerator<readonly [string, RecordRow]> {
  const gte = Uint8Array.of(namespaces.record, recordKinds[kind]);
  const lt = Uint8Array.of(namespaces.record, recordKinds[kind] + 1);
  for await (const rows of rowsOf(state, { gte, lt })) {
    for (const { key, value } of rows) {
      const record = decodeRecordRow(value);
      if (record !== undefined) yield [recordIdOf(key.subarray(1)), record];
    }
  }
}

async function* rowsOf(state: StateObjects, range: KeyRange): SortedRows {
  for (const sources of state) yield* newestRows(sources, range);
}
