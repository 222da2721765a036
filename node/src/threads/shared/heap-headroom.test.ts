// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { describe, expect, it } from 'vitest';
import { startWithHeapHeadroom } from './heap-headroom.ts';

const start = (): Worker => new Worker(new URL('../testing/garbage-worker.ts', import.meta.url));

async function collections(worker: Worker): Promise<number> {
  const [count] = (await once(worker, 'message')) as [number];
  await worker.terminate();
  return count;
}

describe('a thread with room for garbage', () => {
  it('is not collected as a whole before the room is full, and threads after it are', { tags: ['slow'] }, async () => {
    const generous = await collections(startWithHeapHeadroom(1024, start));
    const after = await collections(start());
    expect(generous).toBe(0);
    expect(after).toBeGreaterThan(0);
  });
});
