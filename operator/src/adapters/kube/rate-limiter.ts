// SPDX-License-Identifier: Apache-2.0
import type { Clock, Timers } from '@shortlink/common/clock.ts';
import { TokenBucket } from '@shortlink/common/throttling/token-bucket.ts';
import { abortReason, sleep } from '../../ports/abort.ts';

/**
 * The default rate limit, which matches controller-runtime's. For comparison, client-go defaults to 5 requests per
 * second with bursts of 10.
 */
export const defaultRequestRate = { perSecond: 20, burst: 30 } as const;

/** Limits the rate of this process's requests to the Kubernetes API server. Requests wait in FIFO order. */
export class RateLimiter {
  readonly #clock: Clock & Timers;
  readonly #bucket: TokenBucket;

  constructor(
    clock: Clock & Timers,
    rate: { readonly perSecond: number; readonly burst: number } = defaultRequestRate,
  ) {
    this.#clock = clock;
    this.#bucket = new TokenBucket(rate);
  }

  /** Resolves when the caller may send. Rejects with the signal's reason. */
  async wait(signal: AbortSignal): Promise<void> {
    if (signal.aborted) throw abortReason(signal);
    const waitMs = this.#bucket.reserve(this.#clock.monotonicMs());
    if (waitMs <= 0) return;
    try {
      await sleep(this.#clock, waitMs, signal);
    } catch (error) {
      this.#bucket.refund();
      throw error;
    }
  }
}
