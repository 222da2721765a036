// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, test } from 'vitest';
import { ClickFolder, needsFolder } from '../../services/analytics/clicks/fold/click-folder.ts';
import { StreamJanitor } from '../../services/data/streams/maintenance/stream-janitor.ts';
import { retentionOf } from '../../services/links/fields/link-retention.ts';
import { ExpiryJanitor } from '../../services/links/retention/expiry-janitor.ts';
import { fakeDependencies, FakeShards } from '../../services/testing/fake-shards.ts';
import { LocalMetrics } from '../../telemetry/local-metrics.ts';
import { JobProblems } from './job-problems.ts';

const minuteMs = 60_000;

function start() {
  const shards = new FakeShards();
  const clock = new ManualClock();
  const metrics = new LocalMetrics();
  const jobs = new JobProblems(metrics);
  const settings = { keepDays: 1, foldMs: minuteMs, retention: retentionOf({ historyDays: 1, keepExpiredDays: 2 }) };
  const listener = { onRound: jobs.onRound, onError: (error: unknown) => expect.fail(String(error)) };
  return { ...fakeDependencies(shards), ...settings, ...listener, shards, clock, timers: clock, metrics, jobs };
}

test('every job that keeps failing is counted and reported, until it succeeds', async () => {
  const tools = start();
  const { shards, clock, metrics, jobs } = tools;
  shards.failures.set(1, new ServiceError('internal', 'broken'));
  expect(await needsFolder(tools, 1)).toBe(true);
  const running = [new ClickFolder(tools), new ExpiryJanitor(tools), new StreamJanitor(tools)];
  await clock.advance(5000);
  expect(jobs.all).toEqual([]);
  await clock.advance(20 * minuteMs);
  expect(jobs.all).toHaveLength(6);
  expect(jobs.all).toContainEqual({ reason: 'RetentionFailing', message: 'cannot apply clicks.keepDays: broken' });
  expect(jobs.all).toContainEqual({ reason: 'FoldsFailing', message: 'cannot fold clicks: broken' });
  const counters = metrics.report().find(({ name }) => name === 'shortlink_node_job_failures_total')?.series;
  expect(counters?.find(({ labels }) => labels['task'] === 'clickRetention')?.value).toBe(20);
  shards.failures.clear();
  await clock.advance(10 * minuteMs);
  expect(jobs.all).toEqual([]);
  for (const job of running) job.stop();
});

test('a failed hourly sweep stays a problem in the rounds that follow it', async () => {
  const tools = start();
  const janitor = new ExpiryJanitor(tools);
  await tools.clock.advance(minuteMs);
  tools.shards.failures.set(1, new ServiceError('invalid', 'broken'));
  await tools.clock.advance(60 * minuteMs);
  expect(tools.jobs.all.map(({ message }) => message)).toContain('cannot apply links.keepExpiredDays: broken');
  janitor.stop();
});
