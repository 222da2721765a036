// SPDX-License-Identifier: Apache-2.0

const windowMs = 1000;
/** Below this range, few writes would share a bundle. Above it, they already do. */
const writesPerSecond = { min: 100, max: 800 };
/** The fraction of bundles that must begin while an earlier one is still uncommitted. */
const overlapMinShare = 1 / 3;
/** The delay ends if the rate falls below this fraction of the rate without it. */
const keptRateShare = 0.8;
const retryAfterMs = 30_000;

/**
 * Detects a steady stream of writes from independent clients, whose rate does not depend on the latency. Delaying such
 * writes saves CPU time and costs no throughput. Clients that wait for each response slow down instead, which ends the
 * delay (ADR 0028).
 */
export class SteadyLoad {
  #window = { startMs: Number.NEGATIVE_INFINITY, writes: 0, bundles: 0, overlaps: 0 };
  /** The rate before the delay began, or undefined while writes are not delayed. */
  #undelayedRate: number | undefined;
  #retryAtMs = Number.NEGATIVE_INFINITY;

  get isSteady(): boolean {
    return this.#undelayedRate !== undefined;
  }

  record(nowMs: number, writes: number, overlaps: boolean): void {
    if (nowMs - this.#window.startMs >= windowMs) this.#endWindow(nowMs);
    this.#window.writes += writes;
    this.#window.bundles++;
    if (overlaps) this.#window.overlaps++;
  }

  #endWindow(nowMs: number): void {
    const { startMs, writes, bundles, overlaps } = this.#window;
    this.#window = { startMs: nowMs, writes: 0, bundles: 0, overlaps: 0 };
    const rate = (writes * 1000) / (nowMs - startMs);
    if (rate < (this.#undelayedRate ?? 0) * keptRateShare) {
      this.#undelayedRate = undefined;
      this.#retryAtMs = nowMs + retryAfterMs;
    } else if (rate < writesPerSecond.min || rate > writesPerSecond.max) {
      this.#undelayedRate = undefined;
    } else if (nowMs >= this.#retryAtMs && overlaps >= bundles * overlapMinShare) {
      this.#undelayedRate ??= rate;
    }
  }
}
