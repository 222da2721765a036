// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { allowedBy, authorized } from '../../testing/authorized.ts';
import { KubeDouble } from '../../testing/kube-double.ts';
import { SeededRandom } from '../../testing/seeded-random.ts';
import { AdminTokens } from '../admin-token.ts';
import { resources } from '../desired/resources.ts';
import type { KubeApi } from '../ports/kube-api.ts';
import { startKeyRig } from '../reconcile/keys/testing/key-rig.ts';
import { CachedReads } from '../reconcile/kube/cached-reads.ts';
import { claims, clusters, pods } from '../reconcile/kube/watched.ts';
import { startResourceRig } from '../reconcile/resources/testing/resource-rig.ts';
import { Scene } from '../reconcile/testing/scene.ts';
import { EventRecorder } from '../runtime/events/event-recorder.ts';
import { LeaseClient } from '../runtime/leader/lease-client.ts';
import { RecordingLogger, RecordingMetrics } from '../runtime/testing/recorders.ts';
import { clusterPermissions, leasePermissions, machinePermissions } from './permissions.ts';

const minuteMs = 60_000;
const never = new AbortController().signal;

/** Runs a cluster from its creation to its deletion. Returns all requests that the operator made. */
async function runClusterLifecycle(): Promise<ReadonlySet<string>> {
  const scene = new Scene();
  const certManager = { issuerRef: { name: 'ca' } };
  await scene.want({ replicas: 4, tls: { mode: 'CertManager', certManager } });
  for (let round = 0; round < 5; round++) await scene.round();
  // Create the Secret with cert-manager's annotation, but without a certificate.
  const annotations = { 'cert-manager.io/certificate-name': 'links-nodes-tls' };
  const metadata = { name: 'links-nodes-tls', namespace: 'default', annotations };
  await scene.kubectl.create(resources.secret, { apiVersion: 'v1', kind: 'Secret', metadata }, never);
  await scene.want({ tls: { mode: 'Managed', duration: '1h', renewBefore: '30m' } });
  for (let round = 0; round < 5; round++) await scene.round();
  await scene.kubectl.delete(resources.secret, metadata, {}, never);
  await scene.settle();
  await scene.want({ replicas: 3, image: 'shortlink/node:next', monitoring: { podMonitor: { enabled: true } } });
  await scene.settle();
  // The operator deletes the generated admin token once another one has replaced it.
  await scene.secret('own-token');
  await scene.want({ apiTokens: { secretRef: { name: 'own-token' } } });
  await scene.settle();
  await scene.want({ storage: { size: '2Gi' }, networkPolicy: { enabled: false }, monitoring: undefined });
  await scene.settle();
  await scene.kubectl.delete(claims, { namespace: 'default', name: 'data-links-1' }, {}, never);
  await scene.kubectl.delete(pods, { namespace: 'default', name: 'links-1' }, {}, never);
  await scene.settle();
  // When the API server rejects a pod, the operator reads Events.
  scene.double.core.admission = ({ kind }) => (kind === 'Pod' ? 'exceeded quota' : undefined);
  await scene.kubectl.delete(pods, { namespace: 'default', name: 'links-1' }, {}, never);
  for (let round = 0; round < 5; round++) await scene.round();
  scene.double.core.admission = () => undefined;
  await scene.settle();
  await scene.want({ suspend: true });
  await scene.settle();
  // Run long enough for the certificates to be renewed.
  await scene.double.run(45 * minuteMs, minuteMs);
  await scene.settle();
  expect(scene.errors).toEqual([]);
  return scene.operator.requested;
}

function withPermissions(permissions: Parameters<typeof authorized>[1]['permissions']): {
  api: KubeApi;
  requested: Set<string>;
  double: KubeDouble;
} {
  const double = new KubeDouble();
  const requested = new Set<string>();
  return { api: authorized(double.connect(), { permissions, requested, all: double.connect() }), requested, double };
}

async function tokens(): Promise<ReadonlySet<string>> {
  const { api, requested, double } = withPermissions(clusterPermissions);
  const scene = new Scene();
  await scene.want({});
  const cluster = await scene.settle();
  await new AdminTokens(new CachedReads(api, double.clock)).at('10.0.0.1:8086', cluster, [], never);
  return requested;
}

async function links(): Promise<ReadonlySet<string>> {
  await using rig = await startResourceRig();
  await rig.kubectl.applyCluster();
  await rig.kubectl.apply('docs');
  await rig.settle();
  return rig.requested;
}

async function keys(): Promise<ReadonlySet<string>> {
  await using rig = await startKeyRig();
  await rig.apply();
  return rig.requested;
}

async function events(): Promise<ReadonlySet<string>> {
  const { api, requested, double } = withPermissions(clusterPermissions);
  const { clock } = double;
  const recorder = new EventRecorder({
    api,
    reporter: { controller: 'shortlink.dev/operator', instance: 'test' },
    fieldManager: 'shortlink-operator',
    clock,
    random: new SeededRandom(1),
    metrics: new RecordingMetrics(),
    logger: new RecordingLogger(),
  });
  const stopping = new AbortController();
  const running = recorder.run(stopping.signal);
  const regarding = { ...clusters, metadata: { name: 'links', namespace: 'default', uid: 'u' } };
  recorder.record({ regarding, type: 'Normal', reason: 'Tested', action: 'Test', note: 'a test' });
  await double.run(1000);
  stopping.abort();
  await running;
  return requested;
}

async function election(): Promise<ReadonlySet<string>> {
  const { api, requested, double } = withPermissions(leasePermissions);
  const client = new LeaseClient({
    api,
    key: { namespace: 'default', name: 'shortlink-operator' },
    identity: 'one',
    leaseDurationMs: 15_000,
    requestTimeoutMs: 5000,
    clock: double.clock,
  });
  for (let i = 0; i < 2; i++) expect(await client.acquireOrRenew(never)).toMatchObject({ outcome: 'held' });
  await client.release(never);
  return requested;
}

describe('the permissions of the operator', () => {
  it('the operator has exactly the permissions that its requests need', { tags: ['slow'] }, async () => {
    const requested = [
      await runClusterLifecycle(),
      await tokens(),
      await links(),
      await keys(),
      await events(),
      await election(),
    ].flatMap((one) => [...one]);
    const allowed = allowedBy([...clusterPermissions, ...machinePermissions, ...leasePermissions]);
    expect([...new Set(requested)].toSorted()).toEqual([...allowed].toSorted());
  });

  it('the test double enforces the permissions as the API server would', async () => {
    const { api } = withPermissions(machinePermissions);
    await expect(api.get(pods, { namespace: 'default', name: 'links-0' }, never)).rejects.toThrow(
      'forbidden: the operator cannot get pods',
    );
  });
});
