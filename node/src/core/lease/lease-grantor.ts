// SPDX-License-Identifier: Apache-2.0
// Read leases let replicas serve reads without a quorum. This is the leader's side; read `lease-holder.ts` next.
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { LeaseRequest } from './lease-message.ts';
import { leaseLengthMs } from './lease-times.ts';

interface Holder {
  readonly ask: number;
  /**
   * The time at which the lease expires. After this time, the leader no longer waits for the replica to acknowledge
   * changes.
   */
  readonly untilMs: number;
}

/** The leader's view of replication progress. */
export interface GroupKnowledge {
  /** The last index that a replica acknowledged; undefined if it is not a member. */
  ackedIndex(replica: ReplicaId): number | undefined;
  /**
   * Returns the largest value that a quorum has reached. In a joint configuration, both the old and the new voters must
   * have a quorum.
   */
  quorumValue(valueOf: (voter: ReplicaId) => number): number;
}

/** The number of recent rounds that a follower can still confirm. */
const rememberedRounds = 256;

/**
 * The leader's side of the read lease protocol, with one instance per term. A lease lets a replica serve links without
 * contacting the leader. In exchange, a change to a link is released (made visible) only after every lease holder has
 * acknowledged the change or lost its lease through expiry.
 *
 * Each response from the leader carries a round number, which the follower echoes in its next request. The echo proves
 * that the follower still recognized this leader after the round was sent. Leases expire at most `leaseLengthMs` after
 * the latest round that a quorum has confirmed. See docs/spec/read-leases.md.
 */
export class LeaseGrantor {
  readonly #self: ReplicaId;
  readonly #group: GroupKnowledge;
  /** For each member, the send time of the latest round it confirmed. */
  readonly #confirmedMs = new Map<ReplicaId, number>();
  readonly #roundsMs = new Map<number, number>();
  #round = 0;
  readonly #holders = new Map<ReplicaId, Holder>();

  constructor(self: ReplicaId, group: GroupKnowledge) {
    this.#self = self;
    this.#group = group;
  }

  /**
   * Records a lease request. The request echoes a round number, which proves that the sender still followed this leader
   * after that round was sent.
   */
  recordRequest({ from, round }: LeaseRequest): void {
    const sentMs = this.#roundsMs.get(round);
    if (sentMs !== undefined) this.#confirmedMs.set(from, Math.max(sentMs, this.#confirmedMs.get(from) ?? sentMs));
  }

  /** Starts a round for a response that is about to be sent. */
  newRound(nowMs: number): number {
    this.#roundsMs.set(++this.#round, nowMs);
    this.#roundsMs.delete(this.#round - rememberedRounds);
    return this.#round;
  }

  /**
   * Returns the earliest time at which another leader could release a change. A new leader can only have been elected
   * after this leader sent the latest round that a quorum has confirmed. The new leader must then wait for a full lease
   * duration.
   */
  authorityEndMs(nowMs: number): number {
    const since = this.#group.quorumValue((voter) =>
      voter === this.#self ? nowMs : (this.#confirmedMs.get(voter) ?? Number.NEGATIVE_INFINITY),
    );
    return Math.min(since, nowMs) + leaseLengthMs;
  }

  /** Grants a lease and returns its duration, or 0 if none can be granted. */
  grant({ from, ask }: LeaseRequest, nowMs: number): number {
    const durationMs = Math.floor(this.authorityEndMs(nowMs) - nowMs);
    if (!(durationMs > 0)) return 0;
    const untilMs = Math.max(nowMs + durationMs, this.#holders.get(from)?.untilMs ?? 0);
    this.#holders.set(from, { ask, untilMs });
    return durationMs;
  }

  /** Drops a lease that its holder has given back, unless the holder has since been granted a newer lease. */
  returned(from: ReplicaId, ask: number): void {
    if (this.#holders.get(from)?.ask === ask) this.#holders.delete(from);
  }

  /** The highest index acknowledged by every lease holder; Infinity if there are no holders. */
  ackedByHolders(nowMs: number): number {
    let index = Number.POSITIVE_INFINITY;
    for (const [replica, { untilMs }] of this.#holders) {
      if (nowMs >= untilMs) this.#holders.delete(replica);
      else index = Math.min(index, this.#group.ackedIndex(replica) ?? 0);
    }
    return index;
  }
}
