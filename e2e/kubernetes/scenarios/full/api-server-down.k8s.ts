// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { staysTrueFor } from '../../../harness/wait.ts';
import { scenario } from '../../world/scenario.ts';

/** Longer than the operator's lease (15 s), three liveness probes of a node (30 s) and the clients' retries (30 s). */
const outageMs = 35_000;

scenario(
  'redirects and writes continue during an API server outage, and the operator recovers afterwards',
  { limitMs: 600_000, needs: ['apiServer'], isExclusive: true },
  async (world) => {
    const cluster = await world.cluster();
    await using load = await world.load(cluster);
    await world.provider.apiServer.stop();
    try {
      await staysTrueFor(outageMs, 'no request fails', () => load.failures.length === 0);
      await load.waitForProgress();
    } finally {
      await world.provider.apiServer.start();
    }
    await world.timed('scale-up after the API server outage', async () => {
      await cluster.apply({ replicas: 4 });
      await cluster.untilConverged(300_000);
    });
    await load.waitForProgress();
    expect(await load.verdict()).toEqual([]);
    world.measure('load', load.summary);
  },
);
