// SPDX-License-Identifier: Apache-2.0
import { dayMs } from '@shortlink/common/durations.ts';
import type { Clock } from '../../../../ports/clock.ts';

const firstDelayMs = 60_000;
const resetAfterMs = dayMs;

/** Delays repeated replacements of a doubtful backup. Each reads all data, and some faults affect every new backup. */
export class ReplacementBackoff {
  readonly #clock: Clock;
  #delayMs = 0;
  #untilMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isWaiting(): boolean {
    return this.#clock.monotonicMs() < this.#untilMs;
  }

  replaced(): void {
    const nowMs = this.#clock.monotonicMs();
    this.#delayMs = nowMs - this.#untilMs > resetAfterMs ? firstDelayMs : Math.min(2 * this.#delayMs, resetAfterMs);
    this.#untilMs = nowMs + this.#delayMs;
  }
}
