// SPDX-License-Identifier: Apache-2.0
// A worker thread that runs a simulation for each seed that it receives, and exits when it receives undefined.
import { parentPort, workerData } from 'node:worker_threads';
import type { PostedResult } from './run-on-threads.ts';
import { runSeed } from './seed.ts';
import type { SeedSettings } from './seed.ts';

const settings: SeedSettings = workerData;

parentPort?.on('message', (seed: number | undefined) => {
  if (seed === undefined) return parentPort?.close();
  void runSeed(seed, settings).then(({ text, totals }) => {
    const posted: PostedResult = { text, totals };
    parentPort?.postMessage(posted);
  });
});
