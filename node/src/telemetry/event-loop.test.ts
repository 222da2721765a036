// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import { expect, test } from 'vitest';
import { watchEventLoop } from './event-loop.ts';
import type { EventLoopWatch } from './event-loop.ts';
import { LocalMetrics } from './local-metrics.ts';

/** This duration exceeds the sampling interval of an idle thread, so at least one sample is delayed. */
const blockedMs = 800;

function block(): void {
  const endMs = performance.now() + blockedMs;
  while (performance.now() < endMs);
}

/** Returns the most recently published maximum delay, in seconds. */
async function longestDelay(run: (watch: EventLoopWatch) => Promise<void>): Promise<number> {
  const metrics = new LocalMetrics();
  const watch = watchEventLoop('main', metrics);
  try {
    await run(watch);
  } finally {
    watch.stop();
  }
  const delays = metrics.snapshot().find(({ name }) => name === 'shortlink_node_event_loop_delay_seconds');
  return defined(delays?.values.find(({ labels }) => labels['quantile'] === '1')?.value, 'the longest delay');
}

test('reports how long a previously idle thread was blocked', { tags: ['integration'] }, async () => {
  const seconds = await longestDelay(async (watch) => {
    await sleep(250);
    watch.publish();
    block();
    await sleep(250);
    watch.publish();
  });
  expect(seconds).toBeGreaterThan(0.25);
});

test('reports how long a continuously busy thread was blocked', { tags: ['slow'] }, async () => {
  const seconds = await longestDelay(async (watch) => {
    for (let round = 0; round < 3; round++) {
      block();
      await sleep(50);
      watch.publish();
    }
  });
  expect(seconds).toBeGreaterThan(0.25);
});
