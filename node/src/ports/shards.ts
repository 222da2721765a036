// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../core/cluster/cluster-map.ts';
import type { LinkResolution } from '../core/links/reads/resolution.ts';
import type { Command } from '../core/statemachine/commands/table.ts';
import type { Changes } from '../core/statemachine/reads/base/change-log.ts';
import type { ReadOp, ReadResult } from '../core/statemachine/reads/base/reads.ts';
import type { CommandResult } from '../core/statemachine/results/command-result.ts';
import type { AdminRequest, AdminResponse } from './admin.ts';

/**
 * The consistency of a read. `lease` gives the same guarantee as `linearizable`, but contacts no other node if this
 * node holds a read lease. `stale` may miss recent writes, and reports the age of its data.
 */
export type Consistency = 'linearizable' | 'lease' | 'stale';

export interface CallOptions {
  /**
   * The time on the monotonic clock, which all threads share, at which the call fails. No step starts after it. A write
   * that was already proposed may still be applied, and fails with kind `timeout`.
   */
  readonly deadlineMs: number;
}

export interface ReadOptions extends CallOptions {
  readonly consistency: Consistency;
  /**
   * Called with the age of each stale result, if the age is known. Writes made within the last `ageMs` may be missing
   * from that result.
   */
  readonly onAge?: ((ageMs: number) => void) | undefined;
  /**
   * If true, the read returns the result `cold` instead of waiting for a chunk lookup. Stale reads ignore this option.
   */
  readonly isHot?: boolean | undefined;
  /** If set, only the replica on the given node may serve the read. */
  readonly node?: NodeId | undefined;
}

/**
 * The pending resolution of a code that needs a chunk lookup. Resolves with undefined if the chunks are unavailable.
 * Rejects with a ServiceError if the result needs a quorum's confirmation, and the shard is unavailable.
 */
export type DeferredResolution = Promise<LinkResolution | undefined>;

/**
 * The interface through which services read and write any shard, wherever its replicas are. The engine's `ShardsClient`
 * implements it. It finds the leader, forwards requests over a bounded number of hops, and retries until the deadline
 * whenever that is safe. Failures are ServiceErrors of kind `unavailable`, `overloaded` or `timeout`.
 */
export interface Shards {
  /** Returns this node's newest cluster map, or undefined before the cluster has formed. */
  map(): ClusterMap | undefined;
  /** Proposes the commands together. Resolves with their results once they are durable on a quorum and applied. */
  write(shard: ShardId, commands: readonly Command[], options: CallOptions): Promise<readonly CommandResult[]>;
  /**
   * Executes all operations against the same state of the shard. Unless the read is stale, that state includes every
   * write completed before the call.
   */
  read(shard: ShardId, operations: readonly ReadOp[], options: ReadOptions): Promise<readonly ReadResult[]>;
  /**
   * Resolves link codes to their redirect data, in order and with the same consistency as `read`. Codes that need a
   * slow lookup are returned as promises, so that they do not delay the others.
   */
  resolve(
    shard: ShardId,
    codes: readonly string[],
    options: ReadOptions,
  ): Promise<readonly (LinkResolution | DeferredResolution)[]>;
  /**
   * Returns the links and keys that changed after log index `after`, according to the local replica. Returns undefined
   * if this node has no replica of the shard. While it is polled, that replica applies entries without delay, unless
   * `after` is `Number.MAX_SAFE_INTEGER`, which asks only for the applied index.
   */
  localChanges(shard: ShardId, after: number, withOwners: boolean): Changes | undefined;
  admin(request: AdminRequest, options: CallOptions): Promise<AdminResponse>;
}
