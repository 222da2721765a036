// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../core/cluster/cluster-map.ts';
import type { Command } from '../core/statemachine/commands/table.ts';
import type { Changes } from '../core/statemachine/reads/change-log.ts';
import type { ReadOp, ReadResult } from '../core/statemachine/reads/reads.ts';
import type { LinkResolution } from '../core/statemachine/reads/resolution.ts';
import type { CommandResult } from '../core/statemachine/results/command-result.ts';
import type { AdminRequest, AdminResponse } from './admin.ts';

/**
 * What a read promises. `lease` promises the same as `linearizable`, and asks no other node where this one has a read lease;
 * `stale` promises nothing, and tells its age.
 */
export type Consistency = 'linearizable' | 'lease' | 'stale';

export interface CallOptions {
  /** The call fails with kind `timeout` after this many milliseconds; its outcome is unknown then. */
  readonly timeoutMs: number;
}

export interface ReadOptions extends CallOptions {
  readonly consistency: Consistency;
  /** Told with each stale answer, where it is known: writes that are younger than this may be missing. */
  readonly onAge?: ((ageMs: number) => void) | undefined;
  /** Waits for no chunk, unless stale: where only the chunks can tell, the result is `cold`. Older nodes wait all the same. */
  readonly isHot?: boolean | undefined;
  /** Only the replica on this node may serve the read. */
  readonly node?: NodeId | undefined;
}

/** The resolution of a code that has to be looked up in chunks; undefined when they cannot be read at the moment. */
export type LaterResolution = Promise<LinkResolution | undefined>;

/**
 * Declares how the services write to and read from every shard, wherever its replicas are. The engine's `ShardsClient`
 * implements it: it finds the leader, follows redirections with a bounded number of hops, and retries what is safe
 * until the time is over. Failures are ServiceErrors of kind unavailable, overloaded or timeout.
 */
export interface Shards {
  /** Returns the newest cluster map that this node knows; undefined before the cluster has formed. */
  map(): ClusterMap | undefined;
  /** Proposes the commands together. Resolves with their results once they are durable on a quorum and applied. */
  write(shard: ShardId, commands: readonly Command[], options: CallOptions): Promise<readonly CommandResult[]>;
  /**
   * Executes all operations on one state. Unless stale, it is at least as new as the state at the time of the call.
   */
  read(shard: ShardId, operations: readonly ReadOp[], options: ReadOptions): Promise<readonly ReadResult[]>;
  /**
   * Resolves link codes to what a redirect needs, in the order of the codes and as consistently as `read`. Codes that take
   * longer than the others are promises, so that they do not delay them.
   */
  resolve(
    shard: ShardId,
    codes: readonly string[],
    options: ReadOptions,
  ): Promise<readonly (LinkResolution | LaterResolution)[]>;
  /**
   * Returns at once which links and keys have changed after an index of the log, as a replica on this node knows it; undefined when
   * there is none.
   */
  changesHere(shard: ShardId, after: number, withOwners: boolean): Changes | undefined;
  admin(request: AdminRequest, options: CallOptions): Promise<AdminResponse>;
}
