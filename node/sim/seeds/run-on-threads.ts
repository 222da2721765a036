// SPDX-License-Identifier: Apache-2.0
import { Worker } from 'node:worker_threads';
import type { SeedResult, SeedSettings } from './seed.ts';

export interface WorkerPool {
  readonly threads: number;
  /** The time limit for starting new seeds. */
  readonly minutes: number;
  readonly firstSeed: number;
  readonly settings: SeedSettings;
}

/** The message that a thread posts after each seed. */
export type PostedResult = Pick<SeedResult, 'text' | 'totals'>;

/**
 * A simulation run allocates many short-lived objects, so a larger V8 young generation reduces garbage collection time.
 */
const resourceLimits = { maxYoungGenerationSizeMb: 96 };

/** Runs consecutive seeds on several threads until the time limit. */
export async function runOnThreads(pool: WorkerPool, onResult: (result: PostedResult) => void): Promise<void> {
  const untilMs = performance.now() + pool.minutes * 60_000;
  const { settings: workerData } = pool;
  let seed = pool.firstSeed;
  const next = (): number | undefined => (performance.now() < untilMs ? seed++ : undefined);
  const work = async (): Promise<void> => {
    const thread = new Worker(new URL('seed-worker.ts', import.meta.url), { workerData, resourceLimits });
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    thread.on('error', reject);
    thread.on('exit', () => resolve());
    thread.on('message', (result: PostedResult) => {
      onResult(result);
      thread.postMessage(next());
    });
    thread.postMessage(next());
    await promise;
  };
  await Promise.all(Array.from({ length: pool.threads }, work));
}
