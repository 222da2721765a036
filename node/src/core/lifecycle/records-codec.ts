// SPDX-License-Identifier: Apache-2.0
// Encodes the rows in which a shard records the lifecycle of its chunks. There is one row for each sealed generation,
// each chunk and each garbage object, and one for the merge in progress.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { decodeRow, encodeRow, field } from '../statemachine/rows/fields.ts';
import { expectVersion } from '../statemachine/rows/wire-fields.ts';
import { boundedList } from './fields-codec.ts';
import { chunkField, garbageField, generationField, mergeField, progressFields } from './types.ts';
import type { ChunkRecord, GarbageRecord, GenerationRecord, MergeRecord } from './types.ts';

const formatVersion = 1;

export function encodeGenerationRecord(record: GenerationRecord): Uint8Array {
  return encodeRow(formatVersion, generationField, record);
}

/** @throws DecodeError */
export function decodeGenerationRecord(bytes: Uint8Array): GenerationRecord {
  return decodeRow(formatVersion, generationField, bytes, 'generation record');
}

/** The version of a chunk record that has `erasedRevision`. */
const erasedChunkVersion = 2;

export function encodeChunkRecord(record: ChunkRecord): Uint8Array {
  const writer = new ByteWriter().uint8(record.erasedRevision === undefined ? formatVersion : erasedChunkVersion);
  chunkField.write(writer, record);
  if (record.erasedRevision !== undefined) writer.varint(record.erasedRevision);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeChunkRecord(bytes: Uint8Array): ChunkRecord {
  const reader = new ByteReader(bytes);
  const version = expectVersion(reader, [formatVersion, erasedChunkVersion], 'chunk record');
  const chunk = chunkField.read(reader);
  const record = version === erasedChunkVersion ? { ...chunk, erasedRevision: reader.varint() } : chunk;
  reader.end();
  return record;
}

export function encodeGarbageRecord(record: GarbageRecord): Uint8Array {
  return encodeRow(formatVersion, garbageField, record);
}

/** @throws DecodeError */
export function decodeGarbageRecord(bytes: Uint8Array): GarbageRecord {
  return decodeRow(formatVersion, garbageField, bytes, 'garbage record');
}

/**
 * Version 2 of the merge record adds `headsAsOfMs`, version 3 `progress`, and version 4 `witnessGeneration`. A record
 * has the lowest version that holds its fields.
 */
const mergeVersions = { first: formatVersion, withHeads: 2, withProgress: 3, withWitnesses: 4 };
const progressField = boundedList(field.struct(progressFields));

function versionOfMerge({ headsAsOfMs, progress, witnessGeneration }: MergeRecord): number {
  if (witnessGeneration !== undefined) return mergeVersions.withWitnesses;
  if (progress !== undefined) return mergeVersions.withProgress;
  return headsAsOfMs > 0 ? mergeVersions.withHeads : mergeVersions.first;
}

export function encodeMergeRecord(record: MergeRecord): Uint8Array {
  const version = versionOfMerge(record);
  const writer = new ByteWriter().uint8(version);
  mergeField.write(writer, record);
  if (version >= mergeVersions.withHeads) writer.varint(record.headsAsOfMs);
  if (version >= mergeVersions.withProgress) progressField.write(writer, record.progress ?? []);
  if (record.witnessGeneration !== undefined) writer.varint(record.witnessGeneration);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeMergeRecord(bytes: Uint8Array): MergeRecord {
  const reader = new ByteReader(bytes);
  const version = expectVersion(reader, Object.values(mergeVersions), 'merge record');
  const record = {
    ...mergeField.read(reader),
    headsAsOfMs: version >= mergeVersions.withHeads ? reader.varint() : 0,
    ...(version >= mergeVersions.withProgress && { progress: progressField.read(reader) }),
    ...(version >= mergeVersions.withWitnesses && { witnessGeneration: reader.varint() }),
  };
  reader.end();
  return record;
}
