// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { RejectionLog } from './rejection-log.ts';

function startLog() {
  let nowMs = 0;
  const log = new RejectionLog({ nowMs: () => 0, monotonicMs: () => nowMs });
  return {
    log,
    wait: (minutes: number) => {
      nowMs += minutes * 60_000;
    },
  };
}

it('logs a rejection at most once per hour for each caller and reason', () => {
  const { log, wait } = startLog();
  expect([log.isDue('a', 'old'), log.isDue('a', 'old'), log.isDue('b', 'old')]).toEqual([true, false, true]);
  expect([log.isDue('a', 'lost'), log.isDue('a', 'lost')]).toEqual([true, false]);
  wait(59);
  expect(log.isDue('a', 'lost')).toBe(false);
  wait(1);
  expect(log.isDue('a', 'lost')).toBe(true);
});

it('logs a rejection again if the caller was accepted in the meantime', () => {
  const { log } = startLog();
  log.isDue('a', 'old');
  log.accepted('a');
  expect(log.isDue('a', 'old')).toBe(true);
});

it('logs at most 20 lines per minute, regardless of the number of callers', () => {
  const { log, wait } = startLog();
  const lines = (): number =>
    Array.from({ length: 500 }, (_, i) => log.isDue(`caller ${i}`, 'old')).filter(Boolean).length;
  expect([lines(), lines()]).toEqual([20, 0]);
  wait(1);
  expect(lines()).toBe(20);
});
