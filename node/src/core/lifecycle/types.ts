// SPDX-License-Identifier: Apache-2.0
// Defines the records that a shard keeps about its generations, chunks, merges and garbage objects.
import type { NodeId, ReplicaId, Revision } from '@shortlink/common/ids.ts';
import type { ChunkParameters } from '../chunk/format/chunk-parameters.ts';

/**
 * The states that a generation passes through on its way to the cold tier (docs/spec/chunk-lifecycle.md). A retired
 * generation has become a chunk and has no state.
 */
export const generationStates = ['active', 'sealed', 'exported', 'placed'] as const;
export type GenerationState = (typeof generationStates)[number];

/**
 * All parameters that determine a chunk's bytes. The SEAL entry carries them, so that any node that uploads the
 * generation writes an identical file.
 */
export interface ChunkFormat extends ChunkParameters {
  readonly version: number;
}

/** Describes a chunk in the object store, with everything that a reader needs to open and verify it. */
export interface ChunkObject {
  /** Starts with the cluster's prefix. Names are never reused. */
  readonly name: string;
  readonly sizeBytes: number;
  /**
   * Size of the chunk's tail (the metadata at the end of the file). A reader opens the chunk by fetching the tail in
   * one ranged read.
   */
  readonly tailBytes: number;
  /** SHA-256 of the canonical rows in order, 64 hexadecimal digits. */
  readonly contentDigest: string;
  /** An order-independent checksum of the rows, in hexadecimal. */
  readonly checksum: string;
  readonly rows: number;
  /** First and last chunk key (namespace byte and suffix). */
  readonly firstKey: Uint8Array;
  readonly lastKey: Uint8Array;
  readonly minRevision: Revision;
  readonly maxRevision: Revision;
}

/** A replica's vote for the digest of the rows that it sealed. */
export interface DigestVote {
  readonly replica: ReplicaId;
  /** Same form as `ChunkObject.contentDigest`. */
  readonly digest: string;
}

/** The nodes that are eligible to hold copies, as of ring epoch `ringEpoch`. */
export interface Placement {
  readonly ringEpoch: number;
  /** Nodes that are not OUT. */
  readonly nodes: readonly NodeId[];
  readonly redundancy: number;
}

/** The record of a sealed generation, without its rows and its state. */
export interface GenerationRecord {
  readonly id: number;
  /** Index of the log entry that sealed the generation. Every row of the generation was applied before that entry. */
  readonly sealedIndex: number;
  readonly sealedTerm: number;
  readonly sealedAtMs: number;
  readonly format: ChunkFormat;
  /** The newest vote of each replica. */
  readonly votes: readonly DigestVote[];
  readonly object: ChunkObject | undefined;
  /** The digest of the rows as read back from the object store. Undefined until the read-back. */
  readonly readback: string | undefined;
  readonly placement: Placement | undefined;
  readonly holders: readonly NodeId[];
}

/** A chunk of the shard's chunk set. */
export interface ChunkRecord {
  readonly object: ChunkObject;
  /** The inclusive range of generations whose rows the chunk contains. */
  readonly firstGeneration: number;
  readonly lastGeneration: number;
  /** Number of merges that the chunk's oldest row has gone through. */
  readonly level: number;
  /** Chunk-set version at which the chunk was added to the set. */
  readonly addedVersion: number;
  /** Set if an erasure wrote the chunk. It then has no row that a change up to this revision has superseded. */
  readonly erasedRevision?: Revision;
  /** Nodes that reported a copy. */
  readonly holders: readonly NodeId[];
}

/** A chunk that a merge wrote and that has not joined the set yet. */
export interface MergeOutput {
  readonly object: ChunkObject;
  /** Nodes that reported a copy. */
  readonly holders: readonly NodeId[];
}

/**
 * Input rows that a merge discarded: superseded versions, tombstones that no longer shadow anything, and deleted or
 * expired stream messages. If only some of a row's messages are dropped, the original row is added to the checksum and
 * the remaining row is subtracted.
 */
export interface DroppedRows {
  readonly rows: number;
  /** Same form as `ChunkObject.checksum`. */
  readonly checksum: string;
}

export interface MergeResult {
  /** Sorted by key range. */
  readonly outputs: readonly MergeOutput[];
  readonly dropped: DroppedRows;
  readonly mergedAtMs: number;
}

/** A merge of chunks that is in progress. A shard has at most one. */
export interface MergeRecord {
  /**
   * The index of the log entry that began the merge. This ID is unique within the shard, and is part of the names of
   * the output chunks.
   */
  readonly id: number;
  /** Term of the log entry that began the merge. */
  readonly term: number;
  readonly startedAtMs: number;
  /**
   * For every stream head row written before this shard time, the inputs and witnesses contain that row or a newer
   * version of it. 0 if no such time is known.
   */
  readonly headsAsOfMs: number;
  /** The node that reads the inputs and writes the outputs. */
  readonly node: NodeId;
  /** Names of the chunks to merge, all of which are in the chunk set. */
  readonly inputs: readonly string[];
  /** Set for an erasure. Its witnesses are the other chunks up to this generation; see `witnessesOf`. */
  readonly witnessGeneration?: number;
  /** Undefined until the outputs are in the object store. */
  readonly result: MergeResult | undefined;
  /** One entry for each node that has reported progress in verifying the result. The latest report comes first. */
  readonly progress?: readonly VerifierProgress[];
}

export interface VerifierProgress {
  readonly node: NodeId;
  /** The number of reads and row batches that the node has processed in its furthest attempt. */
  readonly steps: number;
}

/** An object that is no longer referenced by any record. It may still be in the object store. */
export interface GarbageRecord {
  readonly name: string;
  readonly sizeBytes: number;
  /** Chunk-set version and shard time at which the object became garbage. */
  readonly unlinkedVersion: number;
  readonly unlinkedAtMs: number;
}
