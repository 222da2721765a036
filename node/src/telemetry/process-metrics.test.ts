// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { Registry, collectDefaultMetrics } from 'prom-client';
import { expect, test } from 'vitest';
import { processMetrics } from './process-metrics.ts';

function namesOf(registry: Registry): string[] {
  return registry
    .getMetricsAsArray()
    .map(({ name }) => name)
    .toSorted();
}

test('metric names match those of prom-client', () => {
  const theirs = new Registry();
  collectDefaultMetrics({ register: theirs });
  expect(namesOf(processMetrics())).toEqual(namesOf(theirs));
});

test(
  'after the event loop is blocked, the next scrape reports the delay as the maximum lag',
  { tags: ['integration'] },
  async () => {
    const registry = processMetrics();
    const longest = async (): Promise<number> => {
      const text = await registry.getSingleMetricAsString('nodejs_eventloop_lag_max_seconds');
      return Number(text.trim().split(' ').at(-1));
    };
    await sleep(150);
    const endMs = performance.now() + 600;
    while (performance.now() < endMs);
    await sleep(150);
    expect(await longest()).toBeGreaterThan(0.4);
  },
);

test('measures short delays while the thread is busy', { tags: ['integration'] }, async () => {
  const registry = processMetrics();
  const blockedFor = async (ms: number): Promise<void> => {
    const endMs = performance.now() + ms;
    while (performance.now() < endMs) {
      const turnEndMs = performance.now() + 40;
      while (performance.now() < turnEndMs);
      await new Promise((resolve) => setImmediate(resolve));
    }
  };
  await blockedFor(200);
  // From this scrape on, the thread counts as busy.
  await registry.metrics();
  await blockedFor(800);
  const text = await registry.getSingleMetricAsString('nodejs_eventloop_lag_p50_seconds');
  expect(Number(text.trim().split(' ').at(-1))).toBeGreaterThan(0.03);
});
