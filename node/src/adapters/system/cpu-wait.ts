// SPDX-License-Identifier: Apache-2.0
import { closeSync, openSync, readSync } from 'node:fs';

/**
 * Measures how long the thread that created it has been runnable without getting a CPU. Linux reports this time in
 * nanoseconds, as the second field of `schedstat` (Documentation/scheduler/sched-stats.rst).
 */
export class CpuWait implements Disposable {
  readonly #buffer = Buffer.alloc(128);
  #file: number | undefined;

  constructor(path = '/proc/thread-self/schedstat') {
    try {
      this.#file = openSync(path, 'r');
    } catch {
      // Other kernels have no such file.
    }
  }

  /** Returns the total since the thread started, or 0 if the kernel does not report it. */
  totalMs(): number {
    if (this.#file === undefined) return 0;
    const length = readSync(this.#file, this.#buffer, 0, this.#buffer.length, 0);
    return Number(this.#buffer.toString('latin1', 0, length).split(' ')[1] ?? 0) / 1e6;
  }

  [Symbol.dispose](): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }
}
