// SPDX-License-Identifier: Apache-2.0
import type { NodeAddresses } from '../../core/cluster/cluster-map.ts';
import type { InitialShards } from '../../core/cluster/initial-splits.ts';
import type { RingSettings } from '../../core/cluster/liveness.ts';
import type { BalancingSettings } from '../../core/cluster/shard-load.ts';
import type { RaftSettings } from './raft-settings.ts';

/** A node that the configuration names as a founder of the cluster. */
export interface InitialNode {
  readonly name: string;
  readonly address: string;
}

/** Declares the settings of the engine, which are plain values because they are posted to its thread. */
export interface EngineConfig {
  readonly name: string;
  /** Undefined for a node of the first home that has no region configured. */
  readonly region?: string | undefined;
  /** Undefined while it is not known; until then the zone in the cluster map stays. */
  readonly zone: string | undefined;
  /** Undefined if the node does not share its machine. */
  readonly machine?: string | undefined;
  /** Capacity in percent of a normal node. */
  readonly weight: number;
  readonly addresses: NodeAddresses;
  /** Public key of the tokens that this node signs; undefined where nobody asks it for any. */
  readonly tokenKey?: string | undefined;
  readonly initialNodes: readonly InitialNode[];
  readonly joinAddresses: readonly string[];
  readonly initialShards: InitialShards;
  readonly shardReplicas: number;
  readonly reuseDeadCodes: boolean;
  readonly idempotencyWindowMs: number;
  readonly clockMaxJumpMs: number;
  /** False on a node that neither takes nor grants read leases. */
  readonly hasLeases: boolean;
  /** Maximum age of a stale redirect; undefined if the node serves none. */
  readonly staleMaxMs?: number | undefined;
  readonly raft: RaftSettings;
  readonly ring: RingSettings;
  readonly balancing: BalancingSettings;
  /**
   * Bytes of a shard's rows in the hot tier beyond which writes are refused until the object store takes some; undefined
   * without one.
   */
  readonly maxHotBytes: number | undefined;
  /** How long replicas on a node that is being removed may stay until their rows are in the object store; 0 without one. */
  readonly drainUploadMs: number;
  /** How long a node that is being removed stays a member after its last replica has left. */
  readonly removalNoticeMs: number;
  /** How long the replicas of a shard stay after a split or merge has replaced it; two minutes if undefined. */
  readonly retiredKeepMs?: number | undefined;
  /** The highest feature level that this program supports. */
  readonly supportedLevel: number;
  /** How long all nodes must support a higher level before the cluster is raised to it. */
  readonly levelSoakMs: number;
  readonly compactEntries: number;
  readonly compactBytes: number;
  /** Length of a tick. */
  readonly tickMs: number;
  readonly stateHashIntervalEntries: number;
  /** How long link history is kept; 0 disables it. */
  readonly historyMs: number;
  /** Ticks between two attempts of work that is not urgent: formation, membership, refreshing the map, comparing state hashes. */
  readonly slowTicks: number;
  /** Ticks between two proposals that delete expired links. */
  readonly collectTicks: number;
}
