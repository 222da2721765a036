// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { CrashPoint } from '../../testing/gateway/crash-points.ts';
import type { ClaimObject } from './kube/kube-views.ts';
import { claims, pods, storageClasses } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;
const storage = { size: '1Gi', storageClassName: 'fast' };

async function formed(replicas = 3): Promise<Scene> {
  const scene = new Scene();
  const [standard = expect.unreachable()] = scene.double.core.list(storageClasses);
  await scene.kubectl.create(storageClasses, { ...standard, metadata: { name: 'fast' } }, never);
  await scene.want({ replicas });
  await scene.settle();
  return scene;
}

async function expectClass(scene: Scene, name: string): Promise<void> {
  const { spec, status } = await scene.settle(() => scene.nodes.model.assertQuorums('during the change'));
  const all: readonly ClaimObject[] = scene.double.core.list(claims);
  expect(all.map((one) => one.spec?.storageClassName)).toEqual(Array(spec.replicas).fill(name));
  expect(all.filter(({ metadata }) => metadata.deletionTimestamp !== undefined)).toEqual([]);
  expect(status?.nodes?.map(({ state }) => state)).toEqual(Array(spec.replicas).fill('ALIVE'));
}

async function change(replicas: number, crash?: CrashPoint): Promise<Scene> {
  const scene = await formed(replicas);
  scene.replaceOperator(crash);
  await scene.want({ storage });
  await expectClass(scene, 'fast');
  return scene;
}

describe('a change of the storage class', { tags: ['integration'] }, () => {
  it.each([
    [3, 0],
    [4, 4],
  ])('replaces each of %i volumes once, with %i drains (K-I9)', async (replicas, drains) => {
    const { errors, nodes, operator } = await change(replicas);
    expect([errors, nodes.model.forgotten.size]).toEqual([[], replicas]);
    expect(operator.points.passed.filter((effect) => effect === 'removeNode')).toHaveLength(drains);
  });

  /** Starts a change, and returns while the second of three claims is being deleted. */
  async function halfChanged(): Promise<Scene> {
    const scene = await formed();
    await scene.want({ storage });
    const isSecondDeleted = () => scene.double.core.list(claims)[1]?.metadata.deletionTimestamp !== undefined;
    for (let i = 0; i < 200 && !isSecondDeleted(); i++) await scene.round();
    return scene;
  }

  it('can be reverted while a claim is being deleted', async () => {
    const scene = await halfChanged();
    const [first] = scene.uids(claims);
    await scene.want({ storage: { ...storage, storageClassName: 'standard' } });
    await expectClass(scene, 'standard');
    expect([scene.uids(claims)[0], scene.nodes.model.forgotten.size]).toEqual([first, 3]);
  });

  it('stops after the current volume if the field is removed', async () => {
    const scene = await halfChanged();
    await scene.want({ storage: { size: '1Gi' } });
    expect((await scene.settle()).status).toMatchObject({ summary: 'Healthy' });
    const all: readonly ClaimObject[] = scene.double.core.list(claims);
    expect(all.map(({ spec }) => spec?.storageClassName)).toEqual(['standard', 'fast', 'fast']);
  });

  it('leaves no mistyped class behind if the field is removed', async () => {
    const scene = await formed();
    await scene.want({ storage: { ...storage, storageClassName: 'fats' } });
    await scene.settle();
    await scene.want({ storage: { size: '1Gi' }, replicas: 4 });
    await expectClass(scene, 'standard');
  });

  it('gives new volumes the default class if the class of the existing ones is deleted', async () => {
    const scene = await change(3);
    await scene.kubectl.delete(storageClasses, { namespace: undefined, name: 'fast' }, {}, never);
    await scene.want({ storage: { size: '1Gi' }, replicas: 4 });
    await scene.settle();
    const all: readonly ClaimObject[] = scene.double.core.list(claims);
    expect(all.map(({ spec }) => spec?.storageClassName)).toEqual(['fast', 'fast', 'fast', 'standard']);
  });

  it('is rejected without a restart if the class does not exist, and can be corrected during a suspension', async () => {
    const scene = await formed();
    const uids = scene.uids(pods);
    await scene.want({ storage: { ...storage, storageClassName: 'fats' } });
    const { status } = await scene.settle();
    expect(status?.conditions?.find(({ type }) => type === 'Degraded')).toMatchObject({ reason: 'Refused' });
    expect(scene.uids(pods)).toEqual(uids);
    await scene.want({ suspend: true, storage: { ...storage, size: '2Gi' } });
    await scene.rounds(20);
    await scene.want({ suspend: false });
    await scene.rounds(6);
    await expectClass(scene, 'fast');
  });
});

it('the storage class changes even if the operator crashes after any deletion', { tags: ['slow'] }, async () => {
  const effects = (await change(3)).operator.points.passed;
  const deletions = effects.flatMap((effect, index) => (effect.startsWith('delete ') ? [index] : []));
  // The StatefulSet, and each claim and pod.
  expect(deletions.length).toBeGreaterThanOrEqual(7);
  for (const index of deletions) await change(3, { index, when: 'after' });
});
