// SPDX-License-Identifier: Apache-2.0
import { minuteMs } from '@shortlink/common/durations.ts';
import type { Clock } from '../../ports/clock.ts';

const repeatAfterMs = 60 * minuteMs;
const linesPerMinute = 20;
const rememberedCallers = 100;

/**
 * Rate-limits the logging of rejected peers. A caller's first rejection is logged. Later rejections are logged only if
 * the reason has changed or an hour has passed. At most 20 lines are logged per minute across all callers.
 */
export class RejectionLog {
  readonly #clock: Clock;
  /** Ordered from least to most recently logged. */
  readonly #loggedByCaller = new Map<string, { readonly reason: string; readonly atMs: number }>();
  #minuteStartMs = Number.NEGATIVE_INFINITY;
  #linesInMinute = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns true if this rejection should be logged, and records it as logged. */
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

  /** Clears a caller's history, so that its next rejection is logged. */
  accepted(caller: string): void {
    this.#loggedByCaller.delete(caller);
  }
}
