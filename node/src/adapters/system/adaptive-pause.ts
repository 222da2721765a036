// SPDX-License-Identifier: Apache-2.0
// Slows down long background work while other threads wait for the CPU.
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

/** A pause lasts at most three times as long as the thread has computed, so it works for at least a quarter of the time. */
const pauseMaxShare = 3;
const debtMaxMs = 200;

/** CPU time that a thread has used, and time that has passed. */
export interface ThreadTimes {
  readonly cpuMs: number;
  readonly wallMs: number;
}

function threadTimes(): ThreadTimes {
  const { user, system } = process.threadCpuUsage();
  return { cpuMs: (user + system) / 1000, wallMs: performance.now() };
}

/**
 * Pauses for a thread with long computations that are not urgent. While the thread has a core to itself, there is no pause.
 * The longer it had to wait for a core, the longer it pauses, since other threads had to wait as well.
 */
export class AdaptivePause {
  readonly #times: () => ThreadTimes;
  #last: ThreadTimes;
  #debtMs = 0;

  constructor(times: () => ThreadTimes = threadTimes) {
    this.#times = times;
    this.#last = times();
  }

  async take(): Promise<void> {
    const pauseMs = this.dueMs();
    await (pauseMs < 1 ? nextTurn() : sleep(pauseMs));
    this.#last = this.#times();
  }

  /** The length of the next pause, by what was computed since the last one. */
  dueMs(): number {
    const { cpuMs, wallMs } = this.#times();
    const workedMs = cpuMs - this.#last.cpuMs;
    const waitedMs = Math.max(0, wallMs - this.#last.wallMs - workedMs);
    this.#debtMs = Math.min(this.#debtMs + waitedMs, debtMaxMs);
    const pauseMs = Math.min(this.#debtMs, workedMs * pauseMaxShare);
    this.#debtMs -= pauseMs;
    return pauseMs;
  }
}
