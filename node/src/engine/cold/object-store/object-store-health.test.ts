// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { describe, expect, it } from 'vitest';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { ObjectStoreHealth } from './object-store-health.ts';

function newHealth() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  return { clock, trouble: new ObjectStoreHealth(clock) };
}

const rejected = new ObjectStoreError('unavailable', 'connect ECONNREFUSED (attempt 6)');

describe('the reported object store problem', () => {
  it('clears once a write has succeeded and nothing has failed for 30 s', () => {
    const { clock, trouble: health } = newHealth();
    expect(health.text).toBeUndefined();
    health.failed('export of generation 3 of shard 1', rejected);
    expect(health.text).toBe('export of generation 3 of shard 1: connect ECONNREFUSED (attempt 6)');
    clock.nowMs = 20_000;
    health.written();
    expect(health.text).toBeDefined();
    clock.nowMs = 30_001;
    expect(health.text).toBeUndefined();
  });

  it('persists while one kind of operation keeps failing, even if other writes succeed', () => {
    const { clock, trouble: health } = newHealth();
    for (; clock.nowMs < 600_000; clock.nowMs += 5000) {
      health.failed('the checkpoint of shard 1', rejected);
      health.written();
      expect(health.text).toBe('the checkpoint of shard 1: connect ECONNREFUSED (attempt 6)');
    }
  });

  it('clears when the operation that failed succeeds', () => {
    const { trouble: health } = newHealth();
    health.failed('looking for a mark', rejected);
    health.done('a merge');
    expect(health.text).toBeDefined();
    health.done('looking for a mark');
    expect(health.text).toBeUndefined();
  });

  it('clears after three minutes without another failure', () => {
    const { clock, trouble: health } = newHealth();
    health.failed('checkpoint', rejected);
    clock.nowMs = 3 * 60_000;
    expect(health.text).toBeDefined();
    clock.nowMs++;
    expect(health.text).toBeUndefined();
  });

  it('ignores failures that the cluster caused, such as a missing leader', () => {
    const { trouble: health } = newHealth();
    health.failed('export', new ServiceError('unavailable', 'no leader'));
    expect(health.text).toBeUndefined();
  });

  it('shows why writes are blocked instead of the last failure, until writes are allowed again', () => {
    const { clock, trouble: health } = newHealth();
    health.failed('export', rejected);
    health.closed('the store was not checked yet: 403');
    clock.nowMs = 3 * 60_000 + 1;
    expect(health.text).toBe('the store was not checked yet: 403');
    health.closed(undefined);
    expect(health.text).toBeUndefined();
  });
});
