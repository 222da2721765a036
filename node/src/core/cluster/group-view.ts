// SPDX-License-Identifier: Apache-2.0
// Decides when a learner has caught up and may vote, and which replica could take over the leadership.
import type { NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import type { ConfState } from '../raft/model/types.ts';
import type { ReplicaInfo, ShardInfo } from './cluster-map.ts';
import type { ShardLoad } from './shard-load.ts';

/** How far a learner or reader is behind, as its leader sees it. */
export interface LearnerLag {
  readonly id: ReplicaId;
  readonly lagEntries: number;
  /** How long ago the oldest entry that it has not acknowledged was committed. */
  readonly lagMs: number;
  readonly isResponding: boolean;
}

/** The state of a group, as its leader reports it. */
export interface GroupObservation {
  readonly shard: ShardId;
  readonly leader: ReplicaId;
  readonly confState: ConfState;
  readonly commit: number;
  /** The generations in the hot tier, newest first; the first one is active. The meta group has none. */
  readonly generations: readonly { readonly id: number; readonly rows: number }[];
  /** `match` is 0 for a replica that waits for a snapshot: it can acknowledge no entry before it has that. */
  readonly progress: readonly { readonly id: ReplicaId; readonly match: number; readonly recentActive: boolean }[];
  /** Undefined if the group has no learners, and from leaders of release 0.2 or earlier. */
  readonly lags?: readonly LearnerLag[] | undefined;
  /** Undefined for the meta group, and from leaders of release 0.2 or earlier. */
  readonly load?: ShardLoad | undefined;
}

/** A group as the map plans it and as its leader reports it. */
export interface GroupView {
  readonly shard: ShardId;
  readonly planned: readonly ReplicaInfo[];
  readonly observed: GroupObservation;
}

/**
 * A learner with at most this many missing entries may become voter: the rest arrives while the configuration change
 * commits.
 */
const caughtUpEntries = 500;

/** A replica that has acknowledged nothing may be waiting for a snapshot, however few entries the group has. */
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
