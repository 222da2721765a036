// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { resources } from '../desired/resources.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;

test('a manually scaled StatefulSet is restored to the desired number of replicas', async () => {
  const scene = new Scene();
  await scene.want({});
  await scene.settle();
  const { apiVersion, kind } = resources.statefulSet;
  const scaled = { apiVersion, kind, metadata: { name: 'links', namespace: 'default' }, spec: { replicas: 1 } };
  await scene.kubectl.apply(resources.statefulSet, scaled, { fieldManager: 'kubectl', force: true }, never);
  const { status } = await scene.settle();
  expect(status).toMatchObject({ replicas: 3, readyReplicas: 3 });
});
