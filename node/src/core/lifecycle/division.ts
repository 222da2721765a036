// SPDX-License-Identifier: Apache-2.0
// Defines how a target shard of a split takes its part of the source's chunks (docs/spec/splits.md).
//
// A division proceeds in passes, each over the generations that the source has retired since the previous one. A pass
// consists of slices. A slice is an ordinary chunk merge in the target, except that it reads a key range of the
// source's chunks and keeps only the target's rows. Its outputs join the target's chunk set, and the next slice begins
// where it ended, so an interruption loses at most one slice.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import { readDroppedRows, writeDroppedRows } from './fields-codec.ts';
import { readMaybe, writeMaybe } from './records-codec.ts';
import { sumOf } from './row-balance.ts';
import type { ChunkRecord, DroppedRows } from './types.ts';

export interface Pass {
  /** The inclusive range of the source's generations. */
  readonly firstGeneration: number;
  readonly lastGeneration: number;
  /** A version of the source's chunk set that has all of these generations. */
  readonly sourceVersion: number;
  /** See `MergeRecord.headsAsOfMs`. */
  readonly headsAsOfMs: number;
}

export interface Division {
  /** The latest pass. */
  readonly pass: Pass;
  /** The chunk key at which the next slice begins. Undefined once the pass is complete. */
  readonly place: Uint8Array | undefined;
  /** The value of `place` after the slice whose outputs are being verified. */
  readonly sliceEnd: Uint8Array | undefined;
  /** The source's rows that the slices of all passes have kept or dropped. */
  readonly taken: DroppedRows;
}

export function inputsOfPass({ firstGeneration, lastGeneration }: Pass, source: readonly ChunkRecord[]): ChunkRecord[] {
  return source.filter((chunk) => chunk.firstGeneration >= firstGeneration && chunk.lastGeneration <= lastGeneration);
}

/**
 * Checks that exactly one target has accounted for each row of these chunks (SP-I6). Only checksums are compared,
 * because the row counts include the rows that both targets keep twice.
 */
export function isDividedExactly(chunks: readonly ChunkRecord[], divisions: readonly Division[]): boolean {
  return sumOf(chunks.map(({ object }) => object)).checksum === sumOf(divisions.map(({ taken }) => taken)).checksum;
}

export function writePass(writer: ByteWriter, pass: Pass): void {
  writer.varint(pass.firstGeneration).varint(pass.lastGeneration).varint(pass.sourceVersion).varint(pass.headsAsOfMs);
}

/** @throws DecodeError */
export function readPass(reader: ByteReader): Pass {
  return {
    firstGeneration: reader.varint(),
    lastGeneration: reader.varint(),
    sourceVersion: reader.varint(),
    headsAsOfMs: reader.varint(),
  };
}

export function writeDivision(writer: ByteWriter, { pass, place, sliceEnd, taken }: Division): void {
  writePass(writer, pass);
  for (const key of [place, sliceEnd]) writeMaybe(writer, key, (bytes) => writer.bytes(bytes));
  writeDroppedRows(writer, taken);
}

/** @throws DecodeError */
export function readDivision(reader: ByteReader): Division {
  const readKey = (): Uint8Array | undefined => readMaybe(reader, () => copyBytes(reader.bytes()));
  return { pass: readPass(reader), place: readKey(), sliceEnd: readKey(), taken: readDroppedRows(reader) };
}
