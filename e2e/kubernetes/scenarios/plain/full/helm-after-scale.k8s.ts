// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { scenario } from '../../../world/scenario.ts';
import { baseSpec, TestedCluster } from '../../../world/tested-cluster.ts';
import { clusterName } from '../../../world/world.ts';

const convergenceTimeoutMs = 240_000;

scenario(
  'if kubectl has scaled a cluster, a Helm upgrade reports a conflict unless --force-conflicts is set',
  { limitMs: 900_000 },
  async (world) => {
    const { namespace, provider } = world;
    const release = { namespace, name: clusterName };
    const chart = provider.clusterChart();
    const cluster = new TestedCluster(world.objects, release, {});
    await chart.install(release, baseSpec);
    await cluster.untilConverged(convergenceTimeoutMs);

    await provider.kubectl('-n', namespace, 'scale', `slc/${clusterName}`, '--replicas=4');
    await cluster.untilConverged(convergenceTimeoutMs);
    const conflict = /conflict with "kubectl" with subresource "scale".*\.spec\.replicas/s;
    await expect(chart.install(release, baseSpec)).rejects.toThrow(conflict);
    // Applying the same value causes no conflict, but kubectl remains a co-owner of the field.
    await chart.install(release, { ...baseSpec, replicas: 4 });
    await expect(chart.install(release, baseSpec)).rejects.toThrow(conflict);

    await chart.install(release, baseSpec, ['--force-conflicts']);
    await cluster.untilConverged(convergenceTimeoutMs);
    expect(await cluster.pods()).toHaveLength(3);
    // The Helm release is again the only owner of `spec.replicas`, so this upgrade causes no conflict.
    await chart.install(release, { ...baseSpec, replicas: 4 });
  },
);
