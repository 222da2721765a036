// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { runOnThreads } from './run-on-threads.ts';
import type { PostedResult } from './run-on-threads.ts';
import { runSeed } from './seed.ts';

it(
  'runs consecutive seeds on worker threads, and starts no new seed after the time limit',
  { tags: ['slow'] },
  async () => {
    const results: PostedResult[] = [];
    const settings = { seconds: 1, isProduction: true, hasRegions: true };
    await runOnThreads({ threads: 2, minutes: 0, firstSeed: 7, settings }, (result) => void results.push(result));
    expect(results).toEqual([]);
    await runOnThreads({ threads: 2, minutes: 0.02, firstSeed: 7, settings }, (result) => void results.push(result));
    const seeds = results.map(({ text }) => Number(/^seed (\d+):/.exec(text)?.[1])).toSorted((a, b) => a - b);
    expect(seeds.length).toBeGreaterThan(0);
    expect(seeds).toEqual(seeds.map((_, i) => 7 + i));
    expect(results.map(({ totals }) => totals)).toContainEqual((await runSeed(7, settings)).totals);
  },
);
