// SPDX-License-Identifier: Apache-2.0
// Encodes the events of the audit log (docs/spec/row-format.md). An event is an expiring record with the routing key of
// its link. An index holds a copy of each event in time order, so that reading a page is one sequential scan.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { newBytes } from '@shortlink/common/bytes.ts';
import { eventTypes, isLinkEvent } from '@shortlink/common/events.ts';
import type { EventType } from '@shortlink/common/events.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { Destination } from '@shortlink/common/link-destinations.ts';
import { setUint64 } from './keys.ts';
import { recordSuffix } from './record-row.ts';
import { readList, readName, readOptional, writeList, writeOptional } from './wire-fields.ts';

export interface AuditEvent {
  readonly id: string;
  readonly type: EventType;
  /** The shard time of the change. */
  readonly timeMs: number;
  /** Added to `timeMs` in the event's position. Set once the cluster's time has been corrected. */
  readonly offsetMs?: number | undefined;
  readonly revision: Revision;
  /** The name of the token or user that made the change. */
  readonly actor?: string | undefined;
  /** The code of the link, or the request that was made. */
  readonly subject: string;
  /** The API names of the fields that changed. */
  readonly fields: readonly string[];
  /** The link's URL after the change. A purge erases it. */
  readonly url?: string | undefined;
  /** The link's new creator ID, if it changed. A purge erases it. */
  readonly creatorId?: string | undefined;
  /** The result of a request: `ok` or an error kind. */
  readonly outcome?: string | undefined;
  /** The key, token or session that the actor used. A row may end before this field. */
  readonly credential?: string | undefined;
  /** The user, key, team or other resource that a request changed. */
  readonly target?: string | undefined;
  /** `EventDetails` as JSON. */
  readonly details?: string | undefined;
  /** The link's destinations other than `url`, after the change. Undefined if they are unknown. A purge erases them. */
  readonly otherDestinations?: readonly Destination[] | undefined;
}

/** Returns a message if `id` cannot identify an event. */
export function eventIdProblem(id: string): string | undefined {
  return /^[\w-]{8,32}$/.test(id) ? undefined : 'an event ID must be 8 to 32 letters, digits, "_" or "-"';
}

/** Events about requests have the empty routing key, so they are all stored in the first shard. */
export function eventRoutingKey({ type, subject }: Pick<AuditEvent, 'type' | 'subject'>): string {
  return isLinkEvent(type) ? subject : '';
}

export function eventSuffix(routingKey: string, id: string): Uint8Array {
  return recordSuffix('event', `${routingKey}\0${id}`);
}

const tieBytes = 8;
export const eventPositionBytes = 16 + tieBytes;

/**
 * Returns the event's key in the index: time (8), revision (8) and the end of the ID (8), which orders events of
 * different shards. A new event always sorts after the earlier events of its key range, even after a split or merge.
 */
export function eventPosition(event: Pick<AuditEvent, 'timeMs' | 'offsetMs' | 'revision' | 'id'>): Uint8Array {
  const { timeMs, offsetMs = 0, revision, id } = event;
  const position = newBytes(eventPositionBytes);
  setUint64(position, 0, timeMs + offsetMs);
  setUint64(position, 8, revision);
  for (let i = 0; i < tieBytes; i++) position[16 + i] = id.charCodeAt(id.length - tieBytes + i);
  return position;
}

/** An absent text is stored as an empty one. The fields from `credential` on are omitted if all of them are absent. */
export function encodeEvent(event: AuditEvent): Uint8Array {
  const { actor = '', url = '', creatorId = '', outcome = '' } = event;
  const writer = new ByteWriter().uint8(eventTypes.indexOf(event.type)).varint(event.timeMs).varint(event.revision);
  writer.text(event.id).text(actor).text(event.subject).text(url).text(creatorId).text(outcome);
  writeList(writer, event.fields, (_, field) => writer.text(field));
  const { credential, target, details, otherDestinations, offsetMs } = event;
  if ((credential ?? target ?? details ?? otherDestinations ?? offsetMs) === undefined) return writer.finish();
  for (const text of [credential, target, details]) writer.text(text ?? '');
  writeOptional(writer, otherDestinations, (list) =>
    writeList(writer, list, (_, one) => writer.text(one.field).text(one.url)),
  );
  if (offsetMs !== undefined) writer.varint(offsetMs);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeEvent(bytes: Uint8Array): AuditEvent {
  const reader = new ByteReader(bytes);
  const event = {
    type: readName(reader, eventTypes),
    timeMs: reader.varint(),
    revision: reader.varint(),
    id: reader.text(),
    actor: reader.text() || undefined,
    subject: reader.text(),
    url: reader.text() || undefined,
    creatorId: reader.text() || undefined,
    outcome: reader.text() || undefined,
    fields: readList(reader, () => reader.text()),
  };
  if (reader.remaining === 0) return event;
  const extended = {
    ...event,
    credential: reader.text() || undefined,
    target: reader.text() || undefined,
    details: reader.text() || undefined,
    otherDestinations: readOptional(reader, () =>
      readList(reader, () => ({ field: reader.text(), url: reader.text() })),
    ),
    offsetMs: reader.remaining === 0 ? undefined : reader.varint(),
  };
  reader.end();
  return extended;
}
