// SPDX-License-Identifier: Apache-2.0
import { setImmediate } from 'node:timers/promises';
import type { CancelTimer, Clock, Timers } from '../clock.ts';

interface Timer {
  readonly dueMs: number;
  readonly run: () => void;
}

/** Yields for one event loop iteration, so that work that needs neither I/O nor a timer completes. */
export function settle(): Promise<void> {
  return setImmediate();
}

/** A clock that advances only when the test moves it. Monotonic time starts at 0, and the wall clock at `startMs`. */
export class ManualClock implements Clock, Timers {
  readonly #startMs: number;
  readonly #timers = new Set<Timer>();
  #elapsedMs = 0;

  constructor(startMs = 1000) {
    this.#startMs = startMs;
  }

  nowMs(): number {
    return this.#startMs + this.#elapsedMs;
  }

  monotonicMs(): number {
    return this.#elapsedMs;
  }

  /** The number of pending timers. */
  get timers(): number {
    return this.#timers.size;
  }

  /** Throws if any timer is still pending. */
  checkNoTimers(): void {
    if (this.timers > 0) throw new Error(`${this.timers} timers are still pending`);
  }

  after(delayMs: number, run: () => void): CancelTimer {
    const timer = { dueMs: this.#elapsedMs + Math.max(0, delayMs), run };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  /** Advances time and fires the due timers in order. Work that a timer starts runs before the next timer fires. */
  async advance(ms: number): Promise<void> {
    const endMs = this.#elapsedMs + ms;
    await settle();
    for (let next = this.#firstDue(endMs); next !== undefined; next = this.#firstDue(endMs)) {
      this.#timers.delete(next);
      this.#elapsedMs = Math.max(this.#elapsedMs, next.dueMs);
      next.run();
      await settle();
    }
    this.#elapsedMs = Math.max(this.#elapsedMs, endMs);
  }

  /** Simulates a blocked event loop: time passes, but due timers fire only in the next `advance`. */
  block(ms: number): void {
    this.#elapsedMs += ms;
  }

  #firstDue(endMs: number): Timer | undefined {
    let first: Timer | undefined;
    for (const timer of this.#timers) {
      if (timer.dueMs <= endMs && (first === undefined || timer.dueMs < first.dueMs)) first = timer;
    }
    return first;
  }
}
