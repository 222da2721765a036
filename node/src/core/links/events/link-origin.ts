// SPDX-License-Identifier: Apache-2.0
// Provides the fields of an event in a run. The row of a new link has a run mark, which means that the row still has
// those fields. The link's first change drops the mark, and moves the fields to the link's origin: a record that expires
// with the run, and that a purge redacts. Only the first link with a code joins a run, so a code has at most one origin.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { destinationsOf } from '@shortlink/common/links/link-destinations.ts';
import type { Destination } from '@shortlink/common/links/link-destinations.ts';
import type { RowName } from '../../statemachine/rows/copied-row.ts';
import { afterPurge, encodeEvent, ownerHash } from '../../statemachine/rows/event-row.ts';
import type { AuditEvent } from '../../statemachine/rows/event-row.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import { recordKinds, recordSuffix } from '../../statemachine/rows/record-row.ts';
import { decodeLinkRow, linkIn, runMarkOf } from '../rows/link-row.ts';
import type { Link } from '../rows/link.ts';

/** What a link's row records about its run, because applying a change cannot read a run that is in a chunk. */
interface RunMark {
  readonly keepMs: number;
  readonly offsetMs: number | undefined;
}

export function encodeRunMark({ keepMs, offsetMs }: RunMark): Uint8Array {
  const writer = new ByteWriter().varint(keepMs);
  return (offsetMs === undefined ? writer : writer.varint(offsetMs)).finish();
}

function decodeRunMark(bytes: Uint8Array): RunMark {
  const reader = new ByteReader(bytes);
  return { keepMs: reader.varint(), offsetMs: reader.remaining === 0 ? undefined : reader.varint() };
}

export function originKey(code: string): Uint8Array {
  return recordSuffix('linkOrigin', code);
}

export function isOrigin({ namespace, suffix }: RowName): boolean {
  return namespace === namespaces.record && suffix[0] === recordKinds.linkOrigin;
}

export function otherDestinationsOf(link: Link): readonly Destination[] {
  return destinationsOf(link).filter(({ field }) => field !== 'url');
}

/** The event of a link's creation, except for the ID, type, actor and credential, which are in the run. */
interface Creation {
  readonly event: AuditEvent;
  readonly expiresAtMs: number;
}

/** Returns undefined unless the row has a run mark. @throws DecodeError */
export function creationIn(code: string, row: Uint8Array | undefined): Creation | undefined {
  const mark = row && runMarkOf(row);
  const link = row && mark && linkIn(decodeLinkRow(code, row));
  if (mark === undefined || link === undefined) return undefined;
  const { keepMs, offsetMs } = decodeRunMark(mark);
  const { createdAtMs: timeMs, revision, url, creatorId, externalId } = link;
  const event: AuditEvent = {
    id: '',
    type: 'link.created',
    timeMs,
    offsetMs,
    revision,
    actor: undefined,
    credential: undefined,
    subject: code,
    fields: [],
    url,
    otherDestinations: otherDestinationsOf(link),
    creatorId,
    externalId,
    owners: [ownerHash(creatorId)],
  };
  return { event, expiresAtMs: timeMs + keepMs };
}

/** Returns the origin that must be written when `row` is replaced, or undefined if it has no run mark. */
export function originOf(
  code: string,
  row: Uint8Array | undefined,
  isPurged: boolean,
): { readonly value: Uint8Array; readonly expiresAtMs: number } | undefined {
  const creation = creationIn(code, row);
  const event = creation && (isPurged ? afterPurge(creation.event) : creation.event);
  return creation && event && { value: encodeEvent(event), expiresAtMs: creation.expiresAtMs };
}
