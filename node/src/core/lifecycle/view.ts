// SPDX-License-Identifier: Apache-2.0
// Defines the view of a shard's generations and chunks that nodes use to upload, copy and delete chunks.
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { Division } from './division.ts';
import type { ChunkRecord, GarbageRecord, GenerationRecord, GenerationState, MergeRecord } from './types.ts';

/** A generation of the hot tier. Corresponds to `GenerationInfo` in the shard's state. */
export interface GenerationSummary {
  readonly id: number;
  readonly state: GenerationState;
  readonly rows: number;
  readonly bytes: number;
  readonly startedAtMs: number;
}

/** The state of a shard's generations and chunks after a particular log entry was applied. */
export interface LifecycleView {
  /** Incremented by every entry that changes a record. */
  readonly lifecycleVersion: number;
  readonly chunkSetVersion: number;
  readonly timeMs: number;
  readonly voters: readonly ReplicaId[];
  readonly votersOutgoing: readonly ReplicaId[];
  /** Newest first. The first one is active. */
  readonly generations: readonly GenerationSummary[];
  /** Set while the shard is the target of a split, and has taken or is taking chunks from the source. */
  readonly division?: Division | undefined;
  /** Undefined when the reader already has the records of this lifecycle version. */
  readonly records: LifecycleRecords | undefined;
}

export interface LifecycleRecords {
  /** Records of the sealed generations, oldest first. */
  readonly generations: readonly GenerationRecord[];
  readonly chunks: readonly ChunkRecord[];
  readonly garbage: readonly GarbageRecord[];
  /** Undefined when no merge is in progress. */
  readonly merge?: MergeRecord | undefined;
}
