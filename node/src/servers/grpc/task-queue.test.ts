// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { TaskQueue } from './task-queue.ts';

/** Creates a task that the test completes or fails manually. */
function newWork() {
  const result = Promise.withResolvers<number>();
  const work = { hasBegun: false, end: result.resolve, fail: result.reject };
  const run = async (): Promise<number> => {
    work.hasBegun = true;
    return result.promise;
  };
  return Object.assign(work, { run });
}

async function settled(): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
}

it('runs tasks sequentially while their results are large, and concurrently once the results are small', async () => {
  const queue = new TaskQueue(10_000);
  const large = [newWork(), newWork(), newWork()];
  for (const { run } of large) void queue.run(run);
  await settled();
  expect(large.map(({ hasBegun: hasStarted }) => hasStarted)).toEqual([true, false, false]);
  large[0]?.end(50_000);
  await settled();
  expect(large.map(({ hasBegun: hasStarted }) => hasStarted)).toEqual([true, true, false]);
  for (const { end } of large) end(50_000);
  for (let i = 0; i < 50; i++) await queue.run(async () => 1);
  const small = Array.from({ length: 20 }, newWork);
  for (const { run } of small) void queue.run(run);
  await settled();
  const begun = small.filter(({ hasBegun: hasStarted }) => hasStarted).length;
  expect(begun).toBeGreaterThan(5);
  expect(begun).toBeLessThan(20);
});

it('if a task fails, the next task still runs', async () => {
  const queue = new TaskQueue(1);
  const [bad, good] = [newWork(), newWork()];
  const failed = queue.run(bad.run);
  const done = queue.run(good.run);
  bad.fail(new Error('no leader'));
  await expect(failed).rejects.toThrow('no leader');
  good.end(1);
  await done;
});
