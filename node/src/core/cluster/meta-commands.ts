// SPDX-License-Identifier: Apache-2.0
// Defines the commands that change the cluster map, and the orders that an operator can give.
import type { ClusterId, NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import type { CacheCommand } from './caches.ts';
import type { ClusterPolicy, Domain, CutRule, NodeDescription } from './cluster-map.ts';
import type { InitialShards } from './initial-splits.ts';

/** The agreement of the founders from which the meta group starts (docs/spec/formation.md). */
export interface FormationRecord {
  readonly clusterId: ClusterId;
  readonly founders: readonly NodeDescription[];
  readonly initialShards: InitialShards;
  readonly policy: ClusterPolicy;
}

/** Orders of an operator, which knows more about the nodes than heartbeats tell. */
export type OperatorOrder =
  /** Keeps the node from being marked OUT for this time, for example during a planned restart. */
  | { readonly type: 'hold'; readonly nodeId: NodeId; readonly durationMs: number }
  /** Ends a hold. */
  | { readonly type: 'release'; readonly nodeId: NodeId }
  /** Marks the node OUT at once, because it will not return. */
  | { readonly type: 'hasten'; readonly nodeId: NodeId }
  /** Moves the node's replicas and chunks away, then removes it. */
  | { readonly type: 'drain'; readonly nodeId: NodeId }
  /** Cancels `drain` while the node is still a member. */
  | { readonly type: 'keep'; readonly nodeId: NodeId };

export type DomainCommand =
  | { readonly type: 'putDomain'; readonly domain: Domain }
  | { readonly type: 'deleteDomain'; readonly name: string };

export type SuccessionPlan =
  /** `at` becomes the first routing key of the second successor. */
  | { readonly kind: 'split'; readonly shard: ShardId; readonly at: Uint8Array }
  | { readonly kind: 'merge'; readonly shards: readonly ShardId[] };

/** A field that is undefined keeps its value. */
export interface RegionChange {
  readonly homes?: readonly string[] | undefined;
  readonly readers?: number | undefined;
}

/** The steps by which a retired shard disappears: see `RetiredShard`. */
export type CleanupStep = 'dropReplicas' | 'unlisted' | 'forget';

/** A change of the meta group's state. A command that is late or repeated changes nothing and returns the reason. */
export type MetaCommand = MetaMutation & {
  /** A reason for the event log, as a text for people. */
  readonly reason?: string | undefined;
  /** Name of the token that sent it, from `actorLevel` on. Applying ignores it. */
  readonly actor?: string | undefined;
};

export type MetaMutation =
  | { readonly type: 'initialize'; readonly record: FormationRecord }
  /**
   * Adds a node, or changes its description. `supportedLevel` is given for a new node, and `isUpdate` for a listed one; neither
   * is part of the map. Release 0.1 neither sends nor reads them, which makes no difference to applying at the first level.
   */
  | {
      readonly type: 'putNode';
      readonly node: NodeDescription;
      readonly supportedLevel?: number | undefined;
      readonly isUpdate?: boolean | undefined;
    }
  | { readonly type: 'setNodeState'; readonly nodeId: NodeId; readonly state: 'active' | 'draining' }
  | { readonly type: 'removeNode'; readonly nodeId: NodeId }
  /** Names the epoch of the ring on which the decision was based; refused if the ring has changed since then. */
  | { readonly type: 'markOut'; readonly nodeId: NodeId; readonly ringEpoch: number }
  | { readonly type: 'markBack'; readonly nodeId: NodeId }
  /**
   * Raises the feature level of the cluster. `members` are the nodes that support it, as the proposer knows; refused when the
   * members are others by now.
   */
  | { readonly type: 'raiseLevel'; readonly to: number; readonly members: readonly NodeId[] }
  /** Ends signed tokens early. `nowMs` is the time at the node that was asked. */
  | { readonly type: 'denyTokens'; readonly ids: readonly string[]; readonly nowMs: number }
  | CacheCommand
  | DomainCommand
  | {
      readonly type: 'planSuccession';
      readonly plan: SuccessionPlan;
      readonly isAutomatic: boolean;
      readonly keeps?: CutRule | undefined;
    }
  /** Whichever of these two is applied first decides the succession. */
  | { readonly type: 'completeSuccession'; readonly id: ShardId }
  | { readonly type: 'abandonSuccession'; readonly id: ShardId }
  | { readonly type: 'cleanUpShard'; readonly shard: ShardId; readonly step: CleanupStep }
  | ({ readonly type: 'setRegions' } & RegionChange)
  | { readonly type: 'setShardHome'; readonly shard: ShardId; readonly region: string }
  /** Each region has its own operator and epoch. `region` is undefined in a cluster without regions. */
  | { readonly type: 'takeOperatorEpoch'; readonly region?: string | undefined }
  /** Obeyed only under the current epoch. An operator that takes a later epoch replaces the previous one. */
  | { readonly type: 'order'; readonly operatorEpoch: number; readonly order: OperatorOrder }
  | {
      readonly type: 'addReplica';
      readonly shard: ShardId;
      readonly nodeId: NodeId;
      readonly isReader?: boolean | undefined;
    }
  /** Makes a reader a learner, because its region has become the home of the shard. */
  | { readonly type: 'enlistReader'; readonly shard: ShardId; readonly replicaId: ReplicaId }
  | { readonly type: 'promoteReplica'; readonly shard: ShardId; readonly replicaId: ReplicaId }
  | { readonly type: 'removeReplica'; readonly shard: ShardId; readonly replicaId: ReplicaId };

export type MetaResult =
  | {
      readonly ok: true;
      readonly epoch: number;
      readonly replicaId?: ReplicaId | undefined;
      readonly operatorEpoch?: number | undefined;
      readonly successionId?: ShardId | undefined;
    }
  | { readonly ok: false; readonly message: string };
