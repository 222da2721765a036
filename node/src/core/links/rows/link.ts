// SPDX-License-Identifier: Apache-2.0
// Defines the fields of a link, and encodes them for responses to other nodes.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { LinkAttributes } from '@shortlink/common/links/link-attributes.ts';
import type { Field } from '../../statemachine/rows/fields.ts';
import { readName, readOptionalNumber, writeOptional } from '../../statemachine/rows/wire-fields.ts';
import { decodeAttributes, encodeAttributes } from './attribute-block.ts';

export interface Link extends LinkAttributes {
  readonly code: string;
  readonly url: string;
  readonly creatorId: string;
  readonly createdAtMs: number;
  readonly updatedAtMs: number;
  readonly expiresAtMs: number | undefined;
  readonly disabled: boolean;
  readonly createRevision: Revision;
  readonly revision: Revision;
}

/** The wire format and idempotency rows store the array index, so never reorder this list. */
export const deadReasons = ['deleted', 'expired'] as const;
export type DeadReason = (typeof deadReasons)[number];

/** The fields that vary between new links. */
type NewLink = Pick<Link, 'code' | 'url' | 'creatorId' | 'createdAtMs' | 'expiresAtMs' | 'revision'>;

/** Returns a newly created link, which is enabled and unmodified. */
export function freshLink({ code, url, creatorId, createdAtMs, expiresAtMs, revision }: NewLink): Link {
  return {
    code,
    url,
    creatorId,
    createdAtMs,
    updatedAtMs: createdAtMs,
    expiresAtMs,
    disabled: false,
    createRevision: revision,
    revision,
  };
}

const flagBits = { disabled: 1, hasAttributes: 2 };

/** Writes a complete link, including its code, in the format used for results. */
export function writeLink(writer: ByteWriter, link: Link): void {
  writer.text(link.code).text(link.url).text(link.creatorId).varint(link.createdAtMs).varint(link.updatedAtMs);
  writeOptional(writer, link.expiresAtMs, (expiry) => writer.varint(expiry));
  const attributes = encodeAttributes(link);
  writer.uint8((link.disabled ? flagBits.disabled : 0) | (attributes.length > 0 ? flagBits.hasAttributes : 0));
  writer.varint(link.createRevision).varint(link.revision);
  if (attributes.length > 0) writer.bytes(attributes);
}

/** @throws DecodeError */
export function readLink(reader: ByteReader): Link {
  const code = reader.text();
  const url = reader.text();
  const creatorId = reader.text();
  const createdAtMs = reader.varint();
  const updatedAtMs = reader.varint();
  const expiresAtMs = readOptionalNumber(reader);
  const flags = reader.uint8();
  if (flags > (flagBits.disabled | flagBits.hasAttributes)) throw new DecodeError(`link with unknown flags ${flags}`);
  const disabled = (flags & flagBits.disabled) !== 0;
  const createRevision = reader.varint();
  const revision = reader.varint();
  const link = { code, url, creatorId, createdAtMs, updatedAtMs, expiresAtMs, disabled, createRevision, revision };
  return (flags & flagBits.hasAttributes) === 0 ? link : decodeAttributes(reader.bytes(), link);
}

export const linkField: Field<Link> = { write: writeLink, read: readLink };

export function writeDeadReason(writer: ByteWriter, reason: DeadReason): void {
  writer.uint8(deadReasons.indexOf(reason));
}

/** @throws DecodeError */
export function readDeadReason(reader: ByteReader): DeadReason {
  return readName(reader, deadReasons);
}
