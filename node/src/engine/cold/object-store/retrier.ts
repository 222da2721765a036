// SPDX-License-Identifier: Apache-2.0
import type { Clock, Timers } from '../../../ports/clock.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { Random } from '../../../ports/random.ts';

export interface RetryPolicy {
  /** The maximum number of attempts per call, including the first. */
  readonly maxAttempts: number;
  /** The delay after the first attempt. It doubles with each attempt, and half of it is random jitter. */
  readonly baseDelayMs: number;
  readonly maxDelayMs: number;
  /** The timeout of one attempt, excluding the allowance for transfer time. */
  readonly attemptTimeoutMs: number;
  /** The lowest acceptable transfer rate. Slower attempts time out. */
  readonly minBytesPerSecond: number;
  /** Replaces any shorter timeout of a call. */
  readonly minTimeoutMs?: number;
  /** Once it is aborted, no further attempt starts after a failure. */
  readonly signal?: AbortSignal;
}

/** Six attempts with about five seconds of backoff in total. After that, the call fails. */
export const usualRetryPolicy: RetryPolicy = {
  maxAttempts: 6,
  baseDelayMs: 100,
  maxDelayMs: 5000,
  attemptTimeoutMs: 10_000,
  minBytesPerSecond: 2 ** 20,
};

export interface RetrierDeps {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
}

export interface Deadline {
  /** The monotonic time by which a call, including all of its attempts, must finish. */
  readonly atMs: number;
  readonly totalMs: number;
}

/**
 * Retries an object store call with exponential backoff until it succeeds, fails permanently or reaches its deadline.
 */
export class Retrier {
  readonly #deps: RetrierDeps;
  readonly #policy: RetryPolicy;

  constructor(deps: RetrierDeps, policy: RetryPolicy) {
    this.#deps = deps;
    this.#policy = policy;
  }

  /**
   * Returns a call's deadline: its timeout, plus the time to transfer `bytes` at the minimum rate. Without this
   * allowance, large objects would fail on every retry.
   */
  deadline(timeoutMs: number, bytes = 0): Deadline {
    const { minTimeoutMs = 0 } = this.#policy;
    const totalMs = Math.max(timeoutMs, minTimeoutMs) + this.#transferMs(bytes);
    return { atMs: this.#deps.clock.monotonicMs() + totalMs, totalMs };
  }

  /**
   * Calls `attempt` with a per-attempt timeout until it succeeds. `bytes` is the approximate size of one attempt's
   * transfer.
   * @throws ObjectStoreError from the last attempt.
   */
  async run<T>(deadline: Deadline, bytes: number, attempt: (timeoutMs: number) => Promise<T>): Promise<T> {
    const limitMs = this.#policy.attemptTimeoutMs + this.#transferMs(bytes);
    for (let attempts = 1; ; attempts++) {
      const timeoutMs = Math.max(1, Math.ceil(Math.min(limitMs, this.#leftMs(deadline))));
      try {
        return await attempt(timeoutMs);
      } catch (error) {
        if (!(error instanceof ObjectStoreError) || !error.retryable) throw error;
        const pauseMs = this.#pauseMs(attempts);
        const { maxAttempts, signal } = this.#policy;
        if (attempts >= maxAttempts || signal?.aborted === true || pauseMs >= this.#leftMs(deadline)) {
          // A timeout of a few milliseconds would look like a wrong setting.
          const wasCutShort = error.kind === 'timeout' && timeoutMs < Math.min(limitMs, deadline.totalMs) / 2;
          if (attempts === 1 && !wasCutShort) throw error;
          const rest = wasCutShort ? `, which had only the rest of the call's ${Math.round(deadline.totalMs)} ms` : '';
          throw new ObjectStoreError(error.kind, `${error.message} (attempt ${attempts}${rest})`, { cause: error });
        }
        await this.#sleep(pauseMs);
      }
    }
  }

  #transferMs(bytes: number): number {
    return (bytes * 1000) / this.#policy.minBytesPerSecond;
  }

  #leftMs(deadline: Deadline): number {
    return deadline.atMs - this.#deps.clock.monotonicMs();
  }

  /** Exponential backoff with jitter, so that callers that failed together do not retry together. */
  #pauseMs(attempts: number): number {
    const { baseDelayMs, maxDelayMs } = this.#policy;
    const half = Math.ceil(Math.min(maxDelayMs, baseDelayMs * 2 ** (attempts - 1)) / 2);
    return half + this.#deps.random.int(half + 1);
  }

  async #sleep(delayMs: number): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#deps.timers.after(delayMs, resolve);
    });
  }
}
