// SPDX-License-Identifier: Apache-2.0
// Encodes the history of a link: one record with its latest versions, newest first (docs/spec/row-format.md).
import { defined } from '@shortlink/common/assert.ts';
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { recordSuffix } from '../../statemachine/rows/record-row.ts';
import { readName, readOptional, writeOptional } from '../../statemachine/rows/wire-fields.ts';
import { isExpired, linkIn, revisionOf } from './link-row.ts';
import type { LinkRow } from './link-row.ts';
import { readLink, writeLink } from './link.ts';
import type { DeadReason, Link } from './link.ts';

/** Rows store the array index, so never reorder this list. */
const actions = ['created', 'updated', 'deleted', 'expired', 'restored'] as const;
export type LinkAction = (typeof actions)[number];

export interface LinkVersion {
  readonly timeMs: number;
  readonly revision: Revision;
  readonly action: LinkAction;
  /** The name of the token that made the change, if it was recorded. */
  readonly actor: string | undefined;
  /** The link after the change; after a removal, its last live state. */
  readonly link: Link;
}

/** The maximum size of the length prefix that precedes each encoded version. */
const lengthBytes = 3;

export function historySuffix(code: string): Uint8Array {
  return recordSuffix('linkHistory', code);
}

export function isRemoval(action: LinkAction): action is DeadReason {
  return action === 'deleted' || action === 'expired';
}

export function encodeVersion({ timeMs, revision, action, actor, link }: LinkVersion): Uint8Array {
  const writer = new ByteWriter().varint(timeMs).varint(revision).uint8(actions.indexOf(action));
  writeOptional(writer, actor, (name) => writer.text(name));
  writeLink(writer, link);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeVersion(bytes: Uint8Array): LinkVersion {
  const reader = new ByteReader(bytes);
  const version = {
    timeMs: reader.varint(),
    revision: reader.varint(),
    action: readName(reader, actions),
    actor: readOptional(reader, () => reader.text()),
    link: readLink(reader),
  };
  reader.end();
  return version;
}

/** @throws DecodeError */
export function latestVersion(history: Uint8Array): LinkVersion {
  return decodeVersion(new ByteReader(history).bytes());
}

/**
 * Returns the versions of the link in `row`, newest first. The result is empty if the link was removed and its history
 * is gone.
 */
export function versionsOf(row: LinkRow, history: Uint8Array | undefined, timeMs: number): readonly LinkVersion[] {
  return encodedVersions(row, history, timeMs).slice(0, limits.historyMaxVersions).map(decodeVersion);
}

/** Returns the version with the given revision, or the version before the last change if `revision` is undefined. */
export function versionToRestore(
  versions: readonly LinkVersion[],
  revision: Revision | undefined,
): LinkVersion | undefined {
  if (revision !== undefined) return versions.find((version) => version.revision === revision);
  const [latest, previous] = versions;
  return latest !== undefined && isRemoval(latest.action) ? latest : previous;
}

/**
 * Returns the history with `version` added. `before` is the link's row before the change. Versions are dropped if they
 * were superseded at least `keepMs` ago, or if they exceed the history's count or size limit.
 */
export function withVersion(
  history: Uint8Array | undefined,
  before: LinkRow,
  version: LinkVersion,
  keepMs: number,
): Uint8Array {
  // The expiry remains the latest version of a link that is changed without being revived.
  const staysExpired = version.action !== 'deleted' && isExpired(version.link, version.timeMs);
  const earlier = staysExpired ? recordedVersions(before, history) : encodedVersions(before, history, version.timeMs);
  const writer = new ByteWriter().bytes(encodeVersion(version));
  for (const bytes of earlier.slice(0, limits.historyMaxVersions - 1)) {
    const head = new ByteReader(bytes);
    const timeMs = head.varint();
    // Skip versions from the same transaction, because no reader saw those intermediate states.
    if (head.varint() === version.revision) continue;
    if (writer.length + lengthBytes + bytes.length > limits.recordValueMaxBytes) break;
    writer.bytes(bytes);
    if (timeMs <= version.timeMs - keepMs) break;
  }
  return writer.finish();
}

/**
 * Encodes a history from these versions, newest first. The oldest versions are dropped if the history would exceed the
 * size limit.
 */
export function encodeHistory(versions: readonly LinkVersion[]): Uint8Array {
  const writer = new ByteWriter();
  for (const bytes of versions.map(encodeVersion)) {
    if (writer.length + lengthBytes + bytes.length > limits.recordValueMaxBytes) break;
    writer.bytes(bytes);
  }
  return writer.finish();
}

/**
 * Returns the encoded versions. If the row has the fields of an expired link, adds a version for the expiry.
 */
function encodedVersions(row: LinkRow, history: Uint8Array | undefined, timeMs: number): readonly Uint8Array[] {
  const versions = recordedVersions(row, history);
  const link = linkIn(row);
  if (link === undefined || (row.kind === 'live' && !isExpired(link, timeMs))) return versions;
  return [impliedVersion(link, 'expired', defined(link.expiresAtMs, 'expiry'), revisionOf(row)), ...versions];
}

/**
 * Reconciles the history record with the link row. Creating a link writes no history, so the record may be missing or
 * belong to an earlier link with the same code. The record also lacks changes made while history was disabled.
 */
function recordedVersions(row: LinkRow, history: Uint8Array | undefined): readonly Uint8Array[] {
  const versions: Uint8Array[] = [];
  for (const reader = new ByteReader(history ?? emptyBytes); reader.remaining > 0;) versions.push(reader.bytes());
  let latest = history && latestVersion(history);
  const link = linkIn(row);
  if (link === undefined) return latest?.revision === revisionOf(row) ? versions : [];
  // The record of a link that was collected without its fields ends with the expiry, which this row implies.
  if (row.kind === 'dead' && latest?.action === 'expired') {
    versions.shift();
    latest = versions[0] && decodeVersion(versions[0]);
  }
  // A transaction can delete a link and reuse its code under one revision.
  const current = (): Uint8Array =>
    impliedVersion(link, link.revision === link.createRevision ? 'created' : 'updated', link.updatedAtMs);
  if (latest?.link.createRevision !== link.createRevision || isRemoval(latest.action)) return [current()];
  return latest.revision === link.revision ? versions : [current(), ...versions];
}

function impliedVersion(link: Link, action: LinkAction, timeMs: number, revision = link.revision): Uint8Array {
  return encodeVersion({ timeMs, revision, action, actor: undefined, link });
}
