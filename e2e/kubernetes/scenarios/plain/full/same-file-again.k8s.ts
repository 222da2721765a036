// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { eventually } from '../../../../harness/wait.ts';
import { kinds } from '../../../world/objects.ts';
import { scenario } from '../../../world/scenario.ts';
import { condition } from '../../../world/tested-cluster.ts';
import { clusterName } from '../../../world/world.ts';

const goneMs = 120_000;
const advice = /add bootstrap\.fromObjectStore: \{\} to the spec/;

scenario(
  'if a cluster is recreated without its volumes, following the instructions in its status restores the links',
  { limitMs: 900_000, needs: ['objectStore'] },
  async (world) => {
    const { namespace, provider } = world;
    const { spec } = await world.objectStoreSpec();
    const cluster = await world.cluster({ objectStore: spec });
    const id = (await cluster.read())?.status?.clusterID;
    await using load = await world.load(cluster);
    await load.waitForProgress();
    await load.stop();
    await cluster.requestUpload();
    await cluster.untilUploaded(180_000);

    await provider.kubectl('-n', namespace, 'delete', `slc/${clusterName}`);
    await provider.kubectl('-n', namespace, 'delete', 'pvc', '--selector', cluster.selector);
    const claims = async () => world.objects.list(kinds.claims, namespace, cluster.selector);
    await eventually('the volumes to be deleted', async () => (await claims()).length === 0, goneMs);

    const again = await world.createWithoutWaiting({ objectStore: spec });
    await again.until(
      'the status to explain how to restore the links',
      (seen) =>
        advice.test(condition(seen, 'Degraded')?.message ?? '') && advice.test(seen.status?.plan?.waitingFor ?? ''),
      240_000,
    );
    await world.timed('restore from the object store', async () => {
      await again.apply({ bootstrap: { fromObjectStore: {} } });
      await again.untilConverged(300_000);
    });
    expect((await again.read())?.status?.clusterID).not.toBe(id);
    expect(await load.verdict()).toEqual([]);
    world.measure('load', load.summary);
  },
);
