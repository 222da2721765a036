// SPDX-License-Identifier: Apache-2.0
import type { ShardListing, SplitRequest } from '@shortlink/common/shard-listing.ts';
import type { BackupReport } from './recovery-api.ts';

/** The report of one node about itself and the cluster. */
export interface NodeReport {
  /** Undefined while the node is not a member. */
  readonly nodeId: string | undefined;
  readonly name: string;
  /** Version of its program; empty when the program is too old to report it. */
  readonly version: string;
  /** What the node waits for, in words; empty when it serves. */
  readonly waitingFor: string;
  /** Undefined before the cluster has formed. */
  readonly map: ClusterMapReport | undefined;
  /** The replicas on this node. */
  readonly replicas: readonly ReplicaReport[];
  /** The leaders as this node knows them. */
  readonly leaders: readonly { readonly shard: number; readonly nodeId: string }[];
  /** Report of the leader of the meta group; undefined while the node cannot reach it. */
  readonly ring: RingReport | undefined;
  /** Empty or undefined in a cluster without regions, and in a first region that has no name. */
  readonly region?: string | undefined;
  /** Why a node that has a region cannot join. */
  readonly joinProblem?: JoinProblem | undefined;
  /** Members to which the node has no connection. */
  readonly unreachableNodeIds?: readonly string[] | undefined;
}

export interface JoinProblem {
  /** Such as `Unreachable`, `CertificateRejected` or `NameTaken`. */
  readonly reason: string;
  readonly message: string;
}

/** The placement of shards across regions. */
export interface RegionPolicy {
  /** The first one also hosts the meta group. */
  readonly homes: readonly string[];
  /** Read replicas of each shard in each other region. */
  readonly readers: number;
}

export interface ClusterMapReport {
  readonly clusterId: string;
  readonly epoch: number;
  readonly ringEpoch: number;
  readonly shardReplicas: number;
  readonly nodes: readonly MapNode[];
  /** Shard 0 is the meta group. */
  readonly shards: readonly MapShard[];
  /** True while a split or merge is running. */
  readonly isResharding?: boolean | undefined;
  readonly caches?: readonly CacheDefinition[] | undefined;
  /** Undefined in a cluster without regions. */
  readonly regions?: RegionPolicy | undefined;
}

export interface CacheDefinition {
  readonly name: string;
  readonly sizeBytes: number;
  readonly database: number | undefined;
}

export interface MapNode {
  readonly id: string;
  readonly name: string;
  readonly zone: string;
  readonly isDraining: boolean;
  readonly isOut: boolean;
  /** Undefined in a cluster without regions. */
  readonly region?: string | undefined;
  readonly peerAddress?: string | undefined;
}

export interface MapShard {
  readonly id: number;
  /** Excludes read replicas. */
  readonly replicas: readonly { readonly nodeId: string; readonly isLearner: boolean }[];
  /** Undefined in a cluster without regions. */
  readonly home?: string | undefined;
  /** Number of read replicas. */
  readonly readers?: number | undefined;
}

export interface ReplicaReport {
  readonly shard: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** False once the replica's state differed from the leader's. */
  readonly isHealthy: boolean;
}

export interface RingReport {
  readonly epoch: number;
  readonly operatorEpoch: number;
  /** Why the ring moves no data at present; empty when it does. */
  readonly brake: string;
  readonly nodes: readonly RingNode[];
  readonly chunks: { readonly total: number; readonly underReplicated: number; readonly moving: number };
  /** Undefined when the leader of the meta group runs release 0.1. */
  readonly level: LevelReport | undefined;
  /** The replication lag of each read replica. */
  readonly readers?: readonly { readonly nodeId: string; readonly lagMs: number }[] | undefined;
}

/** The feature level of the cluster. */
export interface LevelReport {
  readonly current: number;
  /** The highest level that all nodes support. */
  readonly possible: number;
  /** For how long it has been possible, as far as the leader of the meta group knows. */
  readonly possibleForMs: number;
  /** The highest level that the leader supports. */
  readonly newest: number;
  /** The nodes that do not support `newest`; `level` is undefined for a node that is not heard. */
  readonly behind: readonly { readonly nodeId: string; readonly level: number | undefined }[];
}

export interface RingNode {
  readonly id: string;
  readonly liveness: 'alive' | 'suspect' | 'down' | 'out';
  readonly isHeld: boolean;
  readonly chunksHeld: number | undefined;
  readonly chunkBytes: number | undefined;
  readonly diskFreeBytes: number | undefined;
  /** Why its uploads to the object store fail; empty when they do not. */
  readonly objectStoreProblem: string;
}

/** The rows of one shard that are not in the object store yet. */
export interface UploadReport {
  readonly shard: number;
  /** Number of sealed generations that are not retired yet. */
  readonly waiting: number;
  /**
   * Start of the oldest waiting generation, by the clocks of nodes. Undefined when none waits, or when a start is
   * unknown.
   */
  readonly oldestStartMs: number | undefined;
  readonly chunkCount: number;
  readonly chunkBytes: number;
}

/**
 * Orders to the cluster. It obeys them only under the newest epoch, except for those from `transferLeadership` on, which
 * need none.
 */
export type ClusterOrder =
  | { readonly kind: 'holdNode'; readonly nodeId: string; readonly durationMs: number }
  | { readonly kind: 'releaseNode'; readonly nodeId: string }
  | { readonly kind: 'markNodeOut'; readonly nodeId: string }
  | { readonly kind: 'removeNode'; readonly nodeId: string }
  | { readonly kind: 'cancelRemoveNode'; readonly nodeId: string }
  | { readonly kind: 'transferLeadership'; readonly shard: number; readonly toNodeId: string }
  | { readonly kind: 'raiseLevel'; readonly level: number }
  | ({ readonly kind: 'putCache' } & CacheDefinition)
  | { readonly kind: 'deleteCache'; readonly name: string }
  | ({ readonly kind: 'setRegions' } & RegionPolicy)
  | { readonly kind: 'upload' };

export type ReshardRequest =
  | ({ readonly kind: 'split' } & SplitRequest)
  | { readonly kind: 'merge'; readonly shard: number; readonly withShard: number };

/**
 * The questions and orders that the nodes of one cluster accept from the operator, such as to drain a node. Every call
 * fails within 5 s, with a ClusterError.
 */
export interface ClusterApi {
  /** `address`: host:port of a node's gRPC listener. */
  report(address: string, signal: AbortSignal): Promise<NodeReport>;
  uploads(address: string, signal: AbortSignal): Promise<readonly UploadReport[]>;
  backups(address: string, signal: AbortSignal): Promise<BackupReport>;
  shards(address: string, signal: AbortSignal): Promise<ShardListing>;
  /** Begins a split or merge. @returns its ID. */
  reshard(address: string, request: ReshardRequest, signal: AbortSignal): Promise<number>;
  cancelResharding(address: string, signal: AbortSignal): Promise<void>;
  /** Puts the caller in charge of the cluster. @returns the epoch for its orders. */
  takeEpoch(address: string, signal: AbortSignal): Promise<number>;
  order(address: string, order: ClusterOrder, epoch: number, signal: AbortSignal): Promise<void>;
}

export class ClusterError extends Error {
  override readonly name = 'ClusterError';
  /**
   * Whether the cluster refused the order: another operator is in charge, or the order is not possible now. False when
   * the call failed.
   */
  readonly isRefusal: boolean;

  constructor(message: string, isRefusal: boolean, options?: ErrorOptions) {
    super(message, options);
    this.isRefusal = isRefusal;
  }
}

/** The node does not know the admin token, for example because the kubelet has not updated the mounted Secret yet. */
export class TokenRejectedError extends ClusterError {}
