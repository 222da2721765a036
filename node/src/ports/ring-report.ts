// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { ClusterEvent } from '../core/cluster/cluster-event.ts';
import type { ReaderLag } from '../core/cluster/group-view.ts';
import type { Liveness } from '../core/cluster/liveness.ts';
import type { ReshardingTimes } from '../core/cluster/meta-commands.ts';

/** Chunk counts across all shards. */
export interface ChunkCounts {
  readonly total: number;
  /** Chunks with fewer copies than required. */
  readonly underReplicated: number;
  /** Chunks that a node is copying, or that a previous holder is keeping until the new holder has a copy. */
  readonly moving: number;
}

/**
 * A node's entry in the ring report. Nodes exchange it as JSON, so field names that have shipped in a release must not
 * change.
 */
export interface RingNode {
  readonly id: NodeId;
  readonly state: Liveness;
  /** The time since the node's last heartbeat. */
  readonly silentMs: number;
  /** The end of the node's hold, until which it is not marked OUT. Undefined if there is no hold. */
  readonly heldUntilMs: number | undefined;
  /** This field and the following ones come from the last heartbeat, and are undefined if that heartbeat is stale. */
  readonly chunksHeld: number | undefined;
  readonly chunkBytes: number | undefined;
  readonly diskFreeBytes: number | undefined;
  /** Explains why the node holds fewer chunks than it should. */
  readonly chunkProblem: string | undefined;
  /** Explains why the node cannot export its chunks to the object store. */
  readonly storeProblem: string | undefined;
  /** How long the node keeps events, or 0. */
  readonly eventsKeepMs?: number | undefined;
  readonly problems?: readonly { readonly reason: string; readonly message: string }[] | undefined;
}

export interface RegionReport {
  readonly name: string;
  readonly operatorEpoch: number;
  readonly brake: string | undefined;
}

/** The cluster's feature level, and whether it can be raised. */
export interface LevelReport {
  readonly current: number;
  /** The highest level that all members support. Equals `current` if the level cannot be raised. */
  readonly possible: number;
  /** How long all members have supported `possible`, as observed by the meta group leader. */
  readonly possibleForMs: number;
  /** The highest level that the leader supports. */
  readonly newest: number;
  /** The members that do not support `newest`. `level` is undefined for a node that sends no heartbeats. */
  readonly behind: readonly { readonly nodeId: NodeId; readonly level: number | undefined }[];
}

/**
 * The ring report: node states, chunk copies, the feature level and recent events. Only the meta group leader can build
 * it.
 */
export interface RingReport {
  readonly leaderNodeId: NodeId;
  /** The ring epoch. */
  readonly epoch: number;
  readonly operatorEpoch: number;
  /** Explains why chunk and replica movement is suspended. Undefined if it is not. */
  readonly brake: string | undefined;
  readonly nodes: readonly RingNode[];
  readonly chunks: ChunkCounts;
  /** This field and `readers` are undefined in a cluster without regions. */
  readonly regions?: readonly RegionReport[] | undefined;
  /** Omits shards whose leader has not responded recently. */
  readonly readers?: readonly ReaderLag[] | undefined;
  readonly level: LevelReport;
  /**
   * `movedShare` is the fraction of chunk copies that the last ring change moves, estimated from a sample. `bound` is
   * the largest fraction that adding or removing one node should move.
   */
  readonly lastChange: { readonly movedShare: number; readonly bound: number } | undefined;
  /** Of the latest split or merge. Undefined if none is recorded. */
  readonly reshardingTimes?: ReshardingTimes | undefined;
  /** Oldest first. */
  readonly events: readonly ClusterEvent[];
}
