// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect } from 'vitest';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { condition, isConverged } from '../../world/tested-cluster.ts';

const limitMs = 180_000;

scenario(
  'labels change without a restart, and the volumes move to another storage class without a failed request',
  { limitMs: 1_200_000, needs: ['namespaces'], isExclusive: true },
  async (world) => {
    const { objects, namespace } = world;
    const cluster = await world.cluster({ inheritedMetadata: { labels: { old: 'yes' } } });
    const ids = [...(await cluster.nodeIds()).values()];
    const uids = await cluster.podUids();
    const classes = async () => (await objects.list(kinds.claims, namespace)).map(({ spec }) => spec.storageClassName);
    const selected = async (labels: string) =>
      world.provider.kubectl('get', 'pods,pvc,secrets,sts,cm', '-n', namespace, '-l', labels, '-o', 'name');
    await using load = await world.load(cluster);

    const storageClassName = `${namespace}-fast`;
    await cluster.apply({
      storage: { storageClassName },
      inheritedMetadata: { labels: { old: undefined, team: 'web' } },
    });
    await cluster.until(
      'the missing class to be reported',
      (seen) => condition(seen, 'Degraded')?.message?.includes(`${storageClassName} does not exist`) === true,
      limitMs,
    );
    await expect.poll(async () => selected('old'), { timeout: limitMs, interval: 2000 }).toBe('');
    expect(await cluster.podUids()).toEqual(uids);

    const name = defined((await classes())[0], 'the first class');
    const previous = defined(await objects.get(kinds.storageClasses, { namespace: undefined, name }), name);
    await objects.apply(kinds.storageClasses, { ...previous, metadata: { name: storageClassName } });
    try {
      await world.timed('replacement of three volumes', async () =>
        cluster.until(
          'all nodes to be replaced',
          (seen) => isConverged(seen) && seen.status?.nodes?.every(({ id }) => !ids.includes(id)) === true,
          3 * limitMs,
        ),
      );
    } finally {
      await objects.delete(kinds.storageClasses, { namespace: undefined, name: storageClassName });
    }
    expect(await classes()).toEqual(Array(3).fill(storageClassName));
    expect(await selected('team=web')).toBe(await selected(cluster.selector));
    await load.waitForProgress();
    expect(await load.verdict()).toEqual([]);
    world.measure('load', load.summary);
    expect(load.failures).toEqual([]);
  },
);
