// SPDX-License-Identifier: Apache-2.0
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { equalBytes } from '@shortlink/common/bytes.ts';

export interface WaitingRead {
  /** Called when the replica has applied everything that was committed when the read arrived. */
  readonly ready: () => void;
  readonly failed: (message: string) => void;
  readonly deadlineMs: number;
}

interface Round {
  readonly context: number;
  readonly reads: WaitingRead[];
  /** The index to wait for; undefined until a quorum has confirmed the leader. */
  index: number | undefined;
  /** The number of ticks since the round started or, if the round is confirmed, since its confirmation. */
  ticks: number;
}

/**
 * The limit on unconfirmed rounds. The second round covers reads that arrive during the first. A round has the same
 * cost regardless of how many reads it serves, so more rounds would only make the batches smaller.
 */
const maxUnconfirmed = 2;
/** An unconfirmed round is resent after this many ticks, because its messages may have been lost. */
const retryTicks = 5;
/**
 * A follower that has not applied a confirmed index after this many ticks is far behind, and may need minutes to catch
 * up from a snapshot.
 */
const behindTicks = 3;

/**
 * Batches linearizable reads into ReadIndex rounds (Raft thesis §6.4).
 *
 * One round serves every read that is waiting when it starts. A quorum confirms the leader's commit index, and the
 * reads complete once the local replica has applied that index. A read never joins a round that started before the read
 * arrived.
 */
export class ReadTracker {
  readonly #rounds: Round[] = [];
  #waiting: WaitingRead[] = [];
  #nextContext: number;
  #missedIndex = 0;
  readonly #replicaId: number;

  /** @param salt keeps the ReadIndex contexts (round IDs) distinct across restarts. */
  constructor(replicaId: number, salt: number) {
    this.#replicaId = replicaId;
    this.#nextContext = salt * 0x1_0000;
  }

  add(read: WaitingRead): void {
    this.#waiting.push(read);
  }

  /** Adds a read that needs no quorum, and waits only until a committed index is applied. */
  addAt(index: number, read: WaitingRead): void {
    const round = this.#rounds.find((one) => one.index === index);
    if (round === undefined) this.#rounds.push({ context: this.#nextContext++, reads: [read], index, ticks: 0 });
    else round.reads.push(read);
  }

  get waitingCount(): number {
    return this.#rounds.reduce((sum, round) => sum + round.reads.length, this.#waiting.length);
  }

  /**
   * The most recent read index that this replica did not apply in time, which caused the reads waiting for that index
   * to fail.
   */
  get missedIndex(): number {
    return this.#missedIndex;
  }

  /** Starts a round for the waiting reads and returns its context, or undefined if no round should start now. */
  startRound(): Uint8Array | undefined {
    if (this.#waiting.length === 0) return undefined;
    const unconfirmed = this.#rounds.reduce((count, round) => count + (round.index === undefined ? 1 : 0), 0);
    if (unconfirmed >= maxUnconfirmed) return undefined;
    const round: Round = { context: this.#nextContext++, reads: this.#waiting, index: undefined, ticks: 0 };
    this.#waiting = [];
    this.#rounds.push(round);
    return this.#encode(round.context);
  }

  /** Fails reads whose deadline has passed, and returns the contexts of the rounds to resend. */
  tick(nowMs: number): Uint8Array[] {
    const again: Uint8Array[] = [];
    this.#waiting = keepLive(this.#waiting, nowMs);
    for (const round of [...this.#rounds]) {
      round.ticks++;
      const live = keepLive(round.reads, nowMs);
      round.reads.splice(0, round.reads.length, ...live);
      if (live.length === 0) {
        this.#rounds.splice(this.#rounds.indexOf(round), 1);
      } else if (round.index === undefined && round.ticks % retryTicks === 0) {
        again.push(this.#encode(round.context));
      }
    }
    return again;
  }

  /** Records that Raft confirmed a round at `index`. The context comes from another node, so it may be invalid. */
  confirm(context: Uint8Array, index: number): void {
    const round = this.#rounds.find((one) => equalBytes(this.#encode(one.context), context));
    if (round === undefined || round.index !== undefined) return;
    round.index = index;
    round.ticks = 0;
  }

  /** Fails all reads if a confirmed index takes too long to apply, so that their retries go to the leader (H-I17). */
  failBehind(): void {
    const late = this.#rounds.find(({ index, ticks }) => index !== undefined && ticks >= behindTicks);
    if (late?.index === undefined) return;
    this.#missedIndex = late.index;
    this.failAll('this replica is far behind its leader');
  }

  /** Completes the reads of every round whose index has been applied. */
  serve(appliedIndex: number): void {
    for (let i = 0; i < this.#rounds.length;) {
      const round = this.#rounds[i];
      if (round?.index === undefined || round.index > appliedIndex) {
        i++;
        continue;
      }
      this.#rounds.splice(i, 1);
      for (const read of round.reads) read.ready();
    }
  }

  failAll(message: string): void {
    const reads = [...this.#waiting, ...this.#rounds.flatMap((round) => round.reads)];
    this.#waiting = [];
    this.#rounds.length = 0;
    for (const read of reads) read.failed(message);
  }

  #encode(context: number): Uint8Array {
    return new ByteWriter().uint64(this.#replicaId).uint64(context).finish();
  }
}

function keepLive(reads: readonly WaitingRead[], nowMs: number): WaitingRead[] {
  return reads.filter((read) => {
    if (read.deadlineMs > nowMs) return true;
    read.failed('timed out waiting for the leader to confirm the read');
    return false;
  });
}
