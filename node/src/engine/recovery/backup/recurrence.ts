// SPDX-License-Identifier: Apache-2.0
import { minuteMs } from '@shortlink/common/durations.ts';
import type { Clock } from '../../../ports/clock.ts';

/**
 * The delay after a failure. The same delay applies at the start of a term, so that repeated elections do not trigger
 * the maintenance work each time.
 */
const pauseMs = 5 * minuteMs;

/**
 * Schedules low-priority backup maintenance: shortly after this node becomes the leader, and periodically from then on.
 */
export class Recurrence {
  readonly #clock: Clock;
  readonly #everyMs: number;
  #dueAtMs = 0;

  constructor(clock: Clock, everyMs: number) {
    this.#clock = clock;
    this.#everyMs = everyMs;
    this.pause();
  }

  get isDue(): boolean {
    return this.#clock.monotonicMs() >= this.#dueAtMs;
  }

  /** Postpones the work. Call it if the work could not be done. */
  pause(): void {
    this.#dueAtMs = this.#clock.monotonicMs() + Math.min(pauseMs, this.#everyMs);
  }

  /** Makes the work due immediately. Call it if only part of the work was done. */
  again(): void {
    this.#dueAtMs = this.#clock.monotonicMs();
  }

  done(): void {
    this.#dueAtMs = this.#clock.monotonicMs() + this.#everyMs;
  }
}
