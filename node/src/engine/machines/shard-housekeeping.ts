// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { areLinksHeld, retentionHeldAtMs, timeOffsetMs } from '../../core/cluster/retention-hold.ts';
import { findExpired } from '../../core/links/find-expired.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { EntryContent } from '../../core/statemachine/entry-codec.ts';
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
  readonly holdLinksAfterMs?: number | undefined;
  readonly hasObjectStore: boolean;
}

/** The maximum number of expired links that one proposal deletes. */
const collectLimit = 200;

/**
 * Determines the maintenance commands that a shard's leader proposes: deleting expired data, comparing state hashes,
 * raising the feature level, correcting the time, and opening the shard after a split or merge.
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
    if (this.#options.level() < minimumLevel) return false;
    if (this.#handOver(state, 0).length > 0) return true;
    if (servingStateOf(state) !== 'open') return false;
    return this.#sweep.isBusy || this.#recordSweep.isBusy || this.#adoptMap(state).length > 0;
  }

  /** Returns the time at which the shard's retention is held, if it is. `clockMs` is 0 if the clock is untrusted. */
  heldAtMs({ timeMs }: ShardState, clockMs: number): number | undefined {
    return retentionHeldAtMs(this.#options.map?.(), clockMs === 0 ? timeMs : clockMs, timeMs);
  }

  /** Returns the fields with which a new entry applies the retention hold. */
  hold(state: ShardState, clockMs: number): Pick<EntryContent, 'heldAtMs' | 'expiresLinks'> {
    const heldAtMs = this.heldAtMs(state, clockMs);
    if (heldAtMs === undefined) return {};
    const { map, holdLinksAfterMs } = this.#options;
    const holdsLinks = areLinksHeld(map?.(), clockMs === 0 ? state.timeMs : clockMs, holdLinksAfterMs, state.timeMs);
    return holdsLinks ? { heldAtMs } : { heldAtMs, expiresLinks: true };
  }

  due(state: ShardState, clockMs: number, collects: boolean): readonly Command[] {
    if (this.#options.level() < minimumLevel) return [];
    // The level is raised first, so that a shard neither opens nor collects links at an outdated level.
    const first = this.#adoptMap(state);
    const steps = this.#handOver(state, clockMs);
    if (steps.length > 0) return [...first, ...steps];
    if (servingStateOf(state) !== 'open') return [];
    if (state.level < minimumLevel) return first;
    const { reader, scope, stateHashIntervalEntries, hasObjectStore } = this.#options;
    const { heldAtMs: nowMs = clockMs, expiresLinks } = this.hold(state, clockMs);
    const expiry = { nowMs: expiresLinks ? clockMs : nowMs, limit: collectLimit };
    const commands: Command[] = collects ? findExpired({ reader, state, ...scope, ...expiry }) : [];
    const sweeps = collects && !hasObjectStore && !hasOlderRows(state);
    if (sweeps) this.#sweep.begin(Math.min(state.timeMs, nowMs), nowMs);
    this.#sweep.cancelIfAhead(nowMs);
    commands.push(...this.#sweep.step({ reader, scope }, state));
    if (sweeps || this.#recordSweep.isBusy)
      commands.push(...this.#recordSweep.step({ reader, scope, generations: state.generations }, nowMs));
    const isHashDue = newestMarkIndex(state.appliedIndex) - this.#hashCheckedIndex >= stateHashIntervalEntries;
    const mark = isHashDue ? newestStateHash(reader, scope, state.appliedIndex) : undefined;
    if (mark !== undefined) {
      this.#hashCheckedIndex = mark.index;
      commands.push({ type: 'stateHashCheck', ...mark });
    }
    return [...first, ...commands];
  }

  /** Returns the commands that give the shard the cluster's feature level and its last correction of the time. */
  #adoptMap(state: ShardState): readonly Command[] {
    const commands: Command[] = [];
    const level = this.#options.level();
    if (level > state.level) commands.push({ type: 'raiseLevel', to: level });
    const offsetMs = timeOffsetMs(this.#options.map?.());
    if (offsetMs > (state.correction?.offsetMs ?? 0)) commands.push({ type: 'correctTime', offsetMs });
    return commands;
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
