// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../world/scenario.ts';

scenario(
  'while a node is partitioned, the cluster stays linearizable and replicates its chunks, and the node then rejoins',
  { limitMs: 900_000, needs: ['partition', 'objectStore'], isExclusive: true },
  async (world) => {
    const { spec } = await world.objectStoreSpec();
    const cluster = await world.cluster({ objectStore: spec, ring: { outAfter: '30s' } });
    const ids = await cluster.nodeIds();
    await using load = await world.load(cluster);
    await cluster.requestUpload();
    await cluster.untilUploaded(180_000);
    const before = (await cluster.read())?.status;
    const leader = before?.shards?.[0]?.leader ?? 'links-0';
    const machine = (await cluster.pod(Number(leader.split('-').at(-1))))?.spec.nodeName ?? '';
    await world.provider.machines.disconnect(machine);
    try {
      await cluster.until(
        'the node to be OUT and every shard to be led by another node',
        ({ status }) =>
          status?.nodes?.some(({ pod, state }) => pod === leader && state === 'OUT') === true &&
          status.shards?.every((shard) => shard.leader !== undefined && shard.leader !== leader) === true,
        300_000,
      );
      await cluster.until(
        'every chunk to have two copies on other nodes',
        ({ status }) => {
          const { total = 0, underReplicated = 1 } = status?.chunks ?? {};
          const others = status?.nodes?.filter(({ pod }) => pod !== leader) ?? [];
          const copies = others.reduce((sum, { chunksHeld = 0 }) => sum + chunksHeld, 0);
          return underReplicated === 0 && total > 0 && copies >= 2 * total;
        },
        180_000,
      );
      expect((await cluster.read())?.status?.ring?.epoch).toBeGreaterThan(before?.ring?.epoch ?? 0);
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
