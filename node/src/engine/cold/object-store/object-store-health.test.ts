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
    const { clock, trouble } = newHealth();
    expect(trouble.text).toBeUndefined();
    trouble.failed('export of generation 3 of shard 1', rejected);
    expect(trouble.text).toBe('export of generation 3 of shard 1: connect ECONNREFUSED (attempt 6)');
    clock.nowMs = 20_000;
    trouble.written();
    expect(trouble.text).toBeDefined();
    clock.nowMs = 30_001;
    expect(trouble.text).toBeUndefined();
  });

  it('persists while one kind of operation keeps failing, even if other writes succeed', () => {
    const { clock, trouble } = newHealth();
    for (; clock.nowMs < 600_000; clock.nowMs += 5000) {
      trouble.failed('the checkpoint of shard 1', rejected);
      trouble.written();
      expect(trouble.text).toBe('the checkpoint of shard 1: connect ECONNREFUSED (attempt 6)');
    }
  });

  it('clears when the operation that failed succeeds', () => {
    const { trouble } = newHealth();
    trouble.failed('looking for a mark', rejected);
    trouble.done('a merge');
    expect(trouble.text).toBeDefined();
    trouble.done('looking for a mark');
    expect(trouble.text).toBeUndefined();
  });

  it('clears after three minutes without another failure', () => {
    const { clock, trouble } = newHealth();
    trouble.failed('checkpoint', rejected);
    clock.nowMs = 3 * 60_000;
    expect(trouble.text).toBeDefined();
    clock.nowMs++;
    expect(trouble.text).toBeUndefined();
  });

  it('ignores failures that the cluster caused, such as a missing leader', () => {
    const { trouble } = newHealth();
    trouble.failed('export', new ServiceError('unavailable', 'no leader'));
    expect(trouble.text).toBeUndefined();
  });

  it('shows why writes are blocked instead of the last failure, until writes are allowed again', () => {
    const { clock, trouble } = newHealth();
    trouble.failed('export', rejected);
    trouble.closed('the store was not checked yet: 403');
    clock.nowMs = 3 * 60_000 + 1;
    expect(trouble.text).toBe('the store was not checked yet: 403');
    trouble.closed(undefined);
    expect(trouble.text).toBeUndefined();
  });
});
