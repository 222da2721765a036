// SPDX-License-Identifier: Apache-2.0
// Encodes event runs (docs/spec/row-format.md). A run is one expiring record for the events of the links that a log
// entry creates. It has their codes, revisions and actors, and a reader takes all other fields from the links. Runs are
// stored in the order of their positions, so they need no index. Read `links/events/link-origin.ts` next.
import { eventTypes } from '@shortlink/common/admin/audit-events.ts';
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { CopiedRow, RowName } from './copied-row.ts';
import { hashOfText } from './hash-of-text.ts';
import { namespaces } from './keys.ts';
import type { StateRange } from './keys.ts';
import { decodeRecordRow, encodeRecordRow, recordKinds, recordSuffix } from './record-row.ts';
import type { RecordRow } from './record-row.ts';
import { readName } from './wire-fields.ts';

/** The first feature level at which creates are recorded in runs. */
export const eventRunLevel = 13;

/** A run stays within one aligned span of this many revisions, which bounds the rows that a reader must merge. */
export const runSpanRevisions = 256;

/** The first two parts of an event's position: its time with the offset of corrections, and its revision. */
export interface RunPlace {
  readonly positionMs: number;
  readonly revision: Revision;
}

/** The creation of one link. */
export interface RunMember {
  readonly type: EventType;
  readonly actor: string | undefined;
  readonly credential: string | undefined;
  readonly revision: Revision;
  /** In UTF-8. */
  readonly code: Uint8Array;
}

export const runKeys: StateRange = {
  gte: Uint8Array.of(recordKinds.eventRun),
  lt: Uint8Array.of(recordKinds.eventRun + 1),
};

/** Enough hexadecimal digits for every safe integer. */
const digits = 14;
/** The length of a run's ID, unless a split or merge has extended it. */
export const runPlaceBytes: number = 2 * digits;

/** Formats a large number in parts, because V8 is far slower for those that are not small integers. */
function hex(value: number, length: number): string {
  if (value < 2 ** 28) return value.toString(16).padStart(length, '0');
  return hex(Math.floor(value / 2 ** 28), length - 7) + hex(value % 2 ** 28, 7);
}

/** A run is stored under the place of its last event. */
export function runKey({ positionMs, revision }: RunPlace): Uint8Array {
  return recordSuffix('eventRun', hex(positionMs, digits) + hex(revision, digits));
}

export function placeOfRun(key: Uint8Array): RunPlace {
  const id = fromUtf8(key.subarray(1, 1 + runPlaceBytes));
  return { positionMs: Number.parseInt(id.slice(0, digits), 16), revision: Number.parseInt(id.slice(digits), 16) };
}

export function spanOf(revision: Revision): number {
  return Math.floor(revision / runSpanRevisions);
}

/** The end of an event's ID, which tells apart the events of shards that have assigned the same revision at the same time. */
export function runEventIdEnd(code: string): string {
  return hex(hashOfText(code), 8);
}

export function runEventId({ positionMs, revision }: RunPlace, code: string): string {
  return hex(positionMs, 11) + hex(revision, 8) + runEventIdEnd(code);
}

/** `members` are newest first, and none is above `revision`, which is that of the record. */
export function encodeRun(members: readonly RunMember[], revision: Revision): Uint8Array {
  const writer = new ByteWriter();
  let previous = revision;
  for (let start = 0, first = members[0]; first !== undefined; first = members[start]) {
    let end = start + 1;
    while (isSameSender(first, members[end])) end++;
    writer.uint8(eventTypes.indexOf(first.type));
    writer.text(first.actor ?? '').text(first.credential ?? '');
    writer.varint(end - start);
    for (const member of members.slice(start, end)) {
      writer.varint(previous - member.revision).bytes(member.code);
      previous = member.revision;
    }
    start = end;
  }
  return writer.finish();
}

function isSameSender({ type, actor, credential }: RunMember, other: RunMember | undefined): boolean {
  return type === other?.type && actor === other.actor && credential === other.credential;
}

/** Returns the members, newest first. @throws DecodeError */
export function decodeRun(record: Pick<RecordRow, 'value' | 'revision'>): RunMember[] {
  const reader = new ByteReader(record.value);
  const members: RunMember[] = [];
  let { revision } = record;
  while (reader.remaining > 0) {
    const type = readName(reader, eventTypes);
    const actor = reader.text() || undefined;
    const credential = reader.text() || undefined;
    for (let left = reader.varint(); left > 0; left--) {
      revision -= reader.varint();
      members.push({ type, actor, credential, revision, code: reader.bytes() });
    }
  }
  return members;
}

export function isRun({ namespace, suffix }: RowName): boolean {
  return namespace === namespaces.record && suffix[0] === recordKinds.eventRun;
}

/** Returns a run with only the links of a split's or merge's target. It has no value if there are none. */
export function inheritedRun(row: CopiedRow, owns: (routingKey: Uint8Array) => boolean): CopiedRow {
  const record = decodeRecordRow(row.value);
  if (record === undefined) return row;
  const members = decodeRun(record).filter(({ code }) => owns(code));
  if (members.length === 0) return { ...row, value: undefined };
  return { ...row, value: encodeRecordRow({ ...record, value: encodeRun(members, record.revision) }) };
}
