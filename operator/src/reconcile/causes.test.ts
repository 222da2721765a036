// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { beforeEach, describe, expect, it } from 'vitest';
import { absentProvisioner } from '../../testing/controllers/volume-controller.ts';
import { errors } from '../../testing/gateway/faults.ts';
import { resources } from '../desired/resources.ts';
import { KubeError } from '../ports/kube-api.ts';
import { claims, pods, storageClasses } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;
const quota = 'exceeded quota: team, requested: requests.memory=1Gi, used: requests.memory=1Gi, limited: 1Gi';

let scene: Scene;
beforeEach(() => {
  scene = new Scene();
});

async function rounds(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await scene.round();
}

async function reported() {
  const { status } = await scene.cluster();
  return {
    degraded: status?.conditions?.find(({ type }) => type === 'Degraded'),
    waitingFor: status?.plan?.waitingFor,
  };
}

/** Rejects pods with these names, as a quota would. */
function reject(...names: string[]): void {
  scene.double.core.admission = ({ kind, metadata }) =>
    kind === 'Pod' && names.includes(metadata.name) ? quota : undefined;
}

describe('the cluster status', () => {
  it('names the cause when a quota allows only some of the pods', async () => {
    reject('links-1', 'links-2');
    await scene.want({});
    await rounds(20);
    const { degraded, waitingFor } = await reported();
    expect(degraded).toMatchObject({ status: 'True', reason: 'PodRefused', message: expect.stringContaining(quota) });
    expect(waitingFor).toContain('pod links-1 to be created (FailedCreate: ');
    expect(waitingFor).toContain(quota);
  });

  it('names the cause when a volume claim is rejected', async () => {
    const rejection = 'maximum storage usage per PersistentVolumeClaim is 500Mi, but request is 1Gi';
    scene.double.core.admission = ({ kind }) => (kind === 'PersistentVolumeClaim' ? rejection : undefined);
    await scene.want({});
    await rounds(20);
    expect((await reported()).degraded).toMatchObject({
      reason: 'PodRefused',
      message: expect.stringContaining(rejection),
    });
  });

  it('names the cause when a pod mounts a missing Secret, and clears the error once the spec is corrected', async () => {
    await scene.want({ objectStore: { url: 's3://bucket/p', credentialsSecretRef: { name: 'bucket' } } });
    await rounds(35);
    const { degraded, waitingFor } = await reported();
    const cause = 'MountVolume.SetUp failed for volume "object-store" : secret "bucket" not found';
    expect(degraded).toMatchObject({ status: 'True', reason: 'PodNotReady', message: expect.stringContaining(cause) });
    expect(waitingFor).toContain(cause);
    await scene.secret('other');
    await scene.want({ objectStore: { url: 's3://bucket/p', credentialsSecretRef: { name: 'other' } } });
    await scene.settle();
    expect((await reported()).degraded).toMatchObject({ status: 'False', reason: 'Whole' });
  });

  it.each([
    ['shortlink/node:0.2.0', {}, 'push it to a registry and set spec.image'],
    ['example.com/node:1', { imagePullPolicy: 'Never' }, 'set spec.imagePullPolicy to IfNotPresent'],
  ])('suggests a fix when the image %s is absent and the pull policy is Never', async (image, more, otherwise) => {
    scene.nodes.scripted.badImages.add(image);
    await scene.want({ image, ...more });
    await rounds(20);
    const { degraded, waitingFor } = await reported();
    const cause = new RegExp(
      `ErrImageNeverPull: image ${image} is not on machine \\S+: load it there, or ${otherwise}`,
    );
    expect(degraded).toMatchObject({ status: 'True', reason: 'PodNotReady', message: expect.stringMatching(cause) });
    expect(waitingFor).toMatch(cause);
    // Simulate loading the image onto the machine.
    scene.nodes.scripted.badImages.clear();
    await scene.settle();
    expect((await reported()).degraded).toMatchObject({ status: 'False', reason: 'Whole' });
  });

  it('names the cause when the storage class does not exist', async () => {
    await scene.want({ storage: { size: '1Gi', storageClassName: 'fast-ssd' } });
    await rounds(35);
    const { degraded, waitingFor } = await reported();
    const cause =
      'volume claim data-links-0 of storage class fast-ssd: ProvisioningFailed: storageclass.storage.k8s.io "fast-ssd" not found';
    expect(degraded).toMatchObject({ status: 'True', reason: 'PodNotReady', message: expect.stringContaining(cause) });
    expect(waitingFor).toContain(cause);
  });

  it('names the cause when there is no default storage class', async () => {
    await scene.kubectl.delete(storageClasses, { namespace: undefined, name: 'standard' }, {}, never);
    await scene.want({});
    await rounds(35);
    const cause = 'volume claim data-links-0 without a storage class: FailedBinding: no persistent volumes available';
    expect((await reported()).waitingFor).toContain(cause);
  });

  it(
    'if the storage provisioner is not running, names the cause after a grace period',
    { tags: ['slow'] },
    async () => {
      const { apiVersion, kind } = storageClasses;
      const driver = { apiVersion, kind, metadata: { name: 'ebs' }, provisioner: absentProvisioner };
      await scene.kubectl.create(storageClasses, driver, never);
      await scene.want({ storage: { size: '1Gi', storageClassName: 'ebs' } });
      await rounds(30);
      expect((await reported()).degraded).toMatchObject({ status: 'Unknown', reason: 'NoAnswer' });
      await rounds(50);
      const cause = `volume claim data-links-0 of storage class ebs: ExternalProvisioning: Waiting for a volume to be created`;
      expect((await reported()).degraded?.message).toContain(cause);
    },
  );

  it('omits the details of the cause if the operator has no permission to read Events', async () => {
    reject('links-1');
    scene.operator.gateway.fail({ verb: 'list', plural: 'events', error: errors.forbidden(), times: Infinity });
    await scene.want({});
    await rounds(20);
    expect((await reported()).waitingFor).toBe('pod links-0 to be ready');
    expect(scene.errors).toEqual([]);
  });
});

it('if the API server throttles a write, the write is not reported as a failure', async () => {
  await scene.want({});
  await scene.settle();
  scene.operator.gateway.fail({ verb: 'apply', plural: 'statefulsets', error: errors.tooMany(), times: 3 });
  await scene.want({ image: 'shortlink/node:next' });
  const reasons = new Set<string | undefined>();
  for (let i = 0; i < 5; i++) {
    await scene.round();
    reasons.add((await reported()).degraded?.reason);
  }
  expect(scene.errors).toHaveLength(3);
  expect(reasons).not.toContain('StepFailed');
  expect(scene.operator.reported.join()).not.toContain('too many requests');
});

describe('a rejected StatefulSet update', () => {
  // The API server responds with 500 if a field has the wrong type or if a webhook fails.
  it.each([
    [
      'a field of the wrong type',
      'failed to create typed patch object: .value: expected string, got &value.valueUnstructured{Value:1}',
    ],
    ['a failing webhook', 'failed calling webhook "policy.example.com": connection refused'],
  ])('is reported and does not block volume expansion if the cause is %s', async (_by, words) => {
    await scene.want({});
    await scene.settle();
    const error = new KubeError(words, { status: 500, reason: 'InternalError' });
    scene.operator.gateway.fail({ verb: 'apply', plural: 'statefulsets', error, times: Infinity });
    await scene.want({ image: 'shortlink/node:next', storage: { size: '2Gi' } });
    await rounds(20);
    const volumes = await scene.kubectl.list(claims, { namespace: 'default' }, never);
    for (const volume of volumes.items) expect(JSON.stringify(volume)).toContain('"storage":"2Gi"');
    const { degraded, waitingFor } = await reported();
    expect(degraded).toMatchObject({ reason: 'StepFailed', message: expect.stringContaining(words) });
    expect(waitingFor).toContain(words);
  });
});

describe('the admin token Secret', () => {
  it('is recreated within a minute after it is deleted', { tags: ['slow'] }, async () => {
    await scene.want({});
    await scene.settle();
    const key = { namespace: 'default', name: 'links-admin-token' };
    await scene.kubectl.delete(resources.secret, key, {}, never);
    await rounds(60);
    expect(await scene.kubectl.get(resources.secret, key, never)).toBeDefined();
  });
});

describe('a pod that a resource quota rejects', () => {
  it(
    'is created within a minute after the quota is raised, even after a long period of rejections',
    { tags: ['slow'] },
    async () => {
      reject('links-2');
      await scene.want({});
      await rounds(20);
      const pod = async () => scene.kubectl.get(pods, { namespace: 'default', name: 'links-2' }, never);
      await rounds(200);
      expect(await pod()).toBeUndefined();
      scene.double.core.admission = () => undefined;
      await rounds(60);
      expect(await pod()).toBeDefined();
      await scene.settle();
      expect((await reported()).degraded).toMatchObject({ status: 'False', reason: 'Whole' });
    },
  );

  it('causes no writes to the StatefulSet while the cluster is paused', async () => {
    reject('links-2');
    await scene.want({});
    await rounds(20);
    await scene.want({ paused: true });
    await rounds(2);
    const writes = scene.operator.gateway.writes.filter(({ resource }) => resource === resources.statefulSet).length;
    await rounds(60);
    expect(scene.operator.gateway.writes.filter(({ resource }) => resource === resources.statefulSet)).toHaveLength(
      writes,
    );
  });
});
