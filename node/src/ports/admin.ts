// SPDX-License-Identifier: Apache-2.0
// Declares the requests of administrators and operators to a node, and its answers.
import type { NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import type { ShardCopy } from '@shortlink/common/salvage/messages.ts';
import type { HotKey } from '../core/balance/key-sample.ts';
import type { CacheCommand } from '../core/cluster/caches.ts';
import type { ClusterMap } from '../core/cluster/cluster-map.ts';
import type {
  DomainCommand,
  CleanupStep,
  OperatorOrder,
  RegionChange,
  SuccessionPlan,
} from '../core/cluster/meta-commands.ts';
import type { ShardLoad } from '../core/cluster/shard-load.ts';
import type { RingReport } from './ring-report.ts';

export type AdminRequest = AdminAction & {
  /** Name of the client's token, for the log of the meta group. */
  readonly actor?: string | undefined;
};

type AdminAction =
  | { readonly type: 'status' }
  /** Asks for the report on the ring, which the leader of the meta group makes. */
  | { readonly type: 'ring' }
  /** Returns what a salvage needs to know. With `survivors`, the node first leaves Raft permanently. */
  | { readonly type: 'salvage'; readonly survivors?: readonly NodeId[] | undefined }
  /** Reads the cluster map linearizably. Below `cacheLevel`, it returns the local map, because older nodes lack this read. */
  | { readonly type: 'readMap' }
  | { readonly type: 'changeCaches'; readonly command: CacheCommand }
  | { readonly type: 'changeDomains'; readonly command: DomainCommand }
  | ({ readonly type: 'setRegions' } & RegionChange)
  | { readonly type: 'setShardHome'; readonly shard: ShardId; readonly region: string }
  /** Makes the caller the operator in charge: orders with earlier epochs are refused from then on. */
  | { readonly type: 'takeOperatorEpoch' }
  /** Raises the feature level of the cluster. Refused while a member does not support it. */
  | { readonly type: 'raiseLevel'; readonly to: number }
  /** Ends signed tokens early. `nowMs` is the time at the node that was asked. */
  | { readonly type: 'denyTokens'; readonly ids: readonly string[]; readonly nowMs: number }
  /** Executed only with the newest operator epoch. */
  | { readonly type: 'order'; readonly operatorEpoch: number; readonly order: OperatorOrder }
  /**
   * Moves the replicas of a node to others and then removes it from the map. Answered at once; `status` shows the
   * progress.
   */
  | { readonly type: 'removeNode'; readonly nodeId: NodeId }
  /** Undoes `removeNode` while the node is still a member. */
  | { readonly type: 'cancelRemoveNode'; readonly nodeId: NodeId }
  | { readonly type: 'shardLoads' }
  /** Asks for the key at which a manual split divides the shard's data. `force` ignores which keys batches may combine. */
  | { readonly type: 'chooseCut'; readonly shard: ShardId; readonly force: boolean }
  /** Checks whether a split or merge can succeed, and begins it. The cluster map shows when it has ended. */
  | {
      readonly type: 'beginSuccession';
      readonly plan: SuccessionPlan;
      /** Permits a manual split that may separate the keys of a batch. */
      readonly force?: boolean | undefined;
      readonly isAutomatic?: boolean | undefined;
      /** Permits an automatic split between keys, outside the span of recorded batches. */
      readonly mayCutKeys?: boolean | undefined;
      readonly reason?: string | undefined;
    }
  | { readonly type: 'cancelSuccession' }
  | { readonly type: 'successionProgress' }
  /** Used by nodes: records a step in the removal of a retired shard's objects. */
  | { readonly type: 'cleanUpShard'; readonly shard: ShardId; readonly step: CleanupStep }
  | { readonly type: 'transferLeadership'; readonly shard: ShardId; readonly toNodeId: NodeId };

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
  /** False once a state hash differed from the leader's: the replica no longer answers requests. */
  readonly healthy: boolean;
}

/** Why a node with a region is not a working member of the cluster. */
export interface JoinProblem {
  readonly reason: 'Unreachable' | 'CertificateRejected' | 'NameTaken' | 'LevelTooLow' | 'RegionChanged' | 'Rejected';
  readonly message: string;
}

export interface NodeStatus {
  readonly nodeId: NodeId | undefined;
  readonly name: string;
  /** What the node waits for, in words; undefined when it serves. */
  readonly waitingFor: string | undefined;
  readonly region?: string | undefined;
  readonly joinProblem?: JoinProblem | undefined;
  /** The members to which this node has no connection. */
  readonly unreachable?: readonly NodeId[] | undefined;
  readonly map: ClusterMap | undefined;
  readonly replicas: readonly ReplicaStatus[];
  /** The leader of each group, as far as this node knows. */
  readonly leaders: readonly { readonly shard: ShardId; readonly nodeId: NodeId }[];
  /** Shards that refuse messages of streams, or more, because a disk of their nodes is nearly full. */
  readonly lowDiskShards: readonly ShardId[];
}

export interface SalvageState {
  readonly nodeId: NodeId;
  readonly map: ClusterMap | undefined;
  readonly hasLeftRaft: boolean;
  /** The members to which this node is connected, and the node itself. */
  readonly connected: readonly NodeId[];
  /** The end of the log of each replica that has data and has not diverged, except that of the meta group. */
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

export interface SuccessionProgress {
  readonly id: ShardId;
  readonly phase: 'copying' | 'catchingUp' | 'switching';
  /** A row that changes during the copy counts again. */
  readonly copiedRows: number;
  readonly copiedBytes: number;
  /** A rough total, at least `copiedRows`. */
  readonly estimatedRows: number;
}

export type AdminResponse =
  /** Omits shards whose leader did not respond. */
  | { readonly type: 'shardLoads'; readonly reports: readonly LoadReport[] }
  | { readonly type: 'cut'; readonly at: Uint8Array }
  | { readonly type: 'successionBegun'; readonly id: ShardId }
  /** `progress` is undefined while no split or merge is running. */
  | { readonly type: 'successionProgress'; readonly progress: SuccessionProgress | undefined }
  | { readonly type: 'status'; readonly status: NodeStatus }
  | { readonly type: 'ring'; readonly report: RingReport }
  | { readonly type: 'salvage'; readonly state: SalvageState }
  | { readonly type: 'map'; readonly map: ClusterMap }
  | { readonly type: 'operatorEpoch'; readonly operatorEpoch: number }
  | { readonly type: 'accepted' }
  /** The request cannot be executed; `message` says why and what to do. */
  | { readonly type: 'refused'; readonly message: string }
  /** The same request may succeed in a moment, for example after an election. */
  | { readonly type: 'unavailable'; readonly message: string };
