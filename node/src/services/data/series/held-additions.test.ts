// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, test } from 'vitest';
import { additionOf } from '../../../core/statemachine/commands/additions.ts';
import { fullnessFor } from '../../../engine/machines/full-shard.ts';
import { noMetrics } from '../../../telemetry/sink.ts';
import { newClickBuffer } from '../../analytics/clicks/record/click-buffer.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import type { BufferOptions } from './batch-buffer.ts';

test.each([
  ['commits them while links can be written', 'streams', 0],
  ['loses them if the disk is full', 'rows', 1],
] as const)('clicks are held on a nearly full disk, and a shutdown %s', async (_, shortage, lost) => {
  const fake = new FakeShards();
  const clock = new ManualClock();
  const shards: BufferOptions['shards'] = {
    map: () => fake.map(),
    write: async (_shard, commands) => {
      const fullness = fullnessFor(defined(additionOf(commands), 'an addition'), {
        generations: [],
        maxHotBytes: undefined,
        shortage,
      });
      if (fullness !== undefined) throw new ServiceError('overloaded', fullness.message);
      return [];
    },
  };
  const buffer = newClickBuffer({ ...fakeDependencies(fake), shards, clock, timers: clock, metrics: noMetrics });
  buffer.add({ series: 'a', quarter: 1, cells: [{ quarter: 1, profile: 'x', country: '', referrer: '', count: 1 }] });
  expect(buffer.whyHeld).toBeUndefined();
  await clock.advance(10_000);
  expect(buffer.whyHeld).toContain('minFreeBytes');
  const closed = buffer.close(2000);
  await clock.advance(2000);
  expect(await closed).toBe(lost);
});
