// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { LeaseRequest } from './lease-message.ts';
import { leaseLengthMs } from './lease-times.ts';

interface Holder {
  readonly ask: number;
  /** From then on the leader does not wait for this replica any more. */
  readonly untilMs: number;
}

/** What the leader's Raft group knows of its members. */
export interface GroupKnowledge {
  /** The last index that a member has acknowledged; undefined when it is no member. */
  ackedIndex(replica: ReplicaId): number | undefined;
  /** The largest value that a quorum (of both halves, in a joint configuration) has reached. */
  quorumValue(valueOf: (voter: ReplicaId) => number): number;
}

/** Rounds that a follower may still confirm. */
const rememberedRounds = 256;

/** The side of a leader that grants read leases, and knows which replicas a change must wait for. One for each term that it leads. */
export class LeaseGrantor {
  readonly #self: ReplicaId;
  readonly #group: GroupKnowledge;
  /** When the last round was sent that each member has confirmed. */
  readonly #confirmedMs = new Map<ReplicaId, number>();
  readonly #roundsMs = new Map<number, number>();
  #round = 0;
  readonly #holders = new Map<ReplicaId, Holder>();

  constructor(self: ReplicaId, group: GroupKnowledge) {
    this.#self = self;
    this.#group = group;
  }

  /** Takes note of an ask, which proves that its sender followed this leader after the round that it names. */
  asked({ from, round }: LeaseRequest): void {
    const sentMs = this.#roundsMs.get(round);
    if (sentMs !== undefined) this.#confirmedMs.set(from, Math.max(sentMs, this.#confirmedMs.get(from) ?? sentMs));
  }

  /** Begins a round, with which an answer is sent now. */
  newRound(nowMs: number): number {
    this.#roundsMs.set(++this.#round, nowMs);
    this.#roundsMs.delete(this.#round - rememberedRounds);
    return this.#round;
  }

  /**
   * Until when this leader may say that it leads: no other one releases anything before. A leader of a later term was
   * elected after the newest round that a quorum has confirmed, and then waits for a whole lease.
   */
  authorityEndMs(nowMs: number): number {
    const since = this.#group.quorumValue((voter) =>
      voter === this.#self ? nowMs : (this.#confirmedMs.get(voter) ?? Number.NEGATIVE_INFINITY),
    );
    return Math.min(since, nowMs) + leaseLengthMs;
  }

  /** Grants a lease, and returns how long it lasts from now on; 0 when there is none. */
  grant({ from, ask }: LeaseRequest, nowMs: number): number {
    const durationMs = Math.floor(this.authorityEndMs(nowMs) - nowMs);
    if (!(durationMs > 0)) return 0;
    const untilMs = Math.max(nowMs + durationMs, this.#holders.get(from)?.untilMs ?? 0);
    this.#holders.set(from, { ask, untilMs });
    return durationMs;
  }

  /** Forgets a lease that was given back, unless a newer one was granted since. */
  returned(from: ReplicaId, ask: number): void {
    if (this.#holders.get(from)?.ask === ask) this.#holders.delete(from);
  }

  /** The last index that every replica with a lease has acknowledged; Infinity when there is none. */
  ackedByHolders(nowMs: number): number {
    let index = Number.POSITIVE_INFINITY;
    for (const [replica, { untilMs }] of this.#holders) {
      if (nowMs >= untilMs) this.#holders.delete(replica);
      else index = Math.min(index, this.#group.ackedIndex(replica) ?? 0);
    }
    return index;
  }
}
