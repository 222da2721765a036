// SPDX-License-Identifier: Apache-2.0
import type { Round } from '../report/comparison.ts';
import { runClosedLoop } from './closed-loop.ts';
import type { LoadPlan } from './closed-loop.ts';
import { cpuSeconds, threadCpuSeconds } from './cpu-time.ts';
import type { Target } from './target.ts';

/** Runs one round of a closed loop against one target, on new connections. */
export async function measure(target: Target, plan: LoadPlan): Promise<Round> {
  const session = await target.open();
  try {
    const serverCores = coresUsedBy(target.pids());
    const result = await runClosedLoop(session.operate, plan);
    const failures = [...result.failures.values()].reduce((sum, count) => sum + count, 0);
    if (result.operations === 0 && failures > 0) {
      throw new Error(`every request to ${target.name} failed: ${[...result.failures.keys()].join('; ')}`);
    }
    return {
      opsPerSecond: result.operations / result.seconds,
      p50Ms: result.latency.percentileMs(50),
      p99Ms: result.latency.percentileMs(99),
      failures,
      serverCores: serverCores(),
      loadCores: result.clientCores,
    };
  } finally {
    await session.close();
  }
}

/**
 * Starts measuring the CPU use of the processes. If `thread` is given, only threads with that name are counted. The
 * returned function reports the average number of cores used since the start.
 */
export function coresUsedBy(pids: readonly number[], thread?: string): () => number | undefined {
  const seconds = (): number | undefined =>
    thread === undefined
      ? cpuSeconds(pids)
      : pids.reduce((sum, pid) => sum + (threadCpuSeconds(pid).get(thread) ?? 0), 0);
  const startMs = performance.now();
  const before = seconds();
  return () => {
    const after = seconds();
    if (before === undefined || after === undefined) return undefined;
    return (after - before) / ((performance.now() - startMs) / 1000);
  };
}
