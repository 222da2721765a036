// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { claims, storageClasses, volumes } from '../kinds/infrastructure.ts';
import type { PersistentVolumeClaim } from '../kinds/infrastructure.ts';
import { pods } from '../kinds/workloads.ts';
import { KubeDouble } from '../kube-double.ts';
import { CoreClient } from './core-client.ts';

const key = { namespace: 'default', name: 'data' };

async function setUp(expansion: string, reclaimPolicy = 'Delete'): Promise<{ double: KubeDouble; client: CoreClient }> {
  const double = new KubeDouble();
  const client = new CoreClient(double.core, 'test');
  client.create(storageClasses, {
    apiVersion: storageClasses.apiVersion,
    kind: storageClasses.kind,
    metadata: { name: 'other' },
    provisioner: 'double.test',
    allowVolumeExpansion: true,
    reclaimPolicy,
    parameters: { expansion },
  });
  client.create(claims, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: key,
    spec: { storageClassName: 'other', resources: { requests: { storage: '1Gi' } } },
  });
  await double.settle();
  return { double, client };
}

function claim(client: CoreClient): PersistentVolumeClaim {
  const found = client.get(claims, key);
  if (found === undefined) throw new Error('the claim is gone');
  return found;
}

function startPod(client: CoreClient): void {
  const volume = { name: 'data', persistentVolumeClaim: { claimName: 'data' } };
  const spec = { containers: [{ name: 'main', image: 'app:1' }], volumes: [volume] };
  client.create(pods, { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'default', name: 'p' }, spec });
}

function stopPod(client: CoreClient): void {
  for (const pod of client.list(pods)) client.delete(pods, pod);
}

function grow(client: CoreClient, storage: string): void {
  client.update(claims, { ...claim(client), spec: { ...claim(client).spec, resources: { requests: { storage } } } });
}

describe('volume expansion', () => {
  test('in online mode, the file system is not resized until a pod is running', async () => {
    const { double, client } = await setUp('online');
    expect(claim(client).status).toMatchObject({ phase: 'Bound', capacity: { storage: '1Gi' } });
    grow(client, '2Gi');
    await double.settle();
    expect(claim(client).status).toMatchObject({
      capacity: { storage: '1Gi' },
      conditions: [{ type: 'FileSystemResizePending', status: 'True' }],
    });
    startPod(client);
    await double.settle();
    expect(claim(client).status).toMatchObject({ capacity: { storage: '2Gi' }, conditions: [] });
  });

  test('in offline mode, the volume does not grow while a pod uses it', async () => {
    const { double, client } = await setUp('offline');
    startPod(client);
    await double.settle();
    grow(client, '2Gi');
    await double.settle();
    expect(claim(client).status?.conditions).toMatchObject([{ type: 'Resizing' }]);
    stopPod(client);
    await double.settle();
    expect(claim(client).status?.conditions).toMatchObject([{ type: 'FileSystemResizePending' }]);
    startPod(client);
    await double.settle();
    expect(claim(client).status?.capacity?.storage).toBe('2Gi');
  });

  test("if the expansion fails, the claim's status reports the failure, and the requested size can be reduced", async () => {
    const { double, client } = await setUp('fails');
    startPod(client);
    grow(client, '4Gi');
    await double.settle();
    expect(claim(client).status).toMatchObject({
      conditions: [{ type: 'ControllerResizeError' }],
      allocatedResourceStatuses: { storage: 'ControllerResizeInfeasible' },
    });
    expect(() => grow(client, '512Mi')).toThrow('less than status.capacity');
    grow(client, '2Gi');
    expect(claim(client).spec.resources?.requests?.storage).toBe('2Gi');
  });
});

test('a released volume is deleted or kept according to its reclaim policy', async () => {
  for (const policy of ['Delete', 'Retain']) {
    const { double, client } = await setUp('online', policy);
    client.delete(claims, claim(client));
    await double.settle();
    const phases = client.list(volumes).map((one) => one.status?.phase);
    expect(phases, policy).toEqual(policy === 'Delete' ? [] : ['Released']);
  }
});

test('a claim with an unknown storage class stays Pending', async () => {
  const { double, client } = await setUp('online');
  client.create(claims, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { namespace: 'default', name: 'lost' },
    spec: { storageClassName: 'none', resources: { requests: { storage: '1Gi' } } },
  });
  await double.settle();
  expect(client.get(claims, { namespace: 'default', name: 'lost' })?.status?.phase).toBe('Pending');
});
