// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '../../../ports/clock.ts';

export interface ThreadClock extends Pick<Clock, 'monotonicMs'> {
  /** Returns how long this thread has waited for a CPU in total, or always 0 if that is unknown. */
  cpuWaitMs(): number;
}

/** A read that takes longer than this is slow. */
const slowReadMs = 5;
const pauseGrowth = 4;
const pauseMaxMs = 30_000;
/** After this many consecutive fast reads, earlier slow reads no longer lengthen a pause. */
const recoveryReads = 256;
/** Sampling the CPU wait costs a system call, so a sample is reused for this long, which also bounds its error. */
const sampleMaxAgeMs = 1;

/**
 * Suspends a thread's blocking reads while they are slow. After a slow read, the thread reads asynchronously for a
 * while, and then tries again. Each further slow read lengthens the pause, so a slow disk soon blocks the thread only
 * twice a minute. Time spent waiting for a CPU does not count: asynchronous reads need more CPU time, so they would
 * make a busy node busier.
 */
export class SlowDiskGuard {
  readonly #clock: ThreadClock;
  readonly #onSlow: () => void;
  #pauseMs = 0;
  #resumeAtMs = Number.NEGATIVE_INFINITY;
  #fastReads = 0;
  #cpuWaitMs = 0;
  #sampledAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: ThreadClock, onSlow: () => void) {
    this.#clock = clock;
    this.#onSlow = onSlow;
  }

  /** Returns the result of `read`, or undefined without calling it if blocking reads are suspended. */
  run(read: () => Uint8Array | undefined): Uint8Array | undefined {
    let startMs = this.#clock.monotonicMs();
    if (startMs < this.#resumeAtMs) return undefined;
    if (startMs - this.#sampledAtMs > sampleMaxAgeMs) {
      this.#sampledAtMs = startMs;
      this.#cpuWaitMs = this.#clock.cpuWaitMs();
      startMs = this.#clock.monotonicMs();
    }
    const bytes = read();
    const elapsedMs = this.#clock.monotonicMs() - startMs;
    const diskMs = elapsedMs > slowReadMs ? elapsedMs - (this.#clock.cpuWaitMs() - this.#cpuWaitMs) : elapsedMs;
    if (diskMs > slowReadMs) {
      this.#fastReads = 0;
      this.#pauseMs = Math.min(pauseMaxMs, pauseGrowth * Math.max(this.#pauseMs, diskMs));
      this.#resumeAtMs = startMs + elapsedMs + this.#pauseMs;
      this.#onSlow();
    } else if (bytes !== undefined && ++this.#fastReads >= recoveryReads) {
      this.#pauseMs = 0;
    }
    return bytes;
  }
}
