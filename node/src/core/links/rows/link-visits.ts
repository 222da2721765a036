// SPDX-License-Identifier: Apache-2.0
// Encodes the record that counts the visits of a link with `maxVisits` (docs/spec/row-format.md).
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { recordSuffix } from '../../statemachine/rows/record-row.ts';

export interface VisitCount {
  /** Identifies the link, so that a new link with the same code does not inherit the count. */
  readonly createRevision: Revision;
  readonly visits: number;
}

export function visitsSuffix(code: string): Uint8Array {
  return recordSuffix('linkVisits', code);
}

export function encodeVisitCount({ createRevision, visits }: VisitCount): Uint8Array {
  return new ByteWriter().varint(createRevision).varint(visits).finish();
}

/** Returns the visits that a record holds for one link. @throws DecodeError */
export function visitsOf(record: Uint8Array | undefined, createRevision: Revision): number {
  if (record === undefined) return 0;
  const reader = new ByteReader(record);
  return reader.varint() === createRevision ? reader.varint() : 0;
}
