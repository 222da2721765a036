// SPDX-License-Identifier: Apache-2.0
import { beforeEach, describe, expect, it } from 'vitest';
import { owner } from '../desired/metadata.ts';
import { resources } from '../desired/resources.ts';
import type { Resource } from '../ports/kube-api.ts';
import { keyOfObject } from '../ports/resource-key.ts';
import type { PodObject } from './kube/kube-views.ts';
import { claims, clusters, pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;
const upgraded = { defaultImage: 'shortlink/node:next', defaultPullPolicy: 'Always' } as const;

let scene: Scene;
beforeEach(() => {
  scene = new Scene();
});

/** Deletes the resource and all objects of the `lost` kinds, and returns the status of a new resource without an image. */
async function recreate(...lost: readonly Resource[]) {
  for (const resource of [clusters, ...lost]) {
    for (const object of scene.double.core.list(resource))
      await scene.kubectl.delete(resource, keyOfObject(object), { propagation: 'Background' }, never);
    await scene.rounds(3);
  }
  await scene.want({ image: undefined });
  await scene.rounds(5);
  return (await scene.cluster()).status;
}

describe('a cluster that is re-created under a newer operator', { tags: ['integration'] }, () => {
  async function formed(spec = {}) {
    scene.replaceOperator(undefined, { defaultImage: 'shortlink/node:first', defaultPullPolicy: 'IfNotPresent' });
    await scene.want(spec);
    await scene.settle();
    scene.replaceOperator(undefined, upgraded);
    return scene.settle();
  }

  it.each(['Retain', 'DeleteVolumes'])('keeps its CA and its image with the policy %s', async (deletionPolicy) => {
    const { caBundle = expect.unreachable() } = (await formed({ deletionPolicy })).status ?? {};
    expect(await recreate()).toMatchObject({
      caBundle,
      image: 'shortlink/node:first',
      defaultImagePullPolicy: 'IfNotPresent',
    });
  });

  it('takes the last image that ran from its volumes if it has no CA', async () => {
    await formed({ image: 'shortlink/node:chosen', tls: { mode: 'Disabled' } });
    scene.nodes.scripted.badImages.add('shortlink/node:bad');
    await scene.want({ image: 'shortlink/node:bad' });
    await scene.rounds(20);
    expect(await recreate()).toMatchObject({ image: 'shortlink/node:chosen' });
  });

  it('gets a new CA and the new image once its volumes and Secrets are deleted', async () => {
    const before = await formed();
    const status = await recreate(claims, resources.secret);
    expect(status).toMatchObject({ image: upgraded.defaultImage, caBundle: expect.any(String) });
    expect(status?.caBundle).not.toBe(before.status?.caBundle);
  });

  it('keeps a CA that release 0.6 created with an owner, and no pod restarts for that', async () => {
    const { metadata, status } = await formed();
    const secret =
      scene.double.core.get(resources.secret, { namespace: 'default', name: 'links-ca' }) ?? expect.unreachable();
    const ownerReferences = [owner({ name: 'links', uid: metadata.uid ?? '' })];
    await scene.kubectl.replace(
      resources.secret,
      { ...secret, metadata: { ...secret.metadata, annotations: {}, ownerReferences } },
      never,
    );
    const uids = scene.uids(pods);
    scene.replaceOperator(undefined, upgraded);
    await scene.settle();
    expect(scene.uids(pods)).toEqual(uids);
    expect(await recreate(claims)).toMatchObject({ caBundle: status?.caBundle, image: 'shortlink/node:first' });
  });
});

it('a change of bootstrap replaces the pods only until the cluster has formed', { tags: ['integration'] }, async () => {
  const lastArguments = async (fromObjectStore?: object) => {
    await scene.want({ objectStore: { url: 's3://bucket/links' }, bootstrap: fromObjectStore && { fromObjectStore } });
    await scene.rounds(25);
    const all: readonly PodObject[] = scene.double.core.list(pods);
    return all.map(({ spec }) => spec?.initContainers?.[0]?.args?.at(-1));
  };
  scene.nodes.joinProblem = (pod) =>
    JSON.stringify(pod).includes('--take-over')
      ? undefined
      : { reason: 'Unreachable', message: 'the source is running' };
  expect(await lastArguments()).toEqual(Array(3).fill(undefined));
  const volumes = scene.uids(claims);
  expect(await lastArguments({ again: true })).toEqual(Array(3).fill('--again'));
  expect(await lastArguments({ again: true, discard: ['ab', 'cd'] })).toEqual(Array(3).fill('--discard=ab,cd'));
  expect(await lastArguments()).toEqual(Array(3).fill(undefined));
  expect(await lastArguments({ takeOver: true })).toEqual(Array(3).fill('--take-over'));
  expect((await scene.settle()).status?.clusterID).toBeDefined();
  expect(await lastArguments({})).toEqual(Array(3).fill('--take-over'));
  expect(scene.uids(claims)).toEqual(volumes);
});
