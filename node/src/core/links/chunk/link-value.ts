// SPDX-License-Identifier: Apache-2.0
// Splits link row values into parts that compress well, and reassembles them. It handles row version 1
// (docs/spec/row-format.md). Strings are kept as uninterpreted bytes.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter, varintSize } from '@shortlink/common/byte-writer.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';

/** The flags of a link row. */
export const linkFlags = { dead: 1, expired: 2, hasExpiry: 4, disabled: 8, hasAttributes: 128 } as const;

/** A flag that is not among the `flags` of the parts, because `runMark` implies it. */
const hasRunMark = 32;

export interface LiveLinkValue {
  readonly kind: 'live';
  readonly flags: number;
  readonly runMark: Uint8Array | undefined;
  readonly createRevision: number;
  readonly revision: number;
  readonly createdAtMs: number;
  readonly updatedAtMs: number;
  /** Undefined unless the `hasExpiry` flag is set. */
  readonly expiresAtMs: number | undefined;
  readonly creator: Uint8Array;
  readonly url: Uint8Array;
  /** The attribute block. Undefined unless the `hasAttributes` flag is set. */
  readonly attributes: Uint8Array | undefined;
}

export interface DeadLinkValue {
  readonly kind: 'dead';
  readonly flags: number;
  readonly revision: number;
  readonly timeMs: number;
}

export type LinkValue = LiveLinkValue | DeadLinkValue;

const rowVersion = 1;
const { dead, expired, hasExpiry, disabled, hasAttributes } = linkFlags;

/** Splits the value of a link row. Returns undefined if the parts would not restore exactly the same bytes. */
export function splitLinkValue(value: Uint8Array): LinkValue | undefined {
  try {
    const parts = readParts(new ByteReader(value));
    // Only a padded varint would be written differently, and it makes the value longer.
    return parts !== undefined && sizeOf(parts) === value.length ? parts : undefined;
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

/** `copy` allocates the result. */
export function joinLinkValue(parts: LinkValue, copy: (bytes: Uint8Array) => Uint8Array = copyBytes): Uint8Array {
  writeLinkValue(scratch.clear(), parts);
  return copy(scratch.view());
}

/** Values are assembled in one shared buffer, because allocating an array for each value would dominate the cost. */
const scratch = new ByteWriter();

function writeLinkValue(writer: ByteWriter, parts: LinkValue): void {
  writer.uint8(rowVersion);
  if (parts.kind === 'live' && parts.runMark !== undefined) writer.uint8(parts.flags | hasRunMark).bytes(parts.runMark);
  else writer.uint8(parts.flags);
  if (parts.kind === 'dead') {
    writer.varint(parts.revision).varint(parts.timeMs);
    return;
  }
  const { creator, url, createRevision, createdAtMs, expiresAtMs } = parts;
  writer.varint(createRevision).varint(parts.revision - createRevision);
  writer.varint(createdAtMs).varint(parts.updatedAtMs - createdAtMs);
  if (expiresAtMs !== undefined) writer.varint(expiresAtMs);
  writer.bytes(creator).bytes(url);
  if (parts.attributes !== undefined) writer.bytes(parts.attributes);
}

/** Returns the number of bytes that `writeLinkValue` writes. */
function sizeOf(parts: LinkValue): number {
  if (parts.kind === 'dead') return 2 + varintSize(parts.revision) + varintSize(parts.timeMs);
  const { createRevision, createdAtMs, expiresAtMs, attributes } = parts;
  const revisions = varintSize(createRevision) + varintSize(parts.revision - createRevision);
  const times = varintSize(createdAtMs) + varintSize(parts.updatedAtMs - createdAtMs);
  const expiry = expiresAtMs === undefined ? 0 : varintSize(expiresAtMs);
  const texts = textSize(parts.runMark) + textSize(parts.creator) + textSize(parts.url) + textSize(attributes);
  return 2 + revisions + times + expiry + texts;
}

function textSize(bytes: Uint8Array | undefined): number {
  return bytes === undefined ? 0 : varintSize(bytes.length) + bytes.length;
}

function readParts(reader: ByteReader): LinkValue | undefined {
  const version = reader.uint8();
  const flags = reader.uint8();
  const known = (flags & dead) === 0 ? hasExpiry | disabled | hasRunMark | hasAttributes : dead | expired;
  if (version !== rowVersion || (flags & ~known) !== 0) return undefined;
  const parts = (flags & dead) === 0 ? readLive(reader, flags) : readDead(reader, flags);
  reader.end();
  return parts;
}

function readLive(reader: ByteReader, flags: number): LiveLinkValue | undefined {
  const runMark = (flags & hasRunMark) === 0 ? undefined : reader.bytes();
  const createRevision = reader.varint();
  const revision = createRevision + reader.varint();
  const createdAtMs = reader.varint();
  const updatedAtMs = createdAtMs + reader.varint();
  const expiresAtMs = (flags & hasExpiry) === 0 ? undefined : reader.varint();
  const creator = reader.bytes();
  const url = reader.bytes();
  const attributes = (flags & hasAttributes) === 0 ? undefined : reader.bytes();
  if (!Number.isSafeInteger(revision) || !areTimes(createdAtMs, updatedAtMs, expiresAtMs ?? 0)) return undefined;
  return {
    kind: 'live',
    flags: flags & ~hasRunMark,
    runMark,
    createRevision,
    revision,
    createdAtMs,
    updatedAtMs,
    expiresAtMs,
    creator,
    url,
    attributes,
  };
}

function readDead(reader: ByteReader, flags: number): DeadLinkValue | undefined {
  const revision = reader.varint();
  const timeMs = reader.varint();
  return areTimes(timeMs) ? { kind: 'dead', flags, revision, timeMs } : undefined;
}

/**
 * Rows with a timestamp at or above this limit (in the year 10889) are not split, so that time differences stay exact.
 */
const timeLimitMs = 2 ** 48;

function areTimes(...times: readonly number[]): boolean {
  return times.every((time) => time < timeLimitMs);
}
