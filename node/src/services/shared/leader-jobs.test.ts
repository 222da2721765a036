// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import { JobScheduler } from './leader-jobs.ts';

function start() {
  const clock = new ManualClock();
  const errors: unknown[] = [];
  return { clock, errors, jobs: new JobScheduler({ clock, timers: clock, onError: (error) => errors.push(error) }) };
}

it('starts a round at every interval, but never two at once', async () => {
  const { clock, jobs } = start();
  const durationsMs = [30, 250, 0, 0];
  const startsMs: number[] = [];
  const round = async (): Promise<void> => {
    startsMs.push(clock.monotonicMs());
    await jobs.pause(durationsMs.shift() ?? 0);
  };
  jobs.repeat('coldExpiry', round, 100, 10);
  await clock.advance(500);
  expect(startsMs).toEqual([10, 110, 360, 460]);
});

it('continues after a failed round, and reports only unexpected errors', async () => {
  const { clock, jobs, errors } = start();
  const bug = new Error('bug');
  const failures = [new ServiceError('unavailable', 'no quorum'), bug];
  jobs.repeat('coldExpiry', async () => Promise.reject(failures.shift() ?? bug), 100);
  await clock.advance(200);
  expect(errors).toEqual([bug]);
});

it('ends a round at its next pause when it is stopped, and leaves no timer', async () => {
  const { clock, jobs } = start();
  let steps = 0;
  jobs.repeat(
    'coldExpiry',
    async () => {
      for (; steps < 10; steps++) await jobs.pause(10);
    },
    100,
  );
  await clock.advance(125);
  jobs.stop();
  clock.checkNoTimers();
  await clock.advance(1000);
  expect(steps).toBe(2);
});

it('reports no error of work that fails after it is stopped', async () => {
  const { jobs, errors } = start();
  const attempt = jobs.attempt('coldExpiry', async () => Promise.reject(new Error('closed')));
  jobs.stop();
  await attempt;
  expect(errors).toEqual([]);
});
