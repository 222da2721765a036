// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it } from 'vitest';
import { resources } from '../desired/resources.ts';
import { allowsStale } from './kube/kube-views.ts';
import type { PodObject } from './kube/kube-views.ts';
import { pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

function staleProbes(scene: Scene): readonly boolean[] {
  const all: readonly PodObject[] = scene.double.core.list(pods);
  return all.map(allowsStale);
}

it('a new cluster serves without a quorum', async () => {
  const scene = new Scene();
  await scene.want({});
  await scene.settle();
  expect(staleProbes(scene)).toEqual([true, true, true]);
});

it('a cluster of release 0.10 keeps its pods, its readiness probe and its API Service', async () => {
  const scene = new Scene();
  await scene.want({ redirect: { serveWithoutQuorum: false } });
  await scene.settle();
  const uids = scene.uids(pods);
  await scene.want({ redirect: undefined });
  await scene.forgetStatus('defaultServeWithoutQuorum');
  await scene.settle();
  expect([scene.uids(pods), staleProbes(scene)]).toEqual([uids, [false, false, false]]);
  expect(JSON.stringify(scene.double.core.list(resources.service))).not.toContain('serves-api');
});

it('a cluster without spec.replicas has three nodes, and pods that never become ready do not raise that default', async () => {
  const scene = new Scene();
  await scene.want({ replicas: undefined });
  expect((await scene.settle()).status?.readyPods).toBe('3/3');
  for (const pod of ['links-3', 'links-4']) scene.nodes.scripted.unready.add(pod);
  await scene.want({ replicas: 5 });
  await scene.rounds(10);
  expect((await scene.cluster()).status).toMatchObject({ readyPods: '3/5', defaultReplicas: 3 });
});
