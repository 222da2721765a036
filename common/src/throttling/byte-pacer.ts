// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '../clock.ts';

/** Limits the combined rate of all transfers that share it, and serves them in FIFO order. */
export class BytePacer {
  readonly #clock: Clock;
  readonly #bytesPerSecond: number;
  #freeAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, bytesPerSecond: number) {
    this.#clock = clock;
    this.#bytesPerSecond = bytesPerSecond;
  }

  /**
   * Reserves a time slot for `bytes` after all earlier reservations. Returns the delay until that slot, in
   * milliseconds.
   */
  reserve(bytes: number): number {
    const now = this.#clock.monotonicMs();
    const startMs = Math.max(now, this.#freeAtMs);
    this.#freeAtMs = startMs + (bytes / this.#bytesPerSecond) * 1000;
    return startMs - now;
  }
}
