// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { beforeEach, expect, it } from 'vitest';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { isTrue } from './kube/kube-views.ts';
import { pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

/** The status that Helm and Flux compute for a custom resource. */
function kstatus({ metadata, status }: ShortLinkCluster): 'InProgress' | 'Failed' | 'Current' {
  if (status?.observedGeneration !== metadata.generation) return 'InProgress';
  const first = status?.conditions?.find(
    (one) => one.status === 'True' && ['Reconciling', 'Stalled'].includes(one.type),
  );
  if (first !== undefined) return first.type === 'Stalled' ? 'Failed' : 'InProgress';
  return isTrue(status?.conditions, 'Ready') ? 'Current' : 'InProgress';
}

let scene: Scene;

async function upgrade(change: Parameters<Scene['want']>[0], rounds = 100) {
  await scene.want(change);
  for (let i = 0; i < rounds && kstatus(await scene.cluster()) === 'InProgress'; i++) await scene.round();
  const cluster = await scene.cluster();
  return `${kstatus(cluster)} ${cluster.status?.readyPods}`;
}

beforeEach(async () => {
  scene = new Scene();
  scene.nodes.scripted.badImages.add('node:typo');
  await upgrade({ image: 'node:a', imagePullPolicy: 'Never' });
});

it('waits until every pod has been replaced or added', async () => {
  const before = scene.uids(pods);
  expect(await upgrade({ image: 'node:b' })).toBe('Current 3/3');
  expect(scene.uids(pods).filter((uid) => before.includes(uid))).toEqual([]);
  expect(await upgrade({ replicas: 4 })).toBe('Current 4/4');
});

it('fails on a missing image while the cluster stays Ready, and waits for the rollback', async () => {
  expect(await upgrade({ image: 'node:typo' })).toBe('Failed 2/3');
  expect(isTrue((await scene.cluster()).status?.conditions, 'Ready')).toBe(true);
  expect(await upgrade({ image: 'node:a' })).toBe('Current 3/3');
});

it('lets the kubelet retry a pull before it fails, and resumes once the image exists', async () => {
  expect(await upgrade({ image: 'node:typo', imagePullPolicy: 'IfNotPresent' }, 20)).toBe('InProgress 2/3');
  await scene.double.run(120_000);
  expect(await upgrade({}, 2)).toBe('Failed 2/3');
  scene.nodes.scripted.badImages.clear();
  await scene.rounds(3);
  expect(kstatus(await scene.cluster())).toBe('InProgress');
  expect(await upgrade({})).toBe('Current 3/3');
});

it('fails on a missing image outside a rolling update', async () => {
  scene = new Scene();
  scene.nodes.scripted.badImages.add('node:typo');
  expect(await upgrade({ image: 'node:typo', imagePullPolicy: 'Never' }, 30)).toBe('Failed 0/3');
  expect(await upgrade({ image: 'node:a' })).toBe('Current 3/3');
});

it('does not wait for a feature level, but still fails on a rejected change', async () => {
  expect(await upgrade({ level: 99 })).toBe('Current 3/3');
  expect((await scene.cluster()).status?.level?.message).toContain('Level 99 needs');
  expect(await upgrade({ replicas: 1 })).toBe('Failed 3/1');
});

it('waits neither for a failure after the rollout nor for a paused cluster', async () => {
  scene.nodes.scripted.crashing.set('links-1', 1);
  await scene.rounds(3);
  expect(await upgrade({}, 0)).toBe('Current 2/3');
  expect(await upgrade({ paused: true }, 2)).toBe('Current 2/3');
});
