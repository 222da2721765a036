// SPDX-License-Identifier: Apache-2.0
import type { CancelTimer, Clock, Timers } from '@shortlink/common/clock.ts';

interface Timer {
  readonly dueMs: number;
  readonly run: () => void;
}

const turnsToSettle = 6;

/** Runs all pending work that does not depend on time passing. */
export async function settle(): Promise<void> {
  for (let i = 0; i < turnsToSettle; i++) await new Promise((resolve) => setImmediate(resolve));
}

/** A clock that the test advances manually. */
export class ManualClock implements Clock, Timers {
  /** The offset of the wall clock from the monotonic clock. Tests may change it. */
  wallOffsetMs = Date.UTC(2026, 0, 1);
  #nowMs = 0;
  readonly #timers = new Set<Timer>();

  nowMs(): number {
    return this.wallOffsetMs + this.#nowMs;
  }

  monotonicMs(): number {
    return this.#nowMs;
  }

  get timers(): number {
    return this.#timers.size;
  }

  /** Throws if any timer is still pending. */
  checkNoTimers(): void {
    if (this.#timers.size > 0) throw new Error(`${this.#timers.size} timers are still pending`);
  }

  after(delayMs: number, run: () => void): CancelTimer {
    const timer = { dueMs: this.#nowMs + Math.max(0, delayMs), run };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  /**
   * Advances time and fires the due timers in order. If a timer starts any work, that work runs before the next timer
   * fires.
   */
  async advance(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms;
    await settle();
    for (let next = this.#next(endMs); next !== undefined; next = this.#next(endMs)) {
      this.#nowMs = Math.max(this.#nowMs, next.dueMs);
      this.#timers.delete(next);
      next.run();
      await settle();
    }
    this.#nowMs = endMs;
    await settle();
  }

  /** Simulates a blocked event loop: time passes, and due timers fire only afterwards. */
  block(ms: number): void {
    this.#nowMs += ms;
  }

  #next(endMs: number): Timer | undefined {
    let next: Timer | undefined;
    for (const timer of this.#timers) {
      if (timer.dueMs > endMs) continue;
      if (next === undefined || timer.dueMs < next.dueMs) next = timer;
    }
    return next;
  }
}
