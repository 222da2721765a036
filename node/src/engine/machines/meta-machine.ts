// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { newestLevel, releaseFor } from '@shortlink/common/levels.ts';
import { areLevelMembers } from '../../core/cluster/apply-level.ts';
import { applyMetaCommand } from '../../core/cluster/apply-meta.ts';
import { needsCheck, validateMetaCommand } from '../../core/cluster/apply-nodes.ts';
import { levelOf, mapVersionAt } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap, MapVersion } from '../../core/cluster/cluster-map.ts';
import { noHistoryToken } from '../../core/cluster/history-token.ts';
import { checkLevel, checkVersion, decodeJson, encodeJson, readShape } from '../../core/cluster/map-codec.ts';
import { isMetaCommands } from '../../core/cluster/meta-commands.ts';
import type { MetaCommand, MetaResult } from '../../core/cluster/meta-commands.ts';
import { emptyMetaState } from '../../core/cluster/meta-state.ts';
import type { MetaState } from '../../core/cluster/meta-state.ts';
import type { ConfState } from '../../core/raft/model/types.ts';
import { shardStateKey } from '../../core/statemachine/rows/keys.ts';
import type { KvEngine, WriteBatch } from '../../ports/kv-engine.ts';
import type {
  AppliedEntry,
  BuiltEntry,
  EntryContext,
  EntryResults,
  Machine,
  MachineStatus,
  ReadOutcome,
  Reject,
} from './machine.ts';

/** The request that reads the history token. An empty request reads the map. */
export const historyTokenRead = 1;

interface MetaRow {
  readonly version: MapVersion;
  readonly appliedIndex: number;
  readonly appliedTerm: number;
  readonly confState: ConfState;
  readonly state: MetaState;
}

/** The contents of a log entry: commands and the leader's time. */
interface MetaEntry {
  readonly version: MapVersion;
  readonly timeMs: number;
  readonly commands: readonly MetaCommand[];
}

/**
 * The meta group's state machine, which applies changes to the cluster map. Its state is one small JSON row, which is
 * also kept in memory.
 */
export class MetaMachine implements Machine {
  readonly slot: number;
  readonly hasLeases = false;
  readonly isOpen = true;
  #row: MetaRow;
  readonly #onMap: (map: ClusterMap) => void;

  constructor(kv: KvEngine, slot: number, onMap: (map: ClusterMap) => void) {
    this.slot = slot;
    this.#onMap = onMap;
    const bytes = kv.get('state', metaRowKey(slot));
    assert(bytes !== undefined, 'the meta group has no state row; the replica was never started here');
    const row = decodeJson(bytes);
    checkVersion(row, 'the state of the meta group');
    this.#row = row as MetaRow;
    checkLevel(this.#row.state.map);
    if (this.#row.state.map !== undefined) onMap(this.#row.state.map);
  }

  get appliedIndex(): number {
    return this.#row.appliedIndex;
  }

  get appliedTerm(): number {
    return this.#row.appliedTerm;
  }

  get confState(): ConfState {
    return this.#row.confState;
  }

  /** The state after the last locally applied entry. */
  get state(): MetaState {
    return this.#row.state;
  }

  status(): MachineStatus {
    const { map, timeMs } = this.#row.state;
    return { revision: map?.epoch ?? 0, timeMs, stateHash: '', generations: [] };
  }

  buildEntry(
    requests: readonly Uint8Array[],
    { nowMs, hasUnapplied }: EntryContext,
    reject: Reject,
  ): BuiltEntry | undefined {
    const { map } = this.#row.state;
    const rejected = new Set<number>();
    const rejectOne: Reject = (i, status, message) => {
      rejected.add(i);
      reject(i, status, message);
    };
    const decoded = requests.map((request, i) => {
      // A malformed command in the log would crash every replica.
      const commands = readShape(request, isMetaCommands);
      if (commands === undefined) rejectOne(i, 'refused', 'the meta group leader cannot decode the request');
      return commands ?? [];
    });
    // A replica that does not support the new feature level may terminate on an entry that raises it, even if applying
    // the entry would have no effect. The checks below must therefore see the exact state that the entry will be
    // applied to, so no other entry or command may be pending, except the command that creates the first map.
    const all = decoded.flat();
    const initialize = map === undefined && all[0]?.type === 'initialize' ? all[0] : undefined;
    const raisedMap = initialize === undefined ? map : applyMetaCommand(this.#row.state, initialize).state.map;
    const isAlone = !hasUnapplied && all.length === (initialize === undefined ? 1 : 2);
    const candidates = decoded.map((list, i) => {
      const raise = list.find((command) => command.type === 'raiseLevel');
      if (raise === undefined) return list;
      if (raise.to > newestLevel) rejectOne(i, 'refused', `level ${raise.to} requires ${releaseFor(raise.to)}`);
      else if (!isAlone || raisedMap === undefined || !areLevelMembers(raisedMap, raise.members))
        rejectOne(i, 'unavailable', 'cluster membership is changing, or changed after the feature level check');
      else return list;
      return [];
    });
    const commands = validateRequests(this.#row.state, candidates, { nowMs, hasUnapplied }, rejectOne);
    if (decoded.length > 0 && rejected.size === decoded.length) return undefined;
    const version = mapVersionAt(levelAfter(levelOf(map), commands.flat()));
    const entry: MetaEntry = { version, timeMs: nowMs, commands: commands.flat() };
    return {
      data: encodeJson(entry),
      counts: commands.map((list) => list.length),
      affectsLinks: [],
      mutations: entry.commands.length,
    };
  }

  apply(entries: readonly AppliedEntry[], batch: WriteBatch): readonly EntryResults[] {
    let row = this.#row;
    const before = row.state.map;
    const results = entries.map(({ entry, confState }): EntryResults => {
      assert(entry.index === row.appliedIndex + 1, `meta: entry ${entry.index} applied after ${row.appliedIndex}`);
      row = { ...row, appliedIndex: entry.index, appliedTerm: entry.term, confState: confState ?? row.confState };
      if (entry.type !== 'normal' || entry.data.length === 0) return [];
      const { timeMs, commands } = decodeEntry(entry.data);
      return commands.map((command): MetaResult => {
        const outcome = applyMetaCommand(row.state, command, timeMs);
        row = { ...row, state: outcome.state };
        return outcome.result;
      });
    });
    this.#row = { ...row, version: mapVersionAt(levelOf(row.state.map)) };
    batch.put('state', metaRowKey(this.slot), encodeJson(this.#row));
    if (row.state.map !== undefined && row.state.map !== before) this.#onMap(row.state.map);
    return results;
  }

  /** Does nothing, because the meta group's rows are not cached. */
  written(): void {}

  readRevealsChange(): boolean {
    return false;
  }

  writeRevealsChange(): boolean {
    return false;
  }

  isHeavyRequest(): boolean {
    return false;
  }

  isHeavyEntry(): boolean {
    return false;
  }

  changedLinks(): readonly [] {
    return [];
  }

  onlyCreatesLinks(): boolean {
    return false;
  }

  closes(): boolean {
    return false;
  }

  resultsRevealChange(): boolean {
    return false;
  }

  takeDroppedRanges(): readonly [] {
    return [];
  }

  encodeResults(results: EntryResults, from: number, count: number): Uint8Array {
    return encodeJson(results.slice(from, from + count));
  }

  read(request: Uint8Array): ReadOutcome {
    const { map = null, historyToken = noHistoryToken } = this.#row.state;
    return { kind: 'answer', payload: encodeJson(request[0] === historyTokenRead ? historyToken : map) };
  }

  coldCheck(): undefined {
    return undefined;
  }

  housekeeping(): undefined {
    return undefined;
  }
}

/**
 * Writes the initial state of a meta group replica. The caller passes `state` when the cluster is restored from another
 * cluster.
 */
export function putInitialMetaRow(
  start: { readonly slot: number; readonly confState: ConfState; readonly index: number; readonly term: number },
  batch: WriteBatch,
  state: MetaState = emptyMetaState,
): void {
  const row: MetaRow = {
    version: mapVersionAt(levelOf(state.map)),
    appliedIndex: start.index,
    appliedTerm: start.term,
    confState: start.confState,
    state,
  };
  batch.put('state', metaRowKey(start.slot), encodeJson(row));
}

/**
 * Returns each request's commands, or an empty list if the request is rejected. Each command is validated against the
 * state that it will be applied to, which is known only when the whole log is applied (P-I14).
 */
function validateRequests(
  applied: MetaState,
  requests: readonly (readonly MetaCommand[])[],
  { nowMs, hasUnapplied }: EntryContext,
  reject: Reject,
): readonly (readonly MetaCommand[])[] {
  if (!requests.flat().some(needsCheck)) return requests;
  let state = applied;
  return requests.map((commands, i) => {
    if (hasUnapplied && commands.some(needsCheck)) {
      reject(i, 'unavailable', 'the meta group has not applied an earlier change yet; try again');
      return [];
    }
    let next = state;
    for (const command of commands) {
      const objection = validateMetaCommand(next, command);
      if (objection !== undefined) {
        reject(i, 'refused', objection);
        return [];
      }
      next = applyMetaCommand(next, command, nowMs).state;
    }
    state = next;
    return commands;
  });
}

/** Returns the level at which an entry is written. An entry that raises the level is written at the new level. */
function levelAfter(level: number, commands: readonly MetaCommand[]): number {
  return Math.max(level, ...commands.map((command) => (command.type === 'raiseLevel' ? command.to : level)));
}

function decodeEntry(data: Uint8Array): MetaEntry {
  const entry = decodeJson(data);
  checkVersion(entry, 'an entry of the meta group');
  return entry as MetaEntry;
}

function metaRowKey(slot: number): Uint8Array {
  return shardStateKey({ shard: metaShardId, slot });
}
