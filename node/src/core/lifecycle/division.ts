// SPDX-License-Identifier: Apache-2.0
// Defines how a target shard of a split takes its part of the source's chunks (docs/spec/splits.md).
//
// A division proceeds in passes, each over the generations that the source has retired since the previous one. A pass
// consists of slices. A slice is an ordinary chunk merge in the target, except that it reads a key range of the
// source's chunks and keeps only the target's rows. Its outputs join the target's chunk set, and the next slice begins
// where it ended, so an interruption loses at most one slice.
import { field } from '../statemachine/rows/fields.ts';
import type { ValueOf } from '../statemachine/rows/fields.ts';
import { sumOf } from './row-balance.ts';
import { droppedField } from './types.ts';
import type { ChunkRecord } from './types.ts';

export interface Pass extends ValueOf<typeof passField> {}
export const passField = field.struct({
  /** The inclusive range of the source's generations. */
  firstGeneration: field.varint,
  lastGeneration: field.varint,
  /** A version of the source's chunk set that has all of these generations. */
  sourceVersion: field.varint,
  /** See `MergeRecord.headsAsOfMs`. */
  headsAsOfMs: field.varint,
});

export interface Division extends ValueOf<typeof divisionField> {}
export const divisionField = field.struct({
  /** The latest pass. */
  pass: passField,
  /** The chunk key at which the next slice begins. Undefined once the pass is complete. */
  place: field.optional(field.copiedBytes),
  /** The value of `place` after the slice whose outputs are being verified. */
  sliceEnd: field.optional(field.copiedBytes),
  /** The source's rows that the slices of all passes have kept or dropped. */
  taken: droppedField,
});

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
