// SPDX-License-Identifier: Apache-2.0
// Encodes the row of a link, and decides whether the link has expired.
import { defined } from '@shortlink/common/assert.ts';
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { expectVersion } from '../../statemachine/rows/wire-fields.ts';
import { decodeAttributes, encodeAttributes } from './attribute-block.ts';
import { withBlock } from './blocked-link.ts';
import type { DeadReason, Link } from './link.ts';
import type { NewLinkRow } from './new-link-rows.ts';

/** The permanent tombstone of a deleted or expired link, which prevents reuse of its code. */
export interface DeadLink {
  readonly reason: DeadReason;
  /** Shard time of the deletion or collection, or the expiry time of `link`. */
  readonly timeMs: number;
  readonly revision: Revision;
  /** The redirect target for visitors of the expired link. */
  readonly expiredUrl?: string | undefined;
  /** Set if the link is blocked. It then holds the redirect target, which visitors get again after unblocking. */
  readonly block?: { readonly expiredUrl: string | undefined } | undefined;
  /** The fields of an expired link that is kept (docs/adr/0064-the-tombstone-of-an-expired-link-keeps-its-fields.md). */
  readonly link?: Link | undefined;
}

/** The value of a link row; the code is in its key. */
export type LinkRow =
  | { readonly kind: 'live'; readonly link: Link }
  | { readonly kind: 'dead'; readonly dead: DeadLink };

const formatVersion = 1;

/** Bits of the byte after the version. */
const dead = 1;
const expired = 2;
const hasExpiry = 4;
const disabled = 8;
const hasLink = 16;
const hasRunMark = 32;
const hasAttributes = 128;
const allBits = dead | expired | hasExpiry | disabled | hasLink | hasRunMark | hasAttributes;

/** `mark` is a run mark; see `events/link-origin.ts`. Decoding skips it, so every change of the link drops it. */
export function encodeLiveLink(link: Link, mark?: Uint8Array): Uint8Array {
  const attributes = encodeAttributes(link);
  const flags =
    (link.expiresAtMs === undefined ? 0 : hasExpiry) |
    (link.disabled ? disabled : 0) |
    (mark === undefined ? 0 : hasRunMark) |
    (attributes.length > 0 ? hasAttributes : 0);
  const writer = new ByteWriter().uint8(formatVersion).uint8(flags);
  if (mark !== undefined) writer.bytes(mark);
  // Store the revision and update time as deltas from their values at creation. Most links are never changed, so a
  // delta takes one byte instead of six or more.
  writer.varint(link.createRevision).varint(link.revision - link.createRevision);
  writer.varint(link.createdAtMs).varint(link.updatedAtMs - link.createdAtMs);
  if (link.expiresAtMs !== undefined) writer.varint(link.expiresAtMs);
  writer.text(link.creatorId).text(link.url);
  if (attributes.length > 0) writer.bytes(attributes);
  return writer.finish();
}

/** Like `encodeLiveLink`, for a new link whose strings are already encoded. */
export function encodeNewLink(
  link: NewLinkRow,
  revision: Revision,
  createdAtMs: number,
  mark?: Uint8Array,
): Uint8Array {
  const flags =
    (link.expiresAtMs === undefined ? 0 : hasExpiry) |
    (link.disabled ? disabled : 0) |
    (mark === undefined ? 0 : hasRunMark) |
    (link.hasAttributes ? hasAttributes : 0);
  const writer = new ByteWriter().uint8(formatVersion).uint8(flags);
  if (mark !== undefined) writer.bytes(mark);
  return writer.varint(revision).varint(0).varint(createdAtMs).varint(0).raw(link.tail).finish();
}

/** @throws DecodeError */
export function runMarkOf(row: Uint8Array): Uint8Array | undefined {
  return ((row[1] ?? 0) & (dead | hasRunMark)) === hasRunMark ? new ByteReader(row, 2).bytes() : undefined;
}

export function encodeLinkRow(row: LinkRow, mark?: Uint8Array): Uint8Array {
  return row.kind === 'live' ? encodeLiveLink(row.link, mark) : encodeDeadLink(row.dead);
}

export function encodeDeadLink(row: DeadLink): Uint8Array {
  if (row.link !== undefined) {
    const writer = new ByteWriter().uint8(formatVersion).uint8(dead | expired | hasLink);
    return writer.varint(row.revision).raw(encodeLiveLink(row.link)).finish();
  }
  const { expiredUrl } = row.block ?? row;
  const attributes = encodeAttributes({ expiredUrl, block: row.block && 1 });
  const flags = dead | (row.reason === 'expired' ? expired : 0) | (attributes.length > 0 ? hasAttributes : 0);
  const writer = new ByteWriter().uint8(formatVersion).uint8(flags).varint(row.revision).varint(row.timeMs);
  if (attributes.length > 0) writer.bytes(attributes);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeLinkRow(code: string, value: Uint8Array): LinkRow {
  const reader = new ByteReader(value);
  const flags = readFlags(reader);
  if ((flags & hasLink) !== 0) return readKept(reader, code, flags);
  return (flags & dead) === 0 ? { kind: 'live', link: readLive(reader, code, flags) } : readDead(reader, flags);
}

/** Decodes a link's state, revision and expiry without decoding its strings. @throws DecodeError */
export function decodeLinkLife(value: Uint8Array): {
  readonly isDead: boolean;
  readonly revision: Revision;
  readonly expiresAtMs: number | undefined;
} {
  const reader = new ByteReader(value);
  const flags = readFlags(reader);
  if ((flags & dead) !== 0) return { isDead: true, revision: reader.varint(), expiresAtMs: undefined };
  const { revision, expiresAtMs } = readLiveNumbers(reader, flags);
  return { isDead: false, revision, expiresAtMs };
}

/** Also skips the run mark. */
function readFlags(reader: ByteReader): number {
  expectVersion(reader, formatVersion, 'link row');
  const flags = reader.uint8();
  const known = (flags & dead) === 0 ? allBits : allBits & ~hasRunMark;
  if ((flags & ~known) !== 0) throw new DecodeError(`link row with unknown flags ${flags}`);
  if ((flags & hasRunMark) !== 0) reader.skip(reader.varint());
  return flags;
}

function readLive(reader: ByteReader, code: string, flags: number): Link {
  const { createRevision, revision, createdAtMs, updatedAtMs, expiresAtMs } = readLiveNumbers(reader, flags);
  const creatorId = reader.text();
  const url = reader.text();
  const attributes = (flags & hasAttributes) === 0 ? undefined : reader.bytes();
  reader.end();
  const isDisabled = (flags & disabled) !== 0;
  const link = {
    code,
    url,
    creatorId,
    createdAtMs,
    updatedAtMs,
    expiresAtMs,
    disabled: isDisabled,
    createRevision,
    revision,
  };
  return attributes === undefined ? link : decodeAttributes(attributes, link);
}

function readKept(reader: ByteReader, code: string, flags: number): LinkRow {
  const revision = reader.varint();
  expectVersion(reader, formatVersion, 'link row');
  const linkFlags = reader.uint8();
  if (flags !== (dead | expired | hasLink) || (linkFlags & ~(disabled | hasAttributes)) !== hasExpiry)
    throw new DecodeError(`expired link with invalid flags ${flags} and ${linkFlags}`);
  return keptRow(readLive(reader, code, linkFlags), revision);
}

function readLiveNumbers(
  reader: ByteReader,
  flags: number,
): Pick<Link, 'createRevision' | 'revision' | 'createdAtMs' | 'updatedAtMs' | 'expiresAtMs'> {
  const createRevision = reader.varint();
  const revision = createRevision + reader.varint();
  const createdAtMs = reader.varint();
  const updatedAtMs = createdAtMs + reader.varint();
  const expiresAtMs = (flags & hasExpiry) === 0 ? undefined : reader.varint();
  return { createRevision, revision, createdAtMs, updatedAtMs, expiresAtMs };
}

function readDead(reader: ByteReader, flags: number): LinkRow {
  const revision = reader.varint();
  const timeMs = reader.varint();
  const { expiredUrl, block } = (flags & hasAttributes) === 0 ? {} : decodeAttributes(reader.bytes(), {});
  reader.end();
  const row: DeadLink = { reason: (flags & expired) === 0 ? 'deleted' : 'expired', timeMs, revision };
  if (block !== undefined) return { kind: 'dead', dead: { ...row, block: { expiredUrl } } };
  return { kind: 'dead', dead: expiredUrl === undefined ? row : { ...row, expiredUrl } };
}

/** Returns the redirect target to use once the link has expired. A disabled link has none. */
export function expiredUrlOf(link: Link): string | undefined {
  return link.disabled ? undefined : link.expiredUrl;
}

/** Returns the fields of a tombstone that decide where the visitors of an expired link go. */
export function remainsOf(link: Link): Pick<DeadLink, 'expiredUrl' | 'block'> {
  const expiredUrl = expiredUrlOf(withBlock(link, false));
  return link.block === undefined ? { expiredUrl } : { block: { expiredUrl } };
}

/** Returns the tombstone that keeps an expired link. */
export function keptRow(link: Link, revision: Revision): LinkRow {
  const timeMs = defined(link.expiresAtMs, 'expiry');
  return { kind: 'dead', dead: { reason: 'expired', timeMs, revision, ...remainsOf(link), link } };
}

/** Returns the fields of a live or expired link, or undefined if the row no longer has them. */
export function linkIn(row: LinkRow): Link | undefined {
  return row.kind === 'live' ? row.link : row.dead.link;
}

export function revisionOf(row: LinkRow): Revision {
  return (row.kind === 'live' ? row.link : row.dead).revision;
}

export function isBlocked(row: LinkRow): boolean {
  return (row.kind === 'live' ? row.link : row.dead).block !== undefined;
}

/** Returns whether the link has expired. It counts as expired from `expiresAtMs` onwards, inclusive. */
export function isExpired(link: Link, timeMs: number): boolean {
  return link.expiresAtMs !== undefined && link.expiresAtMs <= timeMs;
}
