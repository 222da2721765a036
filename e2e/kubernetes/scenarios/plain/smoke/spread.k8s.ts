// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../../world/scenario.ts';
import type { TestedCluster } from '../../../world/tested-cluster.ts';

const convergenceTimeoutMs = 180_000;

scenario(
  'without zone labels, pods are spread over machines, and PodsSpread names any pods that share a machine',
  { limitMs: 420_000 },
  async (world) => {
    const cluster = await world.timed('new cluster', async () => world.cluster());
    expect(new Set(await machinesOf(cluster)).size).toBe(3);
    expect(await cluster.condition('PodsSpread')).toMatchObject({ status: 'True', reason: 'Apart' });

    const uid = (await cluster.pod(0))?.metadata.uid;
    await world.timed('replacement of a deleted pod', async () => {
      await cluster.deletePod(0);
      await cluster.untilPodIsBack(0, uid, convergenceTimeoutMs);
    });

    await cluster.apply({ replicas: 4 });
    await cluster.untilConverged(convergenceTimeoutMs);
    const machines = await machinesOf(cluster);
    const sharing = [0, 1, 2].find((ordinal) => machines[ordinal] === machines[3]);
    expect(await cluster.condition('PodsSpread')).toMatchObject({
      status: 'False',
      reason: 'MachineShared',
      message: expect.stringMatching(new RegExp(`links-${sharing}.*links-3`)) as string,
    });
    // A node logs this message if it does not learn its zone within 30 s.
    for (const { metadata } of await cluster.pods())
      expect(await world.provider.podLog(world.namespace, metadata.name)).not.toContain('zone unknown');
  },
);

async function machinesOf(cluster: TestedCluster): Promise<readonly (string | undefined)[]> {
  return (await cluster.pods()).map(({ spec }) => spec.nodeName);
}
