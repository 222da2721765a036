// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { LogIndex } from '../raft/model/types.ts';
import { slowReplicaMs } from './lease-times.ts';

/** A replica that requests a lease, as its leader sees it. */
export interface Applicant {
  readonly id: ReplicaId;
  readonly acked: LogIndex;
  /** The network round trip to allow for. It is 0 within a region. */
  readonly roundTripMs: number;
  /** How long the replica has delayed the oldest unsettled change. Undefined if it has acknowledged that change. */
  readonly delayMs: number | undefined;
}

/** Enough samples to span `maxRoundTripMs` at the shortest tick interval. */
const samplesMax = 64;

/**
 * Runs on the leader, and decides whether a replica is eligible for a lease. A lagging replica gets no lease, because
 * the replica could not use the lease and would delay every change. The replica becomes eligible again once it reaches
 * the index that the leader had when the lag was detected.
 */
export class LeaseEligibility {
  /** The index that each lagging replica must acknowledge before it gets a lease. */
  readonly #targets = new Map<ReplicaId, LogIndex>();
  /**
   * The released index at recent ticks, newest first. A replica's acknowledged index is compared with an earlier sample
   * instead of the current released index, because under load a replica outside the quorum always lags slightly.
   */
  readonly #samples: { readonly released: LogIndex; readonly atMs: number }[] = [];

  tick(released: LogIndex, nowMs: number): void {
    this.#samples.unshift({ released, atMs: nowMs });
    if (this.#samples.length > samplesMax) this.#samples.pop();
  }

  /** Call when this replica becomes the leader. */
  reset(): void {
    this.#targets.clear();
  }

  admits(
    { id, acked, roundTripMs, delayMs }: Applicant,
    leader: { readonly released: LogIndex; readonly lastIndex: LogIndex },
  ): boolean {
    const target = this.#targets.get(id);
    if (target !== undefined && acked < target) return false;
    this.#targets.delete(id);
    const isTooSlow = delayMs !== undefined && delayMs >= slowReplicaMs + roundTripMs;
    if (acked >= this.#expected(roundTripMs) && !isTooSlow) return true;
    this.#targets.set(id, isTooSlow ? leader.lastIndex : leader.released);
    return false;
  }

  /**
   * Returns the index that a replica should have acknowledged by now. This is the index that had been released two
   * ticks plus one round trip ago.
   */
  #expected(roundTripMs: number): LogIndex {
    const untilMs = (this.#samples[1]?.atMs ?? Number.NEGATIVE_INFINITY) - roundTripMs;
    return this.#samples.find(({ atMs }, i) => i > 0 && atMs <= untilMs)?.released ?? 0;
  }
}
