// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import type { ClusterMap, ShardInfo } from '../../core/cluster/cluster-map.ts';
import { eventExtensionMs } from '../../core/cluster/event-age.ts';
import type { ShardSize } from '../../core/cluster/shard-load.ts';
import { isHotTierFull } from '../../core/lifecycle/when-to-seal.ts';
import { annotateCommands } from '../../core/links/annotate-commands.ts';
import {
  changedLinks,
  closesShard,
  linksRevealedBy,
  onlyCreatesLinks,
  reportsChange,
} from '../../core/links/changed-links.ts';
import type { ConfState } from '../../core/raft/model/types.ts';
import { applyEntry } from '../../core/statemachine/apply.ts';
import { planColdCheck, withoutTakenCodes } from '../../core/statemachine/cold-check.ts';
import { decodeCommand, encodeCommand, isHeavyCommand } from '../../core/statemachine/command-codec.ts';
import { additionOf } from '../../core/statemachine/commands/additions.ts';
import type { Addition } from '../../core/statemachine/commands/additions.ts';
import { flattenCommands } from '../../core/statemachine/commands/flatten-commands.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import { encodeEntryAhead, isHeavyEntry } from '../../core/statemachine/entry-codec.ts';
import { prepareCommands } from '../../core/statemachine/prepare.ts';
import type { PrepareContext } from '../../core/statemachine/prepare.ts';
import { ColdOverlay } from '../../core/statemachine/reads/base/cold-overlay.ts';
import type { ColdFound } from '../../core/statemachine/reads/base/cold-overlay.ts';
import { executeHotRead, executeReads } from '../../core/statemachine/reads/execute-read.ts';
import { decodeReadOp, encodeReadResult } from '../../core/statemachine/reads/read-codec.ts';
import { readRevealsChange } from '../../core/statemachine/reads/table.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';
import { encodeResult } from '../../core/statemachine/results/result-codec.ts';
import { mutationsOf, writtenKeys } from '../../core/statemachine/routing.ts';
import {
  firstGeneration,
  generationRangesThrough,
  keySuffix,
  namespaces,
  shardStateKey,
} from '../../core/statemachine/rows/keys.ts';
import type { ShardScope } from '../../core/statemachine/rows/keys.ts';
import { servingStateOf } from '../../core/statemachine/state/resharding-state.ts';
import { decodeShardState, encodeShardState, initialShardState } from '../../core/statemachine/state/shard-state.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';
import type { StateReader } from '../../core/statemachine/state/state-reader.ts';
import { StateTx } from '../../core/statemachine/state/state-tx.ts';
import { leaseLevel } from '../../core/stored-levels.ts';
import type { KeyRange, KvEngine, WriteBatch } from '../../ports/kv-engine.ts';
import type { Shortage } from '../../ports/peers.ts';
import type { Random } from '../../ports/random.ts';
import type { ReadView } from '../contract/engine-api.ts';
import type { LinkVersions } from '../contract/link-versions.ts';
import type { ShardSignal } from '../contract/shard-signal.ts';
import { ReplicaChanges } from '../storage/replica-changes.ts';
import { stateReader } from '../storage/state-reader.ts';
import { decodeList, encodeList } from '../wire/shard-payload.ts';
import { fullnessFor, fullRetryMs } from './full-shard.ts';
import type { Fullness } from './full-shard.ts';
import { historyRejection } from './history-rejection.ts';
import type { HistoryFindings } from './history-rejection.ts';
import type {
  AppliedEntry,
  BuiltEntry,
  ColdCheck,
  EntryContext,
  EntryResults,
  KnownCold,
  Machine,
  MachineStatus,
  ReadOutcome,
  Reject,
} from './machine.ts';
import { prepareRequests } from './prepare-requests.ts';
import { ShardHousekeeping } from './shard-housekeeping.ts';
import { SizeGauge } from './size-gauge.ts';

export interface ShardMachineOptions {
  readonly kv: KvEngine;
  readonly scope: ShardScope;
  readonly random: Random;
  /** The shard's key range, within which codes are generated. Undefined until the map is known. */
  readonly range: () => Pick<ShardInfo, 'start' | 'end'> | undefined;
  /** The feature level of the cluster, to which the leader raises the shard. */
  readonly level: () => number;
  /** The cluster map, from which the leader learns the outcome of a split or merge. */
  readonly map?: (() => ClusterMap | undefined) | undefined;
  readonly idempotencyWindowMs: number;
  readonly stateHashIntervalEntries: number;
  readonly historyMs: number;
  /** Whether the codes that this node generates as a leader omit look-alike characters. */
  readonly unambiguousCodes?: boolean | undefined;
  readonly eventsKeepMs: number;
  readonly holdLinksAfterMs?: number | undefined;
  /** The hot tier size above which writes are rejected. Undefined without an object store. */
  readonly maxHotBytes: number | undefined;
  /** The kind of writes for which the shard's disks lack space. */
  readonly shortage: () => Shortage | undefined;
  readonly history?: (() => HistoryFindings) | undefined;
  /** Called when a write is rejected for lack of space. */
  readonly onFull: (adds: Addition, fullness: Fullness) => void;
  readonly onStateHashMismatch: (index: number) => void;
  readonly linkVersions: LinkVersions;
  readonly pulse: ShardSignal;
}

/**
 * Limits how often a generated code is replaced because a chunk already contains it. `apply` rejects any code that is
 * still taken.
 */
const maxCodeRetries = 8;

/**
 * A data shard's state machine, which adapts `core/statemachine` to RocksDB. On the leader, `buildEntry` rejects
 * invalid writes and chooses link codes and the timestamp, so that `apply` is deterministic on every replica.
 */
export class ShardMachine implements Machine {
  readonly #options: ShardMachineOptions;
  readonly #reader: StateReader;
  readonly #state: ShardState;
  #dropped: KeyRange[] = [];
  /** The link codes whose rows the last `apply` wrote, in any generation. */
  #touchedCodes: Uint8Array[] = [];
  readonly #housekeeping: ShardHousekeeping;
  readonly #size: SizeGauge;
  /** All entries up to this index have been written to the store. */
  #writtenIndex: number;
  #wantedCheckpoint: number | undefined;

  constructor(options: ShardMachineOptions) {
    this.#options = options;
    this.#reader = stateReader(options.kv);
    this.#size = new SizeGauge(this.#reader, options.scope);
    this.#housekeeping = new ShardHousekeeping({
      ...options,
      reader: this.#reader,
      hasObjectStore: options.maxHotBytes !== undefined,
    });
    const bytes = options.kv.get('state', shardStateKey(options.scope));
    assert(bytes !== undefined, `shard ${options.scope.shard} has no state row; the replica was never started here`);
    this.#state = decodeShardState(bytes);
    this.#writtenIndex = this.#state.appliedIndex;
    // A crash may have prevented deleting the rows of retired generations. Deleting them again is harmless.
    const oldest = this.#state.generations.at(-1)?.id ?? firstGeneration;
    if (oldest > firstGeneration) this.#dropped.push(...generationRangesThrough(options.scope, oldest - 1));
  }

  get appliedIndex(): number {
    return this.#state.appliedIndex;
  }

  get appliedTerm(): number {
    return this.#state.appliedTerm;
  }

  get confState(): ConfState {
    return this.#state.confState;
  }

  /** The feature level of the shard. */
  get level(): number {
    return this.#state.level;
  }

  get slot(): number {
    return this.#options.scope.slot;
  }

  get hasLeases(): boolean {
    return this.#state.level >= leaseLevel;
  }

  get isOpen(): boolean {
    return servingStateOf(this.#state) === 'open';
  }

  status(): MachineStatus {
    const { revision, timeMs, stateHash, generations } = this.#state;
    const hot = generations.map(({ id, rows }) => ({ id, rows }));
    const { maxHotBytes } = this.#options;
    const isHotFull = maxHotBytes !== undefined && isHotTierFull(generations, maxHotBytes);
    return { revision, timeMs, stateHash, generations: hot, isHotFull, wantedCheckpoint: this.#wantedCheckpoint };
  }

  size(): ShardSize {
    return this.#size.of(this.#state);
  }

  isHeavyRequest(payload: Uint8Array): boolean {
    const areHeavy = decodeRequest(payload, isHeavyCommand);
    return typeof areHeavy !== 'string' && areHeavy.includes(true);
  }

  isHeavyEntry(data: Uint8Array): boolean {
    return isHeavyEntry(data);
  }

  buildEntry(requests: readonly Uint8Array[], { nowMs }: EntryContext, reject: Reject): BuiltEntry | undefined {
    const context = this.#prepareContext();
    if (context === undefined) {
      requests.forEach((_, i) => reject(i, 'unavailable', 'this node does not know the shard’s key range yet'));
      return undefined;
    }
    const history = this.#options.history?.();
    const sources = new Map<Command, Uint8Array>();
    const requested = requests.map((request, i) => {
      const commands = decodeRequest(request, (bytes) => {
        const command = decodeCommand(bytes);
        sources.set(command, bytes);
        return command;
      });
      const rejection = history && typeof commands !== 'string' ? historyRejection(history, commands) : undefined;
      if (typeof commands === 'string') reject(i, 'refused', commands);
      else if (this.#mustAwaitLevel(commands)) reject(i, 'unavailable', 'the shard is raising its feature level');
      else if (rejection?.isLasting === true) reject(i, 'overloaded', rejection.message, { retryAfterMs: fullRetryMs });
      else if (rejection !== undefined) reject(i, 'unavailable', rejection.message);
      else return commands;
      return [];
    });
    const { commands, counts } = prepareRequests(this.#withinCapacity(requested, reject), context, reject);
    if (commands.length === 0) return undefined;
    if (commands.some(requestsCheckpoint)) this.#wantedCheckpoint = this.#state.appliedIndex + 1;
    const hold = this.#housekeeping.hold(this.#state, nowMs);
    const time = { timeMs: nowMs, ...hold, idempotencyWindowMs: this.#options.idempotencyWindowMs };
    const content = { ...time, commands: this.#annotated(commands, nowMs) };
    const mutations = commands.reduce((sum, command) => sum + mutationsOf(command), 0);
    const affectsLinks = requested.map((list) => flattenCommands(list).some(({ type }) => type.endsWith('Link')));
    const data = encodeEntryAhead(content, sources);
    return { data, counts, affectsLinks, mutations, routingKeys: commands.flatMap(writtenKeys) };
  }

  /**
   * An open shard accepts no other write until it has reached the minimum feature level. A shard that is closed, or is
   * being filled, rejects clients' writes anyway, and must accept the steps of its split or merge.
   */
  #mustAwaitLevel([first]: readonly Command[]): boolean {
    return this.level < minimumLevel && this.isOpen && first?.type !== 'raiseLevel';
  }

  #annotated(commands: readonly Command[], nowMs: number): readonly Command[] {
    const { scope, eventsKeepMs, random, map } = this.#options;
    const tier = { reader: this.#reader, scope, generations: this.#state.generations };
    const retention = { eventsKeepMs, eventExtensionMs: eventExtensionMs(map?.(), nowMs) };
    return annotateCommands(commands, {
      tier,
      state: this.#state,
      seenIndex: this.#writtenIndex,
      ...retention,
      random,
    });
  }

  /** Rejects the writes that do not fit. Commands that free space and lifecycle steps are always accepted. */
  #withinCapacity(requests: readonly (readonly Command[])[], reject: Reject): readonly (readonly Command[])[] {
    const { maxHotBytes, scope, onFull } = this.#options;
    const capacity = { generations: this.#state.generations, maxHotBytes, shortage: this.#options.shortage() };
    return requests.map((commands, i) => {
      const adds = additionOf(commands);
      const fullness = adds && fullnessFor(adds, capacity);
      if (adds === undefined || fullness === undefined) return commands;
      onFull(adds, fullness);
      reject(i, 'overloaded', `shard ${scope.shard} ${fullness.message}`, { retryAfterMs: fullRetryMs });
      return [];
    });
  }

  apply(entries: readonly AppliedEntry[], batch: WriteBatch): readonly EntryResults[] {
    const tx = new StateTx(this.#reader, this.#options.scope);
    const results = entries.map(({ entry, confState }): EntryResults => {
      const normal = entry.type === 'normal' ? entry : { ...entry, data: new Uint8Array(0) };
      const outcome = applyEntry(this.#state, normal, tx);
      if (confState !== undefined) this.#state.confState = confState;
      for (const result of outcome)
        if (result.kind === 'stateHash' && result.verdict === 'different')
          this.#options.onStateHashMismatch(entry.index);
      return outcome;
    });
    // A memtable inserts a key without a search if it directly follows the previous one, as new index entries do within
    // their namespace. Each group keeps its order, so the last write to a key still wins.
    for (const [namespace, writes] of Map.groupBy(tx.writes, ({ key }) => key[0])) {
      for (const { key, value } of writes) {
        if (value === undefined) batch.delete('state', key);
        else batch.put('state', key, value);
        if (namespace === namespaces.link) this.#touchedCodes.push(keySuffix(key));
      }
    }
    batch.put('state', shardStateKey(this.#options.scope), encodeShardState(this.#state));
    this.#dropped.push(...tx.droppedRanges);
    return results;
  }

  written(): void {
    const { linkVersions, pulse, scope } = this.#options;
    // L-I14: A thread that sees a link's new version must also see the pulse, or it could miss a new generation.
    pulse.notify(scope.shard);
    for (const code of this.#touchedCodes) linkVersions.increment(scope.shard, code);
    this.#writtenIndex = this.#state.appliedIndex;
    this.#touchedCodes = [];
  }

  readRevealsChange(payload: Uint8Array, isChanging: (code: string) => boolean): boolean {
    return decodeList(payload, decodeReadOp).some((operation) => readRevealsChange(operation, isChanging));
  }

  writeRevealsChange(payload: Uint8Array, isChanging: (code: string) => boolean): boolean {
    return linksRevealedBy(decodeList(payload, decodeCommand)).some(isChanging);
  }

  changedLinks(data: Uint8Array): readonly string[] {
    return changedLinks(data);
  }

  onlyCreatesLinks(data: Uint8Array): boolean {
    return onlyCreatesLinks(data);
  }

  closes(data: Uint8Array): boolean {
    return closesShard(data);
  }

  resultsRevealChange(
    results: EntryResults,
    from: number,
    count: number,
    isChanged: (code: string) => boolean,
  ): boolean {
    const requested = results.slice(from, from + count) as readonly CommandResult[];
    return requested.some((result) => reportsChange(result, isChanged));
  }

  takeDroppedRanges(): readonly KeyRange[] {
    const dropped = this.#dropped;
    if (dropped.length > 0) this.#dropped = [];
    return dropped;
  }

  encodeResults(results: EntryResults, from: number, count: number): Uint8Array {
    return encodeList(results.slice(from, from + count) as readonly CommandResult[], encodeResult);
  }

  read(payload: Uint8Array, nowMs: number, known?: KnownCold | 'none', isStale = false): ReadOutcome {
    const timeMs = Math.max(this.#state.timeMs, nowMs);
    const { generations, revision, chunkSetVersion: version } = this.#state;
    const { scope } = this.#options;
    // Discard rows that were fetched for another version of the chunk set.
    const cold =
      typeof known === 'object' && known.version === version ? known : { version, overlay: new ColdOverlay() };
    const state = { generations, revision, timeMs, heldAtMs: this.#housekeeping.heldAtMs(this.#state, nowMs) };
    const log = new ReplicaChanges(this.#options.kv, scope);
    // A closed shard has all data up to some point in time, so it can serve stale reads. A shard that is still being
    // filled cannot.
    const rejectsReads = isStale ? servingStateOf(this.#state) === 'filling' : !this.isOpen;
    const tiers = { reader: this.#reader, cold: version === 0 ? undefined : cold.overlay, ...scope };
    const context = { ...tiers, state, log, entries: log.entries.bind(log), rejectsReads };
    const operations = decodeRequest(payload, decodeReadOp);
    if (typeof operations === 'string') return { kind: 'refused', message: operations };
    const results =
      known === 'none' ? operations.map((op) => executeHotRead(op, context)) : executeReads(operations, context);
    const needs = cold.overlay.missing;
    if (needs.length > 0) return { kind: 'cold', known: cold, query: { ...scope, version, needs } };
    return { kind: 'answer', payload: encodeList(results, encodeReadResult) };
  }

  coldCheck(payload: Uint8Array): ColdCheck | undefined {
    if (this.#state.chunkSetVersion === 0) return undefined;
    const commands = decodeRequest(payload, decodeCommand);
    if (typeof commands === 'string') return undefined;
    const check = this.#checkFor(commands, maxCodeRetries);
    const isShared = commands.every(({ type }) => type === 'kvWrites');
    return check && isShared ? { ...check, fallback: payload } : check;
  }

  /** Returns undefined if the hot tier has every key, or if `buildEntry` will reject the commands anyway. */
  #checkFor(commands: readonly Command[], retries: number): ColdCheck | undefined {
    const context = this.#prepareContext();
    const prepared = context === undefined ? undefined : prepareCommands(commands, context);
    if (prepared?.kind !== 'prepared') return undefined;
    const { scope } = this.#options;
    const { chunkSetVersion: version, generations } = this.#state;
    const { needs, complete: withFound } = planColdCheck(
      prepared.commands,
      { reader: this.#reader, scope, generations },
      retries > 0,
    );
    if (needs.length === 0) return undefined;
    const complete = (found: readonly ColdFound[]): Uint8Array | ColdCheck => {
      const seen = withFound(found, version);
      const again = retries === 0 ? undefined : withoutTakenCodes(seen);
      const next = again === undefined ? undefined : this.#checkFor(again, retries - 1);
      return next ?? encodeList(seen, encodeCommand);
    };
    return { query: { ...scope, version, needs }, complete };
  }

  #prepareContext(): PrepareContext | undefined {
    const shardRange = this.#options.range();
    const { random, scope, historyMs, unambiguousCodes } = this.#options;
    return shardRange === undefined
      ? undefined
      : { reader: this.#reader, state: this.#state, scope, shardRange, random, historyMs, unambiguousCodes };
  }

  /** Returns the view that a serving thread needs to read the rows directly. */
  view(nowMs: number): ReadView {
    const { revision, generations, timeMs, chunkSetVersion } = this.#state;
    const ids = generations.map(({ id }) => ({ id }));
    const times = { timeMs: Math.max(timeMs, nowMs), heldAtMs: this.#housekeeping.heldAtMs(this.#state, nowMs) };
    const view = { slot: this.slot, revision, generations: ids, chunkSetVersion, ...times };
    return this.isOpen ? view : { ...view, isClosed: true };
  }

  get hasUrgentHousekeeping(): boolean {
    return this.#housekeeping.isUrgent(this.#state);
  }

  housekeeping(nowMs: number, collects: boolean): Uint8Array | undefined {
    const commands = this.#housekeeping.due(this.#state, nowMs, collects);
    return commands.length === 0 ? undefined : encodeList(commands, encodeCommand);
  }
}

/** Returns an error message instead of throwing, so that a malformed request cannot crash this node. */
export function decodeRequest<T>(payload: Uint8Array, decode: (bytes: Uint8Array) => T): readonly T[] | string {
  try {
    return decodeList(payload, decode);
  } catch (error) {
    if (error instanceof DecodeError) return `cannot decode the request: ${error.message}`;
    throw error;
  }
}

/** Writes a replica's initial state. The caller passes `known` for a restored shard or a resharding target. */
export function putInitialShardState(
  start: { readonly scope: ShardScope; readonly confState: ConfState; readonly index: number; readonly term: number },
  batch: WriteBatch,
  known: Partial<ShardState> = {},
): void {
  const { confState, index: appliedIndex, term: appliedTerm } = start;
  const state = { ...initialShardState(confState), ...known, confState, appliedIndex, appliedTerm };
  batch.put('state', shardStateKey(start.scope), encodeShardState(state));
}

/** A `forget` without objects changes nothing, so nodes use it to request a checkpoint. */
function requestsCheckpoint(command: Command): boolean {
  return command.type === 'forget' && command.objects.length === 0;
}
