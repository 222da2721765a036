// SPDX-License-Identifier: Apache-2.0
// Reads, writes and removes the rows of a shard while a command is applied, and counts them in their generation.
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

/** The surroundings in which the commands of one entry are applied. `state.timeMs` is already the entry's time. */
export interface ApplyContext {
  readonly state: ShardState;
  readonly tx: StateTx;
  readonly hasher: StateHasher;
  /** Term of the entry. */
  readonly term: number;
  /** What is changed together has this revision; undefined: each mutation has its own. */
  readonly sharedRevision?: Revision;
}

/** Puts a row. Every effect of a command uses this function or `deleteEffect`, so that all are in the state hash. */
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
 * The value of a row, undefined where no tier has one; or `lookAgain` where the leader must check the cold tier again.
 */
export type FoundRow = { readonly value: Uint8Array | undefined } | 'lookAgain';

const nowhere: FoundRow = { value: undefined };

/**
 * Finds the newest value of a row in any tier, tombstones included. Apply reads the hot tier itself. Of the cold tier
 * it knows only what the leader saw before the proposal. That is valid unless a generation has been retired since
 * (CL-I7): its rows were still hot when the leader checked the chunks.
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
  if (!knowsColdTier(state, cold)) return 'lookAgain';
  return cold === undefined ? nowhere : { value: cold.prior };
}

/** Returns whether the leader's cold check is still valid, or there are no chunks to check. */
export function knowsColdTier(state: ShardState, cold: ColdLookupResult | undefined): boolean {
  return state.chunkSetVersion === 0 || (cold !== undefined && cold.version >= state.retiredVersion);
}

/** Puts a row into the active generation, and counts it there if it is a link or a key. */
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

/** Does the same as `putRow` for many rows whose keys are known to be new, and counts them together. */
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

  /** Counts the rows. Call it once, after the last `put`. */
  count(): void {
    if (this.#bytes > 0) countRows(this.#context, this.#rows, this.#bytes);
  }
}

/** Removes a row. Leaves `tombstone` only where an older generation or a chunk may still have the key. */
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
 * Takes a row out of the counts. They must be exact: a generation without rows is not sealed, as it has nothing to
 * export.
 */
function uncount(context: ApplyContext, key: Uint8Array): void {
  const active = activeGeneration(context);
  const before = context.tx.get(key);
  if (before === undefined) return;
  const rows = active.rows - 1;
  const bytes = Math.max(0, active.bytes - key.length - storedLength(before));
  context.state.generations[0] = { ...active, rows, bytes, startedAtMs: rows === 0 ? 0 : active.startedAtMs };
}

/** Raises the shard's revision and returns it: the revision of the mutation that is being applied. */
export function nextRevision({ state, sharedRevision }: ApplyContext): Revision {
  state.revision = sharedRevision ?? state.revision + 1;
  return state.revision;
}

/** Gives one revision to all that `work` changes, and takes all of it back when `work` returns false. */
export function applyTogether(context: ApplyContext, work: (together: ApplyContext) => boolean): void {
  const { state, tx, hasher } = context;
  const before = { revision: state.revision, generations: [...state.generations] };
  const hashBefore = { ...hasher };
  if (tx.attempt(() => work({ ...context, sharedRevision: state.revision + 1 }))) return;
  Object.assign(state, before);
  Object.assign(hasher, hashBefore);
}
