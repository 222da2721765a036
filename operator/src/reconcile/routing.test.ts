// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it } from 'vitest';
import { SeededRandom } from '../../testing/seeded-random.ts';
import { resources } from '../desired/resources.ts';
import { ClusterError } from '../ports/cluster-api.ts';
import type { KubeObject } from '../ports/kube-api.ts';
import { pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

interface Service extends KubeObject {
  readonly spec?: { readonly selector: object };
}

const all = ['links-0', 'links-1', 'links-2'];

async function running(seed = 1) {
  const scene = new Scene(seed);
  await scene.want({});
  await scene.settle();
  const faults = { leaderless: [] as readonly string[], isUnreachable: false };
  const report = scene.nodes.report.bind(scene.nodes);
  scene.nodes.report = async (address) => {
    if (faults.isUnreachable) throw new ClusterError('connection refused', false);
    const real = await report(address);
    return faults.leaderless.includes(real.name)
      ? { ...real, waitingFor: 'a leader', leaders: [], ring: undefined }
      : real;
  };
  const selectedBy = (name: string): readonly string[] => {
    const service: Service | undefined = scene.double.core.get(resources.service, { namespace: 'default', name });
    const selector = service?.spec?.selector ?? expect.unreachable();
    return scene.double.core
      .list(pods)
      .filter(({ metadata }) => Object.entries(selector).every(([label, value]) => metadata.labels?.[label] === value))
      .map(({ metadata }) => metadata.name);
  };
  /** Returns the pods of both Services after some seconds. */
  const after = async (seconds: number, change: Partial<typeof faults>): Promise<readonly string[]> => {
    Object.assign(faults, change);
    await scene.rounds(seconds);
    expect(selectedBy('links-redirect')).toEqual(selectedBy('links-api'));
    return selectedBy('links-api');
  };
  return { scene, after, faults, selectedBy };
}

it('a pod without a quorum gets traffic only while no pod has one', async () => {
  const { scene, after } = await running();
  expect(await after(8, { leaderless: ['links-1'] })).toEqual(['links-0', 'links-2']);
  expect((await scene.cluster()).status).toMatchObject({ cutOffPods: ['links-1'], readyPods: '2/3' });
  expect(await after(8, { leaderless: all })).toEqual(all);
  expect(await after(2, { leaderless: ['links-0', 'links-2'] })).toEqual(['links-1']);
  expect(await after(1, { leaderless: [] })).toEqual(all);
  expect((await scene.cluster()).status?.cutOffPods).toBeUndefined();
});

it('neither an election nor an operator that cannot reach the nodes changes the Services', async () => {
  const { after } = await running();
  expect(await after(3, { leaderless: all })).toEqual(all);
  expect(await after(1, { leaderless: [] })).toEqual(all);
  expect(await after(3, { leaderless: ['links-1'] })).toEqual(all);
  expect(await after(8, { isUnreachable: true })).toEqual(all);
});

it('neither of them returns a pod that is cut off', async () => {
  const { after } = await running();
  await after(8, { leaderless: ['links-1'] });
  expect(await after(3, { leaderless: all })).toEqual(['links-0', 'links-2']);
  expect(await after(8, { leaderless: ['links-1'], isUnreachable: true })).toEqual(['links-0', 'links-2']);
});

it('a pod stays out while the operator restarts, and a pause does not stop the routing', async () => {
  const { scene, after } = await running();
  await after(8, { leaderless: ['links-1'] });
  scene.replaceOperator();
  await scene.want({ paused: true });
  expect(await after(3, {})).toEqual(['links-0', 'links-2']);
  expect(await after(8, { leaderless: ['links-0'] })).toEqual(['links-1', 'links-2']);
});

it.each([1, 2, 3, 4])('the Services follow random partitions, wherever the operator stops (seed %i)', async (seed) => {
  const { scene, after, faults, selectedBy } = await running(seed);
  const random = new SeededRandom(seed);
  const isNeverEmpty = (): void => {
    for (const service of ['links-redirect', 'links-api']) expect(selectedBy(service)).not.toEqual([]);
  };
  for (let partition = 0; partition < 8; partition++) {
    // Pods change sides at any moment, so that a write can follow an observation that is already outdated.
    for (let change = random.int(3); change >= 0; change--) {
      faults.leaderless = all.filter(() => random.int(2) === 0);
      scene.replaceOperator({ index: random.int(12), when: random.int(2) === 0 ? 'before' : 'after' });
      for (let round = random.int(8); round >= 0; round--) await scene.round(isNeverEmpty);
    }
    scene.replaceOperator();
    const withQuorum = all.filter((pod) => !faults.leaderless.includes(pod));
    expect(await after(9, {})).toEqual(withQuorum.length === 0 ? all : withQuorum);
  }
});
