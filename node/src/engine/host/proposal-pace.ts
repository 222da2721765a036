// SPDX-License-Identifier: Apache-2.0
// Implements group commit, which decides how long writes wait so that they can share a log entry and an fsync
// (ADR 0028). A bundle (the writes that are proposed together) costs the cluster a few milliseconds of CPU time,
// regardless of how many writes it has.
//
// Writes wait only while requests overlap, which those of a lone client never do. Bundles of several writes are then
// 5 ms apart. At moderate rates, it takes 10 ms to gather a few writes. That only helps if requests keep arriving
// during the wait, and not if all clients are waiting for their responses. The long interval is therefore tried once a
// second, and stays in use while requests arrive near its end.
import type { ProposalQueue } from './proposal-queue.ts';

const shortIntervalMs = 5;
/** The short interval follows a bundle with at least this many writes. */
const groupCommitWrites = 4;
/** Once this many bytes are waiting, the next bundle is proposed immediately. */
const enoughBytes = 8 * 1024;

/** Background work, such as counting clicks, causes fewer overlaps than this within `windowMs`. */
const concurrentOverlaps = 8;
const windowMs = 1000;

const longIntervalMs = 10;
/** A request that arrives this long after the previous bundle shows that the long interval is useful. */
const lateMs = 7.5;
/** For larger bundles, the short interval is enough. */
const longIntervalMaxWrites = 16;
/** Each useful wait keeps the long interval in use for this much longer, up to `extensionMaxMs` from now. */
const extensionMs = 40;
const extensionMaxMs = 300;

/** A throttle expires after this time unless it is renewed. */
const throttleForMs = 2000;

type Queue = Pick<ProposalQueue, 'waitingCount' | 'waitingBytes' | 'pendingCount'>;

export class ProposalPace {
  #lastStartMs = Number.NEGATIVE_INFINITY;
  #lastWrites = 0;
  /** The number of waiting requests at the last call of `dueInMs`. */
  #seenRequests = 0;
  /** True if a request has joined the waiting ones near the end of the long interval. */
  #hasLateRequest = false;
  #overlaps = { count: 0, sinceMs: Number.NEGATIVE_INFINITY };
  #concurrentUntilMs = Number.NEGATIVE_INFINITY;
  /** The long interval follows the bundles that start up to this time. */
  #longUntilMs = Number.NEGATIVE_INFINITY;
  #throttle = { intervalMs: 0, untilMs: Number.NEGATIVE_INFINITY };

  /**
   * Returns the delay in milliseconds until the next bundle should be proposed, or 0 if it is due. Call it in every
   * turn in which requests are waiting.
   */
  dueInMs(nowMs: number, queue: Queue): number {
    if (queue.waitingCount > this.#seenRequests && this.#seenRequests + queue.pendingCount > 0) this.#overlapped(nowMs);
    this.#seenRequests = queue.waitingCount;
    return Math.max(0, this.#lastStartMs + this.#intervalMs(nowMs, queue) - nowMs);
  }

  /** Temporarily increases the interval between bundles, so that a split or merge can catch up with the log. */
  throttle(nowMs: number, spacingMs: number): void {
    this.#throttle = { intervalMs: spacingMs, untilMs: nowMs + throttleForMs };
  }

  /** Records that a bundle with this many writes was proposed. */
  started(nowMs: number, writes: number): void {
    if (this.#hasLateRequest && writes <= longIntervalMaxWrites)
      this.#longUntilMs = Math.min(Math.max(this.#longUntilMs, nowMs) + extensionMs, nowMs + extensionMaxMs);
    else if (nowMs < this.#concurrentUntilMs && nowMs >= this.#longUntilMs + windowMs) this.#longUntilMs = nowMs;
    this.#lastStartMs = nowMs;
    this.#lastWrites = writes;
    this.#seenRequests = 0;
    this.#hasLateRequest = false;
  }

  #intervalMs(nowMs: number, { waitingBytes }: Queue): number {
    if (nowMs < this.#throttle.untilMs) return this.#throttle.intervalMs;
    if (waitingBytes >= enoughBytes) return 0;
    if (this.#lastStartMs <= this.#longUntilMs) return longIntervalMs;
    return nowMs < this.#concurrentUntilMs && this.#lastWrites >= groupCommitWrites ? shortIntervalMs : 0;
  }

  /** Records that a request has arrived while an earlier one was waiting or uncommitted. */
  #overlapped(nowMs: number): void {
    if (nowMs >= this.#overlaps.sinceMs + windowMs) this.#overlaps = { count: 0, sinceMs: nowMs };
    if (++this.#overlaps.count >= concurrentOverlaps) this.#concurrentUntilMs = nowMs + windowMs;
    const isLong = this.#lastStartMs <= this.#longUntilMs;
    this.#hasLateRequest ||= isLong && this.#seenRequests > 0 && nowMs >= this.#lastStartMs + lateMs;
  }
}
