// SPDX-License-Identifier: Apache-2.0
import type { CancelTimer, Clock, Timers } from '@shortlink/common/clock.ts';

interface Timer {
  readonly atMs: number;
  readonly order: number;
  readonly run: () => void;
}

/** A clock that the test advances manually. */
export class ManualClock implements Clock, Timers {
  #monotonicMs = 0;
  #wallMs: number;
  #order = 0;
  readonly #timers = new Set<Timer>();

  constructor(startMs = Date.UTC(2030, 0, 1)) {
    this.#wallMs = startMs;
  }

  nowMs(): number {
    return this.#wallMs;
  }

  monotonicMs(): number {
    return this.#monotonicMs;
  }

  after(delayMs: number, run: () => void): CancelTimer {
    const timer = { atMs: this.#monotonicMs + Math.max(0, delayMs), order: this.#order++, run };
    this.#timers.add(timer);
    return () => {
      this.#timers.delete(timer);
    };
  }

  /**
   * Advances time and fires the due timers in order. If a timer starts any work, that work runs before the next timer
   * fires.
   */
  async advance(ms: number): Promise<void> {
    const untilMs = this.#monotonicMs + ms;
    for (;;) {
      const next = this.#next();
      if (next === undefined || next.atMs > untilMs) break;
      this.#timers.delete(next);
      this.#pass(next.atMs - this.#monotonicMs);
      next.run();
      await turn();
    }
    this.#pass(untilMs - this.#monotonicMs);
    await turn();
  }

  /** Moves the wall clock by `ms`. The monotonic clock and timers are not affected. */
  jump(ms: number): void {
    this.#wallMs += ms;
  }

  /** Returns the time until the next timer fires, or undefined if no timer is pending. */
  nextTimerMs(): number | undefined {
    const next = this.#next();
    return next === undefined ? undefined : next.atMs - this.#monotonicMs;
  }

  #pass(ms: number): void {
    this.#monotonicMs += ms;
    this.#wallMs += ms;
  }

  #next(): Timer | undefined {
    return [...this.#timers].toSorted((a, b) => a.atMs - b.atMs || a.order - b.order)[0];
  }
}

/** Yields for one event loop iteration, so that pending callbacks run. */
export function turn(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
