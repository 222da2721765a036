// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { CancelTimer, Clock, Timers } from '@shortlink/common/clock.ts';
import { TokenBucket } from '@shortlink/common/throttling/token-bucket.ts';
import type { TokenBucketOptions } from '@shortlink/common/throttling/token-bucket.ts';
import { exponentialMs } from '../backoff.ts';
import type { BackoffOptions } from '../backoff.ts';
import type { RuntimeMetrics } from '../metrics.ts';

// Like client-go's DefaultTypedControllerRateLimiter, but with a lower maximum, because a cluster should not wait 15
// minutes for a retry.
const defaultBackoff: BackoffOptions = { baseMs: 5, maxMs: 120_000 };
const defaultBucket: TokenBucketOptions = { perSecond: 10, burst: 100 };

export interface WorkQueueOptions {
  /** The controller's name, for metrics. */
  readonly name: string;
  readonly clock: Clock & Timers;
  readonly metrics: RuntimeMetrics;
  /** The per-key backoff between failures. */
  readonly backoff?: BackoffOptions | undefined;
  /** The overall rate limit for retries. */
  readonly bucket?: TokenBucketOptions | undefined;
}

interface Delayed {
  readonly dueMs: number;
  readonly cancel: CancelTimer;
}

const msPerSecond = 1000;

/**
 * A deduplicating queue of keys to reconcile, with backoff and a rate limit for retries. A key is queued at most once
 * and processed by at most one worker. If it is added while being processed, it is queued again afterwards. The queue
 * needs no size limit, because there is at most one key per object.
 */
export class WorkQueue {
  readonly #clock: Clock & Timers;
  readonly #backoff: BackoffOptions;
  readonly #bucket: TokenBucket;
  readonly #meter: QueueMeter;
  readonly #delayed: DelayedKeys;
  /** The queued keys and when each was added, oldest first. */
  readonly #ready = new Map<string, number>();
  /** The keys being processed and when each was taken. */
  readonly #working = new Map<string, number>();
  /** The keys that were added again while being processed. */
  readonly #dirty = new Set<string>();
  readonly #failures = new Map<string, number>();
  readonly #takers = new Set<() => void>();
  readonly #idle = new Set<() => void>();
  #state: 'open' | 'draining' | 'stopped' = 'open';

  constructor({ name, clock, metrics, backoff, bucket }: WorkQueueOptions) {
    this.#clock = clock;
    this.#backoff = backoff ?? defaultBackoff;
    this.#bucket = new TokenBucket(bucket ?? defaultBucket);
    this.#meter = new QueueMeter(metrics, name);
    this.#delayed = new DelayedKeys(clock, (key) => this.add(key));
  }

  add(key: string): void {
    if (this.#state !== 'open') return;
    if (this.#working.has(key)) {
      if (!this.#dirty.has(key)) this.#meter.added(this.#ready.size);
      this.#dirty.add(key);
      return;
    }
    if (this.#ready.has(key)) return;
    this.#ready.set(key, this.#clock.monotonicMs());
    this.#meter.added(this.#ready.size);
    this.#wakeOne();
  }

  /** Queues the key after a delay. If it is already delayed, the earlier time wins. */
  addAfter(key: string, delayMs: number): void {
    if (this.#state !== 'open') return;
    if (delayMs <= 0) this.add(key);
    else this.#delayed.add(key, delayMs);
  }

  /** Requeues the key after a failure, once its backoff, the overall rate limit and `atLeastMs` allow it. */
  retry(key: string, atLeastMs = 0): void {
    if (this.#state !== 'open') return;
    const failures = (this.#failures.get(key) ?? 0) + 1;
    this.#failures.set(key, failures);
    this.#meter.retried();
    const bucketMs = this.#bucket.reserve(this.#clock.monotonicMs());
    this.addAfter(key, Math.max(exponentialMs(failures, this.#backoff), bucketMs, atLeastMs));
  }

  /** Resets a key's failure count after a success. */
  forget(key: string): void {
    this.#failures.delete(key);
  }

  /** Returns the number of failures since the last success. */
  failures(key: string): number {
    return this.#failures.get(key) ?? 0;
  }

  /**
   * Returns the next key, and waits for one if necessary. The caller must call `done` afterwards. Returns undefined
   * when the queue has stopped.
   */
  async take(): Promise<string | undefined> {
    for (;;) {
      const [first] = this.#ready;
      if (first !== undefined) return this.#checkOut(first[0], first[1]);
      if (this.#state !== 'open' && (this.#state === 'stopped' || this.#working.size === 0)) return undefined;
      await new Promise<void>((resolve) => this.#takers.add(resolve));
    }
  }

  done(key: string): void {
    const since = this.#working.get(key);
    assert(since !== undefined, `${key} was marked as done, but was not being processed`);
    this.#working.delete(key);
    this.#meter.done(this.#clock.monotonicMs() - since);
    if (this.#dirty.delete(key) && this.#state !== 'stopped') {
      this.#ready.set(key, this.#clock.monotonicMs());
      this.#meter.depth(this.#ready.size);
      this.#wakeOne();
    }
    this.#settleIdle();
  }

  /** Stops the queue and drops the queued keys. Resolves once no key is being processed. */
  async stop(): Promise<void> {
    this.#state = 'stopped';
    this.#ready.clear();
    this.#dirty.clear();
    this.#meter.depth(0);
    await this.#close();
  }

  /** Stops accepting keys and drops the delayed ones. Resolves once the queued keys have been processed. */
  async drain(): Promise<void> {
    if (this.#state === 'open') this.#state = 'draining';
    await this.#close();
  }

  /** Updates the sampled metrics. Call it before each scrape. */
  publish(): void {
    const nowMs = this.#clock.monotonicMs();
    this.#meter.inFlight([...this.#working.values()].map((since) => nowMs - since));
  }

  #checkOut(key: string, sinceMs: number): string {
    assert(!this.#working.has(key), `${key} was dequeued while it was still being processed`);
    const nowMs = this.#clock.monotonicMs();
    this.#ready.delete(key);
    this.#working.set(key, nowMs);
    this.#meter.taken(nowMs - sinceMs, this.#ready.size);
    return key;
  }

  async #close(): Promise<void> {
    this.#delayed.clear();
    this.#wakeAll();
    if (this.#isIdle()) return;
    await new Promise<void>((resolve) => this.#idle.add(resolve));
  }

  #isIdle(): boolean {
    return this.#ready.size === 0 && this.#working.size === 0;
  }

  #settleIdle(): void {
    if (this.#state === 'open' || !this.#isIdle()) return;
    this.#wakeAll();
    for (const resolve of this.#idle) resolve();
    this.#idle.clear();
  }

  #wakeOne(): void {
    for (const wake of this.#takers) {
      this.#takers.delete(wake);
      wake();
      return;
    }
  }

  #wakeAll(): void {
    for (const wake of this.#takers) wake();
    this.#takers.clear();
  }
}

/**
 * Holds keys until their delay expires, for example for retries. Each key is held only once, with its earliest due
 * time.
 */
class DelayedKeys {
  readonly #clock: Clock & Timers;
  readonly #onDue: (key: string) => void;
  readonly #delayed = new Map<string, Delayed>();

  constructor(clock: Clock & Timers, onDue: (key: string) => void) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  get size(): number {
    return this.#delayed.size;
  }

  add(key: string, delayMs: number): void {
    const dueMs = this.#clock.monotonicMs() + delayMs;
    const earlier = this.#delayed.get(key);
    if (earlier !== undefined) {
      if (earlier.dueMs <= dueMs) return;
      earlier.cancel();
    }
    const cancel = this.#clock.after(delayMs, () => {
      this.#delayed.delete(key);
      this.#onDue(key);
    });
    this.#delayed.set(key, { dueMs, cancel });
  }

  clear(): void {
    for (const { cancel } of this.#delayed.values()) cancel();
    this.#delayed.clear();
  }
}

/** Publishes one queue's metrics under controller-runtime's names. */
class QueueMeter {
  readonly #metrics: RuntimeMetrics;
  readonly #labels: { readonly name: string; readonly controller: string };

  constructor(metrics: RuntimeMetrics, name: string) {
    this.#metrics = metrics;
    this.#labels = { name, controller: name };
    metrics.set('workqueue_depth', 0, this.#labels);
    metrics.add('workqueue_adds_total', 0, this.#labels);
    metrics.add('workqueue_retries_total', 0, this.#labels);
  }

  added(depth: number): void {
    this.#metrics.add('workqueue_adds_total', 1, this.#labels);
    this.depth(depth);
  }

  retried(): void {
    this.#metrics.add('workqueue_retries_total', 1, this.#labels);
  }

  taken(waitedMs: number, depth: number): void {
    this.#metrics.observe('workqueue_queue_duration_seconds', waitedMs / msPerSecond, this.#labels);
    this.depth(depth);
  }

  done(workedMs: number): void {
    this.#metrics.observe('workqueue_work_duration_seconds', workedMs / msPerSecond, this.#labels);
  }

  depth(depth: number): void {
    this.#metrics.set('workqueue_depth', depth, this.#labels);
  }

  /** @param workedMs the elapsed time of each key in progress */
  inFlight(workedMs: readonly number[]): void {
    const totalMs = workedMs.reduce((sum, ms) => sum + ms, 0);
    this.#metrics.set('workqueue_unfinished_work_seconds', totalMs / msPerSecond, this.#labels);
    const longestMs = workedMs.reduce((most, ms) => Math.max(most, ms), 0);
    this.#metrics.set('workqueue_longest_running_processor_seconds', longestMs / msPerSecond, this.#labels);
  }
}
