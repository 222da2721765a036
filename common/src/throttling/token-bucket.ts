// SPDX-License-Identifier: Apache-2.0
import { assert } from '../assert.ts';

export interface TokenBucketOptions {
  /** The refill rate in tokens per second. */
  readonly perSecond: number;
  /** The capacity of the bucket. */
  readonly burst: number;
}

/** A token bucket rate limiter, which allows bursts. The caller supplies the time from a monotonic clock. */
export class TokenBucket {
  readonly #perMs: number;
  readonly #burst: number;
  #tokens: number;
  #atMs: number | undefined;

  constructor({ perSecond, burst }: TokenBucketOptions) {
    assert(perSecond > 0 && burst >= 1, `a token bucket needs a rate above 0 and a burst of at least 1`);
    this.#perMs = perSecond / 1000;
    this.#burst = burst;
    this.#tokens = burst;
  }

  /**
   * Takes a token, reserving a future one if none is available.
   * @returns the milliseconds that the caller must wait
   */
  reserve(nowMs: number): number {
    this.#refill(nowMs);
    this.#tokens -= 1;
    return this.#tokens >= 0 ? 0 : -this.#tokens / this.#perMs;
  }

  /** Takes a token if one is available. */
  tryTake(nowMs: number): boolean {
    this.#refill(nowMs);
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }

  /** Returns the milliseconds until a token is available. */
  waitMs(nowMs: number): number {
    this.#refill(nowMs);
    return Math.max(0, (1 - this.#tokens) / this.#perMs);
  }

  /** Puts back a token that was taken but not used. */
  refund(): void {
    this.#tokens = Math.min(this.#burst, this.#tokens + 1);
  }

  #refill(nowMs: number): void {
    const elapsedMs = Math.max(0, nowMs - (this.#atMs ?? nowMs));
    this.#tokens = Math.min(this.#burst, this.#tokens + elapsedMs * this.#perMs);
    this.#atMs = nowMs;
  }
}
