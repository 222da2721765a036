// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { isReady } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { baseSpec, TestedCluster } from '../../world/tested-cluster.ts';
import { clusterName } from '../../world/world.ts';

scenario(
  'Helm waits for a rolling update and rolls back a wrong image, and no request fails',
  { limitMs: 900_000, isExclusive: true },
  async (world) => {
    const { node, next, bad } = world.provider.images;
    const cluster = new TestedCluster(world.objects, { namespace: world.namespace, name: clusterName }, {});
    const upgrade = async (image: string, ...flags: readonly string[]) =>
      world.provider.clusterChart().install(cluster, { ...baseSpec, image }, ['--wait', ...flags]);
    const readyImages = async () => (await cluster.pods()).filter(isReady).map(({ spec }) => spec.containers[0]?.image);

    await upgrade(node);
    expect(await readyImages()).toEqual([node, node, node]);
    await using load = await world.load(cluster);
    await world.timed('upgrade', async () => upgrade(next));
    expect(await readyImages()).toEqual([next, next, next]);

    await world.timed('failed upgrade and rollback', async () =>
      expect(upgrade(bad, '--rollback-on-failure')).rejects.toThrow(/has been rolled back.*status: Failed.*Image/s),
    );
    expect(await readyImages()).toEqual([next, next, next]);
    expect(await load.verdict()).toEqual([]);
    world.measure('load', load.summary);
    expect(load.failures).toEqual([]);
  },
);
