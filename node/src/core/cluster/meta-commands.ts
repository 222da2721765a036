// SPDX-License-Identifier: Apache-2.0
// Defines the commands that change the cluster map, including the operator's admin commands.
import type { ClusterId, NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import type { DomainSite } from '@shortlink/common/links/domain-site.ts';
import type { CacheCommand } from './caches.ts';
import type { Ban, ClusterPolicy, Domain, CutRule, NodeDescription } from './cluster-map.ts';
import type { AdvanceHistory, HistoryToken } from './history-token.ts';
import type { InitialShards } from './initial-splits.ts';

/** The parameters that the initial nodes agreed on, from which the meta group starts (docs/spec/formation.md). */
export interface FormationRecord {
  readonly clusterId: ClusterId;
  readonly founders: readonly NodeDescription[];
  readonly initialShards: InitialShards;
  readonly policy: ClusterPolicy;
  /** The highest feature level that all initial nodes support. A stored record may lack it. */
  readonly level?: number | undefined;
}

/** Admin commands from an operator, which knows more about a node than its heartbeats reveal. */
export type OperatorCommand =
  /** Prevents the node from being marked OUT for this duration, for example during a planned restart. */
  | { readonly type: 'hold'; readonly nodeId: NodeId; readonly durationMs: number }
  /** Releases a hold. */
  | { readonly type: 'release'; readonly nodeId: NodeId }
  /** Marks the node OUT at once, because it will not return. */
  | { readonly type: 'hasten'; readonly nodeId: NodeId }
  /** Moves the node's replicas and chunks away, then removes it. */
  | { readonly type: 'drain'; readonly nodeId: NodeId }
  /** Cancels `drain` while the node is still a member. */
  | { readonly type: 'keep'; readonly nodeId: NodeId };

export type DomainCommand =
  | { readonly type: 'putDomain'; readonly domain: Domain }
  | { readonly type: 'deleteDomain'; readonly name: string }
  | { readonly type: 'updateDomainSite'; readonly name: string; readonly changes: DomainSite }
  | { readonly type: 'renameDomain'; readonly name: string; readonly primaryHost: string }
  /** Releases all retired hosts of a removed domain. It occurs only in the log entries of earlier releases. */
  | { readonly type: 'forgetDomain'; readonly name: string }
  | { readonly type: 'recordPublicHost'; readonly host: string }
  | { readonly type: 'recordSharedHost'; readonly host: string }
  | { readonly type: 'releaseHost'; readonly host: string };

export interface BanCommand {
  readonly type: 'setBan';
  readonly ban: Ban;
  readonly isBanned: boolean;
}

export type ClockCommand =
  /** Replaces the recorded time if it is still `afterMs`. The proposer has been running for `ranMs` since then. */
  | { readonly type: 'recordTime'; readonly afterMs: number | undefined; readonly ranMs: number }
  /** `shardTimeMs` is the latest time of any shard. */
  | { readonly type: 'confirmClock'; readonly shardTimeMs: number }
  /** `offsetMs` is the map's offset when `shardTimeMs` was read. */
  | { readonly type: 'correctClock'; readonly shardTimeMs: number; readonly offsetMs: number };

export type ReshardingPlan =
  /** `at` becomes the first routing key of the second target shard. */
  | { readonly kind: 'split'; readonly shard: ShardId; readonly at: Uint8Array }
  | { readonly kind: 'merge'; readonly shards: readonly ShardId[] };

/** A change to the region settings. If a field is undefined, that setting keeps its current value. */
export interface RegionChange {
  readonly homes?: readonly string[] | undefined;
  readonly readers?: number | undefined;
}

/** The steps that clean up a retired shard. See `RetiredShard`. */
export type CleanupStep = 'dropReplicas' | 'unlisted' | 'forget';

/** A change to the meta group's state. A stale or duplicate command has no effect, and its result gives the reason. */
export type MetaCommand = MetaMutation & {
  /** A human-readable reason for the event log. */
  readonly reason?: string | undefined;
  /** The name of the token with which the command was sent. It does not affect how the command is applied. */
  readonly actor?: string | undefined;
};

export type MetaMutation =
  | { readonly type: 'initialize'; readonly record: FormationRecord }
  /**
   * Adds a node or updates its description. `supportedLevel` is set for a new node and `isUpdate` for an existing one.
   * Neither is stored in the map. In an entry without `supportedLevel`, a new node supports the first level.
   */
  | {
      readonly type: 'putNode';
      readonly node: NodeDescription;
      readonly supportedLevel?: number | undefined;
      readonly isUpdate?: boolean | undefined;
    }
  | { readonly type: 'setNodeState'; readonly nodeId: NodeId; readonly state: 'active' | 'draining' }
  | { readonly type: 'removeNode'; readonly nodeId: NodeId }
  /**
   * `ringEpoch` is the ring epoch at which the leader decided to mark the node OUT. The command is rejected if the ring
   * has changed since then.
   */
  | { readonly type: 'markOut'; readonly nodeId: NodeId; readonly ringEpoch: number }
  | { readonly type: 'markBack'; readonly nodeId: NodeId }
  /**
   * Raises the cluster's feature level. `members` lists the nodes whose support for the new level the proposer has
   * verified. The command is rejected if membership has changed since that check.
   */
  | { readonly type: 'raiseLevel'; readonly to: number; readonly members: readonly NodeId[] }
  /** Revokes signed tokens. `nowMs` is the current time on the node that received the request. */
  | { readonly type: 'denyTokens'; readonly ids: readonly string[]; readonly nowMs: number }
  | CacheCommand
  | DomainCommand
  | BanCommand
  | AdvanceHistory
  | ClockCommand
  | {
      readonly type: 'planSuccession';
      readonly plan: ReshardingPlan;
      readonly isAutomatic: boolean;
      readonly keeps?: CutRule | undefined;
      readonly dividesChunks?: boolean | undefined;
    }
  | ({ readonly type: 'noteSuccession' } & ReshardingTimes)
  /** A resharding is either completed or abandoned, depending on which command is applied first. */
  | { readonly type: 'completeSuccession'; readonly id: ShardId }
  | { readonly type: 'abandonSuccession'; readonly id: ShardId }
  | { readonly type: 'cleanUpShard'; readonly shard: ShardId; readonly step: CleanupStep }
  | ({ readonly type: 'setRegions' } & RegionChange)
  | { readonly type: 'setShardHome'; readonly shard: ShardId; readonly region: string }
  /** Each region has its own operator and epoch. `region` is undefined in a cluster without regions. */
  | { readonly type: 'takeOperatorEpoch'; readonly region?: string | undefined }
  /**
   * Applied only if `operatorEpoch` is current. An operator that takes a newer epoch replaces the previous operator.
   */
  | { readonly type: 'order'; readonly operatorEpoch: number; readonly order: OperatorCommand }
  | {
      readonly type: 'addReplica';
      readonly shard: ShardId;
      readonly nodeId: NodeId;
      readonly isReader?: boolean | undefined;
    }
  /** Turns a reader into a learner, because its region has become the shard's home. */
  | { readonly type: 'enlistReader'; readonly shard: ShardId; readonly replicaId: ReplicaId }
  | { readonly type: 'promoteReplica'; readonly shard: ShardId; readonly replicaId: ReplicaId }
  | { readonly type: 'removeReplica'; readonly shard: ShardId; readonly replicaId: ReplicaId };

/** How much of its time limits a split or merge has used. Only the time during which a leader drove it counts. */
export interface ReshardingTimes {
  readonly id: ShardId;
  /** The time since the last progress. */
  readonly stalledMs: number;
  /** The time since the scan finished. */
  readonly catchingUpMs: number;
}

export type MetaResult =
  | {
      readonly ok: true;
      readonly epoch: number;
      readonly replicaId?: ReplicaId | undefined;
      readonly operatorEpoch?: number | undefined;
      readonly successionId?: ShardId | undefined;
      readonly historyToken?: HistoryToken | undefined;
    }
  | { readonly ok: false; readonly message: string };
