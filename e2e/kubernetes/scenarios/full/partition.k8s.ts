// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../world/scenario.ts';

scenario(
  'a cluster keeps serving and stays linearizable while a node is partitioned, and the node rejoins afterwards',
  { limitMs: 600_000, needs: ['partition'], isExclusive: true },
  async (world) => {
    const cluster = await world.cluster({ ring: { outAfter: '10m' } });
    const ids = await cluster.nodeIds();
    await using load = await world.load(cluster);
    const leader = (await cluster.read())?.status?.shards?.[0]?.leader ?? 'links-0';
    const machine = (await cluster.pod(Number(leader.split('-').at(-1))))?.spec.nodeName ?? '';
    await world.provider.machines.disconnect(machine);
    try {
      await cluster.until(
        'the node to be DOWN and every shard to be led by another node',
        ({ status }) =>
          status?.nodes?.some(({ pod, state }) => pod === leader && state === 'DOWN') === true &&
          status.shards?.every((shard) => shard.leader !== undefined && shard.leader !== leader) === true,
        180_000,
      );
      await load.waitForProgress(120_000);
    } finally {
      await world.provider.machines.reconnect(machine);
    }
    await world.timed('convergence after the partition heals', async () => cluster.untilConverged(240_000));
    await load.waitForProgress();
    expect(await cluster.nodeIds()).toEqual(ids);
    expect(await load.verdict()).toEqual([]);
    world.measure('load', load.summary);
  },
);
