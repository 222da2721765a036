// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { claims, storageClasses } from '../../testing/kinds/infrastructure.ts';
import type { PersistentVolumeClaim } from '../../testing/kinds/infrastructure.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;

test('storage.size can be lowered again after a volume expansion has failed', { tags: ['integration'] }, async () => {
  const scene = new Scene();
  await scene.want({});
  await scene.settle();
  const { items } = await scene.kubectl.list(storageClasses, {}, never);
  for (const { apiVersion, kind, metadata } of items) {
    const change = { apiVersion, kind, metadata: { name: metadata.name }, parameters: { expansion: 'fails' } };
    await scene.kubectl.apply(storageClasses, change, { fieldManager: 'test', force: true }, never);
  }
  const requests = async (): Promise<unknown[]> => {
    const list = await scene.kubectl.list(claims, {}, never);
    return (list.items as readonly PersistentVolumeClaim[]).map(({ spec }) => spec.resources?.requests?.storage);
  };
  await scene.want({ storage: { size: '60Ti' } });
  for (let i = 0; i < 10; i++) await scene.round();
  expect(await requests()).toEqual(['60Ti', '60Ti', '60Ti']);
  const { status } = await scene.cluster();
  expect(status).toMatchObject({
    volumeSize: '1Gi',
    plan: { waitingFor: expect.stringContaining('from 1Gi to 60Ti') },
  });
  expect(scene.operator.reported.filter((reason) => reason.includes('must have the new size'))).toEqual([]);

  await scene.want({ storage: { size: '2Gi' } });
  for (let i = 0; i < 10; i++) await scene.round();
  expect(await requests()).toEqual(['2Gi', '2Gi', '2Gi']);
});
