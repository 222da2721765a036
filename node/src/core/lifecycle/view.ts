// SPDX-License-Identifier: Apache-2.0
// Defines the view of a shard's generations and chunks that nodes use to upload, copy and delete chunks.
import { field } from '../statemachine/rows/fields.ts';
import type { ValueOf } from '../statemachine/rows/fields.ts';
import type { Division } from './division.ts';
import { boundedList } from './fields-codec.ts';
import { generationStates } from './types.ts';
import type { ChunkRecord, GarbageRecord, GenerationRecord, MergeRecord } from './types.ts';

/** A generation of the hot tier. Corresponds to `GenerationInfo` in the shard's state. */
export interface GenerationSummary extends ValueOf<typeof summaryField> {}
const summaryField = field.struct({
  id: field.varint,
  state: field.oneOf(generationStates),
  rows: field.varint,
  bytes: field.varint,
  startedAtMs: field.varint,
});

/** The state of a shard's generations and chunks after a particular log entry was applied. */
export interface LifecycleView extends ValueOf<typeof viewField> {
  /** Set while the shard is the target of a split, and has taken or is taking chunks from the source. */
  readonly division?: Division | undefined;
  /** Undefined when the reader already has the records of this lifecycle version. */
  readonly records: LifecycleRecords | undefined;
}
export const viewField = field.struct({
  /** Incremented by every entry that changes a record. */
  lifecycleVersion: field.varint,
  chunkSetVersion: field.varint,
  timeMs: field.varint,
  voters: boundedList(field.varint),
  votersOutgoing: boundedList(field.varint),
  /** Newest first. The first one is active. */
  generations: boundedList(summaryField),
});

export interface LifecycleRecords {
  /** Records of the sealed generations, oldest first. */
  readonly generations: readonly GenerationRecord[];
  readonly chunks: readonly ChunkRecord[];
  readonly garbage: readonly GarbageRecord[];
  /** Undefined when no merge is in progress. */
  readonly merge?: MergeRecord | undefined;
}
