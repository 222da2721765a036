// SPDX-License-Identifier: Apache-2.0

/** The interval between bundles while group commit is active. */
const intervalMs = 5;
/** Group commit is active if the last bundle (writes that are proposed together) had at least this many writes. */
const groupCommitWrites = 4;
/** A throttle expires after this time unless it is renewed. */
const throttleForMs = 2000;
/** Once this many bytes are waiting, the next bundle is proposed immediately. */
const enoughBytes = 8 * 1024;

/**
 * Implements group commit: decides how long writes wait so that they can share a log entry and an fsync.
 *
 * A bundle (the writes that are proposed together) costs the cluster a few milliseconds of CPU regardless of how many
 * writes it has. Under load, a write therefore waits up to 5 ms for more writes to arrive. An isolated write is
 * proposed immediately (ADR 0028).
 */
export class ProposalPace {
  #lastStartMs = Number.NEGATIVE_INFINITY;
  #lastWrites = 0;
  #throttle = { intervalMs: 0, untilMs: Number.NEGATIVE_INFINITY };

  /** Returns the delay in milliseconds until the next bundle should be proposed, or 0 if it is due. */
  dueInMs(nowMs: number, waitingBytes: number): number {
    if (nowMs < this.#throttle.untilMs) return Math.max(0, this.#lastStartMs + this.#throttle.intervalMs - nowMs);
    if (this.#lastWrites < groupCommitWrites || waitingBytes >= enoughBytes) return 0;
    return Math.max(0, this.#lastStartMs + intervalMs - nowMs);
  }

  /** Temporarily increases the interval between bundles, so that a split or merge can catch up with the log. */
  throttle(nowMs: number, spacingMs: number): void {
    this.#throttle = { intervalMs: spacingMs, untilMs: nowMs + throttleForMs };
  }

  /** Records that a bundle with this many writes was proposed. */
  started(nowMs: number, writes: number): void {
    this.#lastStartMs = nowMs;
    this.#lastWrites = writes;
  }
}
