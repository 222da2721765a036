// SPDX-License-Identifier: Apache-2.0
// Encodes the events of the audit log (docs/spec/row-format.md). An event is an expiring record with the routing key of
// its link. An index holds a copy of each event in time order, so that reading a page is one sequential scan.
// The events of clicks follow all others, both among a link's records and in the index, so that other reads skip them.
import { eventTypes, isLinkEvent } from '@shortlink/common/admin/audit-events.ts';
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { concatBytes, newBytes } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { fieldsWith } from '@shortlink/common/links/field-roles.ts';
import type { Destination } from '@shortlink/common/links/link-destinations.ts';
import { hashOfText } from './hash-of-text.ts';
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
  /** The link's creator ID after the change, or at a click. A purge erases it. */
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
  /** The link's external ID. A purge erases it. */
  readonly externalId?: string | undefined;
  /** The `ownerHash` of the link's owner, and for a transfer also that of its former owner. */
  readonly owners?: readonly number[] | undefined;
  readonly clicks?: ReportedClicks | undefined;
}

export interface ReportedClicks {
  readonly count: number;
  /** The time of the first click, on the clock of the node that redirected it. */
  readonly atMs: number;
}

/** Consecutive events mostly have one owner. */
let latestOwner: { readonly creatorId: string; readonly hash: number } | undefined;

/** Events keep a hash of their owner, because a purge erases creator IDs, and the owner's webhooks must learn of it. */
export function ownerHash(creatorId: string): number {
  if (latestOwner?.creatorId !== creatorId) {
    const high = hashOfText(creatorId);
    latestOwner = { creatorId, hash: high * 2 ** 21 + (hashOfText(`${high} ${creatorId}`) >>> 11) };
  }
  return latestOwner.hash;
}

/** Starts the ID of every click event. Other IDs start with a hexadecimal digit. */
export const clickIdPrefix = 'v';
/** Precedes the position in the index key of a click event. A position starts with a zero byte. */
export const clickIndexPrefix: Uint8Array = Uint8Array.of(1);

/** An event has the fields of its link under their own names, except for the further destinations. */
const erasedNames = new Set<string>([...fieldsWith('isErased', true), 'otherDestinations']);

/** Returns what the purge of its link leaves of an event: nothing of a click, and `event` itself if it has nothing to erase. */
export function afterPurge(event: AuditEvent): AuditEvent | undefined {
  if (event.type === 'link.clicked') return undefined;
  const erased = Object.entries(event).filter(([name, value]) => value !== undefined && erasedNames.has(name));
  if (erased.length === 0) return event;
  const kept = { ...event };
  for (const [name] of erased) Reflect.deleteProperty(kept, name);
  return kept;
}

export function eventIndexKey(event: AuditEvent): Uint8Array {
  return event.type === 'link.clicked' ? concatBytes(clickIndexPrefix, eventPosition(event)) : eventPosition(event);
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
 * Returns the event's place in the log: time (8), revision (8) and the end of the ID (8), which orders events of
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

/**
 * An absent text is stored as an empty one. The fields from `credential` on are omitted if all of them are absent, and
 * those from `externalId` on if `owners` is absent.
 */
export function encodeEvent(event: AuditEvent): Uint8Array {
  const { actor = '', url = '', creatorId = '', outcome = '' } = event;
  const writer = new ByteWriter().uint8(eventTypes.indexOf(event.type)).varint(event.timeMs).varint(event.revision);
  writer.text(event.id).text(actor).text(event.subject).text(url).text(creatorId).text(outcome);
  writeList(writer, event.fields, (_, field) => writer.text(field));
  const { credential, target, details, otherDestinations, offsetMs, externalId = '', owners, clicks } = event;
  if ((credential ?? target ?? details ?? otherDestinations ?? offsetMs ?? owners) === undefined)
    return writer.finish();
  writer
    .text(credential ?? '')
    .text(target ?? '')
    .text(details ?? '');
  writeOptional(writer, otherDestinations, (list) =>
    writeList(writer, list, (_, one) => writer.text(one.field).text(one.url)),
  );
  if ((offsetMs ?? owners) !== undefined) writer.varint(offsetMs ?? 0);
  if (owners === undefined) return writer.finish();
  writeList(writer.text(externalId), owners, (_, owner) => writer.varint(owner));
  writeOptional(writer, clicks, ({ count, atMs }) => writer.varint(count).varint(atMs));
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
  if (reader.remaining === 0) return extended;
  const owned = {
    ...extended,
    offsetMs: extended.offsetMs || undefined,
    externalId: reader.text() || undefined,
    owners: readList(reader, () => reader.varint()),
    clicks: readOptional(reader, () => ({ count: reader.varint(), atMs: reader.varint() })),
  };
  reader.end();
  return owned;
}
