// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { widgets } from '../testing/informer-rig.ts';
import { RecordingMetrics } from '../testing/recorders.ts';
import { publishInformers } from './publish-informers.ts';

test('sums the object counts of a kind across namespaces, and reports the highest staleness', () => {
  const metrics = new RecordingMetrics();
  const gadgets = { ...widgets, plural: 'gadgets' };
  publishInformers(
    [
      { resource: widgets, staleMs: 5000, count: 3 },
      { resource: widgets, staleMs: 1000, count: 4 },
      { resource: gadgets, staleMs: 0, count: 1 },
    ],
    metrics,
  );
  expect(metrics.value('shortlink_operator_informer_stale_seconds{widgets}')).toBe(5);
  expect(metrics.value('shortlink_operator_informer_objects{widgets}')).toBe(7);
  expect(metrics.value('shortlink_operator_informer_objects{gadgets}')).toBe(1);
});
