// SPDX-License-Identifier: Apache-2.0
// Keeps the scans of an owner's links that did not finish within their request, so that repeating the request continues
// them. A cursor cannot hold their state, which can have a count for every tag.
import type { Clock } from '../../../ports/clock.ts';

/** A finished scan is kept too, because a report or a list of several pages needs its result more than once. */
const keepMs = 120_000;
/** Limits memory. One screen needs several scans, and scans that evict each other in turn would never finish. */
const maxItems = 400_000;
/** A scan counts as the largest page of hits, plus its tags. */
const itemsPerScan = 1000;

export class PausedScans<Scan extends { readonly isDone: boolean; readonly tally: { readonly tags?: () => number } }> {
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
    let items = 0;
    for (const [other, { scan: kept }] of [...this.#entries].reverse()) {
      items += itemsPerScan + (kept.tally.tags?.() ?? 0);
      if (items > maxItems) this.#entries.delete(other);
    }
  }

  forget(key: string): void {
    this.#entries.delete(key);
  }
}
