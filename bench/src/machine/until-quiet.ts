// SPDX-License-Identifier: Apache-2.0
// Waits for background work, such as compactions and merges, so that it does not affect the next measurement.
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuSeconds } from '../load/cpu-time.ts';

const quietCores = 0.1;
const timeoutMs = 3_600_000;

/**
 * Resolves once the average CPU usage per process has been below 0.1 cores for `quietMs`. If /proc is unavailable,
 * resolves after the first poll.
 */
export async function untilQuiet(pids: readonly number[], quietMs = 1000): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  while (performance.now() < deadlineMs) {
    const before = cpuSeconds(pids) ?? 0;
    await sleep(quietMs);
    if (((cpuSeconds(pids) ?? 0) - before) * 1000 < quietCores * pids.length * quietMs) return;
  }
  throw new Error(`the processes ${pids.join(', ')} were still busy after ${timeoutMs} ms`);
}
