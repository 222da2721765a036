// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { Message } from '../../core/raft/model/types.ts';

/** Election timeouts of silence after which a follower is gone. One that installs a snapshot may be silent for a few. */
const goneAfterTimeouts = 5;

/**
 * Counts the ticks since each follower has answered its leader. Raft's `recentActive` cannot tell: each check of the
 * quorum clears it for all followers, until their next answers.
 */
export class FollowerSilence {
  readonly #electionTicks: number;
  readonly #ticksByFollower = new Map<ReplicaId, number>();

  constructor(electionTicks: number) {
    this.#electionTicks = electionTicks;
  }

  heard({ type, from }: Message): void {
    if (type === 'MsgAppResp' || type === 'MsgHeartbeatResp') this.#ticksByFollower.set(from, 0);
  }

  tick(ticks: number): void {
    for (const [id, before] of this.#ticksByFollower) {
      if (before + ticks > goneAfterTimeouts * this.#electionTicks) this.#ticksByFollower.delete(id);
      else this.#ticksByFollower.set(id, before + ticks);
    }
  }

  /** Returns true if the follower has answered within an election timeout. */
  responds(id: ReplicaId): boolean {
    return (this.#ticksByFollower.get(id) ?? Number.POSITIVE_INFINITY) <= this.#electionTicks;
  }

  isGone(id: ReplicaId): boolean {
    return !this.#ticksByFollower.has(id);
  }
}
