// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, it } from 'vitest';
import { resources } from '../desired/resources.ts';
import { ClusterError, TokenRejectedError } from '../ports/cluster-api.ts';
import type { NodeReport } from '../ports/cluster-api.ts';
import { claims, clusters, pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;
const namespace = 'default';

type Fault = (report: NodeReport) => NodeReport;
const healthy: Fault = (report) => report;
const leaderless: Fault = (report) => ({ ...report, waitingFor: 'a leader', leaders: [], ring: undefined });
const empty: Fault = (report) => ({ ...leaderless(report), nodeId: 'new', map: undefined, replicas: [] });
const down: Fault = () => {
  throw new ClusterError('connection refused', false);
};
const rejecting: Fault = () => {
  throw new TokenRejectedError('unknown token', false);
};

async function running(spec: Parameters<Scene['want']>[0] = {}) {
  const scene = new Scene();
  await scene.want(spec);
  await scene.settle();
  const report = scene.nodes.report.bind(scene.nodes);
  /** Applies one fault to each pod's report, in ordinal order, and returns the resulting status. */
  const injectFaults = async (...faults: readonly Fault[]) => {
    scene.nodes.report = async (address) => {
      const real = await report(address);
      return (faults[Number(real.name.at(-1))] ?? healthy)(real);
    };
    for (let round = 0; round < 8; round++) await scene.round();
    const { status } = await scene.cluster();
    return { status, conditions: Object.fromEntries(status?.conditions?.map((one) => [one.type, one]) ?? []) };
  };
  return { scene, suffer: injectFaults };
}

describe('the status in an outage', () => {
  it('reports the loss of quorum, and lists both the lost and the surviving volumes', async () => {
    const { suffer: injectFaults } = await running();
    const { status, conditions } = await injectFaults(leaderless, empty, empty);
    const message =
      'Quorum is lost for the meta group, shard 1, shard 2, shard 3. Lost or empty volumes: data-links-1, data-links-2. Keep these volumes, which hold the remaining data: data-links-0. If the missing nodes cannot be recovered, run "kubectl shortlink salvage --lost links-1,links-2 --dry-run". See docs/operations/node-failure.md#quorum-loss.';
    expect(conditions).toMatchObject({
      Ready: { status: 'False', reason: 'QuorumLost', message },
      Degraded: { status: 'True', reason: 'QuorumLost', message },
      Progressing: { reason: 'Recovering' },
    });
    expect(status?.nodes?.map(({ state }) => state)).toEqual(['UNKNOWN', 'UNKNOWN', 'UNKNOWN']);
    expect([status?.shards, status?.ring, status?.chunks]).toEqual([undefined, undefined, undefined]);
    expect((await injectFaults()).conditions).toMatchObject({
      Ready: { status: 'True' },
      Degraded: { status: 'False' },
    });
  });

  it('suggests the salvage command if the cluster is recreated with only a minority of its old volumes', async () => {
    const scene = new Scene();
    const report = scene.nodes.report.bind(scene.nodes);
    scene.nodes.report = async (address) => {
      const real = await report(address);
      return (real.name === 'links-0' ? leaderless : empty)(real);
    };
    await scene.want({});
    for (let round = 0; round < 20; round++) await scene.round();
    const { status } = await scene.cluster();
    expect(status?.clusterID).toBeUndefined();
    expect(status?.conditions?.find(({ type }) => type === 'Degraded')?.message).toContain('--lost links-1,links-2');
  });

  it('does not claim that a replaced volume holds data while its pod is starting', async () => {
    const { scene, suffer: injectFaults } = await running();
    const key = { namespace, name: 'data-links-1' };
    await scene.kubectl.delete(claims, key, {}, never);
    await scene.kubectl.delete(pods, { namespace, name: 'links-1' }, {}, never);
    const { conditions } = await injectFaults(leaderless, down, down);
    expect(
      (await scene.kubectl.get(claims, key, never))?.metadata.annotations?.['shortlink.dev/node-id'],
    ).toBeUndefined();
    expect(conditions['Ready']?.message).toContain(
      'remaining data: data-links-0, data-links-2. These volumes may be new and empty; keep them until their pods respond: data-links-1.',
    );
  });

  it('advises recreating the cluster from the object store after a salvage', async () => {
    const { suffer: injectFaults } = await running();
    const obstacle = { reason: 'salvaged', message: 'this cluster was salvaged' };
    const salvaged: Fault = (report) => ({
      ...leaderless(report),
      waitingFor: `nothing: ${obstacle.message}`,
      obstacle,
    });
    const { conditions } = await injectFaults(empty, empty, salvaged);
    expect(conditions['Degraded']?.message).toContain('re-create it with bootstrap.fromObjectStore');
  });

  it('distinguishes unavailable pods, lost volumes, an unreachable cluster and a rejected token', async () => {
    const { suffer: injectFaults } = await running();
    const ready = async (...faults: readonly Fault[]) => (await injectFaults(...faults)).conditions['Ready'];
    expect((await ready(leaderless, down, empty))?.message).toMatch(
      /volumes: data-links-2\. Keep .*: data-links-0, data-links-1\. .* pods: links-1\./,
    );
    expect((await ready(empty, empty, empty))?.message).toContain(
      'volumes: data-links-0, data-links-1, data-links-2. See',
    );
    expect(await ready(healthy, down, down)).toMatchObject({ reason: 'Serving' });
    expect(await ready(down, down, down)).toMatchObject({ reason: 'NoAnswer' });
    expect(await ready(rejecting, rejecting, rejecting)).toMatchObject({ status: 'Unknown', reason: 'TokenRejected' });
  });
});

it(
  'with serveWithoutQuorum, a ready pod without a quorum blocks evictions and rolling updates',
  { tags: ['slow'] },
  async () => {
    const { scene, suffer: injectFaults } = await running({ redirect: { serveWithoutQuorum: true } });
    const evict = async () => scene.kubectl.evict({ namespace, name: 'links-1' }, {}, never);
    const uids = async () => (await scene.kubectl.list(pods, {}, never)).items.map(({ metadata }) => metadata.uid);
    expect((await injectFaults(leaderless)).status?.readyReplicas).toBe(2);
    await expect(evict()).rejects.toMatchObject({ status: 429 });

    const before = await uids();
    await scene.want({ logLevel: 'debug' });
    for (let i = 0; i < 4; i++) await injectFaults(leaderless);
    expect((await uids()).slice(1)).toEqual(before.slice(1));
    await injectFaults();
    await scene.settle();
    await expect(evict()).resolves.toBeUndefined();
  },
);

it('a namespace that is being deleted causes no reconcile errors', async () => {
  const { scene } = await running();
  const namespaces = { apiVersion: 'v1', kind: 'Namespace', plural: 'namespaces', namespaced: false };
  await scene.kubectl.delete(resources.service, { namespace, name: 'links-api' }, {}, never);
  await scene.double.settle();
  await scene.kubectl.delete(namespaces, { namespace: undefined, name: namespace }, {}, never);
  expect(await scene.operator.reconcile(`${namespace}/links`)).toBeUndefined();
  expect(await scene.kubectl.get(resources.service, { namespace, name: 'links-api' }, never)).toBeUndefined();
});

it('a cluster that is re-created with another spec does not report an upgrade while the old pods terminate', async () => {
  const { scene } = await running();
  // The finalizer keeps the pod terminating, as a slow shutdown would.
  const held = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name: 'links-2', finalizers: ['test/hold'] } };
  await scene.kubectl.apply(pods, held, { fieldManager: 'test', force: true }, never);
  await scene.kubectl.delete(clusters, { namespace, name: 'links' }, {}, never);
  await scene.double.settle();
  await scene.want({ logLevel: 'debug' });
  const seen = new Set<string | undefined>();
  for (let round = 0; round < 20; round++) {
    await scene.round();
    seen.add((await scene.cluster()).status?.conditions?.find(({ type }) => type === 'Upgrading')?.status);
  }
  expect([...seen].filter((status) => status !== undefined)).toEqual(['False']);
});

it('replaces the pods of a cluster that may not form, so that a corrected spec takes effect', async () => {
  const scene = new Scene();
  const report = scene.nodes.report.bind(scene.nodes);
  scene.nodes.report = async (address) => ({ ...empty(await report(address)), waitingFor: 'formation is refused' });
  const uidsAfter = async (spec: Parameters<Scene['want']>[0]): Promise<readonly (string | undefined)[]> => {
    await scene.want(spec);
    for (let round = 0; round < 25; round++) await scene.round();
    return (await scene.kubectl.list(pods, { namespace }, never)).items.map(({ metadata }) => metadata.uid);
  };
  const backup = { url: 's3://backups/links' };
  // With serveWithoutQuorum, the nodes' reports decide whether the pods are ready.
  const before = await uidsAfter({
    objectStore: { url: 's3://bucket/links' },
    backup,
    redirect: { serveWithoutQuorum: true },
  });
  const after = await uidsAfter({ backup: { ...backup, allowOtherClusters: true } });
  expect(new Set([...before, ...after]).size).toBe(6);
});
