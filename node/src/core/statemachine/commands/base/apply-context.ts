// SPDX-License-Identifier: Apache-2.0
// Reads, writes and removes a shard's rows while a command is applied, and maintains the active generation's row and
// byte counts.
import { defined } from '@shortlink/common/assert.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { generationKey, pointNamespaces } from '../../rows/keys.ts';
import type { Namespace } from '../../rows/keys.ts';
import { storedLength } from '../../state/read-for-writes.ts';
import { hasOlderRows } from '../../state/shard-state.ts';
import type { GenerationInfo, ShardState } from '../../state/shard-state.ts';
import { absorbEffect } from '../../state/state-hash.ts';
import type { StateHasher } from '../../state/state-hash.ts';
import type { StateTx } from '../../state/state-tx.ts';
import type { ColdLookupResult } from './cold-lookup.ts';

/** The context in which the commands of one entry are applied. `state.timeMs` already reflects the entry's time. */
export interface ApplyContext {
  readonly state: ShardState;
  readonly tx: StateTx;
  readonly hasher: StateHasher;
  /** The leader's clock, which may be behind shard time. */
  readonly entryTimeMs: number;
  /** Decides whether expired data may be deleted or overwritten. It is the shard time unless retention is held. */
  readonly retentionMs: number;
  /** Like `retentionMs`, for collecting an expired link and reusing its code. */
  readonly linkExpiryMs: number;
  /** Term of the entry. */
  readonly term: number;
  /** The revision shared by all mutations of a transaction. If undefined, each mutation gets its own. */
  readonly sharedRevision?: Revision;
  /** Set while the links that a command creates are recorded in an event run, to which their rows must then refer. */
  readonly runMark?: Uint8Array;
}

/**
 * Writes a row. All effects of a command must go through this function or `deleteEffect`, so that the state hash covers
 * them.
 */
export function putEffect(context: ApplyContext, key: Uint8Array, value: Uint8Array): void {
  context.tx.put(key, value);
  absorbEffect(context.hasher, key, value);
}

export function deleteEffect(context: ApplyContext, key: Uint8Array): void {
  context.tx.delete(key);
  absorbEffect(context.hasher, key, undefined);
}

function activeGeneration(context: ApplyContext): GenerationInfo {
  return defined(context.state.generations[0], 'active generation');
}

/**
 * The result of a row lookup. `value` is undefined if no tier has the row. `lookAgain` means that the leader must
 * repeat the cold check.
 */
export type FoundRow = { readonly value: Uint8Array | undefined } | 'lookAgain';

const absentRow: FoundRow = { value: undefined };

/**
 * Finds the newest value of a row in any tier, including tombstones. It reads the hot tier directly, and relies on the
 * leader's cold check for the cold tier. The cold check is invalid if a generation was retired after the check ran,
 * because that generation's rows were not yet in chunks at the time of the check (CL-I7).
 */
export function findRow(
  context: ApplyContext,
  namespace: Namespace,
  suffix: Uint8Array,
  cold: ColdLookupResult | undefined,
): FoundRow {
  const { state, tx } = context;
  for (const { id } of state.generations) {
    const value = tx.get(generationKey(namespace, tx.scope, id, suffix));
    if (value !== undefined) return { value };
  }
  if (!isColdCheckValid(state, cold)) return 'lookAgain';
  return cold === undefined ? absentRow : { value: cold.prior };
}

/** Returns true if the leader's cold check is still valid, or if there are no chunks to check. */
export function isColdCheckValid(state: ShardState, cold: ColdLookupResult | undefined): boolean {
  return state.chunkSetVersion === 0 || (cold !== undefined && cold.version >= state.retiredVersion);
}

/** Puts a row into the active generation. Links and keys are added to the generation's counts. */
export function putRow(context: ApplyContext, namespace: Namespace, suffix: Uint8Array, value: Uint8Array): void {
  const { tx } = context;
  const key = generationKey(namespace, tx.scope, activeGeneration(context).id, suffix);
  const isPoint = isPointNamespace(namespace);
  const before = isPoint ? tx.get(key) : undefined;
  const bytes = value.length + (before === undefined ? key.length : -storedLength(before));
  countRows(context, isPoint && before === undefined ? 1 : 0, bytes);
  putEffect(context, key, value);
}

function isPointNamespace(namespace: Namespace): boolean {
  return pointNamespaces.some((one) => one === namespace);
}

function countRows(context: ApplyContext, rows: number, bytes: number): void {
  const { state } = context;
  const active = activeGeneration(context);
  state.generations[0] = {
    ...active,
    rows: active.rows + rows,
    bytes: Math.max(0, active.bytes + bytes),
    startedAtMs: active.startedAtMs === 0 ? state.timeMs : active.startedAtMs,
  };
}

/** A bulk version of `putRow` for rows whose keys are known to be new. */
export class NewRows {
  readonly #context: ApplyContext;
  readonly #generation: number;
  #rows = 0;
  #bytes = 0;

  constructor(context: ApplyContext) {
    this.#context = context;
    this.#generation = activeGeneration(context).id;
  }

  put(namespace: Namespace, suffix: Uint8Array, value: Uint8Array): void {
    const { tx, hasher } = this.#context;
    const key = generationKey(namespace, tx.scope, this.#generation, suffix);
    this.#bytes += key.length + value.length;
    absorbEffect(hasher, key, value);
    if (!isPointNamespace(namespace)) return tx.append(key, value);
    this.#rows++;
    tx.put(key, value);
  }

  /** Adds the rows to the generation's counts. Call it once, after the last `put`. */
  count(): void {
    if (this.#bytes > 0) countRows(this.#context, this.#rows, this.#bytes);
  }
}

/** Removes a row. It writes `tombstone` only if an older generation or a chunk may still contain the key. */
export function removeRow(
  context: ApplyContext,
  namespace: Namespace,
  suffix: Uint8Array,
  tombstone: Uint8Array,
): void {
  if (hasOlderRows(context.state)) return putRow(context, namespace, suffix, tombstone);
  const key = generationKey(namespace, context.tx.scope, activeGeneration(context).id, suffix);
  if (isPointNamespace(namespace)) uncount(context, key);
  deleteEffect(context, key);
}

/**
 * Subtracts a row from the generation's counts. The row count must be exact, because an empty generation has nothing to
 * export and must not be sealed.
 */
function uncount(context: ApplyContext, key: Uint8Array): void {
  const active = activeGeneration(context);
  const before = context.tx.get(key);
  if (before === undefined) return;
  const rows = active.rows - 1;
  const bytes = Math.max(0, active.bytes - key.length - storedLength(before));
  context.state.generations[0] = { ...active, rows, bytes, startedAtMs: rows === 0 ? 0 : active.startedAtMs };
}

/** Advances the shard's revision and returns it as the revision of the current mutation. */
export function nextRevision({ state, sharedRevision }: ApplyContext): Revision {
  state.revision = sharedRevision ?? state.revision + 1;
  return state.revision;
}

/** Runs `work` atomically under a single revision, and rolls back all of its changes if it returns false. */
export function applyAtomically(context: ApplyContext, work: (together: ApplyContext) => boolean): void {
  const { state, tx, hasher } = context;
  const before = { revision: state.revision, generations: [...state.generations] };
  const hashBefore = { ...hasher };
  if (tx.attempt(() => work({ ...context, sharedRevision: state.revision + 1 }))) return;
  Object.assign(state, before);
  Object.assign(hasher, hashBefore);
}
