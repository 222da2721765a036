// SPDX-License-Identifier: Apache-2.0
import { TokenBucket } from './token-bucket.ts';
import type { TokenBucketOptions } from './token-bucket.ts';

/**
 * Keeps a token bucket for each key. Above `maxKeys`, it evicts the keys that have gone longest without a call to
 * `take`.
 */
export class RateLimiter {
  readonly #maxKeys: number;
  #recent = new Map<string, TokenBucket>();
  #older = new Map<string, TokenBucket>();

  constructor(maxKeys: number) {
    this.#maxKeys = maxKeys;
  }

  /**
   * Takes a token and returns 0, or returns the milliseconds until one is available. `rate` is used only if the key has
   * no bucket yet.
   */
  take(key: string, rate: TokenBucketOptions, nowMs: number): number {
    let bucket = this.#recent.get(key);
    if (bucket === undefined) {
      bucket = this.#older.get(key) ?? new TokenBucket(rate);
      if (this.#recent.size >= this.#maxKeys / 2) [this.#older, this.#recent] = [this.#recent, new Map()];
      this.#recent.set(key, bucket);
    }
    return bucket.tryTake(nowMs) ? 0 : bucket.waitMs(nowMs);
  }

  /** Returns the milliseconds until a token is available, without taking one. */
  waitMs(key: string, nowMs: number): number {
    return this.#find(key)?.waitMs(nowMs) ?? 0;
  }

  refund(key: string): void {
    this.#find(key)?.refund();
  }

  #find(key: string): TokenBucket | undefined {
    return this.#recent.get(key) ?? this.#older.get(key);
  }
}
