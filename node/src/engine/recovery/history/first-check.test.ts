// SPDX-License-Identifier: Apache-2.0
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, it } from 'vitest';
import type { Timers } from '../../../ports/clock.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { awaitFirstCheck } from './first-check.ts';

const hangs = async (): Promise<boolean> => new Promise(() => {});

/** Starts the check. The returned function advances the time in steps, and returns whether the check has ended. */
function startCheck(isOwn: () => Promise<boolean>, hasMap = (): boolean => true) {
  const pending = new Set<{ readonly atMs: number; readonly run: () => void }>();
  let nowMs = 0;
  let isOver = false;
  const timers: Timers = {
    after: (delayMs, run) => {
      const timer = { atMs: nowMs + delayMs, run };
      pending.add(timer);
      return () => void pending.delete(timer);
    },
  };
  const shards = { map: () => (hasMap() ? { clusterId: 'c' } : undefined) };
  void awaitFirstCheck({ shards, history: { isOwn }, timers }).then(() => (isOver = true));
  return async (durationMs: number, stepMs = 100): Promise<boolean> => {
    for (const endMs = nowMs + durationMs; nowMs < endMs; await nextTurn()) {
      nowMs += stepMs;
      for (const timer of pending) if (timer.atMs <= nowMs && pending.delete(timer)) timer.run();
    }
    return isOver;
  };
}

it('ends at once if the object store fails', async () => {
  const endsWithin = startCheck(async () => Promise.reject(new ObjectStoreError('denied', 'no')));
  expect(await endsWithin(100)).toBe(true);
});

it('gives an object store that hangs 10 seconds, however late the check begins', async () => {
  let hasMap = false;
  const endsWithin = startCheck(hangs, () => hasMap);
  expect(await endsWithin(11_000)).toBe(false);
  hasMap = true;
  expect(await endsWithin(9000)).toBe(false);
  expect(await endsWithin(2000)).toBe(true);
});

it('waits until the meta group has a leader', async () => {
  let hasLeader = false;
  const endsWithin = startCheck(async () => hasLeader || Promise.reject(new ServiceError('unavailable', 'no leader')));
  expect(await endsWithin(30_000)).toBe(false);
  hasLeader = true;
  expect(await endsWithin(200)).toBe(true);
});

it('does not count a stall of its thread against the object store', async () => {
  const endsWithin = startCheck(hangs);
  expect(await endsWithin(20_000, 20_000)).toBe(false);
});
