// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../world/scenario.ts';

scenario(
  'if a pod is killed under load, its replacement keeps the node ID and no link is lost',
  { limitMs: 240_000 },
  async (world) => {
    const cluster = await world.cluster();
    const ids = await cluster.nodeIds();
    await using load = await world.load(cluster);
    const { shards = [] } = (await cluster.read())?.status ?? {};
    // Kill a shard leader, so that the crash also causes an election.
    const victim = Number(shards[0]?.leader?.split('-').at(-1) ?? 0);
    const uid = (await cluster.pod(victim))?.metadata.uid;
    await world.timed('replacement of the pod', async () => {
      await cluster.deletePod(victim, 0);
      await cluster.untilPodIsBack(victim, uid, 120_000);
    });
    await load.waitForProgress();
    await cluster.untilConverged(120_000);
    expect(await load.verdict()).toEqual([]);
    // The new pod reuses the volume, so it keeps its node ID.
    expect(await cluster.nodeIds()).toEqual(ids);
    world.measure('load', load.summary);
  },
);
