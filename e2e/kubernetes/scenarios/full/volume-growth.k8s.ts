// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { eventually } from '../../../harness/wait.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { condition } from '../../world/tested-cluster.ts';

scenario(
  'if the storage size is increased, either the volumes expand online or the status reports that they cannot',
  { limitMs: 420_000 },
  async (world) => {
    const cluster = await world.cluster();
    const uids = await cluster.podUids();
    await using load = await world.load(cluster);
    const claims = async () => world.objects.list(kinds.claims, world.namespace, cluster.selector);
    const name = (await claims())[0]?.spec.storageClassName ?? 'standard';
    const storageClass = await world.objects.get(kinds.storageClasses, { namespace: undefined, name });
    await cluster.apply({ storage: { size: '2Gi' } });
    if (storageClass?.allowVolumeExpansion === true) {
      const haveGrown = async (): Promise<boolean> =>
        (await claims()).every(({ status }) => status?.capacity?.storage === '2Gi');
      await eventually('the volumes to be expanded', haveGrown, 180_000);
      await cluster.untilConverged(120_000);
      world.measure('volumes', 'grown');
    } else {
      await cluster.until(
        'the status to report that the storage class does not allow expansion',
        (seen) => /storage class does not allow expansion/.test(condition(seen, 'Degraded')?.message ?? ''),
        120_000,
      );
      world.measure('volumes', `storage class ${name} does not allow expansion, as the status reports`);
    }
    await load.waitForProgress();
    expect(await cluster.podUids()).toEqual(uids);
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
  },
);
