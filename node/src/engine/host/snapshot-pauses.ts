// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId } from '@shortlink/common/ids.ts';

/** The longest pause, in election timeouts. */
const maxPauseTimeouts = 5;

interface Pause {
  readonly ticks: number;
  /** Undefined when the pause is over. */
  leftTicks: number | undefined;
}

/**
 * Makes a leader wait before it sends a follower the next snapshot after one has failed, twice as long each time. Raft
 * sends none until it learns of the failure, so it learns of it when the pause is over.
 */
export class SnapshotPauses {
  readonly #maxTicks: number;
  readonly #byFollower = new Map<ReplicaId, Pause>();

  constructor(electionTicks: number) {
    this.#maxTicks = maxPauseTimeouts * electionTicks;
  }

  /** Ends the pause without a report, which Raft would take for that of the new snapshot. */
  started(follower: ReplicaId): void {
    const pause = this.#byFollower.get(follower);
    if (pause !== undefined) pause.leftTicks = undefined;
  }

  finished(follower: ReplicaId): void {
    this.#byFollower.delete(follower);
  }

  failed(follower: ReplicaId): void {
    const ticks = Math.min(this.#maxTicks, 2 * (this.#byFollower.get(follower)?.ticks ?? 1));
    this.#byFollower.set(follower, { ticks, leftTicks: ticks });
  }

  /** Returns the followers whose pauses end now. */
  tick(ticks: number): readonly ReplicaId[] {
    const due: ReplicaId[] = [];
    for (const [follower, pause] of this.#byFollower) {
      if (pause.leftTicks === undefined) continue;
      pause.leftTicks = pause.leftTicks > ticks ? pause.leftTicks - ticks : undefined;
      if (pause.leftTicks === undefined) due.push(follower);
    }
    return due;
  }
}
