// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it } from 'vitest';
import { timeout } from '../../resharding/testing/resharding-cluster.ts';
import { restore, start } from './testing/restored-cluster.ts';

it('without a final state, withdrawals are known until the last checkpoint', async () => {
  const old = await start();
  const { cluster, bucket } = old.cluster.chunks;
  const key = await old.newKey('gone');
  await old.settle();
  const atMs = cluster.nowMs;
  await old.settle();
  const revokedAtMs = cluster.nowMs;
  await old.run(old.apiKeys.delete(key, timeout));
  await old.settle();
  const lostAtMs = cluster.nowMs;
  await cluster.run(10);
  const { withdrawn } = (await restore(old, bucket, bucket, { takeOver: true, atMs })).report;
  expect(withdrawn).toMatchObject({ comparedUntilMs: undefined, lists: { keys: { count: 1 } } });
  expect(withdrawn?.knownUntilMs).toBeGreaterThanOrEqual(revokedAtMs);
  expect(withdrawn?.knownUntilMs).toBeLessThanOrEqual(lostAtMs);
});
