// SPDX-License-Identifier: Apache-2.0
import { isDeepStrictEqual } from 'node:util';
import { minimumLevel, newestLevel } from '@shortlink/common/levels.ts';
import { expect } from 'vitest';
import { levelOf } from '../../../../compat/tools/releases.ts';
import { staysTrueFor } from '../../../harness/wait.ts';
import type { ReleasedOperator } from '../../contract/provider.ts';
import { scenario } from '../../world/scenario.ts';
import { condition } from '../../world/tested-cluster.ts';
import type { TestedCluster } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const latestRelease = '0.11.0';
/** A release that cannot share a cluster with this one. */
const unsupportedRelease = '0.10.0';
/** Long enough for the new operator to reconcile the cluster several times. */
const watchedMs = 20_000;
const stepMs = 300_000;

scenario(
  'the latest release is upgraded and rolled back under load, and an earlier one resumes with the new image, without a lost link',
  { limitMs: 2_700_000, needs: ['release', 'objectStore', 'namespaces'], isExclusive: true },
  async (world) => {
    await upgradeUnderLoad(world);
    await resumeWithNewImage(await world.sibling('resumed'), world);
  },
);

async function upgradeUnderLoad(world: World): Promise<void> {
  const released = `shortlink/node:${latestRelease}`;
  const { node: current } = world.provider.images;
  await using operator = await world.provider.installRelease(latestRelease);
  const cluster = await world.cluster({ objectStore: (await world.objectStoreSpec()).spec });
  await expectPods(cluster, released, levelOf(latestRelease));
  await using load = await world.load(cluster);
  await upload(cluster);
  await world.timed('upgrade of the operator', async () => upgradeOperator(world, operator, cluster));

  const steps = { 'upgrade of the nodes': current, rollback: released, 'second upgrade': current };
  for (const [what, image] of Object.entries(steps)) {
    await world.timed(what, async () => {
      await cluster.apply({ image });
      await cluster.untilConverged(stepMs);
    });
    await expectPods(cluster, image, levelOf(latestRelease));
    await load.waitForProgress();
  }

  await cluster.apply({ level: newestLevel });
  await expectPods(cluster, current, newestLevel);
  await cluster.untilConverged(stepMs);
  await load.waitForProgress();
  await upload(cluster);
  expect(await endpointPorts(world)).toEqual(['grpc', 'http', 'https', 'live', 'tls-grpc', 'tls-live']);

  expect(await load.verdict()).toEqual([]);
  world.measure('load', load.summary);
  expect(load.failures).toEqual([]);
  await expect.poll(async () => load.uncountedVisits(), { timeout: 60_000, interval: 1000 }).toBe(0);
  await cluster.delete();
}

async function resumeWithNewImage(world: World, report: World): Promise<void> {
  const level = levelOf(unsupportedRelease);
  const { node: current } = world.provider.images;
  await using operator = await world.provider.installRelease(unsupportedRelease);
  const cluster = await world.cluster({ level, objectStore: (await world.objectStoreSpec()).spec });
  await expectPods(cluster, `shortlink/node:${unsupportedRelease}`, level);
  const ids = await cluster.nodeIds();
  await using load = await world.load(cluster);
  await upload(cluster);
  // Some links are in chunks, and the later ones only on the volumes.
  await load.waitForProgress();
  await load.stop();

  await upgradeOperator(world, operator, cluster);
  expect(await cluster.condition('Degraded')).toMatchObject({
    reason: 'Refused',
    message: expect.stringMatching(/spec\.image to release 0\.11 first, or .*spec\.suspend/),
  });
  await cluster.apply({ suspend: true });
  await cluster.until(
    'the pods to be deleted',
    (seen) => seen.status?.replicas === 0 && condition(seen, 'Suspended')?.status === 'True',
    stepMs,
  );
  await report.timed('resumption with the new image', async () => {
    await cluster.apply({ suspend: false, image: current });
    await cluster.untilConverged(stepMs);
  });
  await expectPods(cluster, current, minimumLevel);
  expect(await cluster.nodeIds()).toEqual(ids);
  expect(await load.verdict()).toEqual([]);
  report.measure('load before the suspension', load.summary);
}

/** Checks that the upgrade changes neither the pods, nor their template, nor their configuration file. */
async function upgradeOperator(world: World, operator: ReleasedOperator, cluster: TestedCluster): Promise<void> {
  const read = async (object: string, path: string): Promise<string> =>
    world.provider.kubectl('get', object, '-n', world.namespace, '-o', `jsonpath={${path}}`);
  const state = async () => ({
    pods: await cluster.podUids(),
    restarts: await read('pods', '.items[*].status.containerStatuses[*].restartCount'),
    hash: await read('statefulset/links', '.spec.template.metadata.annotations.shortlink\\.dev/pod-hash'),
    files: await read('configmap/links-config', '.data'),
  });
  const before = await state();
  expect(before.hash).toMatch(/^[0-9a-f]{16}$/);
  await operator.upgrade();
  expect(await operatorTag(world)).toBe(world.provider.images.node.split(':').at(-1));
  // A change of the spec shows when the new operator has reconciled the cluster.
  await cluster.apply({ progressDeadline: '1h' });
  await cluster.until(
    'the new operator to reconcile the cluster',
    ({ metadata, status }) => status?.observedGeneration === metadata.generation,
    stepMs,
  );
  await staysTrueFor(watchedMs, 'the pods are the same', async () => isDeepStrictEqual(await state(), before));
}

async function expectPods(cluster: TestedCluster, image: string, level: number): Promise<void> {
  await cluster.until(`feature level ${level}`, ({ status }) => status?.level?.current === level, stepMs);
  expect((await cluster.pods()).map(({ spec }) => spec.containers[0]?.image)).toEqual(Array(3).fill(image));
}

async function upload(cluster: TestedCluster): Promise<void> {
  await cluster.requestUpload();
  await cluster.untilUploaded(stepMs);
}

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
