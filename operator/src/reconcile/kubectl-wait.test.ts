// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { beforeEach, describe, expect, it } from 'vitest';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { podHashAnnotation } from '../desired/names.ts';
import type { ClaimObject } from './kube/kube-views.ts';
import { claims, storageClasses } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const pods = { apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true };
const never = new AbortController().signal;

/**
 * Returns whether `kubectl wait --for=condition=TYPE=false` would return. kubectl ignores a condition written for an
 * older generation (checkCondition in k8s.io/kubectl, pkg/cmd/wait/condition.go).
 */
function endsWait({ metadata, status }: ShortLinkCluster, type: string): boolean {
  const found = status?.conditions?.find((one) => one.type === type);
  return found?.status === 'False' && (found.observedGeneration ?? 0) >= (metadata.generation ?? 0);
}

let scene: Scene;

beforeEach(async () => {
  scene = new Scene();
  await scene.want({});
  await scene.settle();
});

/**
 * Runs rounds until `kubectl wait` would have returned for every condition. For each condition, returns the result of
 * `poll` at the moment when its wait would have returned.
 */
async function waitFor<T>(types: readonly string[], poll: () => Promise<T>): Promise<Record<string, T>> {
  const found: Record<string, T> = {};
  for (let round = 0; round < 300; round++) {
    const cluster = await scene.cluster();
    for (const type of types) if (!(type in found) && endsWait(cluster, type)) found[type] = await poll();
    if (types.every((type) => type in found)) return found;
    await scene.round();
  }
  throw new Error(
    `kubectl wait did not return within 300 rounds; status: ${JSON.stringify((await scene.cluster()).status)}`,
  );
}

async function podsNow(): Promise<{ readonly ready: number; readonly total: number; readonly templates: string[] }> {
  const { items } = await scene.kubectl.list(pods, {}, never);
  const { status } = await scene.cluster();
  const templates = items.map(({ metadata }) => metadata.annotations?.[podHashAnnotation] ?? '');
  return { ready: status?.readyReplicas ?? 0, total: items.length, templates: [...new Set(templates)] };
}

const restart = async (at: string) =>
  scene.want({ podTemplate: { metadata: { annotations: { 'shortlink.dev/restarted-at': at } } } });

describe('kubectl wait', () => {
  it('does not return early during a restart', async () => {
    const [before = ''] = (await podsNow()).templates;
    await restart('now');
    const found = await waitFor(['Upgrading', 'Progressing'], podsNow);
    for (const type of ['Upgrading', 'Progressing']) {
      expect(found[type], type).toMatchObject({ ready: 3, total: 3, templates: [expect.any(String)] });
      expect(found[type]?.templates, type).not.toContain(before);
    }
  });

  it.each([{ replicas: 1 }, { domains: [{ name: 'a/b' }] }])(
    'does not succeed for the rejected change %j',
    async (change) => {
      await scene.want(change);
      for (let round = 0; round < 10; round++) {
        await scene.round();
        expect(endsWait(await scene.cluster(), 'Progressing')).toBe(false);
      }
      const progressing = (await scene.cluster()).status?.conditions?.find(({ type }) => type === 'Progressing');
      expect(progressing).toMatchObject({ status: 'Unknown', reason: 'Refused' });
      await scene.want({ replicas: 3, domains: undefined });
      expect(endsWait(await scene.settle(), 'Progressing')).toBe(true);
    },
  );

  it('does not return early while two nodes are added or removed', async () => {
    for (const replicas of [5, 3]) {
      await scene.want({ replicas });
      const found = await waitFor(['Scaling', 'Progressing'], podsNow);
      expect(found).toMatchObject({
        Scaling: { ready: replicas, total: replicas },
        Progressing: { ready: replicas, total: replicas },
      });
    }
  });

  it('does not return early if a restart begins during a scale-down', { tags: ['slow'] }, async () => {
    await scene.want({ replicas: 5 });
    await scene.settle();
    await scene.want({ replicas: 3 });
    await scene.round();
    await restart('now');
    // Pods that are being removed are not restarted, and may take hours to hand over their data.
    const [before = ''] = (await podsNow()).templates;
    const poll = async () => {
      const { items } = await scene.kubectl.list(pods, {}, never);
      const old = items.filter(({ metadata }) => metadata.annotations?.[podHashAnnotation] === before);
      return { ...(await podsNow()), old: old.map(({ metadata }) => metadata.name) };
    };
    const found = await waitFor(['Scaling', 'Upgrading', 'Progressing'], poll);
    expect(found['Upgrading']).toMatchObject({ ready: 4, old: ['links-3'] });
    for (const type of ['Scaling', 'Progressing'])
      expect(found[type], type).toMatchObject({ ready: 3, total: 3, old: [] });
  });

  it('does not return early if a restart and a scale-down start together', { tags: ['slow'] }, async () => {
    await scene.want({ replicas: 5 });
    await scene.settle();
    const uidsOf = async () => {
      const { items } = await scene.kubectl.list(pods, {}, never);
      return items.filter(({ metadata }) => /-[34]$/.test(metadata.name)).map(({ metadata }) => metadata.uid);
    };
    const before = await uidsOf();
    await scene.want({ replicas: 3 });
    await restart('now');
    const seen = new Set<string | undefined>();
    for (let i = 0; i < 200 && !endsWait(await scene.cluster(), 'Progressing'); i++) {
      for (const uid of await uidsOf()) seen.add(uid);
      await scene.round();
    }
    expect([...seen].toSorted()).toEqual(before.toSorted());
    expect(await podsNow()).toMatchObject({ ready: 3, total: 3 });
  });

  it('does not return early during a volume expansion', async () => {
    await scene.want({ storage: { size: '2Gi' } });
    const found = await waitFor(['StorageResizing', 'Progressing'], async () => {
      const { items } = await scene.kubectl.list(claims, {}, never);
      return items.map((claim) => (claim as ClaimObject).status?.capacity?.storage);
    });
    const grown = ['2Gi', '2Gi', '2Gi'];
    expect(found).toEqual({ StorageResizing: grown, Progressing: grown });
  });

  it(
    'still waits for a restart or a scale-up to finish while a volume expansion is stuck',
    { tags: ['slow'] },
    async () => {
      const { items } = await scene.kubectl.list(storageClasses, {}, never);
      for (const { apiVersion, kind, metadata } of items) {
        const change = { apiVersion, kind, metadata: { name: metadata.name }, parameters: { expansion: 'fails' } };
        await scene.kubectl.apply(storageClasses, change, { fieldManager: 'test', force: true }, never);
      }
      await scene.want({ storage: { size: '2Gi' } });
      for (let i = 0; i < 5; i++) await scene.round();
      const [before = ''] = (await podsNow()).templates;
      await restart('now');
      const { Upgrading } = await waitFor(['Upgrading'], podsNow);
      expect(Upgrading).toMatchObject({ ready: 3, total: 3, templates: [expect.any(String)] });
      expect(Upgrading?.templates).not.toContain(before);
      await scene.want({ replicas: 5 });
      expect(await waitFor(['Scaling'], podsNow)).toMatchObject({ Scaling: { ready: 5, total: 5 } });
      expect(endsWait(await scene.cluster(), 'StorageResizing')).toBe(false);
    },
  );

  it('does not return early if a restart and a scale-up start together', { tags: ['slow'] }, async () => {
    await scene.want({ replicas: 5 });
    await restart('now');
    const found = await waitFor(['Scaling', 'Upgrading'], podsNow);
    expect(found).toMatchObject({ Scaling: { ready: 5, total: 5 }, Upgrading: { ready: 5, total: 5 } });
    expect(found['Upgrading']?.templates).toHaveLength(1);
  });

  it('does not return while a machine is down, but returns once the machine is back', { tags: ['slow'] }, async () => {
    scene.double.setMachine('node-2', 'off');
    for (let i = 0; i < 60; i++) await scene.round();
    for (const type of ['Progressing', 'Degraded']) expect(endsWait(await scene.cluster(), type), type).toBe(false);
    scene.double.setMachine('node-2', 'up');
    const found = await waitFor(['Progressing', 'Degraded'], podsNow);
    expect(found).toMatchObject({ Progressing: { ready: 3 }, Degraded: { ready: 3 } });
  });

  it('does not return early while the cluster is paused', async () => {
    await scene.want({ paused: true });
    await restart('now');
    for (let i = 0; i < 5; i++) await scene.round();
    const cluster = await scene.cluster();
    expect(['Progressing', 'Upgrading', 'Scaling'].filter((type) => endsWait(cluster, type))).toEqual([]);
  });
});
