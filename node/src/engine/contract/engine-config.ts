// SPDX-License-Identifier: Apache-2.0
import type { NodeAddresses } from '../../core/cluster/cluster-map.ts';
import type { InitialShards } from '../../core/cluster/initial-splits.ts';
import type { RingSettings } from '../../core/cluster/liveness.ts';
import type { BalancingSettings } from '../../core/cluster/shard-load.ts';
import type { RaftSettings } from './raft-settings.ts';

/** A node listed in `cluster.initialNodes`. */
export interface InitialNode {
  readonly name: string;
  readonly address: string;
}

/** The engine's settings. They are plain values, because they are posted to its thread. */
export interface EngineConfig {
  readonly name: string;
  /** Undefined if no region is configured, which places the node in the first home region. */
  readonly region?: string | undefined;
  /** Undefined until the zone is known. Until then, the zone in the cluster map applies. */
  readonly zone: string | undefined;
  /** Undefined if the node does not share its machine. */
  readonly machine?: string | undefined;
  /** The node's capacity, as a percentage of a normal node's. */
  readonly weight: number;
  readonly addresses: NodeAddresses;
  /** The public key for the tokens that this node signs, or undefined if it issues none. */
  readonly tokenKey?: string | undefined;
  readonly initialNodes: readonly InitialNode[];
  readonly joinAddresses: readonly string[];
  readonly initialShards: InitialShards;
  readonly shardReplicas: number;
  readonly reuseDeadCodes: boolean;
  readonly idempotencyWindowMs: number;
  readonly clockMaxJumpMs: number;
  /** The value of `clock.holdLinksAfterMs`. If undefined, every retention hold includes links. */
  readonly holdLinksAfterMs?: number | undefined;
  /** False if this node neither requests nor grants read leases. */
  readonly hasLeases: boolean;
  /** Maximum age of a stale redirect; undefined if the node serves none. */
  readonly staleMaxMs?: number | undefined;
  readonly raft: RaftSettings;
  readonly ring: RingSettings;
  readonly balancing: BalancingSettings;
  /**
   * The size of a shard's hot rows above which writes are rejected until uploads catch up. Undefined without an object
   * store.
   */
  readonly maxHotBytes: number | undefined;
  /** True if `objectStore.url` is not set, so that the node cannot read chunks. */
  readonly lacksObjectStore?: boolean | undefined;
  /** True if new links must wait until the chunk thread has looked for another history of the cluster. */
  readonly awaitsHistoryCheck?: boolean | undefined;
  /** Whether `backup.url` is set, which the node's status reports. */
  readonly hasBackupStore?: boolean | undefined;
  /** How long a draining node's replicas wait for their rows to reach the object store. 0 without an object store. */
  readonly drainUploadMs: number;
  /** The minimum time for which a draining node remains a member. */
  readonly removalNoticeMs: number;
  /** How long a shard's replicas are kept after a split or merge has replaced it. Defaults to two minutes. */
  readonly retiredKeepMs?: number | undefined;
  /** The highest feature level that this program supports. */
  readonly supportedLevel: number;
  /** How long all nodes must support a higher feature level before the cluster upgrades to it. */
  readonly levelSoakMs: number;
  readonly compactEntries: number;
  readonly compactBytes: number;
  readonly tickMs: number;
  readonly stateHashIntervalEntries: number;
  /** How long link history is kept; 0 disables it. */
  readonly historyMs: number;
  /** Whether the codes that this node generates as a leader omit look-alike characters. */
  readonly unambiguousCodes?: boolean | undefined;
  /** How long the audit log keeps events. 0 disables it. */
  readonly eventsKeepMs: number;
  /** The interval between background tasks, in ticks: formation, membership, map refresh and state hash comparison. */
  readonly slowTicks: number;
  /** The interval between proposals that delete expired links, in ticks. */
  readonly collectTicks: number;
}
