// SPDX-License-Identifier: Apache-2.0
// Runs the link feed of one shard in the background, and lets queries wait until it has caught up.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Clock, Timers } from '../../../ports/clock.ts';
import type { LinkFeed } from './link-feed.ts';

export interface RunnerDependencies {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly hasSpace: () => boolean;
  /** Called if an index operation fails, after which the runner stops. */
  readonly onFailure: (error: unknown) => void;
}

interface Waiter {
  readonly needs: 'links' | 'aliases';
  readonly done: (isComplete: boolean) => void;
}

const pollIntervalMs = 250;
/**
 * Queries wait for a scan only during the first `scanGraceMs` of that scan. A small index is complete by then. A large
 * index returns partial results until its scan finishes.
 */
const scanGraceMs = 2000;

export class FeedRunner {
  readonly #feed: LinkFeed;
  readonly #dependencies: RunnerDependencies;
  readonly #waiters = new Set<Waiter>();
  #wake: (() => void) | undefined;
  #scanStartedMs: number | undefined;
  #caughtUpMs = Number.NEGATIVE_INFINITY;
  #isStalled = false;
  /** True from a wait that timed out until the feed is current again. */
  #isLate = false;
  #isStopped = false;

  constructor(feed: LinkFeed, dependencies: RunnerDependencies) {
    this.#feed = feed;
    this.#dependencies = dependencies;
    this.#run().catch((error: unknown) => {
      if (!this.#isStopped) dependencies.onFailure(error);
    });
  }

  get isScanning(): boolean {
    return this.#feed.isScanning;
  }

  /** True while a scan advances. */
  get isBuilding(): boolean {
    return this.#feed.isScanning && !this.#isStalled;
  }

  /** False during a scan, and while the shard is unavailable or the disk is full. */
  get isFollowing(): boolean {
    return !this.#feed.isScanning && !this.#isStalled;
  }

  /**
   * Resolves with true once the index has all links that the shard had at the time of this call. Resolves with false if
   * that takes longer than `waitMs`, or the feed is stalled.
   */
  async catchUp(waitMs: number): Promise<boolean> {
    return this.#wait('links', waitMs);
  }

  /**
   * Like `catchUp`, but only for aliases. Writes wait for this, so it leaves other changes to the next poll, which
   * indexes them in one batch, and does not wait again for a shard that is late.
   */
  async catchUpWithAliases(waitMs: number): Promise<boolean> {
    return !this.#isLate && this.#wait('aliases', waitMs);
  }

  stop(): void {
    this.#isStopped = true;
    for (const waiter of this.#waiters) waiter.done(false);
    this.#wake?.();
  }

  async #wait(needs: Waiter['needs'], waitMs: number): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const done = (isComplete: boolean): void => {
      cancel();
      this.#waiters.delete(waiter);
      resolve(isComplete);
    };
    const waiter = { needs, done };
    const cancel = this.#dependencies.timers.after(waitMs, () => {
      this.#isLate = true;
      done(false);
    });
    this.#waiters.add(waiter);
    this.#wake?.();
    return promise;
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      // A query that arrives during a step must wait for the next step, because the step already in progress may miss
      // the client's latest write.
      const waiters = [...this.#waiters];
      const outcome = waiters.length === 0 && this.#feed.seemsCurrent() ? 'current' : await this.#step(waiters);
      this.#isStalled = outcome === 'stalled';
      if (outcome === 'busy') continue;
      if (outcome === 'current') this.#isLate = false;
      for (const waiter of waiters) waiter.done(outcome === 'current');
      if (this.#waiters.size === 0) await this.#sleep();
    }
  }

  async #step(waiters: readonly Waiter[]): Promise<'current' | 'busy' | 'stalled'> {
    const { clock, hasSpace } = this.#dependencies;
    if (!hasSpace()) return 'stalled';
    try {
      if (this.#mayPostpone(waiters) && (await this.#feed.hasAllAliases())) return 'current';
      if (!(await this.#feed.applyChanges())) return 'busy';
      if (!this.#feed.isScanning) {
        this.#scanStartedMs = undefined;
        this.#caughtUpMs = clock.monotonicMs();
        return 'current';
      }
      this.#scanStartedMs ??= clock.monotonicMs();
      if (clock.monotonicMs() - this.#scanStartedMs > scanGraceMs) for (const waiter of waiters) waiter.done(false);
      await this.#feed.scanPage();
      return 'busy';
    } catch (error) {
      if (error instanceof ServiceError) return 'stalled';
      throw error;
    }
  }

  /** Whether indexing can wait for the next poll, unless an alias has changed. */
  #mayPostpone(waiters: readonly Waiter[]): boolean {
    const isPollDue = this.#dependencies.clock.monotonicMs() - this.#caughtUpMs >= pollIntervalMs;
    return !isPollDue && waiters.length > 0 && waiters.every(({ needs }) => needs === 'aliases');
  }

  async #sleep(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const cancel = this.#dependencies.timers.after(pollIntervalMs, resolve);
    this.#wake = resolve;
    await promise;
    cancel();
  }
}
