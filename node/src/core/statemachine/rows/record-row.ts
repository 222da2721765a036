// SPDX-License-Identifier: Apache-2.0
// Encodes records: internal, typed values with an optional expiry, in a namespace that clients cannot address.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { fromUtf8, isUtf8, newBytes, utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { decodeKvValue, encodeKvValue, startKvValue } from './kv-row.ts';
import { readOptionalNumber, writeOptionalNumber } from './wire-fields.ts';

/** The first byte of a record's key. Never change or reuse a number. */
export const recordKinds = {
  linkHistory: 1,
  apiKey: 2,
  session: 3,
  seriesHead: 4,
  seriesBucket: 5,
  countWriter: 6,
  user: 7,
  team: 8,
  backupState: 10,
  topic: 14,
  consumerGroup: 15,
  linkVisits: 20,
  linkPurge: 21,
  expiredLinkScan: 22,
  reuseKey: 24,
  linkAlias: 25,
  aliasScan: 26,
  externalId: 27,
  submittedForm: 29,
  clickSegment: 30,
  clickRow: 31,
  clickFloor: 32,
  formerDestinations: 33,
  linkFlag: 34,
  unknownCodes: 35,
  dismissal: 36,
  event: 40,
  eventPurge: 41,
  eventRun: 42,
  linkOrigin: 43,
  webhook: 50,
  webhookCursor: 51,
  scimUser: 70,
  deactivation: 71,
  scimGroup: 72,
  indexEntry: 73,
  indexProgress: 74,
  signInOptions: 75,
  sharedReport: 80,
  reportKey: 81,
  utmPreset: 90,
  qrDesign: 91,
} as const;
export type RecordKind = keyof typeof recordKinds;

export interface RecordRow {
  readonly value: Uint8Array;
  readonly revision: Revision;
  readonly expiresAtMs: number | undefined;
}

export function recordSuffix(kind: RecordKind, id: string): Uint8Array {
  const idBytes = utf8(id);
  const suffix = newBytes(1 + idBytes.length);
  suffix[0] = recordKinds[kind];
  suffix.set(idBytes, 1);
  return suffix;
}

export function recordIdOf(suffix: Uint8Array): string {
  return fromUtf8(suffix.subarray(1));
}

/**
 * Returns a record's routing key, which is its ID up to the first NUL. Records with the same routing key are stored in
 * one shard, along with any link or key-value pair whose name equals that routing key.
 */
export function recordRoutingKey(suffix: Uint8Array): Uint8Array {
  const end = suffix.indexOf(0, 1);
  return suffix.subarray(1, end === -1 ? undefined : end);
}

export function recordKeyProblem(suffix: Uint8Array): string | undefined {
  if (!Object.values(recordKinds).some((kind) => kind === suffix[0])) return `unknown record kind ${suffix[0]}`;
  const id = suffix.subarray(1);
  const isValid = id.length > 0 && id.length <= limits.recordIdMaxBytes && isUtf8(id);
  return isValid ? undefined : `a record ID must be 1 to ${limits.recordIdMaxBytes} bytes of UTF-8`;
}

/** A record is stored like a key-value pair, so chunks and checkpoints handle both alike. */
export function encodeRecordRow({ value, revision, expiresAtMs }: RecordRow): Uint8Array {
  const writer = startKvValue({ createRevision: revision, revision, version: 1 });
  writeOptionalNumber(writer, expiresAtMs);
  return writer.raw(value).finish();
}

export function recordTombstone(revision: Revision): Uint8Array {
  return encodeKvValue({ value: undefined, createRevision: revision, revision, version: 0 });
}

/** Returns undefined for a missing row or a tombstone. @throws DecodeError */
export function decodeRecordRow(bytes: Uint8Array | undefined): RecordRow | undefined {
  const pair = bytes && decodeKvValue(bytes);
  if (pair?.value === undefined) return undefined;
  const reader = new ByteReader(pair.value);
  return { revision: pair.revision, expiresAtMs: readOptionalNumber(reader), value: reader.raw(reader.remaining) };
}

/** Returns the record unless it has expired. */
export function unexpired(record: RecordRow | undefined, timeMs: number): RecordRow | undefined {
  return (record?.expiresAtMs ?? Infinity) > timeMs ? record : undefined;
}

/**
 * Returns the time that decides whether a record is visible. Records remain visible while retention is held, so that a
 * purge or a revocation does not miss one that a correction of the time would bring back.
 */
export function recordTimeMs(suffix: Uint8Array, timeMs: number, retentionMs = timeMs): number {
  // This record lets a visitor repeat a visit, so it must not last longer.
  return suffix[0] === recordKinds.submittedForm ? timeMs : retentionMs;
}
