// SPDX-License-Identifier: Apache-2.0
// Defines the events of a chunk merge, from MERGE to REPLACE. Each event is one Raft entry. An event specifies the
// state that it expects, and is ignored if the shard is in any other state.
import type { NodeId } from '@shortlink/common/ids.ts';
import type { ChunkObject, DroppedRows, Placement, VerifierProgress } from './types.ts';

/** MERGE records that `node` is going to merge the chunks named in `inputs`, which belong to the shard's chunk set. */
export interface Merge {
  readonly type: 'merge';
  readonly node: NodeId;
  readonly inputs: readonly string[];
  /** The version of the chunk set that the proposer saw. */
  readonly chunkSetVersion: number;
  /** Set for an erasure, which has one input, and drops the rows that the other chunks show to be obsolete. */
  readonly hasWitnesses?: true;
}

/** The first feature level at which a merge can have witnesses. */
export const witnessLevel = 13;

/** MERGED records that the outputs are in the object store. */
export interface Merged {
  readonly type: 'merged';
  /** Id of the merge. */
  readonly merge: number;
  /** Sorted by key range. */
  readonly outputs: readonly ChunkObject[];
  readonly dropped: DroppedRows;
}

/** VERIFYING records how far a node has verified the outputs, so that other nodes leave the verification to it. */
export interface Verifying extends VerifierProgress {
  readonly type: 'verifying';
  readonly merge: number;
}

/**
 * REPLACE replaces the inputs with the outputs in the chunk set, after a node other than the merging node has verified
 * the outputs against the inputs.
 */
export interface Replace {
  readonly type: 'replace';
  readonly merge: number;
  /** The node that verified the merge. */
  readonly node: NodeId;
  /** When the holders of the outputs are counted, only the nodes in this placement are included. */
  readonly placement: Placement;
}

/** MERGE ABANDONED cancels the merge. */
export interface MergeAbandoned {
  readonly type: 'mergeAbandoned';
  readonly merge: number;
}
