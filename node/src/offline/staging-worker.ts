// SPDX-License-Identifier: Apache-2.0
import { Worker } from 'node:worker_threads';
import { systemClock } from '../adapters/system/system-clock.ts';
import { systemTimers } from '../adapters/system/system-timers.ts';
import { Caller } from '../engine/client/calls.ts';
import type { Reply } from '../engine/client/calls.ts';
import type { Staging } from './staging.ts';

/** Runs the staging of a bulk load on a new thread. If that thread fails, so does the process. */
export function startStagingThread(): Staging {
  const worker = new Worker(new URL('./staging-thread.ts', import.meta.url), {
    name: 'staging',
    resourceLimits: { maxYoungGenerationSizeMb: 48 },
  });
  const limit = { name: 'staging', maxPending: 4, clock: systemClock, timers: systemTimers };
  const caller = new Caller<Staging>((call) => worker.postMessage(call), limit);
  worker.on('message', (reply: Reply) => caller.onReply(reply));
  return {
    open: async (settings) => caller.call('open', settings),
    importLinks: async (links, options) => caller.call('importLinks', links, options),
    getLink: async (code) => caller.call('getLink', code),
    totals: async () => caller.call('totals'),
    finish: async () => caller.call('finish'),
    writeIndexes: async (shard) => caller.call('writeIndexes', shard),
    verify: async (chunk) => caller.call('verify', chunk),
    cancel: async () => caller.call('cancel'),
    close: async () => {
      await caller.call('close');
      await worker.terminate();
    },
  };
}
