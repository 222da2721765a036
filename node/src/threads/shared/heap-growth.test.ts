// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { limitHeapGrowth } from './heap-growth.ts';

/** The largest default heap size on any machine. */
const resourceLimits = { maxYoungGenerationSizeMb: 6, maxOldGenerationSizeMb: 4096 };

async function collections(): Promise<number> {
  const worker = new Worker(new URL('../testing/replacing-worker.ts', import.meta.url), { resourceLimits });
  const [count] = (await once(worker, 'message')) as [number];
  await worker.terminate();
  return count;
}

test(
  'with limitHeapGrowth, V8 runs garbage collection on a large heap far more often than by default',
  { tags: ['slow'] },
  async () => {
    const byDefault = await collections();
    limitHeapGrowth();
    expect(await collections()).toBeGreaterThan(1.5 * byDefault);
  },
);
