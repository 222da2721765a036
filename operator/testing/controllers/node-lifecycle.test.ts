// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { statefulSet, claimTemplates } from '../conformance/fixtures.ts';
import { ScenarioTools } from '../conformance/scenario-tools.ts';
import { claims, nodes, volumes } from '../kinds/infrastructure.ts';
import type { NodeObject } from '../kinds/infrastructure.ts';
import { conditionOf, isReady, pods, statefulSets } from '../kinds/workloads.ts';
import type { Pod } from '../kinds/workloads.ts';
import { KubeDouble } from '../kube-double.ts';
import { ScriptedRuntime } from '../pod-runtime.ts';
import { CoreClient } from './core-client.ts';

async function setUp(): Promise<{ double: KubeDouble; runtime: ScriptedRuntime; client: CoreClient }> {
  const runtime = new ScriptedRuntime();
  const double = new KubeDouble({ runtime });
  const target = {
    api: double.connect(),
    settle: () => double.settle(),
    maxSettles: 5,
    quietSettles: 1,
    image: 'app:1',
    brokenImage: 'none:1',
    growsVolumes: true,
  };
  const tools = new ScenarioTools(target, 'default');
  const set = statefulSet(tools, { podManagementPolicy: 'Parallel', volumeClaimTemplates: claimTemplates });
  await tools.apply(statefulSets, set);
  for (const name of ['web-0', 'web-1', 'web-2']) await tools.becomesReady(name);
  await double.settle();
  return { double, runtime, client: new CoreClient(double.core, 'test') };
}

function pod(client: CoreClient, name: string): Pod {
  const found = client.get(pods, { namespace: 'default', name });
  if (found === undefined) throw new Error(`${name} is gone`);
  return found;
}

function node(client: CoreClient, name: string): NodeObject {
  const found = client.get(nodes, { namespace: undefined, name });
  if (found === undefined) throw new Error(`${name} is gone`);
  return found;
}

test("a StatefulSet's pods are spread over zones, and a recreated pod returns to the zone of its volume", async () => {
  const { double, client } = await setUp();
  expect(new Set(client.list(pods).map((one) => one.spec.nodeName)).size).toBe(3);
  const before = pod(client, 'web-1').spec.nodeName;
  client.delete(pods, pod(client, 'web-1'));
  await double.settle();
  expect(pod(client, 'web-1').spec.nodeName).toBe(before);
  const claim = client.get(claims, { namespace: 'default', name: 'data-web-1' });
  const volume = client.get(volumes, { namespace: undefined, name: claim?.spec.volumeName ?? '' });
  expect(volume).toMatchObject({
    status: { phase: 'Bound' },
    spec: { nodeAffinity: { key: 'topology.kubernetes.io/zone' } },
  });
});

test('a pod is reported as unschedulable if its volume is on a cordoned node', async () => {
  const { double, client } = await setUp();
  const name = pod(client, 'web-1').spec.nodeName ?? '';
  client.update(nodes, { ...node(client, name), spec: { unschedulable: true } });
  client.delete(pods, pod(client, 'web-1'));
  await double.settle();
  expect(conditionOf(pod(client, 'web-1'), 'PodScheduled')).toMatchObject({ status: 'False', reason: 'Unschedulable' });
  client.update(nodes, { ...node(client, name), spec: { unschedulable: false } });
  await double.settle();
  expect(pod(client, 'web-1').status?.phase).toBe('Running');
});

describe('a partitioned machine', () => {
  test('is tainted, and its evicted pods stay Terminating until the partition ends', async () => {
    const { double, runtime, client } = await setUp();
    const name = pod(client, 'web-1').spec.nodeName ?? '';
    double.setMachine(name, 'cut-off');
    await double.settle();
    expect(node(client, name).status?.conditions).toMatchObject([{ type: 'Ready', status: 'Unknown' }]);
    expect(node(client, name).spec?.taints).toHaveLength(2);
    expect(isReady(pod(client, 'web-1'))).toBe(false);
    await double.run(299_000, 60_000);
    expect(pod(client, 'web-1').metadata.deletionTimestamp).toBeUndefined();
    await double.run(600_000, 60_000);
    expect(pod(client, 'web-1').metadata.deletionTimestamp).toBeDefined();
    expect(runtime.running.size, 'the processes of the evicted pod keep running').toBe(3);
    double.setMachine(name, 'up');
    await double.settle();
    expect(pod(client, 'web-1').metadata.deletionTimestamp).toBeUndefined();
    expect(node(client, name).spec?.taints ?? []).toEqual([]);
  });

  test("keeps its pod if it reconnects before the pod's toleration expires", async () => {
    const { double, client } = await setUp();
    const { uid } = pod(client, 'web-1').metadata;
    const name = pod(client, 'web-1').spec.nodeName ?? '';
    double.setMachine(name, 'cut-off');
    await double.run(60_000, 10_000);
    double.setMachine(name, 'up');
    await double.settle();
    expect([pod(client, 'web-1').metadata.uid, isReady(pod(client, 'web-1'))]).toEqual([uid, true]);
  });
});

test('switching a machine off stops its pods, and switching it on restarts them', async () => {
  const { double, runtime, client } = await setUp();
  const name = pod(client, 'web-1').spec.nodeName ?? '';
  double.setMachine(name, 'off');
  await double.settle();
  expect(runtime.running.size).toBe(2);
  double.setMachine(name, 'up');
  await double.settle();
  expect(runtime.running.size).toBe(3);
  expect(pod(client, 'web-1').status?.containerStatuses?.[0]?.restartCount).toBe(1);
});

test('pods are deleted when their node is deleted or marked as out of service', async () => {
  for (const how of ['tainted', 'deleted']) {
    const { double, client } = await setUp();
    const { uid } = pod(client, 'web-1').metadata;
    const name = pod(client, 'web-1').spec.nodeName ?? '';
    double.setMachine(name, 'off');
    await double.settle();
    const taint = { key: 'node.kubernetes.io/out-of-service', value: 'nodeshutdown', effect: 'NoExecute' };
    const lost = node(client, name);
    if (how === 'deleted') client.delete(nodes, lost);
    else client.update(nodes, { ...lost, spec: { taints: [...(lost.spec?.taints ?? []), taint] } });
    await double.settle();
    expect(pod(client, 'web-1').metadata.uid, how).not.toBe(uid);
  }
});
