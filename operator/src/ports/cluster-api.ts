// SPDX-License-Identifier: Apache-2.0
import type { ClusterProblem } from '@shortlink/common/admin/health-states.ts';
import type { ShardListing, SplitRequest } from '@shortlink/common/admin/shard-listing.ts';
import type { SiteField } from '@shortlink/common/links/domain-site.ts';
import type { BackupJob, BackupJobKind, BackupReport } from './recovery-api.ts';

/** One node's report about itself and the cluster. */
export interface NodeReport {
  /** Undefined while the node is not a member. */
  readonly nodeId: string | undefined;
  readonly name: string;
  /** The node's program version. */
  readonly version: string;
  /** What the node is waiting for; empty if it is serving. */
  readonly waitingFor: string;
  /** Why the node will not become ready without an administrator's action. */
  readonly obstacle?: { readonly reason: string; readonly message: string } | undefined;
  /** Undefined before the cluster has formed. */
  readonly map: ClusterMapReport | undefined;
  /** The replicas on this node. */
  readonly replicas: readonly ReplicaReport[];
  /** The shard leaders known to this node. */
  readonly leaders: readonly { readonly shard: number; readonly nodeId: string }[];
  /** The meta group leader's report; undefined while this node cannot reach the leader. */
  readonly ring: RingReport | undefined;
  /**
   * The node's region. Empty or undefined if the cluster has no regions, or if the node is in the first region and that
   * region has no name.
   */
  readonly region?: string | undefined;
  /** Why the node cannot join the cluster. Only nodes with a region report this. */
  readonly joinProblem?: JoinProblem | undefined;
  /** Members to which the node has no connection. */
  readonly unreachableNodeIds?: readonly string[] | undefined;
  /** The health problems of the whole cluster. Undefined unless the node reports them. */
  readonly problems?: readonly ClusterProblem[] | undefined;
}

export interface JoinProblem {
  /** Such as `Unreachable`, `CertificateRejected` or `NameTaken`. */
  readonly reason: string;
  readonly message: string;
}

/** The placement of shards across regions. */
export interface RegionPolicy {
  /** The home regions. The first one also hosts the meta group. */
  readonly homes: readonly string[];
  /** The number of read replicas of each shard in each other region. */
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
  /** False once the replica's state has diverged from the leader's. */
  readonly isHealthy: boolean;
}

export interface RingReport {
  readonly epoch: number;
  readonly operatorEpoch: number;
  /** Why the brake has suspended data movement; empty if it is off. */
  readonly brake: string;
  readonly nodes: readonly RingNode[];
  readonly chunks: { readonly total: number; readonly underReplicated: number; readonly moving: number };
  /** Undefined if the meta group leader reports no level. */
  readonly level: LevelReport | undefined;
  /** The replication lag of each read replica. */
  readonly readers?: readonly { readonly nodeId: string; readonly lagMs: number }[] | undefined;
}

/** The feature level of the cluster. */
export interface LevelReport {
  readonly current: number;
  /** The highest level that all nodes support. */
  readonly possible: number;
  /**
   * The length of time for which all nodes have supported the level `possible`, as observed by the meta group leader.
   */
  readonly possibleForMs: number;
  /** The highest level that the leader supports. */
  readonly newest: number;
  /** The nodes that do not support `newest`. `level` is undefined for a node that is not responding. */
  readonly behind: readonly { readonly nodeId: string; readonly level: number | undefined }[];
}

export interface RingNode {
  readonly id: string;
  readonly liveness: 'alive' | 'suspect' | 'down' | 'out';
  readonly isHeld: boolean;
  readonly chunksHeld: number | undefined;
  readonly chunkBytes: number | undefined;
  readonly diskFreeBytes: number | undefined;
  /** Why the node's uploads to the object store fail; empty if they succeed. */
  readonly objectStoreProblem: string;
}

/** The upload state of one shard. */
export interface UploadReport {
  readonly shard: number;
  /** Number of sealed generations that are not retired yet, plus one while the manifests are not published. */
  readonly waiting: number;
  /**
   * The start time of the oldest waiting generation, by the nodes' clocks. Undefined if none is waiting or a start time
   * is unknown.
   */
  readonly oldestStartMs: number | undefined;
  /** Whether a waiting generation is already in the object store. */
  readonly hasExported?: boolean;
  readonly chunkCount: number;
  readonly chunkBytes: number;
}

/**
 * Admin commands to the cluster. The first five (`holdNode` to `cancelRemoveNode`) act on a node, and the cluster
 * accepts them only with the latest operator epoch. The other commands need no epoch.
 */
export type ClusterCommand =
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

export interface DeclaredDomain {
  readonly name: string;
  readonly primaryHost?: string;
  readonly aliases?: readonly string[];
  readonly rootUrl?: string;
  readonly notFoundUrl?: string;
  readonly creators?: readonly string[];
  readonly reservedCodes?: readonly string[];
  readonly caseInsensitive?: boolean;
  readonly previewPage?: boolean;
  readonly site?: Readonly<Partial<Record<SiteField, string>>>;
}

export interface SyncedDomains {
  readonly rejected: readonly { readonly name: string; readonly reason: string }[];
  /** Only the call that changes a domain returns its warnings. */
  readonly warnings: readonly string[];
  /** Names the `person:` creators that stay literal. */
  readonly creatorWarnings?: readonly string[];
}

export type ReshardRequest =
  | ({ readonly kind: 'split' } & SplitRequest)
  | { readonly kind: 'merge'; readonly shard: number; readonly withShard: number };

/**
 * The queries and admin commands that the operator sends to a cluster's nodes. Every call times out after 5 s, and
 * failures throw ClusterError.
 */
export interface ClusterApi {
  /** @param address the host:port of a node's gRPC listener */
  report(address: string, signal: AbortSignal): Promise<NodeReport>;
  uploads(address: string, signal: AbortSignal): Promise<readonly UploadReport[]>;
  backups(address: string, signal: AbortSignal): Promise<BackupReport>;
  /**
   * If `name` is empty, a new backup is named with a timestamp, and the other kinds of job act on the newest backup.
   * A name that is taken or unknown causes a rejection.
   */
  queueBackupJob(address: string, kind: BackupJobKind, name: string, signal: AbortSignal): Promise<BackupJob>;
  shards(address: string, signal: AbortSignal): Promise<ShardListing>;
  /**
   * Starts a split or merge.
   * @returns its ID
   */
  reshard(address: string, request: ReshardRequest, signal: AbortSignal): Promise<number>;
  cancelResharding(address: string, signal: AbortSignal): Promise<void>;
  /**
   * Makes the caller the cluster's controlling operator.
   * @returns the epoch to send with its commands
   */
  takeEpoch(address: string, signal: AbortSignal): Promise<number>;
  command(address: string, command: ClusterCommand, epoch: number, signal: AbortSignal): Promise<void>;
  /** Makes these the managed domains. Other domains keep their settings, and become unmanaged. */
  syncDomains(address: string, domains: readonly DeclaredDomain[], signal: AbortSignal): Promise<SyncedDomains>;
}

export class ClusterError extends Error {
  override readonly name = 'ClusterError';
  /**
   * True if the cluster rejected the command, either because another operator controls the cluster or because the
   * command is not possible now. False if the call itself failed.
   */
  readonly isRejection: boolean;

  constructor(message: string, isRejection: boolean, options?: ErrorOptions) {
    super(message, options);
    this.isRejection = isRejection;
  }
}

/** The node does not know the admin token, for example because the kubelet has not updated the mounted Secret yet. */
export class TokenRejectedError extends ClusterError {}
