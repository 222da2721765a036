// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, test } from 'vitest';
import { LocalMetrics } from '../../telemetry/local-metrics.ts';
import { MetricsHub } from '../../telemetry/metrics-hub.ts';
import { droppedCountsProbe } from './dropped-counts.ts';

test('a drop on any thread is a problem for five minutes', async () => {
  const clock = new ManualClock();
  const hub = new MetricsHub(new LocalMetrics());
  const probe = droppedCountsProbe(hub, clock);
  expect(probe()).toEqual([]);
  const thread = new LocalMetrics();
  thread.add('shortlink_node_visits_dropped_total', 1);
  hub.update('redirect-0', thread.report());
  expect(probe()).toMatchObject([{ reason: 'CountsDropped' }]);
  await clock.advance(5 * 60_000);
  expect(probe()).toEqual([]);
});
