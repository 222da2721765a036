// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { findExpired } from '../../core/statemachine/collect.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { ShardScope } from '../../core/statemachine/rows/keys.ts';
import { servingStateOf } from '../../core/statemachine/state/resharding-state.ts';
import { hasOlderRows } from '../../core/statemachine/state/shard-state.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';
import { newestMarkIndex, newestStateHash } from '../../core/statemachine/state/state-hash-marks.ts';
import type { StateReader } from '../../core/statemachine/state/state-reader.ts';
import { RecordSweep } from './record-sweep.ts';
import { StreamSweep } from './stream-sweep.ts';

interface HousekeepingOptions {
  readonly reader: StateReader;
  readonly scope: ShardScope;
  /** The feature level of the cluster. */
  readonly level: () => number;
  readonly map?: (() => ClusterMap | undefined) | undefined;
  readonly stateHashIntervalEntries: number;
  readonly hasObjectStore: boolean;
}

/** The maximum number of expired links that one proposal deletes. */
const collectLimit = 200;

/**
 * Determines the maintenance commands that a shard's leader proposes: deleting expired data, comparing state hashes,
 * raising the feature level, and opening the shard after a split or merge.
 */
export class ShardHousekeeping {
  readonly #options: HousekeepingOptions;
  readonly #sweep = new StreamSweep();
  readonly #recordSweep = new RecordSweep();
  #hashCheckedIndex = 0;

  constructor(options: HousekeepingOptions) {
    this.#options = options;
  }

  isUrgent(state: ShardState): boolean {
    if (this.#handOver(state, 0).length > 0) return true;
    if (servingStateOf(state) !== 'open') return false;
    return this.#sweep.isBusy || this.#recordSweep.isBusy || this.#options.level() > state.level;
  }

  due(state: ShardState, nowMs: number, collects: boolean): readonly Command[] {
    // The level is raised first, so that a shard neither opens nor collects links at an outdated level.
    const level = this.#options.level();
    const raise: Command[] = level > state.level ? [{ type: 'raiseLevel', to: level }] : [];
    const steps = this.#handOver(state, nowMs);
    if (steps.length > 0) return [...raise, ...steps];
    if (servingStateOf(state) !== 'open') return [];
    const { reader, scope, stateHashIntervalEntries, hasObjectStore } = this.#options;
    const commands: Command[] = collects ? findExpired({ reader, state, ...scope, nowMs, limit: collectLimit }) : [];
    const sweeps = collects && !hasObjectStore && !hasOlderRows(state);
    if (sweeps) this.#sweep.begin(state.timeMs, nowMs);
    commands.push(...this.#sweep.step({ reader, scope }, state));
    if (sweeps || this.#recordSweep.isBusy)
      commands.push(...this.#recordSweep.step({ reader, scope, generations: state.generations }, nowMs));
    const isHashDue = newestMarkIndex(state.appliedIndex) - this.#hashCheckedIndex >= stateHashIntervalEntries;
    const mark = isHashDue ? newestStateHash(reader, scope, state.appliedIndex) : undefined;
    if (mark !== undefined) {
      this.#hashCheckedIndex = mark.index;
      commands.push({ type: 'stateHashCheck', ...mark });
    }
    return [...raise, ...commands];
  }

  /**
   * Opens or reopens the shard once the map shows the outcome of the shard's split or merge. Even a stale map can be
   * trusted, because every map is committed state.
   */
  #handOver({ fill, closure, pin }: ShardState, nowMs: number): readonly Command[] {
    if (fill === undefined && pin === undefined && closure?.isClosed !== true) return [];
    const map = this.#options.map?.();
    if (map?.shards.some(({ id }) => id === this.#options.scope.shard) !== true) return [];
    if (fill !== undefined) return [{ type: 'open', nowMs }];
    // If the map does not list the split or merge that closed or pinned the shard, that operation was abandoned,
    // unless the map is older than the operation. The `nextShardId` comparison rules out such an old map.
    const isAbandoned = (id: ShardId): boolean => id < (map.nextShardId ?? 0) && id !== map.succession?.id;
    const id = [closure?.isClosed === true ? closure.id : undefined, pin?.resharding].find(
      (one) => one !== undefined && isAbandoned(one),
    );
    return id === undefined ? [] : [{ type: 'reopen', resharding: id }];
  }
}
