// SPDX-License-Identifier: Apache-2.0
import type { StreamVerdict } from '../../src/core/statemachine/results/stream-result.ts';
import type { ChunkEvent } from '../../src/engine/cold/base/chunk-context.ts';
import type { StreamPage } from '../../src/services/data/streams/stream-page.ts';

/** Only the profile of wrong-date.test.ts reaches this branch. */
export const correctionMark = 'the time is corrected';
export const reshardingMarks = ['a shard is split', 'two shards are merged'] as const;

/**
 * Important branches that are rarely taken. Each key is a fragment of the message that the engine logs in that branch.
 */
const branchesByText = new Map([
  ['became leader at term', 'a replica becomes leader'],
  ['found conflict at index', 'entries that were never committed are replaced'],
  ['message with lower term from', 'a message of an older term is ignored'],
  [' rejected MsgVote from', 'a vote is rejected'],
  ['lease is not expired', 'a vote is withheld while there is a leader'],
  ['stepped down to follower since quorum is not active', 'a leader steps down without a quorum'],
  ['starts an election to get leadership', 'leadership is transferred'],
  ['gateway lease acquired', 'a node without a replica acquires a lease'],
  ['] restored snapshot', 'a snapshot is installed'],
  ['transition out of joint configuration', 'a joint configuration is left'],
  ['empty replica added', 'a replica is added'],
  ['replica destroyed', 'a replica is destroyed'],
  ['joined a cluster as a new node', 'a node joins'],
  ['updating the ring', 'the ring changes'],
  ['cluster feature level raised', 'the feature level is raised'],
  ['time corrected', correctionMark],
  ['completed the split', reshardingMarks[0]],
  ['completed the merge', reshardingMarks[1]],
  ['divided the chunks', 'a split divides chunks'],
  ['abandoning a split or merge', 'a split or merge is abandoned'],
  ['formation is refused', 'the formation guard blocks a new cluster'],
]);

/** Maps each chunk event to the tracked branch that it indicates. */
const branchesByEvent = new Map<ChunkEvent, string>([
  ['exported', 'a generation is uploaded'],
  ['exportLost', 'an upload loses a race'],
  ['corrupt', 'damaged data is found'],
  ['repaired', 'a damaged object is repaired'],
  ['merged', 'chunks are merged'],
  ['mergeAbandoned', 'a merge is abandoned'],
  ['collected', 'an object is deleted'],
  ['diskFull', 'a copy does not fit on the disk'],
]);

/** Maps each verdict on a stream write to the tracked branch that it indicates. */
const branchesByVerdict = new Map<StreamVerdict, string>([
  ['repeated', 'a producer repeats a batch'],
  ['gap', 'a producer’s batch arrives out of order'],
  ['staleEpoch', 'a producer was replaced'],
  ['fence', 'an append has the wrong fence'],
  ['expected', 'an append expects the wrong number'],
]);
const trimMark = 'a reader is notified of trimmed messages';
const rewindMark = 'a stream has lost its tail';

export const leaderMark = 'a replica becomes leader';
export const leaseExpiryMark = 'a read lease expires';
const deferredMark = 'a follower defers committed entries';
const pacedMark = 'writes wait to share an entry';
const leasedMark = 'a redirect is served under a lease';
export const allMarks: readonly string[] = [
  ...[...branchesByText.values()].filter((mark) => mark !== correctionMark),
  ...branchesByEvent.values(),
  ...branchesByVerdict.values(),
  trimMark,
  rewindMark,
  leaseExpiryMark,
  leasedMark,
  deferredMark,
  pacedMark,
];

/**
 * Counts how often a run took each tracked branch. This class observes the engine's logs and metrics, so production
 * code needs no instrumentation.
 */
export class Coverage {
  readonly counts = new Map<string, number>();

  logged(text: string): void {
    for (const [part, mark] of branchesByText) if (text.includes(part)) this.#reached(mark);
  }

  counted(event: ChunkEvent): void {
    const mark = branchesByEvent.get(event);
    if (mark !== undefined) this.#reached(mark);
  }

  leaseExpired(): void {
    this.#reached(leaseExpiryMark);
  }

  entriesDeferred(): void {
    this.#reached(deferredMark);
  }

  writesPaced(): void {
    this.#reached(pacedMark);
  }

  servedUnderLeases(redirects: number): void {
    if (redirects > 0) this.counts.set(leasedMark, redirects);
  }

  streamVerdict(verdict: StreamVerdict): void {
    const mark = branchesByVerdict.get(verdict);
    if (mark !== undefined) this.#reached(mark);
  }

  /** Records a stream read that started at sequence number `from`. */
  streamRead({ head }: Pick<StreamPage, 'head'>, from: number): void {
    if (head.first > from) this.#reached(trimMark);
    if (head.rewinds.length > 0) this.#reached(rewindMark);
  }

  #reached(mark: string): void {
    this.counts.set(mark, (this.counts.get(mark) ?? 0) + 1);
  }
}
