// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../world/scenario.ts';
import { isConverged } from '../../world/tested-cluster.ts';

const limitMs = 240_000;

scenario(
  'a shard splits and merges under load without a failed request, and the status shows the new ranges',
  { limitMs: 900_000, needs: ['objectStore'] },
  async (world) => {
    const { spec } = await world.objectStoreSpec();
    const cluster = await world.cluster({ objectStore: spec, balancing: { window: '10s' } });
    await using load = await world.load(cluster);
    const shard = async (...args: readonly string[]): Promise<string> =>
      world.provider.kubectl('shortlink', 'shard', ...args, '-n', world.namespace);
    const untilRanges = async (...ranges: readonly string[]): Promise<void> =>
      cluster.until(
        `the status to show the ranges ${ranges.join(' and ')}`,
        (seen) => isConverged(seen) && seen.status?.shards?.map(({ range }) => range).join() === ranges.join(),
        limitMs,
      );
    await cluster.requestUpload();
    await cluster.untilUploaded(limitMs);
    await load.waitForProgress();

    // Split at `d` so that both shards receive load. New codes begin with `c`, and the contended codes begin with `h`.
    await world.timed('split', async () => shard('split', '1', '--at', 'd', '--wait', '--timeout', '4m'));
    await untilRanges('[min, "d")', '["d", max)');
    await load.waitForProgress();
    expect(await shard('list')).toMatch(/^2 +\[min, "d"\) +links-\d/m);

    await world.timed('merge', async () => shard('merge', '2', '3', '--wait', '--timeout', '4m'));
    await untilRanges('[min, max)');
    await load.waitForProgress();
    const events = async (): Promise<string> =>
      world.provider.kubectl('get', 'events', '-n', world.namespace, '--field-selector', 'reason=ReshardingCompleted');
    await expect.poll(events, { timeout: 60_000 }).toContain('split of shard 1 into 2 and 3');

    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
    world.measure('load', load.summary);
  },
);
