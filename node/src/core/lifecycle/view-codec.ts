// SPDX-License-Identifier: Apache-2.0
// Encodes a shard's `LifecycleView` for transfer between nodes and threads.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { field } from '../statemachine/rows/fields.ts';
import type { Field } from '../statemachine/rows/fields.ts';
import { divisionField } from './division.ts';
import { boundedList } from './fields-codec.ts';
import {
  decodeChunkRecord,
  decodeGarbageRecord,
  decodeGenerationRecord,
  decodeMergeRecord,
  encodeChunkRecord,
  encodeGarbageRecord,
  encodeGenerationRecord,
  encodeMergeRecord,
} from './records-codec.ts';
import type { MergeRecord } from './types.ts';
import { viewField } from './view.ts';
import type { LifecycleRecords, LifecycleView } from './view.ts';

/** Flags that indicate which optional parts follow. */
const parts = { records: 1, division: 2 };

const recordsField: Field<LifecycleRecords> = field.struct({
  generations: rowList(encodeGenerationRecord, decodeGenerationRecord),
  chunks: rowList(encodeChunkRecord, decodeChunkRecord),
  garbage: rowList(encodeGarbageRecord, decodeGarbageRecord),
  merge: field.omissible(
    field.converted(
      rowList(encodeMergeRecord, decodeMergeRecord),
      (merge: MergeRecord | undefined) => (merge === undefined ? [] : [merge]),
      (merges) => merges[0],
    ),
  ),
});

function rowList<T>(encode: (record: T) => Uint8Array, decode: (row: Uint8Array) => T): Field<readonly T[]> {
  return boundedList(field.converted(field.bytes, encode, decode));
}

export function writeLifecycleView(writer: ByteWriter, view: LifecycleView): void {
  viewField.write(writer, view);
  writer.uint8((view.records === undefined ? 0 : parts.records) | (view.division === undefined ? 0 : parts.division));
  if (view.division !== undefined) divisionField.write(writer, view.division);
  if (view.records !== undefined) recordsField.write(writer, view.records);
}

/** @throws DecodeError */
export function readLifecycleView(reader: ByteReader): LifecycleView {
  const view = viewField.read(reader);
  const present = reader.uint8();
  return {
    ...view,
    ...((present & parts.division) !== 0 && { division: divisionField.read(reader) }),
    records: (present & parts.records) === 0 ? undefined : recordsField.read(reader),
  };
}
