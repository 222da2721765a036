// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { conditionOf, isReady, pods } from '../kinds/workloads.ts';
import type { Pod } from '../kinds/workloads.ts';
import { KubeDouble } from '../kube-double.ts';
import { ScriptedRuntime } from '../pod-runtime.ts';
import { CoreClient } from './core-client.ts';

const key = { namespace: 'default', name: 'p' };

async function setUp(
  spec: Partial<Pod['spec']> = {},
): Promise<{ double: KubeDouble; runtime: ScriptedRuntime; client: CoreClient }> {
  const runtime = new ScriptedRuntime();
  const double = new KubeDouble({ runtime });
  const client = new CoreClient(double.core, 'test');
  client.create(pods, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: key,
    spec: { containers: [{ name: 'main', image: 'app:1' }], ...spec },
  });
  await double.settle();
  return { double, runtime, client };
}

function pod(client: CoreClient): Pod {
  const found = client.get(pods, key);
  if (found === undefined) throw new Error('the pod is gone');
  return found;
}

function state(client: CoreClient): unknown {
  return pod(client).status?.containerStatuses?.[0]?.state;
}

test('a new pod is bound to a node, starts and becomes ready', async () => {
  const { client } = await setUp();
  expect(pod(client).spec.nodeName).toMatch(/^node-/);
  expect(pod(client).status).toMatchObject({ phase: 'Running', podIP: '10.244.0.1' });
  expect(isReady(pod(client))).toBe(true);
});

test('when the readiness probe fails, the Ready condition becomes False and records the transition time', async () => {
  const { double, runtime, client } = await setUp();
  const since = conditionOf(pod(client), 'Ready')?.lastTransitionTime;
  await double.run(5000);
  expect(conditionOf(pod(client), 'Ready')?.lastTransitionTime).toBe(since);
  runtime.unready.add('p');
  await double.settle();
  expect(conditionOf(pod(client), 'Ready')).toMatchObject({ status: 'False', reason: 'ContainersNotReady' });
  expect(conditionOf(pod(client), 'Ready')?.lastTransitionTime).not.toBe(since);
});

test('a pod stays Pending until its image can be pulled', async () => {
  const { double, runtime, client } = await setUp({ containers: [{ name: 'main', image: 'app:1' }] });
  runtime.badImages.add('bad:1');
  client.update(pods, {
    ...pod(client),
    spec: { ...pod(client).spec, containers: [{ name: 'main', image: 'bad:1' }] },
  });
  client.delete(pods, pod(client), { gracePeriodSeconds: 0 });
  client.create(pods, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: key,
    spec: { containers: [{ name: 'main', image: 'bad:1' }] },
  });
  await double.settle();
  expect(pod(client).status?.phase).toBe('Pending');
  expect(state(client)).toMatchObject({ waiting: { reason: 'ImagePullBackOff' } });
  runtime.badImages.clear();
  await double.settle();
  expect(isReady(pod(client))).toBe(true);
});

test('a crashing pod restarts immediately the first time, and with exponential backoff afterwards', async () => {
  const { double, runtime, client } = await setUp();
  runtime.crashing.set('p', 1);
  await double.settle();
  const restarts = (): number | undefined => pod(client).status?.containerStatuses?.[0]?.restartCount;
  expect(restarts()).toBe(2);
  expect(state(client)).toMatchObject({ waiting: { reason: 'CrashLoopBackOff' } });
  await double.run(9000);
  expect(restarts()).toBe(2);
  await double.run(2000);
  expect(restarts()).toBe(3);
  await double.run(18_000);
  expect(restarts()).toBe(3);
  await double.run(2000);
  expect(restarts()).toBe(4);
  expect(pod(client).status?.phase).toBe('Running');
});

test('a pod with restartPolicy Never stays terminated', async () => {
  const { double, runtime, client } = await setUp({ restartPolicy: 'Never' });
  runtime.crashing.set('p', 3);
  await double.settle();
  expect(pod(client).status?.phase).toBe('Failed');
  expect(state(client)).toMatchObject({ terminated: { exitCode: 3 } });
});

describe('a deleted pod', () => {
  test('disappears once it has terminated', async () => {
    const { double, runtime, client } = await setUp();
    client.delete(pods, pod(client));
    expect(pod(client).metadata).toMatchObject({ deletionGracePeriodSeconds: 30 });
    await double.settle();
    expect(client.get(pods, key)).toBeUndefined();
    expect(runtime.running.size).toBe(0);
  });

  test('is killed after its grace period', async () => {
    const { double, runtime, client } = await setUp({ terminationGracePeriodSeconds: 60 });
    runtime.ignoresTermination.add('p');
    client.delete(pods, pod(client));
    await double.run(59_000);
    expect(runtime.running.size).toBe(1);
    await double.run(2000);
    expect(client.get(pods, key)).toBeUndefined();
    expect(runtime.running.size).toBe(0);
  });

  test('accepts a shorter grace period from a second deletion, but not a longer one', async () => {
    const { runtime, client } = await setUp();
    runtime.ignoresTermination.add('p');
    client.delete(pods, pod(client), { gracePeriodSeconds: 20 });
    const first = pod(client).metadata.deletionTimestamp;
    client.delete(pods, pod(client), { gracePeriodSeconds: 50 });
    expect(pod(client).metadata.deletionTimestamp).toBe(first);
    client.delete(pods, pod(client), { gracePeriodSeconds: 5 });
    expect(pod(client).metadata.deletionGracePeriodSeconds).toBe(5);
  });

  test('disappears before its processes are stopped if the deletion is forced', async () => {
    const { double, runtime, client } = await setUp();
    client.delete(pods, pod(client), { gracePeriodSeconds: 0 });
    expect(client.get(pods, key)).toBeUndefined();
    expect(runtime.running.size).toBe(1);
    await double.settle();
    expect(runtime.running.size).toBe(0);
  });
});
