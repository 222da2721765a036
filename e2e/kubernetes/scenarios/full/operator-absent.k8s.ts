// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../world/scenario.ts';

scenario(
  'while the operator is down or reinstalled, a cluster keeps serving and recovers a pod, but spec changes are deferred',
  { limitMs: 600_000, isExclusive: true },
  async (world) => {
    const cluster = await world.cluster();
    const ids = await cluster.nodeIds();
    await using load = await world.load(cluster);
    const { operator } = world.provider;
    await operator.stop();
    try {
      const uid = (await cluster.pod(2))?.metadata.uid;
      await cluster.apply({ replicas: 4 });
      await cluster.deletePod(2, 0);
      // The node stores its zone on its volume, so it can start without the operator.
      await cluster.untilPodIsBack(2, uid, 180_000);
      await load.waitForProgress();
      expect(await cluster.pods()).toHaveLength(3);
    } finally {
      await operator.start();
    }
    // Requests may have failed when links-2 was killed, but none may fail because of the planned work.
    const earlierFailures = load.failures;
    await world.timed('scale-up after the operator restarts', async () => cluster.untilConverged(240_000));
    const pods = await cluster.podUids();
    await operator.reinstall();
    await cluster.untilConverged(240_000);
    expect(await cluster.podUids()).toEqual(pods);
    await load.waitForProgress();
    const now = await cluster.nodeIds();
    for (const [pod, id] of ids) expect(now.get(pod)).toBe(id);
    expect(await load.verdict()).toEqual([]);
    world.measure('load', load.summary);
    expect(load.failures).toEqual(earlierFailures);
  },
);
