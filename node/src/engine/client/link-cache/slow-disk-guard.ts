// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '../../../ports/clock.ts';

/** A read that takes longer than this is slow. */
const slowReadMs = 5;
const pauseGrowth = 4;
const pauseMaxMs = 30_000;
/** After this many consecutive fast reads, earlier slow reads no longer lengthen a pause. */
const recoveryReads = 256;

/**
 * Suspends a thread's blocking reads while they are slow. After a slow read, the thread reads asynchronously for a
 * while, and then tries again. Each further slow read lengthens the pause, so a slow disk soon blocks the thread only
 * twice a minute. The first pause is short, because a read also appears slow if the thread was preempted during it.
 */
export class SlowDiskGuard {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #onSlow: () => void;
  #pauseMs = 0;
  #resumeAtMs = Number.NEGATIVE_INFINITY;
  #fastReads = 0;

  constructor(clock: Pick<Clock, 'monotonicMs'>, onSlow: () => void) {
    this.#clock = clock;
    this.#onSlow = onSlow;
  }

  /** Returns the result of `read`, or undefined without calling it if blocking reads are suspended. */
  run(read: () => Uint8Array | undefined): Uint8Array | undefined {
    const startMs = this.#clock.monotonicMs();
    if (startMs < this.#resumeAtMs) return undefined;
    const bytes = read();
    const elapsedMs = this.#clock.monotonicMs() - startMs;
    if (elapsedMs > slowReadMs) {
      this.#fastReads = 0;
      this.#pauseMs = Math.min(pauseMaxMs, pauseGrowth * Math.max(this.#pauseMs, elapsedMs));
      this.#resumeAtMs = startMs + elapsedMs + this.#pauseMs;
      this.#onSlow();
    } else if (bytes !== undefined && ++this.#fastReads >= recoveryReads) {
      this.#pauseMs = 0;
    }
    return bytes;
  }
}
