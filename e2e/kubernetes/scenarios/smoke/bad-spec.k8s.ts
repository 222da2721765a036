// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { staysTrueFor } from '../../../harness/wait.ts';
import { isReady } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { condition } from '../../world/tested-cluster.ts';

/** Long enough to notice if the operator wrongly updates a second pod. */
const watchedMs = 20_000;

scenario(
  'an invalid spec is rejected, and a rolling update to a nonexistent image stops at the first pod',
  { limitMs: 420_000, isExclusive: true },
  async (world) => {
    const cluster = await world.cluster();
    const uids = await cluster.podUids();
    await expect(cluster.apply({ storage: { size: '512Mi' } })).rejects.toThrow(/cannot shrink/);
    await expect(cluster.apply({ shards: { initial: 7 } })).rejects.toThrow(/is immutable/);
    await using load = await world.load(cluster);
    const { bad } = world.provider.images;
    await cluster.apply({ image: bad });
    await cluster.until(
      'the status to report that a pod does not start',
      (seen) =>
        condition(seen, 'Degraded')?.status === 'True' && /Image/.test(condition(seen, 'Degraded')?.message ?? ''),
      180_000,
    );
    const badPods = async (): Promise<number> =>
      (await cluster.pods()).filter(({ spec }) => spec.containers[0]?.image === bad).length;
    await staysTrueFor(watchedMs, 'at most one pod has the bad image', async () => (await badPods()) <= 1);
    expect(await badPods()).toBe(1);
    const pods = await cluster.pods();
    expect(pods.filter(isReady)).toHaveLength(2);
    expect((await cluster.condition('Upgrading'))?.status).toBe('True');
    await load.waitForProgress();
    await world.timed('revert to the working image', async () => {
      await cluster.apply({ image: undefined });
      await cluster.untilConverged(180_000);
    });
    // Two pods were never updated, so the rollback did not restart them.
    const now = await cluster.podUids();
    expect([...now].filter(([name, uid]) => uids.get(name) === uid)).toHaveLength(2);
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
  },
);
