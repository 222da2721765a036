// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { Fields } from '../crd/schema.ts';
import { resources } from '../desired/resources.ts';
import { releasedCluster, releasedImage, releasedObjects } from '../desired/testing/released-objects.ts';
import { clusters, pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;

/**
 * Creates the objects that the released operator would create, and starts their pods. The current operator has not
 * reconciled them yet.
 */
async function released(): Promise<Scene> {
  const scene = new Scene();
  scene.replaceOperator(undefined, { defaultImage: releasedImage, defaultPullPolicy: undefined });
  scene.nodes.oldImages.set(releasedImage, { version: '0.11.0', level: 12 });
  await scene.want(releasedCluster('minimal')['spec'] as Fields);
  const { uid = '' } = (await scene.cluster()).metadata;
  const owner = { apiVersion: clusters.apiVersion, kind: clusters.kind, name: 'links', uid, controller: true };
  for (const secret of ['links-admin-token', 'links-nodes-tls']) await scene.secret(secret, [owner]);
  await scene.secret('bucket');
  for (const object of releasedObjects('minimal', uid)) {
    const resource = Object.values(resources).find(({ kind }) => kind === object.kind) ?? expect.unreachable();
    await scene.kubectl.apply(resource, object, { fieldManager: 'shortlink-operator', force: true }, never);
  }
  for (let i = 0; i < 20; i++) {
    await scene.double.run(1000);
    scene.nodes.step();
  }
  return scene;
}

it(
  'if release 0.11 created a cluster, the operator takes it over without restarting any pod',
  { tags: ['integration'] },
  async () => {
    const scene = await released();
    const uids = async () => {
      const { items } = await scene.kubectl.list(pods, { namespace: 'default' }, never);
      return items.map(({ metadata }) => metadata.uid);
    };
    const before = await uids();
    expect(before).toHaveLength(3);
    const { status } = await scene.settle();
    expect(status).toMatchObject({ readyReplicas: 3 });
    expect(await uids()).toEqual(before);
  },
);
