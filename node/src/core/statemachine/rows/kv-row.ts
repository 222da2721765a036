// SPDX-License-Identifier: Apache-2.0
// Encodes the row of a key-value pair: its value, revisions and version.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { expectVersion } from './wire-fields.ts';

/**
 * A decoded key-value row. If `value` is undefined, the row is a tombstone that shadows older generations and chunks.
 */
export interface KvRowValue {
  readonly value: Uint8Array | undefined;
  readonly createRevision: Revision;
  readonly revision: Revision;
  /** Starts at 1 and is incremented by every put. */
  readonly version: number;
}

const formatVersion = 1;
const live = 0;
const tombstone = 1;

export function encodeKvValue(row: KvRowValue): Uint8Array {
  if (row.value !== undefined) return startKvValue(row).raw(row.value).finish();
  return new ByteWriter().uint8(formatVersion).uint8(tombstone).varint(row.revision).finish();
}

/** Writes all that precedes the value of a live row. */
export function startKvValue({ createRevision, revision, version }: Omit<KvRowValue, 'value'>): ByteWriter {
  const writer = new ByteWriter().uint8(formatVersion).uint8(live);
  return writer
    .varint(createRevision)
    .varint(revision - createRevision)
    .varint(version);
}

/** Strips a row's value, which may be large, and keeps its revisions and version. @throws DecodeError */
export function withoutValue(bytes: Uint8Array): Uint8Array {
  const row = decodeKvValue(bytes);
  return row.value === undefined ? bytes : encodeKvValue({ ...row, value: emptyBytes });
}

/** @throws DecodeError */
export function decodeKvValue(bytes: Uint8Array): KvRowValue {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'key-value row');
  const kind = reader.uint8();
  if (kind === tombstone) {
    const revision = reader.varint();
    reader.end();
    return { value: undefined, createRevision: revision, revision, version: 0 };
  }
  if (kind !== live) throw new DecodeError(`key-value row of unknown kind ${kind}`);
  const createRevision = reader.varint();
  const revision = createRevision + reader.varint();
  const version = reader.varint();
  return { value: reader.raw(reader.remaining), createRevision, revision, version };
}
