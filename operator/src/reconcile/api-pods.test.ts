// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it } from 'vitest';
import { resources } from '../desired/resources.ts';
import { ClusterError } from '../ports/cluster-api.ts';
import type { KubeObject } from '../ports/kube-api.ts';
import { pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

interface Service extends KubeObject {
  readonly spec?: { readonly selector: object };
}

const all = ['links-0', 'links-1', 'links-2'];

async function running() {
  const scene = new Scene();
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
  /** Returns the pods of the API Service after some seconds. */
  const after = async (seconds: number, change: Partial<typeof faults>): Promise<readonly string[]> => {
    Object.assign(faults, change);
    await scene.rounds(seconds);
    expect(selectedBy('links-redirect')).toEqual(all);
    return selectedBy('links-api');
  };
  return { scene, after };
}

it('pods without a quorum leave only the API Service, and return with the quorum', async () => {
  const { after } = await running();
  expect(await after(8, { leaderless: ['links-1'] })).toEqual(['links-0', 'links-2']);
  expect(await after(8, { leaderless: all })).toEqual([]);
  expect(await after(1, { leaderless: [] })).toEqual(all);
});

it('neither an election nor an operator that cannot reach the nodes empties the API Service', async () => {
  const { after } = await running();
  expect(await after(3, { leaderless: all })).toEqual(all);
  expect(await after(1, { leaderless: [] })).toEqual(all);
  expect(await after(3, { leaderless: all })).toEqual(all);
  expect(await after(8, { isUnreachable: true })).toEqual(all);
});

it('a pod stays out while the operator restarts, and returns during a pause', async () => {
  const { scene, after } = await running();
  await after(8, { leaderless: ['links-1'] });
  scene.replaceOperator();
  await scene.want({ paused: true });
  expect(await after(3, {})).toEqual(['links-0', 'links-2']);
  expect(await after(8, { leaderless: ['links-0'] })).toEqual(all);
});
