// SPDX-License-Identifier: Apache-2.0
// Waits for the work that a process does by itself, such as compactions and merges, so that it is no part of what is measured next.
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuSeconds } from '../load/cpu-time.ts';

const quietCores = 0.1;
const limitMs = 3_600_000;

/** Resolves once the processes have used less than a tenth of a core each for `quietMs`; at the first look where /proc does not tell. */
export async function untilQuiet(pids: readonly number[], quietMs = 1000): Promise<void> {
  const giveUpMs = performance.now() + limitMs;
  while (performance.now() < giveUpMs) {
    const before = cpuSeconds(pids) ?? 0;
    await sleep(quietMs);
    if (((cpuSeconds(pids) ?? 0) - before) * 1000 < quietCores * pids.length * quietMs) return;
  }
  throw new Error(`the processes ${pids.join(', ')} were still busy after ${limitMs} ms`);
}
