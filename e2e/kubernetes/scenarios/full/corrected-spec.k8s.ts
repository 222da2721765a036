// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../world/scenario.ts';
import { condition } from '../../world/tested-cluster.ts';

const statusTimeoutMs = 120_000;
const convergenceTimeoutMs = 240_000;

scenario(
  'if a spec requests a nonexistent image or too many nodes, the cluster recovers once the spec is corrected',
  { limitMs: 900_000, isExclusive: true },
  async (world) => {
    const { images } = world.provider;
    const cluster = await world.createWithoutWaiting({ image: images.bad, scheduling: { hostSpread: 'Required' } });
    await cluster.until(
      'the status to name the wrong image',
      (seen) => condition(seen, 'Degraded')?.message?.includes(images.bad) === true,
      statusTimeoutMs,
    );
    await cluster.apply({ image: images.node });
    await world.timed('startup after the image is corrected', async () => cluster.untilConverged(convergenceTimeoutMs));
    const ids = await cluster.nodeIds();

    await using load = await world.load(cluster);
    const machines = 3;
    await cluster.apply({ replicas: machines + 2 });
    await cluster.until(
      'two pods to be unschedulable',
      ({ status }) => status?.replicas === machines + 2 && status.plan?.waitingFor?.includes('Unschedulable') === true,
      statusTimeoutMs,
    );
    await cluster.apply({ replicas: machines });
    await world.timed('scaling down to the number of machines', async () =>
      cluster.untilConverged(convergenceTimeoutMs),
    );
    expect(await cluster.nodeIds()).toEqual(ids);
    await load.waitForProgress();
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
  },
);
