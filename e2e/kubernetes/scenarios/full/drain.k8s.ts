// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { eventually } from '../../../harness/wait.ts';
import { cordon, tryEvict } from '../../world/drains.ts';
import { scenario } from '../../world/scenario.ts';

scenario(
  'when two machines are drained, the second pod cannot be evicted until the first pod is ready again',
  { limitMs: 600_000, isExclusive: true },
  async (world) => {
    const cluster = await world.cluster();
    await using load = await world.load(cluster);
    const [first = '', second = ''] = [(await cluster.pod(0))?.spec.nodeName, (await cluster.pod(1))?.spec.nodeName];
    const uids = await cluster.podUids();
    await cordon(world, first, true);
    await cordon(world, second, true);
    try {
      await eventually('the first eviction', async () => tryEvict(world, 'links-0'), 60_000);
      // The first pod cannot be ready yet, so the disruption budget forbids another eviction.
      expect(await tryEvict(world, 'links-1')).toBe(false);
      await load.waitForProgress();
      await cordon(world, first, false);
      await cluster.untilPodIsBack(0, uids.get('links-0'), 180_000);
      await eventually('the second eviction', async () => tryEvict(world, 'links-1'), 180_000);
    } finally {
      await cordon(world, first, false);
      await cordon(world, second, false);
    }
    await cluster.untilPodIsBack(1, uids.get('links-1'), 180_000);
    await cluster.untilConverged(180_000);
    await load.waitForProgress();
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
  },
);
