// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import type { Caller } from './dependencies.ts';
import { trackedWrite, trackingWrites } from './request-writes.ts';

const caller: Caller = { name: 'app' };

test.each([
  ['overloaded', 'timeout'],
  ['unavailable', 'timeout'],
  ['conflict', 'conflict'],
] as const)('while a write is in flight, a step that fails as %s is reported as %s', async (thrown, kind) => {
  const request = trackingWrites(caller, async (actor) => {
    void trackedWrite(actor, async () => Promise.withResolvers().promise);
    throw new ServiceError(thrown, 'failed', { retryAfterMs: 10_000 });
  });
  await expect(request).rejects.toMatchObject({ kind, retryAfterMs: 10_000 });
});

test('a step cannot start a write after its request was reported as not applied', async () => {
  let late = caller;
  const request = trackingWrites(caller, async (actor) => {
    late = actor;
    throw new ServiceError('unavailable', 'no leader');
  });
  await expect(request).rejects.toMatchObject({ kind: 'unavailable' });
  const write = vi.fn<() => Promise<void>>();
  await expect(trackedWrite(late, write)).rejects.toThrow('another step');
  expect(write).not.toHaveBeenCalled();
});
