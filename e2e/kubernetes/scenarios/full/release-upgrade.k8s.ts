// SPDX-License-Identifier: Apache-2.0
import { isDeepStrictEqual } from 'node:util';
import { newestLevel } from '@shortlink/common/levels.ts';
import { expect } from 'vitest';
import { levelOf } from '../../../../compat/tools/releases.ts';
import { staysTrueFor } from '../../../harness/wait.ts';
import { scenario } from '../../world/scenario.ts';
import type { World } from '../../world/world.ts';

const release = '0.9.0';
const releasedLevel = levelOf(release);
/** Long enough for the new operator to reconcile the cluster several times. */
const watchedMs = 20_000;
const stepMs = 300_000;

scenario(
  'a cluster can be upgraded from the latest release under load, without a failed request or a lost link or click',
  { limitMs: 1_800_000, needs: ['release', 'objectStore'], isExclusive: true },
  async (world) => {
    await using operator = await world.provider.installRelease(release);
    const cluster = await world.cluster({ objectStore: (await world.objectStoreSpec()).spec });
    await cluster.until(
      'the cluster to report the released feature level',
      ({ status }) => status?.level?.current === releasedLevel,
      stepMs,
    );
    const images = async () => (await cluster.pods()).map(({ spec }) => spec.containers[0]?.image);
    expect(await images()).toEqual(Array(3).fill(`shortlink/node:${release}`));
    await using load = await world.load(cluster);
    await cluster.requestUpload();
    await cluster.untilUploaded(stepMs);

    const uids = await cluster.podUids();
    await world.timed('upgrade of the operator', async () => operator.upgrade());
    expect(await operatorTag(world)).toBe(world.provider.images.node.split(':').at(-1));
    await staysTrueFor(watchedMs, 'the pods are the same', async () =>
      isDeepStrictEqual(await cluster.podUids(), uids),
    );

    await world.timed('upgrade of the nodes', async () => {
      await cluster.apply({ image: world.provider.images.node });
      await cluster.untilConverged(stepMs);
    });
    expect(await images()).toEqual(Array(3).fill(world.provider.images.node));
    expect((await cluster.read())?.status?.level?.current).toBe(releasedLevel);

    await cluster.apply({ level: newestLevel });
    await cluster.until('the new feature level', ({ status }) => status?.level?.current === newestLevel, stepMs);
    await cluster.untilConverged(stepMs);
    await load.waitForProgress();
    await cluster.requestUpload();
    await cluster.untilUploaded(stepMs);
    expect(await endpointPorts(world)).toEqual(['grpc', 'http', 'https', 'live', 'tls-grpc', 'tls-live']);

    expect(await load.verdict()).toEqual([]);
    expect(load.failures).toEqual([]);
    await expect.poll(async () => load.uncountedVisits(), { timeout: 60_000, interval: 1000 }).toBe(0);
    world.measure('load', load.summary);
  },
);

async function operatorTag({ provider }: World): Promise<string | undefined> {
  const output = 'jsonpath={.items[*].spec.template.spec.containers[0].image}';
  const image = await provider.kubectl('get', 'deployments', '-n', 'shortlink-system', '-o', output);
  return image.trim().split(':').at(-1);
}

/**
 * Returns the port names in all EndpointSlices of the API Service. A pod that lacks a port would appear in a separate
 * EndpointSlice, which would repeat the other names.
 */
async function endpointPorts({ provider, namespace }: World): Promise<readonly string[]> {
  const slices = ['endpointslices', '-n', namespace, '-l', 'kubernetes.io/service-name=links-api'];
  const names = await provider.kubectl('get', ...slices, '-o', 'jsonpath={.items[*].ports[*].name}');
  return names.trim().split(' ').toSorted();
}
