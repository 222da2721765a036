// SPDX-License-Identifier: Apache-2.0
// Defines what the admin APIs report about shards, splits and merges. Nodes, the CLI and the operator share these types.

export interface ShardListing {
  /** Sorted by key range. */
  readonly shards: readonly ShardSummary[];
  /** The running split or merge. */
  readonly resharding?: Resharding | undefined;
  /** Recent splits and merges, oldest first. Empty while the meta group has no leader. */
  readonly events: readonly ReshardingEvent[];
}

export interface ShardSummary {
  readonly id: number;
  /** The key range for display, such as `["a", "m")`. */
  readonly range: string;
  /** The name of the leader's node. Undefined, like `usage`, if no leader responded. */
  readonly leader?: string | undefined;
  readonly usage?: ShardUsage | undefined;
}

export interface ShardUsage {
  readonly hotBytes: number;
  readonly chunkBytes: number;
  readonly writesPerSecond: number;
  readonly bytesPerSecond: number;
  readonly hotKeys: readonly { readonly key: string; readonly percent: number }[];
  /** The key that divides recent writes evenly; undefined if there is none. */
  readonly medianKey?: string | undefined;
}

export interface Resharding {
  /** The ID of the first new shard. */
  readonly id: number;
  /** Such as "split of shard 1 into 2 and 3". */
  readonly description: string;
  readonly isAutomatic: boolean;
  /** `copying`, `catchingUp` or `switching`. Undefined, like `percent`, if the shards did not respond. */
  readonly phase?: string | undefined;
  /** An estimate, which stays below 100. */
  readonly percent?: number | undefined;
  /** Extrapolated from the rate so far. Undefined if there is no basis for an estimate. */
  readonly remainingSeconds?: number | undefined;
  /** What a stalled operation needs, such as "node links-2 (DOWN)". */
  readonly waitingFor?: string | undefined;
}

export const reshardingEventKinds = ['started', 'completed', 'abandoned'] as const;

export interface ReshardingEvent {
  readonly id: number;
  readonly reshardingId: number;
  readonly kind: (typeof reshardingEventKinds)[number];
  readonly message: string;
}

export interface SplitRequest {
  readonly shard: number;
  /** The first key of the upper shard. By default, the key that divides the data evenly. */
  readonly at?: Uint8Array | undefined;
  /** Permits the split even if keys that batches use together would end up in different shards. */
  readonly force: boolean;
}
