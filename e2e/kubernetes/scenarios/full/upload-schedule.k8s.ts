// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../world/scenario.ts';

scenario(
  'a scheduled upload creates chunks, and the status shows the time of the next upload',
  { limitMs: 480_000, needs: ['objectStore'] },
  async (world) => {
    const { spec } = await world.objectStoreSpec();
    const cluster = await world.cluster({ replicas: 1, objectStore: spec, chunks: { uploadSchedule: '* * * * *' } });
    await using load = await world.load(cluster);
    await world.timed('first scheduled upload', async () =>
      cluster.until(
        'a scheduled upload to complete',
        ({ status }) =>
          status?.upload?.reason === 'Schedule' &&
          status.upload.completedAt !== undefined &&
          (status.chunks?.total ?? 0) > 0,
        240_000,
      ),
    );
    expect(Date.parse((await cluster.read())?.status?.upload?.nextScheduleTime ?? '')).not.toBeNaN();
    await load.waitForProgress();
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
  },
);
