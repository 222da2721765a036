// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '../../ports/clock.ts';

const minuteMs = 60_000;
const repeatAfterMs = 60 * minuteMs;
const linesPerMinute = 20;
const rememberedCallers = 100;

/**
 * Decides which refusals of other nodes are logged: the first one of each caller, and the next one when the reason
 * changes or an hour has passed. A crowd of callers gets at most 20 lines a minute.
 */
export class RejectionLog {
  readonly #clock: Clock;
  /** The caller whose line is the oldest comes first. */
  readonly #loggedByCaller = new Map<string, { readonly reason: string; readonly atMs: number }>();
  #minuteStartMs = Number.NEGATIVE_INFINITY;
  #linesInMinute = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns true if this refusal should be logged, and takes note that it is. */
  isDue(caller: string, reason: string): boolean {
    const atMs = this.#clock.monotonicMs();
    const logged = this.#loggedByCaller.get(caller);
    if (logged?.reason === reason && atMs - logged.atMs < repeatAfterMs) return false;
    if (atMs - this.#minuteStartMs >= minuteMs) {
      this.#minuteStartMs = atMs;
      this.#linesInMinute = 0;
    }
    if (this.#linesInMinute >= linesPerMinute) return false;
    this.#linesInMinute++;
    this.#loggedByCaller.delete(caller);
    this.#loggedByCaller.set(caller, { reason, atMs });
    const [oldest] = this.#loggedByCaller.keys();
    if (this.#loggedByCaller.size > rememberedCallers && oldest !== undefined) this.#loggedByCaller.delete(oldest);
    return true;
  }

  /** Forgets the refusals of a caller, so that the next one is logged. */
  accepted(caller: string): void {
    this.#loggedByCaller.delete(caller);
  }
}
