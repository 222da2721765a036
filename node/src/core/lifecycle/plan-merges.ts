// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import { bytesOf, chooseMerge, runsDownTo } from './choose-merge.ts';
import type { MergePolicy } from './choose-merge.ts';
import type { ChunkRun } from './chunk-set.ts';
import type { MergeAbandoned, Merge, Replace } from './merge-events.ts';
import type { ChunkRecord, MergeRecord, MergeResult, Placement } from './types.ts';
import { missingHolders } from './when-to-retire.ts';

/** Deleted messages of streams that are to be erased now, whether a merge is due or not. */
export interface Erasure {
  /** The oldest chunk that has some. */
  readonly chunk: string;
  /** About how much smaller chunks are without them. */
  readonly deadBytes: number;
}

export interface MergeInput {
  readonly self: NodeId;
  readonly isLeader: boolean;
  readonly chunkSetVersion: number;
  /** Runs of the chunk set. Only a leader uses them, and only while no merge is in progress. */
  readonly runs: readonly ChunkRun[];
  /** The merge that is in progress. */
  readonly merge: MergeRecord | undefined;
  readonly policy: MergePolicy;
  readonly erases?: Erasure | undefined;
  /** Room on the disk of this node for copies of outputs, beside those of the inputs. */
  readonly availableBytes: number;
  /** The nodes that take chunks now. */
  readonly placement: Placement;
  /** The nodes that take chunks in other regions. A repair merges on the node that runs the scrub, wherever that is. */
  readonly remoteNodes?: readonly NodeId[];
  /** The nodes of the shard's home, in the order in which they should verify the merge. Each of them computes the same order. */
  readonly verifiers: readonly NodeId[];
  /** Id of the merge that this node has verified without finding a fault. */
  readonly verified: number | undefined;
  /** Wall clock. It may be wrong, so it only decides when to act. */
  readonly nowMs: number;
  /**
   * For how long this node has seen the result of the merge, or the merge while it has none. Needed because shard time may
   * be ahead of every clock.
   */
  readonly stepForMs: number;
}

/** One thing to do next. Doing it late or twice does no harm. */
export type MergeWork =
  | { readonly kind: 'propose'; readonly command: Merge | Replace | MergeAbandoned }
  /** Read the inputs, write the outputs, and propose MERGED. */
  | { readonly kind: 'merge'; readonly record: MergeRecord }
  /** Read the inputs and outputs again and compare them. */
  | { readonly kind: 'verify'; readonly record: MergeRecord; readonly result: MergeResult };

/** Each further node verifies the merge when the one before it has not answered within this time. */
const verifyTimeoutMs = 5 * 60_000;
/** The leader gives a merge up after this time, even if the node that merges is still a member. */
const mergeTimeoutMs = 12 * 60 * 60_000;
/** The same for a merge whose outputs do not get their copies, because disks are full. No other merge of the shard begins before. */
const copyTimeoutMs = 4 * mergeTimeoutMs;

/** Decides whether this node should begin, execute, verify, finish or abandon a merge of chunks. */
export function planMerges(input: MergeInput): MergeWork | undefined {
  const { merge, self, isLeader } = input;
  if (merge === undefined) return isLeader ? planBegin(input) : undefined;
  if (isLeader && isStuck(merge, input))
    return { kind: 'propose', command: { type: 'mergeAbandoned', merge: merge.id } };
  if (merge.result !== undefined) return planVerification(merge, merge.result, input);
  return merge.node === self ? { kind: 'merge', record: merge } : undefined;
}

function planBegin(input: MergeInput): MergeWork | undefined {
  const { runs, policy, erases, chunkSetVersion, self } = input;
  const [due, erasure] = [chooseMerge(runs, policy), runsDownTo(runs, erases?.chunk)];
  const isErased = erasure.length > due.length && hasRoom(erasure, input, erases?.deadBytes);
  const chosen = isErased ? erasure : withRoom(due, input);
  const inputs = chosen.map(({ object }) => object.name);
  if (inputs.length === 0) return undefined;
  return { kind: 'propose', command: { type: 'merge', node: self, inputs, chunkSetVersion } };
}

function planVerification(record: MergeRecord, result: MergeResult, input: MergeInput): MergeWork | undefined {
  const { self, placement, verifiers, verified } = input;
  if (verified !== record.id) {
    const isAlone = placement.nodes.length === 1;
    const turn = verifiers.filter((node) => isAlone || node !== record.node).indexOf(self);
    const isDue = turn >= 0 && ageOfStep(record, input) >= turn * verifyTimeoutMs;
    return isDue ? { kind: 'verify', record, result } : undefined;
  }
  if (lacksCopies(result, placement)) return undefined;
  return { kind: 'propose', command: { type: 'replace', merge: record.id, node: self, placement } };
}

/** Returns the chunks of a merge that is due, or as many of its newest runs as the disk has room for. One alone is not merged. */
function withRoom(due: readonly ChunkRecord[], input: MergeInput): readonly ChunkRecord[] {
  if (due.length === 0 || hasRoom(due, input)) return due;
  const smaller = input.runs
    .map((_, i) => input.runs.slice(0, i + 1).flatMap(({ chunks }) => chunks))
    .filter((chunks, i) => i > 0 && chunks.length < due.length);
  return smaller.findLast((chunks) => hasRoom(chunks, input)) ?? [];
}

/** The inputs keep their copies until the outputs have all of theirs. The ring spreads these evenly, but one may be more than its part. */
function hasRoom(
  chunks: readonly ChunkRecord[],
  { placement, policy, availableBytes }: MergeInput,
  deadBytes = 0,
): boolean {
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

/** The age of the result, or of the merge while it has none. */
function ageOfStep({ startedAtMs, result }: MergeRecord, { nowMs, stepForMs }: MergeInput): number {
  return Math.max(nowMs - (result?.mergedAtMs ?? startedAtMs), stepForMs);
}
