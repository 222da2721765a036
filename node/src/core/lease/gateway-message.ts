// SPDX-License-Identifier: Apache-2.0
// The messages between a shard's leader and a gateway, which is a node without a replica of that shard.
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { LogIndex } from '../raft/model/types.ts';

/**
 * The number of hash buckets for links, a power of two. Collisions only cause extra cache misses. Nodes exchange
 * buckets, so neither their number nor the hash function may change.
 */
export const bucketCount = 2 ** 18;

/** Requests or renews a lease, and acknowledges the previous grant. */
export interface GatewayPoll {
  readonly kind: 'poll';
  /** A random number that identifies the lease. It is never used again after a return. */
  readonly id: number;
  /** The `term` and `through` of the lease's previous grant. Both are 0 in its first poll. */
  readonly term: number;
  readonly acked: LogIndex;
  /** The gateway's cache reflects all changes up to this index. */
  readonly settled: LogIndex;
}

export type GatewayRequest = GatewayPoll | { readonly kind: 'return'; readonly id: number };

/** Links are identified by their `LinkVersions` buckets. */
export interface GatewayGrant {
  readonly kind: 'grant';
  readonly term: number;
  /** The lease duration, measured from when the poll was sent. */
  readonly durationMs: number;
  /** The shard's time, for link expiry. */
  readonly timeMs: number;
  readonly settled: LogIndex;
  /** The links that changed between the poll's `settled` and this one. Undefined if they are no longer known. */
  readonly changed: readonly number[] | undefined;
  readonly through: LogIndex;
  /** The links that the entries after `settled`, up to `through`, change. */
  readonly changing: readonly number[];
}

/** A denial names the leader, or 0 if it is unknown. */
export type GatewayResponse = GatewayGrant | { readonly kind: 'denial'; readonly lead: ReplicaId };
