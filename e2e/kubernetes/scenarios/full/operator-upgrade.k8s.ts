// SPDX-License-Identifier: Apache-2.0
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import { staysTrueFor } from '../../../harness/wait.ts';
import { scenario } from '../../world/scenario.ts';

/** Long enough for the new operator to reconcile the cluster several times. */
const watchedMs = 30_000;

scenario(
  'upgrading the operator restarts no pod, and all ports are open after the nodes are upgraded',
  { limitMs: 780_000 },
  async (world) => {
    const cluster = await world.cluster();
    const uids = await cluster.podUids();
    await using load = await world.load(cluster);
    await world.timed('upgrade of the operator', async () => world.provider.operator.upgrade());
    await staysTrueFor(watchedMs, 'the pods are the same', async () =>
      isDeepStrictEqual(await cluster.podUids(), uids),
    );
    await load.waitForProgress();
    // Check that the new operator can scale the cluster.
    await cluster.apply({ replicas: 4 });
    await cluster.untilConverged(240_000);
    const now = await cluster.podUids();
    for (const [pod, uid] of uids) expect(now.get(pod)).toBe(uid);

    const { images } = world.provider;
    const get = async (namespace: string, path: string, ...what: readonly string[]) =>
      world.provider.kubectl('get', ...what, '-n', namespace, '-o', `jsonpath={.items[*]${path}}`);
    const operatorImage = await get('shortlink-system', '.spec.template.spec.containers[0].image', 'deployments');
    expect(operatorImage.trim().split(':').at(-1)).toBe(images.next.split(':').at(-1));
    await cluster.apply({ image: images.next });
    await cluster.untilConverged(300_000);
    // Check that all pods expose all named ports. A pod that lacks a port would appear in a separate EndpointSlice
    // without that port.
    const ports = await get(
      world.namespace,
      '.ports[*].name',
      'endpointslices',
      '-l',
      'kubernetes.io/service-name=links-api',
    );
    expect(ports.trim().split(' ').toSorted()).toEqual(['grpc', 'http', 'https', 'live', 'tls-grpc', 'tls-live']);
    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
  },
);
