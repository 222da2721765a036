// SPDX-License-Identifier: Apache-2.0
// Defines the preconditions for starting a chunk merge and for replacing its inputs with its outputs. The preconditions
// depend only on the log entry and the shard's records.
import { compareBytes } from '@shortlink/common/bytes.ts';
import { candidateOf, runsOf, shareGenerations, shareKeys } from './chunk-set.ts';
import type { ChunkExtent } from './chunk-set.ts';
import type { Division } from './division.ts';
import type { Merge, Merged, Replace } from './merge-events.ts';
import { isBalanced } from './row-balance.ts';
import type { IgnoreReason } from './transitions.ts';
import type { ChunkObject, ChunkRecord, MergeRecord } from './types.ts';
import type { LifecycleView } from './view.ts';
import { missingHolders } from './when-to-retire.ts';

/** Returns the generations and the key range that the chunks cover together. Needs at least one chunk. */
export function combinedRangeOf(chunks: readonly ChunkRecord[]): ChunkExtent {
  const [first, ...rest] = chunks;
  if (first === undefined) throw new Error('combinedRangeOf needs at least one chunk');
  let { firstGeneration, lastGeneration } = first;
  let { firstKey, lastKey } = first.object;
  for (const { object, ...chunk } of rest) {
    firstGeneration = Math.min(firstGeneration, chunk.firstGeneration);
    lastGeneration = Math.max(lastGeneration, chunk.lastGeneration);
    if (compareBytes(object.firstKey, firstKey) < 0) firstKey = object.firstKey;
    if (compareBytes(object.lastKey, lastKey) > 0) lastKey = object.lastKey;
  }
  return { firstGeneration, lastGeneration, object: { firstKey, lastKey } };
}

interface MergeContext {
  /** The merge that is in progress. */
  readonly pending: MergeRecord | undefined;
  readonly chunkSetVersion: number;
  readonly chunks: readonly ChunkRecord[];
  /** If set, a merge is the next slice of this division, and its inputs belong to another shard. */
  readonly division?: Division | undefined;
}

/** Returns the reason why the merge cannot start, or undefined if it can. */
export function mergeProblem(
  event: Merge,
  { pending, chunkSetVersion, chunks, division }: MergeContext,
): IgnoreReason | undefined {
  if (pending !== undefined) return isSameMerge(event, pending) ? 'late' : 'busy';
  if (event.chunkSetVersion !== chunkSetVersion) return 'stale';
  if (division !== undefined) return division.place === undefined ? 'late' : undefined;
  const names = new Set(event.inputs);
  const inputs = chunks.filter(({ object }) => names.has(object.name));
  if (inputs.length < names.size) return 'stale';
  const hull = combinedRangeOf(inputs);
  // CL-I9: the outputs cover the generations of all inputs, and may hold any key in the inputs' combined range. No
  // chunk outside the merge may therefore overlap the inputs in both generations and keys.
  const isBetween = (chunk: ChunkRecord): boolean =>
    !names.has(chunk.object.name) && shareGenerations(chunk, hull) && shareKeys(chunk.object, hull.object);
  return chunks.some(isBetween) ? 'notContiguous' : undefined;
}

/**
 * Returns the shard time up to which the inputs are complete: any newer version of their rows was written after that
 * time. Returns 0 if a chunk is newer than all inputs and is no witness. The merge uses this time to determine which
 * records and stream messages have expired.
 */
export function coveredUntilMs(
  event: Pick<Merge, 'inputs' | 'hasWitnesses'>,
  { chunks, generations, timeMs }: Pick<MergeContext, 'chunks'> & Pick<LifecycleView, 'generations' | 'timeMs'>,
): number {
  const names = new Set(event.inputs);
  const newest = Math.max(...chunks.map(({ object, lastGeneration }) => (names.has(object.name) ? lastGeneration : 0)));
  const isNewer = ({ object, lastGeneration }: ChunkRecord): boolean =>
    !names.has(object.name) && lastGeneration > newest;
  if (event.hasWitnesses !== true && chunks.some(isNewer)) return 0;
  return Math.min(timeMs, ...generations.flatMap(({ rows, startedAtMs }) => (rows === 0 ? [] : [startedAtMs])));
}

function isSameMerge(event: Merge, pending: MergeRecord): boolean {
  return event.node === pending.node && event.inputs.join('\n') === pending.inputs.join('\n');
}

/** Returns the reason why these outputs cannot be the result of merging the inputs, or undefined if they can. */
export function mergedProblem(
  event: Merged,
  pending: MergeRecord | undefined,
  inputs: readonly (ChunkRecord | undefined)[],
): IgnoreReason | undefined {
  if (pending?.id !== event.merge || pending.result !== undefined) return 'late';
  const existing = inputs.filter((input) => input !== undefined);
  if (existing.length < inputs.length) return 'stale';
  const hull = combinedRangeOf(existing).object;
  const isInside = (output: ChunkObject): boolean =>
    compareBytes(hull.firstKey, output.firstKey) <= 0 && compareBytes(output.lastKey, hull.lastKey) <= 0;
  const isBehind = (output: ChunkObject, before: ChunkObject | undefined): boolean =>
    before === undefined || compareBytes(before.lastKey, output.firstKey) < 0;
  if (!event.outputs.every((output, i) => isInside(output) && isBehind(output, event.outputs[i - 1])))
    return 'outOfRange';
  const isKnown = balances(existing, event.outputs, event.dropped);
  return isKnown ? undefined : 'unbalanced';
}

/** Returns the reason why the outputs cannot replace the inputs, or undefined if they can. */
export function replaceProblem(
  event: Replace,
  pending: MergeRecord | undefined,
  inputs: readonly (ChunkRecord | undefined)[],
): IgnoreReason | undefined {
  if (pending?.id !== event.merge) return 'late';
  const { result } = pending;
  if (result === undefined) return 'early';
  const existing = inputs.filter((input) => input !== undefined);
  if (existing.length < inputs.length) return 'stale';
  const outputs = result.outputs.map(({ object }) => object);
  return outputsProblem(event, pending) ?? (balances(existing, outputs, result.dropped) ? undefined : 'unbalanced');
}

/** Returns the reason why the outputs of a merge or slice cannot join the chunk set yet, or undefined if they can. */
export function outputsProblem({ placement, node }: Replace, pending: MergeRecord): IgnoreReason | undefined {
  if (pending.result === undefined) return 'early';
  // CL-I10: a node must not verify its own merge, unless it is the only node in the cluster.
  if (node === pending.node && placement.nodes.length > 1) return 'sameNode';
  if (pending.result.outputs.some(({ holders }) => missingHolders(holders, placement) > 0)) return 'tooFewHolders';
  return undefined;
}

function balances(
  inputs: readonly ChunkRecord[],
  outputs: readonly ChunkObject[],
  dropped: Merged['dropped'],
): boolean {
  return isBalanced(
    inputs.map(({ object }) => object),
    outputs,
    dropped,
  );
}

/**
 * Returns the chunks that an erasure reads besides its input: those of the set when it began. The result is the same
 * throughout the merge, because only a merge removes chunks, and every added chunk has a later generation.
 */
export function witnessesOf(
  { inputs, witnessGeneration }: MergeRecord,
  chunks: readonly ChunkRecord[],
): readonly ChunkRecord[] {
  if (witnessGeneration === undefined) return [];
  return chunks.filter(
    ({ object, lastGeneration }) => lastGeneration <= witnessGeneration && !inputs.includes(object.name),
  );
}

/** Converts the outputs into the chunk records that replace the inputs. */
export function mergedChunks(
  inputs: readonly ChunkRecord[],
  outputs: NonNullable<MergeRecord['result']>['outputs'],
  addedVersion: number,
  witnesses: readonly ChunkRecord[] = [],
): ChunkRecord[] {
  const { firstGeneration, lastGeneration } = combinedRangeOf(inputs);
  const deepest = Math.max(...inputs.map(({ level }) => level));
  // A merge with a single input is a repair or an erasure, so it does not increase the level.
  const level = inputs.length === 1 ? deepest : deepest + 1;
  const erasedRevision = Math.max(0, ...witnesses.map(({ object }) => object.maxRevision));
  return outputs.map(({ object, holders }) => ({
    object,
    firstGeneration,
    lastGeneration,
    level,
    addedVersion,
    holders,
    ...(erasedRevision > 0 && { erasedRevision }),
  }));
}

/**
 * Returns a predicate that is true if no chunk older than the inputs can contain the key. A tombstone for such a key
 * shadows nothing outside the merge, so the tombstone can be dropped. Merges of older chunks never reintroduce a key,
 * so the predicate stays valid when the chunk set changes.
 */
export function nothingOlder(
  inputs: readonly ChunkRecord[],
  chunks: readonly ChunkRecord[],
): (key: Uint8Array) => boolean {
  const { firstGeneration } = combinedRangeOf(inputs);
  const older = runsOf(chunks.filter((chunk) => chunk.lastGeneration < firstGeneration));
  return (key) => older.every((run) => candidateOf(run, key) === undefined);
}

/** Returns a number that rises whenever a verifier of this merge gets further than it has been before. */
export function verifiedSteps(merge: MergeRecord | undefined): number {
  return (merge?.progress ?? []).reduce((sum, { steps }) => sum + steps, 0);
}
