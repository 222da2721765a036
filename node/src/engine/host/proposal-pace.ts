// SPDX-License-Identifier: Apache-2.0

/** Time between the starts of two bundles while group commit is on. */
const intervalMs = 5;
/** Group commit is on when the last bundle had at least this many writes. */
const groupCommitWrites = 4;
/** A throttle that is not renewed ends after this time. */
const throttleForMs = 2000;
/** When this much is waiting, the next bundle is proposed at once. */
const enoughBytes = 8 * 1024;

/**
 * Decides how long writes wait for each other, to share a log entry and an fsync (group commit). A bundle costs the
 * cluster some milliseconds of CPU, however many writes it has. So under load writes wait for each other, up to 5 ms; a
 * single write is proposed at once (ADR 0028).
 */
export class ProposalPace {
  #lastStartMs = Number.NEGATIVE_INFINITY;
  #lastWrites = 0;
  #throttle = { intervalMs: 0, untilMs: Number.NEGATIVE_INFINITY };

  /** Returns the milliseconds until the next bundle should be proposed; 0 when it is due. */
  dueInMs(nowMs: number, waitingBytes: number): number {
    if (nowMs < this.#throttle.untilMs) return Math.max(0, this.#lastStartMs + this.#throttle.intervalMs - nowMs);
    if (this.#lastWrites < groupCommitWrites || waitingBytes >= enoughBytes) return 0;
    return Math.max(0, this.#lastStartMs + intervalMs - nowMs);
  }

  /** Spaces bundles further apart for a while, so that a split or merge can catch up with the log. */
  throttle(nowMs: number, spacingMs: number): void {
    this.#throttle = { intervalMs: spacingMs, untilMs: nowMs + throttleForMs };
  }

  /** Takes note of a bundle that was proposed with this many writes. */
  started(nowMs: number, writes: number): void {
    this.#lastStartMs = nowMs;
    this.#lastWrites = writes;
  }
}
