// SPDX-License-Identifier: Apache-2.0
// Defines the fields of a link, and encodes them for answers to other nodes.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { readFlag, readName, readOptional, writeFlag, writeOptional } from './wire-fields.ts';

export interface Link {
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

/** Their places are on the wire and in idempotency rows: never change their order. */
const deadReasons = ['deleted', 'expired'] as const;
export type DeadReason = (typeof deadReasons)[number];

/** The fields that tell one new link from another. */
type NewLink = Pick<Link, 'code' | 'url' | 'creatorId' | 'createdAtMs' | 'expiresAtMs' | 'revision'>;

/** Returns a link as its creation leaves it: enabled and never changed. */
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

/** Writes a whole link, code included, as answers carry it. */
export function writeLink(writer: ByteWriter, link: Link): void {
  writer.text(link.code).text(link.url).text(link.creatorId).varint(link.createdAtMs).varint(link.updatedAtMs);
  writeOptional(writer, link.expiresAtMs, (expiry) => writer.varint(expiry));
  writeFlag(writer, link.disabled);
  writer.varint(link.createRevision).varint(link.revision);
}

/** @throws DecodeError */
export function readLink(reader: ByteReader): Link {
  return {
    code: reader.text(),
    url: reader.text(),
    creatorId: reader.text(),
    createdAtMs: reader.varint(),
    updatedAtMs: reader.varint(),
    expiresAtMs: readOptional(reader, () => reader.varint()),
    disabled: readFlag(reader),
    createRevision: reader.varint(),
    revision: reader.varint(),
  };
}

export function writeDeadReason(writer: ByteWriter, reason: DeadReason): void {
  writer.uint8(deadReasons.indexOf(reason));
}

/** @throws DecodeError */
export function readDeadReason(reader: ByteReader): DeadReason {
  return readName(reader, deadReasons);
}
