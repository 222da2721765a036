// SPDX-License-Identifier: Apache-2.0
// Defines the admin requests that administrators and the operator send to a node, and their responses.
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import type { Obstacle } from '@shortlink/common/error-reasons.ts';
import type { NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import type { ShardCopy } from '@shortlink/common/salvage/messages.ts';
import type { HotKey } from '../core/balance/key-sample.ts';
import type { CacheCommand } from '../core/cluster/caches.ts';
import type { ClusterMap } from '../core/cluster/cluster-map.ts';
import type { AdvanceHistory, HistoryToken } from '../core/cluster/history-token.ts';
import type {
  BanCommand,
  DomainCommand,
  CleanupStep,
  OperatorCommand,
  RegionChange,
  ReshardingPlan,
} from '../core/cluster/meta-commands.ts';
import type { ShardLoad } from '../core/cluster/shard-load.ts';
import type { RingReport } from './ring-report.ts';

export type AdminRequest = AdminAction & {
  /** The name of the client's token, which is recorded in the meta group's log. */
  readonly actor?: string | undefined;
};

type AdminAction =
  | { readonly type: 'status' }
  /** Internal to a node: replaces the health problems of one of its threads. */
  | {
      readonly type: 'reportProblems';
      readonly thread: string;
      readonly problems: readonly HealthProblem[];
      /** True if `problems` include the result of the first check for another history, for which new links wait. */
      readonly hasCheckedHistory: boolean;
    }
  /** Requests the ring report, which the meta group leader builds. */
  | { readonly type: 'ring' }
  /** Returns the node state that a salvage needs. If `survivors` is set, the node first leaves Raft permanently. */
  | { readonly type: 'salvage'; readonly survivors?: readonly NodeId[] | undefined }
  /** Reads the cluster map linearizably. With `shouldAdopt`, the node's threads receive the map before the response. */
  | { readonly type: 'readMap'; readonly shouldAdopt?: boolean }
  | { readonly type: 'changeCaches'; readonly command: CacheCommand }
  | { readonly type: 'changeBans'; readonly command: BanCommand }
  | { readonly type: 'changeDomains'; readonly command: DomainCommand }
  | ({ readonly type: 'setRegions' } & RegionChange)
  | { readonly type: 'setShardHome'; readonly shard: ShardId; readonly region: string }
  /** Makes the caller the controlling operator. Admin commands with an earlier epoch are rejected from then on. */
  | { readonly type: 'takeOperatorEpoch' }
  /** Raises the cluster's feature level. Rejected unless every member supports the new level. */
  | { readonly type: 'raiseLevel'; readonly to: number }
  | ClockRequest
  /** Revokes signed tokens before they expire. `nowMs` is the time on the node that received the request. */
  | { readonly type: 'denyTokens'; readonly ids: readonly string[]; readonly nowMs: number }
  /** An admin command from the operator. It is executed only if `operatorEpoch` is the current epoch. */
  | { readonly type: 'order'; readonly operatorEpoch: number; readonly order: OperatorCommand }
  /**
   * Moves a node's replicas to other nodes, then removes it from the map. Returns immediately; `status` shows the
   * progress.
   */
  | { readonly type: 'removeNode'; readonly nodeId: NodeId }
  /** Cancels `removeNode`, provided that the node is still a member. */
  | { readonly type: 'cancelRemoveNode'; readonly nodeId: NodeId }
  | { readonly type: 'shardLoads' }
  /**
   * Chooses the key at which a manual split divides the shard. With `force`, the split may separate the keys of a
   * batch.
   */
  | { readonly type: 'chooseCut'; readonly shard: ShardId; readonly force: boolean }
  /** Validates and starts a split or merge. The cluster map shows when it has finished. */
  | {
      readonly type: 'beginSuccession';
      readonly plan: ReshardingPlan;
      /** Permits a manual split that may separate the keys of a batch. */
      readonly force?: boolean | undefined;
      readonly isAutomatic?: boolean | undefined;
      /**
       * Lets an automatic split separate the shard's key-value pairs, provided that the split key is outside the key
       * range that recorded batches have used.
       */
      readonly mayCutKeys?: boolean | undefined;
      readonly reason?: string | undefined;
    }
  | { readonly type: 'cancelSuccession' }
  | { readonly type: 'successionProgress' }
  /** Internal to nodes: records one step in deleting a retired shard's objects. */
  | { readonly type: 'cleanUpShard'; readonly shard: ShardId; readonly step: CleanupStep }
  /** Internal to nodes: reads the history token linearizably. */
  | { readonly type: 'readHistoryToken' }
  | AdvanceHistory
  | { readonly type: 'transferLeadership'; readonly shard: ShardId; readonly toNodeId: NodeId };

export type ClockRequest =
  | { readonly type: 'previewClock'; readonly force?: boolean | undefined }
  /** Ends the retention hold. */
  | { readonly type: 'confirmClock' }
  /** Lowers the time of all shards to the clock, and ends the hold. `force` accepts a time that cannot be right. */
  | { readonly type: 'correctClock'; readonly force?: boolean | undefined };

/** What a clock command would do now. */
export interface ClockEffect {
  readonly changes: boolean;
  readonly rejection?: string | undefined;
}

export interface ClockPreview {
  readonly clockMs: number;
  /** The latest time that the cluster has recorded. */
  readonly clusterTimeMs: number;
  readonly heldAtMs: number | undefined;
  readonly confirm: ClockEffect;
  readonly correct: ClockEffect;
}

export interface ReplicaStatus {
  readonly shard: ShardId;
  readonly replicaId: ReplicaId;
  readonly role: 'leader' | 'follower' | 'candidate' | 'learner';
  readonly term: number;
  readonly leaderReplicaId: ReplicaId | undefined;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly voters: readonly ReplicaId[];
  readonly learners: readonly ReplicaId[];
  readonly revision: number;
  readonly shardTimeMs: number;
  readonly stateHash: string;
  /** False once the replica's state hash has differed from the leader's. Such a replica no longer serves requests. */
  readonly healthy: boolean;
  /** The index that a checkpoint must reach, because a node has requested one or the log is growing quickly. */
  readonly wantedCheckpoint?: number | undefined;
}

/** The reason why a node that is configured with a region is not a working member of the cluster. */
export interface JoinProblem {
  readonly reason: 'Unreachable' | 'CertificateRejected' | 'NameTaken' | 'LevelTooLow' | 'RegionChanged' | 'Rejected';
  readonly message: string;
}

export interface NodeStatus {
  readonly nodeId: NodeId | undefined;
  readonly name: string;
  /** A human-readable description of what the node is waiting for, or undefined if it is serving. */
  readonly waitingFor: string | undefined;
  readonly obstacle?: Obstacle | undefined;
  /** True if the node is not serving, but can return at least stale redirects for every shard. */
  readonly servesStale?: boolean | undefined;
  readonly region?: string | undefined;
  readonly joinProblem?: JoinProblem | undefined;
  /** The members to which this node has no connection. */
  readonly unreachable?: readonly NodeId[] | undefined;
  readonly map: ClusterMap | undefined;
  readonly replicas: readonly ReplicaStatus[];
  /** The leader of each group, as far as this node knows. */
  readonly leaders: readonly { readonly shard: ShardId; readonly nodeId: NodeId }[];
  /** Shards that reject stream messages, and possibly other writes, because one of their nodes is low on disk space. */
  readonly lowDiskShards: readonly ShardId[];
  /** The subset of `lowDiskShards` that also rejects links and keys. */
  readonly fullDiskShards?: readonly ShardId[] | undefined;
  /** The value of `chunks.maxHotBytes`. Undefined without an object store. */
  readonly maxHotBytes?: number | undefined;
  readonly hasBackupStore?: boolean | undefined;
  /** Whether the clock guard rejects this node's wall clock. */
  readonly isClockUntrusted?: boolean | undefined;
  readonly problems?: readonly HealthProblem[] | undefined;
}

export interface SalvageState {
  readonly nodeId: NodeId;
  readonly map: ClusterMap | undefined;
  readonly hasLeftRaft: boolean;
  /** The number of the last history token that this node has applied. Undefined if it knows none. */
  readonly historySequence?: number | undefined;
  /** The members to which this node is connected, and the node itself. */
  readonly connected: readonly NodeId[];
  /** The last log position of each data shard replica that has data and has not diverged. */
  readonly replicas: readonly ShardCopy[];
  readonly divergedShards: readonly ShardId[];
}

/** The size and load of a shard, as its leader reports them. */
export interface LoadReport {
  readonly shard: ShardId;
  readonly nodeId: NodeId;
  readonly load: ShardLoad;
  readonly hotKeys: readonly HotKey[];
  /** The key that divides recent writes evenly, if there is one. */
  readonly medianKey?: Uint8Array | undefined;
}

export interface ReshardingProgress {
  readonly id: ShardId;
  readonly phase: 'copying' | 'catchingUp' | 'switching';
  /** An estimate of the work that is done, from 0 to 1. */
  readonly share: number;
  /** Extrapolated from the rate so far. Undefined if there is no basis for an estimate. */
  readonly remainingMs?: number | undefined;
}

export type AdminResponse =
  /** Omits shards whose leader did not respond. */
  | { readonly type: 'shardLoads'; readonly reports: readonly LoadReport[] }
  | { readonly type: 'clock'; readonly preview: ClockPreview }
  | { readonly type: 'cut'; readonly at: Uint8Array }
  | { readonly type: 'successionBegun'; readonly id: ShardId }
  /** `progress` is undefined while no split or merge is running. */
  | { readonly type: 'successionProgress'; readonly progress: ReshardingProgress | undefined }
  | { readonly type: 'status'; readonly status: NodeStatus }
  | { readonly type: 'ring'; readonly report: RingReport }
  | { readonly type: 'salvage'; readonly state: SalvageState }
  | { readonly type: 'map'; readonly map: ClusterMap }
  | { readonly type: 'operatorEpoch'; readonly operatorEpoch: number }
  | { readonly type: 'historyToken'; readonly token: HistoryToken }
  | { readonly type: 'accepted' }
  /** The request was rejected. `message` explains why and what to do. */
  | { readonly type: 'refused'; readonly message: string }
  /** The request had no effect. A retry may succeed shortly, for example after an election. */
  | { readonly type: 'unavailable'; readonly message: string }
  /** The request was sent to a leader, and may still take effect. */
  | { readonly type: 'timeout'; readonly message: string };
