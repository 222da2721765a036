// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import type { Collected } from '../testing/idle-worker.ts';
import { keepOptimizedCode } from './idle-heap.ts';

async function collections(): Promise<[Collected, Collected]> {
  const worker = new Worker(new URL('../testing/idle-worker.ts', import.meta.url));
  const [both] = (await once(worker, 'message')) as [[Collected, Collected]];
  await worker.terminate();
  return both;
}

test(
  'if several threads become idle together, each shrinks its heap, but only after a sustained idle period',
  { tags: ['slow'] },
  async () => {
    keepOptimizedCode();
    for (const [first, later] of await Promise.all([collections(), collections()])) {
      expect(first.share).toBeLessThan(0.5);
      expect(later.share).toBeLessThan(0.5);
      expect(later.polls).toBeGreaterThanOrEqual(30);
    }
  },
);

test('V8 accepts the flag that disables automatic heap shrinking', { timeout: 60_000 }, () => {
  const script = `import(${JSON.stringify(import.meta.resolve('./idle-heap.ts'))}).then((heap) => heap.keepOptimizedCode())`;
  const ended = spawnSync(process.execPath, ['--no-warnings', '-e', script], { encoding: 'utf8' });
  expect(ended).toMatchObject({ status: 0, stderr: '' });
});
