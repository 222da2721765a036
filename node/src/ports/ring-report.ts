// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { ClusterEvent } from '../core/cluster/cluster-event.ts';
import type { ReaderLag } from '../core/cluster/group-view.ts';
import type { Liveness } from '../core/cluster/liveness.ts';

/** Numbers of chunks, over all shards. */
export interface ChunkCounts {
  readonly total: number;
  /** Chunks with fewer copies than there should be. */
  readonly underReplicated: number;
  /** Chunks that a node is copying, or that one keeps until another node has them. */
  readonly moving: number;
}

/** Nodes send these fields to each other as JSON, so their names stay as they were released. */
export interface RingNode {
  readonly id: NodeId;
  readonly state: Liveness;
  /** Time since its last heartbeat. */
  readonly silentMs: number;
  /** Time until which the node may be away without going OUT; undefined without such a hold. */
  readonly heldUntilMs: number | undefined;
  /** Taken from its last heartbeat, as are the next fields; undefined when that is old. */
  readonly chunksHeld: number | undefined;
  readonly chunkBytes: number | undefined;
  readonly diskFreeBytes: number | undefined;
  /** Why it holds fewer chunks than it should, as a message. */
  readonly chunkProblem: string | undefined;
  /** Why it cannot export its chunks to the object store, as a message. */
  readonly storeProblem: string | undefined;
}

export interface RegionReport {
  readonly name: string;
  readonly operatorEpoch: number;
  readonly brake: string | undefined;
}

/** The feature level of the cluster, and how it could be raised. */
export interface LevelReport {
  readonly current: number;
  /** The highest level that all members support; `current` while it cannot be raised. */
  readonly possible: number;
  /** For how long it has been possible, as far as the leader of the meta group knows. */
  readonly possibleForMs: number;
  /** The highest level that the leader's program supports. */
  readonly newest: number;
  /** The members that do not support `newest`; `level` is undefined for a node that is not heard. */
  readonly behind: readonly { readonly nodeId: NodeId; readonly level: number | undefined }[];
}

/**
 * Declares the report on the ring: the state of each node, the copies of chunks, the feature level and the latest
 * events. Only the leader of the meta group can make it.
 */
export interface RingReport {
  readonly leaderNodeId: NodeId;
  /** Epoch of the ring. */
  readonly epoch: number;
  readonly operatorEpoch: number;
  /** Why no chunk or replica is moved at the moment, as a message; undefined when they are. */
  readonly brake: string | undefined;
  readonly nodes: readonly RingNode[];
  readonly chunks: ChunkCounts;
  /** Undefined in a cluster without regions, like `readers`. */
  readonly regions?: readonly RegionReport[] | undefined;
  /** Omits the shards whose leader has not responded lately. */
  readonly readers?: readonly ReaderLag[] | undefined;
  /** Undefined when the leader runs release 0.1. */
  readonly level?: LevelReport | undefined;
  /** Share of the chunk copies that the last change of the ring moves, measured on a sample, and its upper bound. */
  readonly lastChange: { readonly movedShare: number; readonly bound: number } | undefined;
  /** Oldest first. */
  readonly events: readonly ClusterEvent[];
}
