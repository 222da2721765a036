// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { beforeEach, describe, expect, it, test } from 'vitest';
import { claims, storageClasses, volumes } from '../../testing/kinds/infrastructure.ts';
import type { PersistentVolumeClaim } from '../../testing/kinds/infrastructure.ts';
import { clusters } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;

let scene: Scene;
beforeEach(() => {
  scene = new Scene();
});

async function rounds(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await scene.round();
}

async function classes(): Promise<unknown[]> {
  const list = await scene.kubectl.list(claims, {}, never);
  return (list.items as readonly PersistentVolumeClaim[]).map(({ spec }) => spec.storageClassName);
}

async function deleteCluster(): Promise<void> {
  await scene.kubectl.delete(clusters, { namespace: 'default', name: 'links' }, { propagation: 'Background' }, never);
  await rounds(5);
}

describe('a recreated cluster', () => {
  it(
    'gets volumes from the new storage class if the previous storage class did not exist',
    { tags: ['slow'] },
    async () => {
      await scene.want({ storage: { size: '1Gi', storageClassName: 'fast-ssd' } });
      await rounds(20);
      await deleteCluster();
      expect(await classes()).toEqual(['fast-ssd', 'fast-ssd', 'fast-ssd']);
      await scene.want({ storage: { size: '1Gi', storageClassName: 'standard' } });
      await scene.settle();
      expect(await classes()).toEqual(['standard', 'standard', 'standard']);
    },
  );

  it('gets volumes from the new storage class if the old claims stayed unbound for lack of a default class', async () => {
    const [standard] = (await scene.kubectl.list(storageClasses, {}, never)).items;
    const { apiVersion, kind } = storageClasses;
    await scene.kubectl.delete(storageClasses, { namespace: undefined, name: 'standard' }, {}, never);
    await scene.want({});
    await rounds(20);
    await deleteCluster();
    const ssd = { ...standard, apiVersion, kind, metadata: { name: 'ssd' } };
    await scene.kubectl.create(storageClasses, ssd, never);
    await scene.want({ storage: { size: '1Gi', storageClassName: 'ssd' } });
    await scene.settle();
    expect(await classes()).toEqual(['ssd', 'ssd', 'ssd']);
  });

  it('keeps its existing volumes, even if the spec names another storage class', async () => {
    await scene.want({});
    await scene.settle();
    const before = await scene.kubectl.list(volumes, {}, never);
    await deleteCluster();
    await scene.want({ storage: { size: '1Gi', storageClassName: 'fast-ssd' } });
    await scene.settle();
    const after = await scene.kubectl.list(volumes, {}, never);
    expect(after.items.map(({ metadata }) => metadata.uid)).toEqual(before.items.map(({ metadata }) => metadata.uid));
  });
});

test('an unbound claim is resized when the size in the spec changes', async () => {
  await scene.want({ storage: { size: '60Ti', storageClassName: 'fast-ssd' } });
  await rounds(20);
  // The CRD validation rule compares a new size with `status.volumeSize`.
  expect((await scene.cluster()).status).toMatchObject({ volumeSize: '0' });
  await scene.want({ storage: { size: '2Gi', storageClassName: 'fast-ssd' } });
  await rounds(20);
  const list = await scene.kubectl.list(claims, {}, never);
  const sizes = (list.items as readonly PersistentVolumeClaim[]).map(({ spec }) => spec.resources?.requests?.storage);
  expect(sizes).toEqual(['2Gi', '2Gi', '2Gi']);
});

test('if a quota blocks a scale-up, reverting the scale-up leaves no extra volume claims', async () => {
  await scene.want({});
  await scene.settle();
  scene.double.core.admission = ({ kind, metadata }) =>
    kind === 'Pod' && metadata.name === 'links-4' ? 'exceeded quota: team' : undefined;
  await scene.want({ replicas: 5 });
  await rounds(20);
  expect((await scene.cluster()).status?.plan?.waitingFor).toContain('exceeded quota: team');
  await scene.want({ replicas: 3 });
  const { status } = await scene.settle();
  expect(status).toMatchObject({ replicas: 3, readyReplicas: 3 });
  const { items } = await scene.kubectl.list(claims, {}, never);
  expect(items.map(({ metadata }) => metadata.name).toSorted()).toEqual([0, 1, 2].map((i) => `data-links-${i}`));
});
