// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../world/scenario.ts';

scenario(
  'a scale-down can be cancelled while a node is draining, and the node remains a member',
  { limitMs: 600_000, isExclusive: true },
  async (world) => {
    const cluster = await world.cluster({ replicas: 5 });
    const ids = await cluster.nodeIds();
    await using load = await world.load(cluster);
    await cluster.apply({ replicas: 4 });
    await cluster.until(
      'a node to start draining',
      ({ status }) => status?.nodes?.some(({ state }) => state === 'DRAINING') === true,
      120_000,
    );
    await world.timed('cancelled scale-down', async () => {
      await cluster.apply({ replicas: 5 });
      await cluster.untilConverged(240_000);
    });
    await load.waitForProgress();
    expect(await cluster.nodeIds()).toEqual(ids);
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
  },
);
