// SPDX-License-Identifier: Apache-2.0

const shrinkIntervalMs = 2000;
const lastingMs = 20_000;
/** A shortage is forgotten if no request has been rejected for this long. */
const forgetMs = 60_000;
/**
 * A body reduces the spare memory while it arrives, by its own buffers and by garbage. Without this margin, a request
 * that only fits before it is read would be retried forever, as would every chunked body that outgrows the spare memory.
 */
const margin = { factor: 1.25, bytes: 6 * 2 ** 20 };

/**
 * Tracks large requests that do not fit the process although no others are in progress. Garbage may be the cause, so the
 * heaps are shrunk first. If that does not help for a while, the node's own data leaves no room for such a request.
 */
export class Shortage {
  readonly #shrinkHeaps: () => void;
  #sinceMs = 0;
  #lastMs = Number.NEGATIVE_INFINITY;
  #shrunkAtMs = Number.NEGATIVE_INFINITY;
  /** The samples of the last `lastingMs` that no later one has reached. The first is therefore the largest. */
  readonly #best: { readonly spareBytes: number; readonly atMs: number }[] = [];

  constructor(shrinkHeaps: () => void) {
    this.#shrinkHeaps = shrinkHeaps;
  }

  observe(spareBytes: number, atMs: number): void {
    // Other threads may hold the garbage of an earlier burst, which they would collect only once they grow or idle.
    const hasRunOut = spareBytes <= 0 && (this.#best.at(-1)?.spareBytes ?? 1) > 0;
    if (hasRunOut && atMs - this.#shrunkAtMs >= lastingMs) {
      this.#shrunkAtMs = atMs;
      this.#shrinkHeaps();
    }
    this.#best.length = this.#best.findLastIndex((sample) => sample.spareBytes > spareBytes) + 1;
    this.#best.push({ spareBytes, atMs });
    while (atMs - (this.#best[0]?.atMs ?? atMs) > lastingMs) this.#best.shift();
  }

  /** Records a rejection, and returns true if a retry is pointless. */
  isLasting(neededBytes: number, nowMs: number): boolean {
    if (nowMs - this.#lastMs > forgetMs) this.#sinceMs = nowMs;
    this.#lastMs = nowMs;
    const hasShrunk = nowMs - this.#sinceMs >= lastingMs;
    const bestBytes = this.#best[0]?.spareBytes ?? 0;
    const isLasting = hasShrunk && neededBytes * margin.factor + margin.bytes > bestBytes;
    if (nowMs - this.#shrunkAtMs >= (isLasting ? lastingMs : shrinkIntervalMs)) {
      this.#shrunkAtMs = nowMs;
      this.#shrinkHeaps();
    }
    return isLasting;
  }
}
