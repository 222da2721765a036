// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { readFixture } from '../crd/testing/rule-cases.ts';
import { resources } from '../desired/resources.ts';
import type { KubeObject } from '../ports/kube-api.ts';
import { clusters, pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const source = dirname(import.meta.dirname);
const compat = join(dirname(dirname(source)), 'compat', '0.1');
const never = new AbortController().signal;

/**
 * Creates the objects that the released operator would create, and starts their pods. The current operator has not
 * reconciled them yet.
 */
async function released(): Promise<Scene> {
  const scene = new Scene();
  const image = 'shortlink/node:0.1.0';
  scene.replaceOperator(undefined, { defaultImage: image, defaultPullPolicy: 'IfNotPresent' });
  scene.nodes.oldImages.set(image, 1);
  await scene.want({ ...(readFixture(compat, 'minimal.yaml')['spec'] as object), image });
  const { uid = '' } = (await scene.cluster()).metadata;
  const owner = { apiVersion: clusters.apiVersion, kind: clusters.kind, name: 'links', uid, controller: true };
  for (const secret of ['links-admin-token', 'links-nodes-tls']) await scene.secret(secret, [owner]);
  await scene.secret('bucket');
  const text = readFileSync(join(source, 'desired', 'testdata', 'release-0.1', 'minimal.yaml'), 'utf8');
  const objects = parseAllDocuments(text.replaceAll(/uid: .*/g, `uid: ${uid}`)).map(
    (document) => document.toJS() as KubeObject | null,
  );
  for (const object of objects) {
    const resource = Object.values(resources).find(({ kind }) => kind === object?.kind);
    if (object === null || resource === undefined) continue;
    await scene.kubectl.apply(resource, object, { fieldManager: 'shortlink-operator', force: true }, never);
  }
  for (let i = 0; i < 20; i++) {
    await scene.double.run(1000);
    scene.nodes.step();
  }
  return scene;
}

it('if release 0.1 created a cluster, the operator takes it over without restarting any pod', async () => {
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
});
