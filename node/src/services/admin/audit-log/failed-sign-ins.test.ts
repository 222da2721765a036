// SPDX-License-Identifier: Apache-2.0
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemTimers } from '../../../adapters/system/system-timers.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { EventService } from './events.ts';
import { FailedSignIns } from './failed-sign-ins.ts';

it('records at most one event per minute, and counts every failure', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const events = new EventService(fakeDependencies(new FakeShards([])), 86_400_000);
  const recorded: unknown[] = [];
  events.onRecord(({ details }) => recorded.push(details));
  const failures = new FailedSignIns(events, systemTimers, 'links-0');
  for (let i = 0; i < 500; i++) failures.add('token');
  vi.advanceTimersByTime(59_000);
  failures.add('denied', 'user:1');
  expect(recorded).toEqual([{ count: 1, invalidToken: 1, users: [] }]);
  vi.advanceTimersByTime(1000);
  failures.add('provider');
  expect(recorded.slice(1)).toEqual([{ count: 500, invalidToken: 499, accessDenied: 1, users: ['user:1'] }]);
  vi.advanceTimersByTime(180_000);
  expect(recorded.slice(2)).toEqual([{ count: 1, providerError: 1, users: [] }]);
  expect(vi.getTimerCount()).toBe(0);
});
