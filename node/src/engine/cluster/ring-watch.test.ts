// SPDX-License-Identifier: Apache-2.0
import { expect, it, vi } from 'vitest';
import { formedCluster } from '../testing/engine-client.ts';
import { FailureDetector } from './failure-detector.ts';

it('assesses node liveness at most once per tick, regardless of how many nodes send heartbeats', async () => {
  const ring = { suspectAfterMs: 1_000, downAfterMs: 3_000, outAfterMs: 6_000, brakePercent: 34 };
  const cluster = await formedCluster(5, { ring });
  await cluster.run(30);
  const assess = vi.spyOn(FailureDetector.prototype, 'assess');
  await cluster.run(50);
  const assessments = assess.mock.calls.length;
  assess.mockRestore();
  expect(assessments).toBeGreaterThan(0);
  expect(assessments).toBeLessThanOrEqual(50);
});
