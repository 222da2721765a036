// SPDX-License-Identifier: Apache-2.0
// @module-tag slow
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { configFileOf } from '../../testing/node-files.ts';
import { resources } from '../desired/resources.ts';
import { ClusterError } from '../ports/cluster-api.ts';
import { pods } from './kube/watched.ts';
import { RollbackScene } from './testing/rollback-scene.ts';
import type { Scene } from './testing/scene.ts';

// The tags are misleading, because the operator must not take a release from them.
const old = 'node:0.12.0';
const previous = 'node:stable';
const current = 'node:0.1.0';
const never = new AbortController().signal;
const bothWays = /links-0 \(0\.10\.0\).*set spec\.image to release 0\.11 first, or make a backup, set spec\.suspend/;

let world: RollbackScene;
let scene: Scene;

const images = () => world.pods().flatMap(({ spec }) => spec.containers.map(({ image }) => image));
const template = () =>
  JSON.stringify(scene.double.core.list(resources.statefulSet).map((set) => Reflect.get(set, 'spec') as unknown));
const oldPods = () => world.pods().filter(({ spec }) => spec.containers[0]?.image === old);

async function degraded() {
  return (await scene.cluster()).status?.conditions?.find(({ type }) => type === 'Degraded');
}

/** The file as the pods' own operator wrote it. It differs from what this operator would write. */
let nodeYaml: string;

function expectSameFiles(): void {
  for (const pod of oldPods()) {
    if (pod.metadata.deletionTimestamp === undefined) expect(configFileOf(scene.double.core, pod)).toBe(nodeYaml);
  }
}

beforeEach(async () => {
  world = new RollbackScene();
  ({ scene } = world);
  scene.nodes.oldImages.set(old, { version: '0.10.0', level: 11 });
  scene.nodes.oldImages.set(previous, { version: '0.11.0', level: 12 });
  await scene.want({ image: old, level: 11 });
  await scene.settle();
  nodeYaml = `${configFileOf(scene.double.core, oldPods()[0] ?? expect.unreachable())}# an earlier operator\n`;
  const { apiVersion, kind } = resources.configMap;
  const metadata = { name: 'links-config', namespace: 'default' };
  const config = { apiVersion, kind, metadata, data: { 'node.yaml': nodeYaml } };
  await scene.kubectl.apply(resources.configMap, config, { fieldManager: 'earlier', force: true }, never);
});

describe('while pods run a release before 0.11', () => {
  it('the status names both ways to upgrade, and a change reaches neither the template nor node.yaml', async () => {
    const before = { template: template(), pods: scene.uids(pods) };
    for (const change of [{}, { logLevel: 'debug' }, { replicas: 4 }]) {
      await scene.want(change);
      const { status } = await scene.settle(expectSameFiles);
      expect(await degraded()).toMatchObject({ reason: 'Refused', message: expect.stringMatching(bothWays) });
      expect(status?.conditions).toContainEqual(expect.objectContaining({ type: 'Ready', status: 'True' }));
      expect({ template: template(), pods: scene.uids(pods) }).toEqual(before);
    }
  });

  it('that also holds while the nodes do not respond', async () => {
    const before = template();
    vi.spyOn(scene.nodes, 'report').mockRejectedValue(new ClusterError('timed out', false));
    await scene.want({ logLevel: 'debug' });
    await scene.rounds(5);
    expectSameFiles();
    expect(template()).toBe(before);
  });

  it('a suspended cluster resumes with the new image, and its level rises although spec.level is lower', async () => {
    await scene.want({ suspend: true });
    await scene.settle(expectSameFiles);
    expect(images()).toEqual([]);
    await scene.want({ suspend: false, image: current });
    const { status } = await scene.settle();
    expect(images()).toEqual([current, current, current]);
    expect(status).toMatchObject({ summary: 'Healthy', level: { current: 12 } });
  });

  it('a rolling upgrade through 0.11 works', async () => {
    await scene.want({ image: previous, logLevel: 'debug' });
    await scene.settle(expectSameFiles);
    expect(images()).toEqual([previous, previous, previous]);
    expect(world.pods().filter((pod) => world.configOf(pod)?.includes('debug') === true)).toHaveLength(3);
    expect(await degraded()).toMatchObject({ status: 'False' });
    await scene.want({ image: current });
    expect((await scene.settle()).status).toMatchObject({ summary: 'Healthy', level: { current: 12 } });
  });

  it.each([10, 200])('a direct upgrade stops at the first pod, and can be rolled back after %i s', async (seconds) => {
    await scene.want({ image: current, logLevel: 'debug' });
    for (let i = 0; i < seconds; i++) await scene.round(expectSameFiles);
    expect(images().toSorted()).toEqual([current, old, old]);
    expect(world.readyPods()).toHaveLength(2);
    expect(await degraded()).toMatchObject({ reason: 'Refused' });
    const others = oldPods().map(({ metadata }) => metadata.uid);
    await scene.want({ image: old, logLevel: undefined });
    const { status } = await scene.settle(expectSameFiles);
    expect(images()).toEqual([old, old, old]);
    expect(scene.uids(pods)).toEqual(expect.arrayContaining(others));
    expect(status).toMatchObject({ readyReplicas: 3, level: { current: 11 } });
  });
});
