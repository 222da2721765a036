// SPDX-License-Identifier: Apache-2.0
// Defines the meta group's state (cluster map, holds and events), and increments the map and ring epochs on changes.
import type { NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { RingMember } from '../placement/ring.ts';
import type { ClusterEvent, EventLog } from './cluster-event.ts';
import { withEvent } from './cluster-event.ts';
import { findShard, ringMembers } from './cluster-map.ts';
import type { ClusterMap, ReplicaInfo } from './cluster-map.ts';
import type { HistoryToken } from './history-token.ts';
import type { MetaResult, ReshardingTimes } from './meta-commands.ts';

/** Keeps a node from being marked OUT until `untilMs`. */
export interface NodeHold {
  readonly nodeId: NodeId;
  /** Measured in meta group time, which comes from the timestamps of the meta group's log entries. */
  readonly untilMs: number;
}

export function isHeld(holds: readonly NodeHold[], nodeId: NodeId, nowMs: number): boolean {
  return holds.some((hold) => hold.nodeId === nodeId && nowMs < hold.untilMs);
}

/** The state of the meta group: the map, plus internal data such as monotonic counters. */
export interface MetaState extends EventLog {
  readonly map: ClusterMap | undefined;
  readonly nextReplicaId: ReplicaId;
  /** The timestamp of the newest entry. Only `correctClock` lowers it. */
  readonly timeMs: number;
  /**
   * The epoch of the operator that controls the first home region, or 0 if no operator has ever controlled that region.
   */
  readonly operatorEpoch: number;
  /** The operator epochs of the other regions. */
  readonly regionEpochs?: readonly { readonly region: string; readonly epoch: number }[] | undefined;
  readonly holds: readonly NodeHold[];
  /** The ring members before the last ring change, used to compute the fraction of chunks that moved. */
  readonly previousRing: readonly RingMember[];
  /** Not part of the map, because it changes every few seconds. */
  readonly reshardingTimes?: ReshardingTimes | undefined;
  /** Not part of the map, because it changes with every checkpoint. */
  readonly historyToken?: HistoryToken | undefined;
}

export const emptyMetaState: MetaState = {
  map: undefined,
  nextReplicaId: 1,
  timeMs: 0,
  operatorEpoch: 0,
  holds: [],
  previousRing: [],
  events: [],
  nextEventId: 1,
};

export interface Outcome {
  readonly state: MetaState;
  readonly result: MetaResult;
}

export type NewEvent = Omit<ClusterEvent, 'id' | 'timeMs' | 'ringEpoch'>;

export function replicasOf(map: ClusterMap, shard: ShardId): readonly ReplicaInfo[] | undefined {
  return shard === metaShardId ? map.meta : findShard(map, shard)?.replicas;
}

/**
 * Returns the state with a new map. Increments the map epoch, and also the ring epoch if the ring members changed.
 * Records `event` if one is given.
 */
export function changed(state: MetaState, map: ClusterMap, event: NewEvent | undefined): Outcome {
  const before = ringMembers(state.map?.nodes ?? []);
  const isOtherRing = JSON.stringify(before) !== JSON.stringify(ringMembers(map.nodes));
  const next: ClusterMap = {
    ...map,
    epoch: map.epoch + 1,
    ringEpoch: isOtherRing ? map.ringEpoch + 1 : map.ringEpoch,
  };
  const previousRing = isOtherRing ? before : state.previousRing;
  const after = { ...state, map: next, previousRing };
  return {
    state: event === undefined ? after : recordEvent(after, event),
    result: { ok: true, epoch: next.epoch },
  };
}

/** Returns the state with `event` appended to the event log. */
export function recordEvent(state: MetaState, event: NewEvent): MetaState {
  const ringEpoch = state.map?.ringEpoch ?? 0;
  return { ...state, ...withEvent(state, { timeMs: state.timeMs, ringEpoch, ...event }) };
}

export function unchanged(state: MetaState, map: ClusterMap): Outcome {
  return { state, result: { ok: true, epoch: map.epoch } };
}

export function rejected(state: MetaState, message: string): Outcome {
  return { state, result: { ok: false, message } };
}
