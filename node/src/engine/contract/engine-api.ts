// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { AdminRequest, AdminResponse } from '../../ports/admin.ts';
import type { NodeFacts } from '../../ports/peers.ts';
import type { ChunkCounts } from '../../ports/ring-report.ts';
import type { Answer } from '../wire/answer.ts';

/** Lets a serving thread read the rows of a slot by itself, at a state that is at least as new as its request. */
export interface ReadView {
  readonly slot: number;
  readonly timeMs: number;
  readonly revision: number;
  readonly generations: readonly { readonly id: number }[];
  readonly chunkSetVersion: number;
  /** True if the shard is closed or still filling. */
  readonly isClosed?: boolean | undefined;
}

export type BarrierOutcome =
  | { readonly kind: 'view'; readonly view: ReadView }
  /** This node has no replica that can answer reads, or only one that has lost its majority. */
  | { readonly kind: 'elsewhere' }
  | { readonly kind: 'failed'; readonly message: string };

export interface ClientRequest {
  readonly kind: 'write' | 'read';
  readonly shard: ShardId;
  /** If set, this node must serve the request itself, without forwarding it. */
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

/** Whether the node can serve, for health probes. */
export interface EngineHealth {
  readonly ready: boolean;
  readonly writable: boolean;
  /** True if the node is not ready, but can serve at least stale redirects for every shard. */
  readonly servesStale?: boolean;
  /** What the node waits for, as a message; undefined when it is ready. */
  readonly waitingFor: string | undefined;
}

/**
 * Declares what other threads can ask of the engine: writes, reads, copies of chunks, and requests of administrators.
 * RemoteEngine offers the same on other threads.
 */
export interface EngineApi {
  submit(request: ClientRequest, answer: Answer): void;
  barrier(shard: ShardId, timeoutMs: number, answer: (outcome: BarrierOutcome) => void): void;
  /**
   * Answers with true once all changes of links are released that a read here may have seen by now. A read that finds a link
   * changing waits for this before it shows the link.
   */
  released(shard: ShardId, timeoutMs: number, answer: (isReleased: boolean) => void): void;
  /** Reads from a chunk copy or the search index of another node. Always responds by the deadline. */
  askNode(node: NodeId, request: NodeRequest, answer: Answer): void;
  /** Sets what heartbeats say of the chunks on this node, and what reports of the ring say of all chunks. */
  setHeartbeatFacts(facts: NodeFacts, counts: ChunkCounts): void;
  admin(request: AdminRequest, answer: (response: AdminResponse) => void): void;
  onMap(listener: (map: ClusterMap) => void): void;
}
