// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import type { KubeObject } from '../../../../operator/src/ports/kube-api.ts';
import { eventually } from '../../../harness/wait.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';

scenario(
  'a cluster scales from three nodes to five and back under load, without a failed request or a leftover volume',
  { limitMs: 600_000, isExclusive: true },
  async (world) => {
    const cluster = await world.cluster();
    const ids = await cluster.nodeIds();
    await using load = await world.load(cluster);
    await world.timed('scaling from 3 to 5 nodes', async () => {
      await cluster.apply({ replicas: 5 });
      await cluster.untilConverged(240_000);
    });
    await load.waitForProgress();
    await world.timed('scaling from 5 to 3 nodes', async () => {
      await cluster.apply({ replicas: 3 });
      await cluster.untilConverged(300_000);
    });
    await load.waitForProgress();
    expect(await cluster.nodeIds()).toEqual(ids);
    // The operator deletes the volumes of removed nodes before its plan is complete.
    await cluster.until('the operator to have no plan', ({ status }) => status?.plan === undefined, 60_000);
    // Kubernetes keeps listing a deleted PVC until its finalizer is removed.
    let claims: readonly KubeObject[] = [];
    const areGone = async (): Promise<boolean> => {
      claims = await world.objects.list(kinds.claims, world.namespace, cluster.selector);
      return claims.every(({ metadata }) => metadata.deletionTimestamp === undefined);
    };
    await eventually('the PVCs of the removed nodes to be deleted', areGone, 60_000);
    expect(claims.map(({ metadata }) => metadata.name).toSorted()).toEqual([
      'data-links-0',
      'data-links-1',
      'data-links-2',
    ]);
    expect(await load.verdict()).toEqual([]);
    world.measure('load', load.summary);
    expect(load.failures).toEqual([]);
  },
);
