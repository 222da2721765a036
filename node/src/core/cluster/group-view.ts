// SPDX-License-Identifier: Apache-2.0
// Determines whether a learner has caught up and may be promoted, and whether a voter can take over leadership.
import type { NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import type { ConfState } from '../raft/model/types.ts';
import type { ReplicaInfo, ShardInfo } from './cluster-map.ts';
import type { ShardLoad } from './shard-load.ts';

/** How far a learner or reader is behind, as its leader sees it. */
export interface LearnerLag {
  readonly id: ReplicaId;
  readonly lagEntries: number;
  /** The time since the commit of the oldest entry that the replica has not acknowledged. */
  readonly lagMs: number;
  readonly isResponding: boolean;
}

/** The state of a group, as its leader reports it. */
export interface GroupObservation {
  readonly shard: ShardId;
  readonly leader: ReplicaId;
  readonly confState: ConfState;
  readonly commit: number;
  /**
   * The generations in the hot tier, newest first. The newest generation is the active one. The list is empty for the
   * meta group.
   */
  readonly generations: readonly { readonly id: number; readonly rows: number }[];
  /**
   * `match` is 0 for a replica that is waiting for a snapshot, because it cannot acknowledge entries until then.
   * `recentActive` is true if the replica has responded within the last election timeout.
   */
  readonly progress: readonly { readonly id: ReplicaId; readonly match: number; readonly recentActive: boolean }[];
  /** Undefined if the group has no learners. */
  readonly lags?: readonly LearnerLag[] | undefined;
  /** Undefined for the meta group. */
  readonly load?: ShardLoad | undefined;
}

/** A group's desired replicas from the map, together with the state that its leader reports. */
export interface GroupView {
  readonly shard: ShardId;
  readonly planned: readonly ReplicaInfo[];
  readonly observed: GroupObservation;
}

/**
 * A learner may be promoted when it lags by at most this many entries. The learner receives the remaining entries while
 * the configuration change is being committed.
 */
const caughtUpEntries = 500;

/**
 * Returns true if the replica is active and lags by at most `caughtUpEntries`. A replica that has acknowledged no
 * entries may be waiting for a snapshot, so it never counts as caught up, even if the log is short.
 */
export function isCaughtUp({ observed }: GroupView, id: ReplicaId): boolean {
  const progress = observed.progress.find((p) => p.id === id);
  if (progress === undefined || progress.match === 0) return false;
  return progress.recentActive && progress.match + caughtUpEntries >= observed.commit;
}

export function isVoter({ observed }: GroupView, id: ReplicaId): boolean {
  return observed.confState.voters.includes(id);
}

/** Returns true if this replica could take over the leadership. */
export function isReadyVoter(group: GroupView, id: ReplicaId): boolean {
  return id !== group.observed.leader && isVoter(group, id) && isCaughtUp(group, id);
}

export interface ReaderLag extends Omit<LearnerLag, 'id'> {
  readonly shard: ShardId;
  readonly nodeId: NodeId;
}

/** Returns the lags of the readers among a shard's replicas. */
export function readerLags(
  { id: shard, replicas }: Pick<ShardInfo, 'id' | 'replicas'>,
  lags: readonly LearnerLag[],
): readonly ReaderLag[] {
  return lags.flatMap(({ id, ...lag }) => {
    const replica = replicas.find((one) => one.id === id);
    return replica?.role === 'reader' ? [{ shard, nodeId: replica.nodeId, ...lag }] : [];
  });
}
