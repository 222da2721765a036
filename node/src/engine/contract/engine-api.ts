// SPDX-License-Identifier: Apache-2.0
import type { Obstacle } from '@shortlink/common/error-reasons.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { AdminRequest, AdminResponse } from '../../ports/admin.ts';
import type { NodeStorageStatus } from '../../ports/peers.ts';
import type { ChunkCounts } from '../../ports/ring-report.ts';
import type { Respond } from '../wire/respond.ts';

/**
 * Lets a serving thread read a slot's rows directly from RocksDB. The rows include every write that completed before
 * the thread requested the view.
 */
export interface ReadView {
  readonly slot: number;
  readonly timeMs: number;
  /** Set while retention is held. */
  readonly heldAtMs?: number | undefined;
  readonly revision: number;
  readonly generations: readonly { readonly id: number }[];
  readonly chunkSetVersion: number;
  /** True if a split or merge has closed the shard, or is still filling it. */
  readonly isClosed?: boolean | undefined;
}

export type BarrierOutcome =
  | { readonly kind: 'view'; readonly view: ReadView }
  /** This node has no replica that can serve the read, or its shard has lost its quorum. */
  | { readonly kind: 'elsewhere' }
  | { readonly kind: 'failed'; readonly message: string };

export interface ClientRequest {
  readonly kind: 'write' | 'read';
  readonly shard: ShardId;
  /** If set, the given node must serve the request itself, without forwarding it. */
  readonly node?: NodeId | undefined;
  readonly payload: Uint8Array;
  readonly timeoutMs: number;
}

export interface NodeRequest {
  readonly kind: 'copy' | 'search';
  /** An encoded ChunkCopyRange or IndexRequest. */
  readonly payload: Uint8Array;
  readonly timeoutMs: number;
}

/** The node's ability to serve, for health probes. */
export interface EngineHealth {
  readonly ready: boolean;
  /** True if the node is not ready, but can serve at least stale redirects for every shard. */
  readonly servesStale?: boolean;
  /** Describes what the node is waiting for. Undefined if it is ready. */
  readonly waitingFor: string | undefined;
  readonly obstacle?: Obstacle | undefined;
}

/**
 * The engine's interface for writes, reads, chunk copies and admin requests. `Engine` implements it on the engine
 * thread, and `RemoteEngine` on all other threads.
 */
export interface EngineApi {
  submit(request: ClientRequest, respond: Respond): void;
  barrier(shard: ShardId, timeoutMs: number, respond: (outcome: BarrierOutcome) => void): void;
  /**
   * Responds with true once all link changes that local reads may have seen so far are released, which means that they
   * may be shown to clients. If a read finds that a link is being changed, it must wait for this response before
   * returning the link.
   */
  released(shard: ShardId, timeoutMs: number, respond: (isReleased: boolean) => void): void;
  /** Reads from a chunk copy or the search index of another node. Always responds by the deadline. */
  sendToNode(node: NodeId, request: NodeRequest, respond: Respond): void;
  /** Sets the local storage status for heartbeats, and the cluster-wide chunk counts for ring reports. */
  setStorageStatus(storageStatus: NodeStorageStatus, counts: ChunkCounts): void;
  admin(request: AdminRequest, respond: (response: AdminResponse) => void): void;
  onMap(listener: (map: ClusterMap) => void): void;
}
