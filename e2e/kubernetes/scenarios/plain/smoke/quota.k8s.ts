// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../../world/scenario.ts';
import { condition } from '../../../world/tested-cluster.ts';
import { quotaName } from '../../../world/world.ts';

scenario(
  'if a quota blocks the third pod, the status names the quota, and raising the quota lets the pod start',
  { limitMs: 420_000 },
  async (world) => {
    const { quota = {} } = world.provider;
    await world.setQuota({ ...quota, pods: '2' });
    const cluster = await world.createWithoutWaiting();
    const words = `exceeded quota: ${quotaName}, requested: pods=1, used: pods=2, limited: pods=2`;
    await cluster.until(
      'the status to name the quota',
      (seen) =>
        condition(seen, 'Degraded')?.message?.includes(words) === true &&
        seen.status?.plan?.waitingFor?.includes(words) === true,
      120_000,
    );
    expect(await cluster.condition('Degraded')).toMatchObject({ status: 'True', reason: 'PodRefused' });
    await world.timed('startup of the third pod after the quota is raised', async () => {
      await world.setQuota(quota);
      await cluster.untilConverged(180_000);
    });
  },
);
