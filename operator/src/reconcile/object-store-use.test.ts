// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { owner } from '../desired/metadata.ts';
import { objectStoreAnnotation, podHashAnnotation } from '../desired/names.ts';
import { observe, pod } from '../plan/testing/examples.ts';
import type { NodeReport } from '../ports/cluster-api.ts';
import type { StatefulSetObject } from './kube/kube-views.ts';
import { pods } from './kube/watched.ts';
import type { StoreEvidence } from './object-store-facts.ts';
import { decideStore } from './object-store-use.ts';
import { RollbackScene } from './testing/rollback-scene.ts';
import { uploadAnnotation } from './uploads/uploads.ts';

const first = { url: 's3://first/links' };
const second = { url: 's3://second/links' };

describe('when the spec names another store', () => {
  const status = { objectStore: { ...first, used: false } };
  const cluster = { metadata: { uid: 'links' }, spec: { objectStore: second }, status } as ShortLinkCluster;
  const setWith = (annotations: Readonly<Record<string, string>>, uid = 'links'): StatefulSetObject => {
    const spec = { replicas: 1, template: { metadata: { annotations } } };
    const metadata = { name: 'links', ownerReferences: [owner({ name: 'links', uid })] };
    return { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec };
  };
  const statefulSet = setWith({ [objectStoreAnnotation]: first.url, [podHashAnnotation]: pod(0).templateHash });
  const withStore = { pods: [pod(0, { objectStoreUrl: first.url })] };
  const observed = observe(1, withStore, { chunks: { total: 0, underReplicated: 0, moving: 0 } });
  const reporting = (reason: string, node = 'links-0') => {
    const report: unknown = { name: 'links-0', map: {}, problems: [{ reason, nodes: [node] }] };
    return [{ pod: 'links-0', address: '', report: report as NodeReport }];
  };
  const unchecked = reporting('ObjectStoreUnchecked');
  const statusOf = (change: Partial<StoreEvidence>, of = cluster, isRolledOut = true) => {
    const evidence = { ...observed, statefulSet, responses: unchecked, uploads: [], ...change };
    return decideStore(of, { ...evidence, isRolledOut }).status;
  };
  const kept = { ...first, used: true };

  it('accepts it only if no node has passed the check of the first', () => {
    expect(statusOf({})).toEqual({ ...second, used: false });
    expect(statusOf({ responses: reporting('NodeUnknown') }).used).toBe(false);
    expect(statusOf({ responses: reporting('ObjectStoreUnchecked', 'links-1') })).toEqual(kept);
  });

  it('keeps the first until no pod has it', () => {
    expect(statusOf({}, cluster, false)).toEqual(status.objectStore);
  });

  it('keeps the first if the cluster has chunks, or was restored into it', () => {
    const { clusterState } = observe(1, withStore, { chunks: { total: 1, underReplicated: 0, moving: 0 } });
    expect(statusOf({ clusterState })).toEqual(kept);
    const restored = {
      ...cluster,
      spec: { objectStore: second, bootstrap: { fromObjectStore: {} } },
    } as ShortLinkCluster;
    expect(statusOf({}, restored)).toEqual(kept);
  });

  it('before the cluster has formed, accepts it only if every node reports without a store that it is empty', () => {
    const silent = { clusterState: undefined, responses: [], uploads: undefined };
    const statusWith = (...all: StoreEvidence['pods']) => statusOf({ ...silent, pods: all }, cluster, false);
    expect(statusWith(pod(0, { isEmpty: true }))).toEqual({ ...second, used: false });
    expect(statusWith(pod(0, { isEmpty: true, objectStoreUrl: first.url }))).toEqual(status.objectStore);
    expect(statusWith(pod(0, { isReady: false }))).toEqual(status.objectStore);
    expect(statusWith()).toEqual(status.objectStore);
  });

  it('on volumes that are older than the resource, accepts it if the restore fails', () => {
    const recreated = { ...cluster, metadata: { ...cluster.metadata, creationTimestamp: '2100-01-01T00:00:00Z' } };
    const stopped = { objectStoreUrl: first.url, isReady: false, isStopped: true };
    const silent = { clusterState: undefined, responses: [], uploads: undefined };
    const statusWith = (...all: StoreEvidence['pods']) => statusOf({ ...silent, pods: all }, recreated, false);
    expect(statusWith(pod(0, { ...stopped, hasFailedRestore: true }))).toEqual({ ...second, used: false });
    expect(statusWith(pod(0, stopped))).toEqual(status.objectStore);
  });

  it('without a status, takes the store from the StatefulSet, unless that belongs to a deleted resource', () => {
    const lost = { ...cluster, status: {} };
    expect(statusOf({}, lost, false)).toEqual(status.objectStore);
    const leftover = { statefulSet: setWith({ [objectStoreAnnotation]: first.url }, 'deleted') };
    expect(statusOf({ ...leftover, responses: reporting('None') }, lost, false)).toEqual({ ...second, used: false });
  });

  it('without a status, counts the store of an earlier operator release as used', () => {
    const lost = { ...cluster, status: {} };
    expect(statusOf({ statefulSet: setWith({}), pods: [] }, lost)).toEqual({ ...second, used: true });
    expect(statusOf({ pods: [pod(0)] }, lost)).toEqual(kept);
  });
});

describe('a store that fails its check', { tags: ['integration'] }, () => {
  async function addStore(others: object = {}): Promise<RollbackScene> {
    const world = new RollbackScene();
    await world.scene.want({});
    await world.scene.settle();
    world.failStoreChecks();
    await world.apply({ objectStore: first, ...others });
    await world.scene.rounds(30);
    return world;
  }

  async function rolloutOf({ scene }: RollbackScene): Promise<string | undefined> {
    const { status } = await scene.cluster();
    return status?.conditions?.find(({ type }) => type === 'Reconciling' || type === 'Stalled')?.reason;
  }

  it('stalls the rollout, can be corrected, and is permanent once it has worked', async () => {
    const world = await addStore();
    expect(await rolloutOf(world)).toBe('RollingOut');
    await world.wait(120_000);
    expect(await rolloutOf(world)).toBe('ObjectStoreFailed');
    expect(await world.apply({ objectStore: second })).toEqual([]);
    await world.scene.rounds(30);
    world.scene.nodes.problems = [];
    await world.scene.settle();
    expect(await rolloutOf(world)).toBeUndefined();
    world.failStoreChecks();
    await world.scene.rounds(2);
    expect(await world.apply({ objectStore: undefined })).toEqual([expect.stringContaining('may have stored data')]);
  });

  it('is kept if it has started to work since the status was written', async () => {
    const world = await addStore();
    const before = world.scene.uids(pods);
    world.scene.nodes.problems = [];
    expect(await world.apply({ objectStore: second })).toEqual([]);
    await world.scene.rounds(10);
    expect(await rolloutOf(world)).toBe('Refused');
    expect(world.scene.uids(pods)).toEqual(before);
    expect(await world.apply({ objectStore: first })).toEqual([]);
    await world.scene.settle();
    expect(storesOf(world)).toEqual([first.url]);
  });

  function storesOf(world: RollbackScene): readonly string[] {
    const configs = world.pods().map((one) => world.configOf(one));
    return [first.url, second.url].filter((url) => configs.some((config) => config?.includes(url) === true));
  }

  it('is taken from every pod, and proved empty, before any pod gets another store', async () => {
    const world = await addStore();
    world.scene.nodes.uploadReports = undefined;
    await world.apply({ objectStore: second });
    for (let round = 0; round < 30; round++) {
      await world.scene.round();
      expect(storesOf(world)).not.toContain(second.url);
      expect(await rolloutOf(world)).toBe('RollingOut');
    }
    expect(storesOf(world)).toEqual([]);
    expect(await world.apply({ objectStore: undefined })).toEqual([]);
    await world.scene.rounds(2);
    expect(await rolloutOf(world)).toBe('RollingOut');

    await world.apply({ objectStore: second });
    world.scene.nodes.uploadReports = [];
    await world.scene.rounds(30);
    expect(storesOf(world)).toEqual([second.url]);
  });

  it.for([
    ['replaced', second, { chunkCount: 1 }],
    ['removed', undefined, { hasExported: true }],
  ] as const)('is not %s if it was used unobserved, and all pods were down', async ([, objectStore, stored]) => {
    const world = await addStore();
    const empty = { shard: 1, waiting: 0, oldestStartMs: undefined, chunkCount: 0, chunkBytes: 0 };
    await world.apply({ suspend: true });
    await world.scene.rounds(10);
    expect(world.pods()).toEqual([]);
    world.scene.nodes.uploadReports = [{ ...empty, ...stored }];
    await world.apply({ objectStore, suspend: false });
    await world.scene.rounds(15);
    expect((await world.scene.cluster()).status?.objectStore).toEqual({ ...first, used: true });
    expect(await rolloutOf(world)).toBe('Refused');
    expect(storesOf(world)).toEqual([]);

    // Nodes without a store reject uploads, and retries would hide the reason for the stall.
    world.scene.nodes.rejects = ({ kind }) => kind === 'upload' && storesOf(world).length === 0;
    await world.scene.want({}, { [uploadAnnotation]: '2030-01-01T01:00:00Z' });
    await world.scene.rounds(2);
    expect(await rolloutOf(world)).toBe('Refused');

    expect(await world.apply({ objectStore: first })).toEqual([]);
    await world.scene.settle();
    expect(storesOf(world)).toEqual([first.url]);
  });

  it('can be removed if the same change keeps the operator from reaching the nodes', async () => {
    const world = await addStore({ apiTokens: { secretRef: { name: 'missing' } } });
    expect(await world.apply({ objectStore: undefined, apiTokens: undefined })).toEqual([]);
  });
});
