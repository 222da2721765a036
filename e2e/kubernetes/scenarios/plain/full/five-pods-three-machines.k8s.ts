// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../../world/scenario.ts';
import { condition } from '../../../world/tested-cluster.ts';

const stepMs = 300_000;

scenario(
  'with five pods on three machines and no zones, every shard keeps quorum when a machine with two pods fails',
  { limitMs: 1_200_000, needs: ['power'] },
  async (world) => {
    const cluster = await world.cluster({ shards: { initial: 4 }, scheduling: { zoneLabel: 'example.com/no-zone' } });
    await using load = await world.load(cluster);
    await cluster.apply({ replicas: 5 });
    await cluster.untilConverged(stepMs);
    await cluster.until(
      'the new nodes to take over shards',
      ({ status }) =>
        status?.nodes?.every(({ shardsLed = 0 }) => shardsLed <= 1) === true &&
        status.shards?.every(({ voters, learners }) => voters === 3 && learners === 0) === true,
      stepMs,
    );
    // The PodsSpread condition reports whether any shard would lose its quorum if one machine failed.
    const spread = (await cluster.condition('PodsSpread'))?.message;
    expect(spread).toContain('every shard keeps quorum');
    expect(spread).not.toContain('quorum is lost');

    const machine = (await cluster.pod(4))?.spec.nodeName ?? '';
    await world.provider.machines.off(machine);
    try {
      await cluster.until(
        'two nodes to be DOWN and every shard to have a leader',
        (seen) =>
          (seen.status?.nodes?.filter(({ state }) => state === 'DOWN').length ?? 0) >= 2 &&
          condition(seen, 'Ready')?.status === 'True',
        stepMs,
      );
      await load.waitForProgress(stepMs);
    } finally {
      await world.provider.machines.on(machine);
    }
    await cluster.untilConverged(stepMs);
    expect(await load.verdict()).toEqual([]);
    world.measure('load', load.summary);
  },
);
