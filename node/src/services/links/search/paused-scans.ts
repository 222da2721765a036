// SPDX-License-Identifier: Apache-2.0
// Keeps the scans of an owner's links that did not finish within their request, so that repeating the request continues
// them. A cursor cannot hold their state, which can have a count for every tag.
import type { Clock } from '../../../ports/clock.ts';

/** A finished scan is kept too, because a report or a list of several pages needs its result more than once. */
const keepMs = 120_000;
const maxScans = 8;

export class PausedScans<Scan extends { readonly isDone: boolean }> {
  readonly #clock: Clock;
  /** The least recently used scan is first. */
  readonly #entries = new Map<string, { readonly scan: Scan; readonly untilMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  find(key: string): Scan | undefined {
    for (const [other, { untilMs }] of this.#entries)
      if (untilMs <= this.#clock.monotonicMs()) this.#entries.delete(other);
    const scan = this.#entries.get(key)?.scan;
    if (scan?.isDone === false) this.keep(key, scan);
    return scan;
  }

  keep(key: string, scan: Scan): void {
    this.#entries.delete(key);
    this.#entries.set(key, { scan, untilMs: this.#clock.monotonicMs() + keepMs });
    for (const oldest of [...this.#entries.keys()].slice(0, -maxScans)) this.#entries.delete(oldest);
  }
}
