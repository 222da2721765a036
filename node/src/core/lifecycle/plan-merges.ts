// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import { bytesOf, chooseMerge, inputsMax } from './choose-merge.ts';
import type { MergePolicy } from './choose-merge.ts';
import type { ChunkRun } from './chunk-set.ts';
import type { MergeAbandoned, Merge, Replace } from './merge-events.ts';
import type { ChunkRecord, MergeRecord, MergeResult, Placement } from './types.ts';
import { missingHolders } from './when-to-retire.ts';

/** A chunk that must be rewritten now to erase data, even if no merge is otherwise due. */
export interface Erasure {
  readonly chunk: string;
  /** The approximate number of bytes that rewriting it frees. */
  readonly deadBytes: number;
  /** False below `witnessLevel`, where the chunk must be merged with its run and all newer ones. */
  readonly hasWitnesses: boolean;
  /** True if the erasure has waited so long that further merges would put its deadline at risk. */
  readonly isUrgent: boolean;
}

export interface MergeInput {
  readonly self: NodeId;
  readonly isLeader: boolean;
  readonly chunkSetVersion: number;
  /**
   * The runs of the chunk set (see `ChunkRun`). They are used only on the leader, and only while no merge is in
   * progress.
   */
  readonly runs: readonly ChunkRun[];
  /** The merge that is in progress. */
  readonly merge: MergeRecord | undefined;
  readonly policy: MergePolicy;
  /** Oldest run first. */
  readonly erasures?: readonly Erasure[];
  /**
   * The disk space available on this node for copies of the outputs, not counting the space used by copies of the
   * inputs.
   */
  readonly availableBytes: number;
  /** The nodes that currently store chunks. */
  readonly placement: Placement;
  /**
   * The nodes that store chunks in other regions. A repair merge runs on the node that runs the scrub, which may be in
   * any region.
   */
  readonly remoteNodes?: readonly NodeId[];
  /**
   * The nodes of the shard's home, in the order in which they should try to verify the merge. Every node computes the
   * same order.
   */
  readonly verifiers: readonly NodeId[];
  /** The ID of the merge that this node has verified successfully. */
  readonly verified: number | undefined;
  /** The wall clock. It may be wrong, so it affects only when steps are taken. */
  readonly nowMs: number;
  /**
   * The time since this node first saw the merge's current step or the latest progress of a verifier. This duration is
   * used as the step's age if shard time is ahead of the wall clock.
   */
  readonly stepForMs: number;
}

/** A step to perform next. It is safe to perform it late or more than once. */
export type MergeWork =
  | { readonly kind: 'propose'; readonly command: Merge | Replace | MergeAbandoned }
  /** Read the inputs, write the outputs, and propose MERGED. */
  | { readonly kind: 'merge'; readonly record: MergeRecord }
  /** Reread the inputs and outputs and compare them. */
  | { readonly kind: 'verify'; readonly record: MergeRecord; readonly result: MergeResult };

/**
 * After this time without progress, the next node in `verifiers` starts verifying. It lets a third verifier start
 * before a split times out.
 */
const verifierTurnMs = 90_000;
/** The leader abandons a merge after this time, even if the merging node is still a member. */
const mergeTimeoutMs = 12 * 60 * 60_000;
/**
 * The leader abandons a merge after this time if its outputs still lack copies, as happens when disks are full. No
 * other merge of the shard can start while that merge is waiting for copies.
 */
const copyTimeoutMs = 4 * mergeTimeoutMs;

/** Decides whether this node should begin, execute, verify, finish or abandon a merge of chunks. */
export function planMerges(input: MergeInput): MergeWork | undefined {
  const { merge, self, isLeader } = input;
  if (merge === undefined) return isLeader ? planBegin(input) : undefined;
  if (isLeader && isStuck(merge, input))
    return { kind: 'propose', command: { type: 'mergeAbandoned', merge: merge.id } };
  if (merge.result === undefined) return merge.node === self ? { kind: 'merge', record: merge } : undefined;
  return planVerification(merge, merge.result, input);
}

/**
 * Like `planMerges`, for the target of a split. `inputs` are the source's chunks that the running pass divides. A
 * slice is short, so a new leader starts it again instead of waiting for the previous leader.
 */
export function planSlice(input: MergeInput, inputs: readonly ChunkRecord[]): MergeWork | undefined {
  const { merge, self, isLeader } = input;
  if (merge === undefined) return isLeader ? proposal(inputs, input) : undefined;
  // Shard time does not advance in a filling shard, so the age of a step is measured with this node's clock alone.
  if (merge.result !== undefined) return planVerification(merge, merge.result, { ...input, nowMs: 0 });
  if (merge.node === self) return { kind: 'merge', record: merge };
  return isLeader ? { kind: 'propose', command: { type: 'mergeAbandoned', merge: merge.id } } : undefined;
}

/**
 * A merge that is due goes before an erasure that is not urgent. It may erase the same data, and a long series of
 * erasures would slow lookups.
 */
function planBegin(input: MergeInput): MergeWork | undefined {
  const { runs, policy, erasures = [] } = input;
  const due = limitToDiskSpace(chooseMerge(runs, policy), input);
  if (due.length === 0) return planErasure(input);
  return (erasures.some(({ isUrgent }) => isUrgent) ? planErasure(input) : undefined) ?? proposal(due, input);
}

function planErasure(input: MergeInput): MergeWork | undefined {
  const { runs, erasures = [] } = input;
  for (const { chunk, hasWitnesses } of erasures) {
    const isErased = ({ object }: ChunkRecord): boolean => object.name === chunk;
    const read = runs
      .slice(0, runs.findIndex(({ chunks }) => chunks.some(isErased)) + 1)
      .flatMap(({ chunks }) => chunks);
    const inputs = hasWitnesses ? read.filter(isErased) : read;
    if (inputs.length > 0 && inputs.length <= inputsMax && hasDiskSpace(inputs, input))
      return proposal(inputs, input, hasWitnesses);
  }
  return undefined;
}

function proposal(
  chunks: readonly ChunkRecord[],
  { self, chunkSetVersion }: MergeInput,
  hasWitnesses = false,
): MergeWork {
  const inputs = chunks.map(({ object }) => object.name);
  const command = { type: 'merge', node: self, inputs, chunkSetVersion } as const;
  return { kind: 'propose', command: hasWitnesses ? { ...command, hasWitnesses } : command };
}

function planVerification(record: MergeRecord, result: MergeResult, input: MergeInput): MergeWork | undefined {
  const { self, placement, verifiers, verified } = input;
  if (verified !== record.id) {
    const isAlone = placement.nodes.length === 1;
    const latest = record.progress?.[0]?.node;
    const turn = verifiers
      .filter((node) => isAlone || node !== record.node)
      .toSorted((a, b) => Number(b === latest) - Number(a === latest))
      .indexOf(self);
    const stalledMs = latest === undefined ? ageOfStep(record, input) : input.stepForMs;
    // The verifier may have finished, and merely be waiting for the copies.
    const mayHaveFinished = latest !== undefined && lacksCopies(result, placement);
    const isDue = turn === 0 || (turn > 0 && stalledMs >= turn * verifierTurnMs && !mayHaveFinished);
    return isDue ? { kind: 'verify', record, result } : undefined;
  }
  if (lacksCopies(result, placement)) return undefined;
  return { kind: 'propose', command: { type: 'replace', merge: record.id, node: self, placement } };
}

/**
 * Limits the merge that `chooseMerge` selected (`due`) to the available disk space. Returns the chunks of as many of
 * the newest runs as fit on disk, or an empty list if fewer than two runs fit.
 */
function limitToDiskSpace(due: readonly ChunkRecord[], input: MergeInput): readonly ChunkRecord[] {
  if (due.length === 0 || hasDiskSpace(due, input)) return due;
  const smaller = input.runs
    .map((_, i) => input.runs.slice(0, i + 1).flatMap(({ chunks }) => chunks))
    .filter((chunks, i) => i > 0 && chunks.length < due.length);
  return smaller.findLast((chunks) => hasDiskSpace(chunks, input)) ?? [];
}

/**
 * Returns whether this node has disk space for its share of the outputs. The copies of the inputs are kept until the
 * outputs are fully replicated, so the space that the inputs occupy is not available. The estimate assumes that the
 * ring spreads the outputs evenly, and adds the size of one chunk to allow for imbalance.
 */
function hasDiskSpace(
  chunks: readonly ChunkRecord[],
  { placement, policy, availableBytes, erasures = [] }: MergeInput,
): boolean {
  const names = new Set(chunks.map(({ object }) => object.name));
  const deadBytes = erasures.reduce((sum, one) => sum + (names.has(one.chunk) ? one.deadBytes : 0), 0);
  const bytes = Math.max(0, bytesOf({ chunks }) - deadBytes);
  const share = Math.min(1, placement.redundancy / placement.nodes.length);
  return Math.min(bytes, share * bytes + policy.targetBytes) <= availableBytes;
}

function lacksCopies({ outputs }: MergeResult, placement: Placement): boolean {
  return outputs.some(({ holders }) => missingHolders(holders, placement) > 0);
}

function isStuck(record: MergeRecord, input: MergeInput): boolean {
  const { node, result } = record;
  const { self, placement, remoteNodes = [] } = input;
  if (result !== undefined) return ageOfStep(record, input) >= copyTimeoutMs && lacksCopies(result, placement);
  if (node === self) return false;
  return ![...placement.nodes, ...remoteNodes].includes(node) || ageOfStep(record, input) >= mergeTimeoutMs;
}

/** The time since the merge produced its result, or since it started if there is no result yet. */
function ageOfStep({ startedAtMs, result }: MergeRecord, { nowMs, stepForMs }: MergeInput): number {
  return Math.max(nowMs - (result?.mergedAtMs ?? startedAtMs), stepForMs);
}
