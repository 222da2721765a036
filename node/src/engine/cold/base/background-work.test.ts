// SPDX-License-Identifier: Apache-2.0
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { BackgroundWork } from './background-work.ts';

/** Creates a queue whose tasks keep running until the test completes them. */
function queue() {
  const work = new BackgroundWork({ failed: () => {}, done: () => {} });
  const begun: string[] = [];
  let running = Promise.withResolvers<void>();
  const start = (name: string, sinceMs?: number): void => {
    const run = async (): Promise<void> => {
      begun.push(name);
      running = Promise.withResolvers();
      return running.promise;
    };
    work.start(name, run, sinceMs);
  };
  const end = async (error?: Error): Promise<void> => {
    if (error === undefined) running.resolve();
    else running.reject(error);
    await nextTurn();
  };
  return { begun, start, end };
}

it('runs tasks in queue order, and ignores a task whose name is already queued or running', async () => {
  const { begun, start, end } = queue();
  for (const name of 'abacb') start(name);
  for (let i = 0; i < 5; i++) await end();
  expect(begun).toEqual(['a', 'b', 'c']);
});

it('runs the next step of an old generation before the first step of a newer one', async () => {
  const { begun, start, end } = queue();
  for (const generation of [1, 2, 3]) start(`export ${generation}`, generation);
  await end();
  start('readback 1', 1);
  await end();
  await end();
  expect(begun).toEqual(['export 1', 'export 2', 'readback 1', 'export 3']);
});

it('retries failed work before it starts work that was queued after the failure', async () => {
  const { begun, start, end } = queue();
  start('old', 1);
  start('second', 2);
  start('third', 3);
  await end(new Error('the store is unavailable'));
  start('old', 1);
  start('fourth', 4);
  for (let i = 0; i < 3; i++) await end();
  expect(begun).toEqual(['old', 'second', 'third', 'old', 'fourth']);
});

it('does not let repeatedly failing work starve newer work', async () => {
  const { begun, start, end } = queue();
  for (let i = 0; i < 3; i++) {
    start('old', 1);
    start('also old', 2);
    start('new', 3);
    await end(new Error('the store is unavailable'));
  }
  expect(begun.slice(0, 3)).toEqual(['old', 'also old', 'new']);
});
