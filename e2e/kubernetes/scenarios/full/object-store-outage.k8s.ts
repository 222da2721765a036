// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { staysTrueFor } from '../../../harness/wait.ts';
import { scenario } from '../../world/scenario.ts';
import { condition } from '../../world/tested-cluster.ts';

/** Longer than the 15 s between the operator's status updates. */
const watchedMs = 20_000;

scenario(
  'during an object store outage, a cluster keeps serving and reports that its uploads are failing',
  { limitMs: 600_000, needs: ['objectStoreOutage'], isExclusive: true },
  async (world) => {
    const { store, spec } = await world.objectStoreSpec();
    const cluster = await world.cluster({ objectStore: spec });
    await using load = await world.load(cluster);
    await cluster.requestUpload();
    await cluster.untilUploaded(180_000);
    await store.stop();
    try {
      await cluster.requestUpload();
      await cluster.until(
        'the status to show that shards are waiting for the object store',
        ({ status }) => (status?.upload?.pendingShards ?? 0) > 0,
        120_000,
      );
      await cluster.until(
        'the UploadsHealthy condition to have the reason Failing',
        (seen) => condition(seen, 'UploadsHealthy')?.reason === 'Failing',
        180_000,
      );
      await staysTrueFor(watchedMs, 'no upload completes', async () => {
        const seen = await cluster.read();
        return seen?.status?.upload?.completedAt === undefined;
      });
      await load.waitForProgress();
    } finally {
      await store.start();
    }
    await world.timed('upload after the outage', async () => cluster.untilUploaded(180_000));
    await cluster.until(
      'the condition UploadsHealthy to be True',
      (seen) => condition(seen, 'UploadsHealthy')?.status === 'True',
      120_000,
    );
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
    world.measure('load', load.summary);
  },
);
