// SPDX-License-Identifier: Apache-2.0
import type { CancelTimer, Clock, Timers } from '../../src/ports/clock.ts';
import type { Owner } from './event-queue.ts';
import type { World } from './world.ts';

/** The simulation starts on 2030-01-01. This is far from zero, which exposes code that ignores the simulated clock. */
const epochMs = Date.UTC(2030, 0, 1);

/**
 * Simulates a machine's clocks. The wall clock can be wrong and can jump. The monotonic clock never goes backwards, but
 * it may run slightly fast or slow, and has a different origin in each process.
 */
export class SimClock implements Clock {
  /** The error of the wall clock. */
  offsetMs: number;
  /** The speed of timers and the monotonic clock; 1 is exact. */
  readonly rate: number;
  readonly #world: World;

  constructor(world: World, offsetMs: number, rate = 1) {
    this.#world = world;
    this.offsetMs = offsetMs;
    this.rate = rate;
  }

  nowMs(): number {
    return epochMs + Math.floor(this.#world.nowUs / 1000) + this.offsetMs;
  }

  monotonicMs(): number {
    return (this.#world.nowUs * this.rate) / 1000;
  }

  /** Returns a clock for a process. Its monotonic time starts at `monotonicMs`. */
  countingFrom(monotonicMs: number): Clock {
    const zeroMs = this.monotonicMs() - monotonicMs;
    return { nowMs: () => this.nowMs(), monotonicMs: () => this.monotonicMs() - zeroMs };
  }
}

export class SimTimers implements Timers {
  readonly #world: World;
  readonly #owner: Owner | undefined;
  readonly #rate: number;

  /** If there is no owner, the timers always fire. */
  constructor(world: World, owner: Owner | undefined, rate = 1) {
    this.#world = world;
    this.#owner = owner;
    this.#rate = rate;
  }

  after(delayMs: number, run: () => void): CancelTimer {
    return this.#world.after((delayMs * 1000) / this.#rate, run, this.#owner);
  }
}
