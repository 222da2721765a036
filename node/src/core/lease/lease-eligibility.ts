// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { LogIndex } from '../raft/model/types.ts';
import { slowReplicaMs } from './lease-times.ts';

/** A replica that requests a lease, as its leader sees it. */
export interface Applicant {
  readonly id: ReplicaId;
  readonly acked: LogIndex;
  /** Its allowance for the network: 0 within a region. */
  readonly roundTripMs: number;
  /** For how long it has delayed the oldest unreleased change; undefined if it has acknowledged that. */
  readonly delayMs: number | undefined;
}

/** Covers `maxRoundTripMs` at the shortest tick. */
const samplesMax = 64;

/**
 * Decides on the leader whether a replica is eligible for a lease. A lagging replica could not use one and would delay
 * every change, so it must first reach the index that the leader had when the lag was detected.
 */
export class LeaseEligibility {
  /** The index that each lagging replica must acknowledge before it gets a lease. */
  readonly #targets = new Map<ReplicaId, LogIndex>();
  /** The released index at recent ticks, newest first. Under load, a replica outside the quorum always lags slightly. */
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
    const keepsWaiting = delayMs !== undefined && delayMs >= slowReplicaMs + roundTripMs;
    if (acked >= this.#expected(roundTripMs) && !keepsWaiting) return true;
    this.#targets.set(id, keepsWaiting ? leader.lastIndex : leader.released);
    return false;
  }

  /** Returns the index that was released a round trip before the last tick but one. */
  #expected(roundTripMs: number): LogIndex {
    const untilMs = (this.#samples[1]?.atMs ?? Number.NEGATIVE_INFINITY) - roundTripMs;
    return this.#samples.find(({ atMs }, i) => i > 0 && atMs <= untilMs)?.released ?? 0;
  }
}
