// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { resources } from '../../desired/resources.ts';
import type { KubeObject } from '../../ports/kube-api.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { SecretObject } from '../kube/kube-views.ts';
import { clusters, pods } from '../kube/watched.ts';
import { secretOf, shareAuthorities } from '../testing/given-certificates.ts';
import { Scene } from '../testing/scene.ts';
import { apiUrlOf } from './certificate-names.ts';

const never = new AbortController().signal;
const namespace = 'default';
const nodesTls = { namespace, name: 'links-nodes-tls' };
const byCertManager = { mode: 'CertManager', certManager: { issuerRef: { name: 'ca' } } };

interface Request extends KubeObject {
  readonly spec: {
    readonly secretName: string;
    readonly dnsNames: readonly string[];
    readonly secretTemplate: { readonly annotations: Readonly<Record<string, string>> };
  };
}

/** Simulates cert-manager's reconciliation of the Certificate. */
async function certManager(scene: Scene): Promise<void> {
  const request = (await scene.kubectl.get(resources.certificate, nodesTls, never)) as Request | undefined;
  const found = await scene.kubectl.get(resources.secret, nodesTls, never);
  if (request === undefined || found !== undefined) return;
  const { dnsNames, secretName, secretTemplate } = request.spec;
  const annotations = { ...secretTemplate.annotations, 'cert-manager.io/certificate-name': request.metadata.name };
  await scene.kubectl.create(resources.secret, secretOf(scene, secretName, dnsNames, annotations), never);
}

async function rounds(scene: Scene, count: number, reconcile = certManager): Promise<void> {
  for (let i = 0; i < count; i++) {
    await scene.round();
    await reconcile(scene);
  }
}

/**
 * Simulates cert-manager with `--enable-certificate-owner-ref`. The Certificate becomes the Secret's controller unless
 * the Secret already has a controller (`checkExistingSecretOwnership` in cert-manager's
 * `pkg/controller/certificates/issuing`).
 */
async function owningCertManager(scene: Scene): Promise<void> {
  const request = (await scene.kubectl.get(resources.certificate, nodesTls, never)) as Request | undefined;
  const found = await scene.kubectl.get(resources.secret, nodesTls, never);
  const { uid } = request?.metadata ?? {};
  if (request === undefined || uid === undefined) return;
  const owners = found?.metadata.ownerReferences ?? [];
  if (owners.some((one) => one.controller === true || one.uid === uid)) return;
  const { dnsNames, secretName, secretTemplate } = request.spec;
  const annotations = { ...secretTemplate.annotations, 'cert-manager.io/certificate-name': request.metadata.name };
  const secret = secretOf(scene, secretName, dnsNames, annotations);
  const owner = { apiVersion: request.apiVersion, kind: request.kind, name: request.metadata.name, uid };
  const ownerReferences = [{ ...owner, controller: true, blockOwnerDeletion: true }];
  const owned = { ...secret, metadata: { ...secret.metadata, ownerReferences } };
  await scene.kubectl.apply(resources.secret, owned, { fieldManager: 'cert-manager', force: true }, never);
}

async function seen(scene: Scene) {
  const { status } = await scene.cluster();
  const valid = status?.conditions?.find(({ type }) => type === 'CertificatesValid');
  const set = await scene.kubectl.get(resources.statefulSet, { namespace, name: 'links' }, never);
  return { reason: valid?.reason, isStarted: set !== undefined, waitingFor: status?.plan?.waitingFor };
}

describe('cert-manager certificates', () => {
  it(
    'the operator creates a Certificate, and starts pods only after cert-manager has created the Secret',
    { tags: ['slow'] },
    async () => {
      const scene = new Scene();
      await scene.want({ tls: byCertManager });
      for (let i = 0; i < 10; i++) await scene.round();
      expect(await seen(scene)).toMatchObject({
        isStarted: false,
        waitingFor: 'Secret links-nodes-tls, which cert-manager creates',
      });
      const request = defined(
        await scene.kubectl.get(resources.certificate, nodesTls, never),
        'the Certificate object',
      );
      expect(request).toMatchObject({
        metadata: { ownerReferences: [{ kind: 'ShortLinkCluster', name: 'links' }] },
        spec: {
          secretName: 'links-nodes-tls',
          issuerRef: { name: 'ca', kind: 'Issuer', group: 'cert-manager.io' },
          usages: ['digital signature', 'server auth', 'client auth'],
          duration: '2160h',
          renewBefore: '720h',
        },
      });
      await rounds(scene, 30);
      expect(await seen(scene)).toEqual({ reason: 'Issued', isStarted: true, waitingFor: undefined });
      expect(await scene.kubectl.get(resources.secret, { namespace, name: 'links-ca' }, never)).toBeUndefined();
      const writes = scene.operator.gateway.writes.length;
      await rounds(scene, 20);
      expect(scene.operator.gateway.writes.slice(writes)).toEqual([]);
      expect(scene.errors).toEqual([]);
    },
  );

  it('when the mode changes to Managed, the operator takes over the Secret and trusts both CAs', async () => {
    const scene = new Scene();
    await scene.want({ tls: byCertManager });
    await rounds(scene, 30);
    const before = defined(
      await scene.kubectl.get(resources.secret, nodesTls, never),
      'the Secret before the takeover',
    ) as SecretObject;
    await scene.want({ tls: { mode: 'Managed' } });
    await rounds(scene, 10);
    expect(await scene.kubectl.get(resources.certificate, nodesTls, never)).toBeUndefined();
    const after = defined(
      await scene.kubectl.get(resources.secret, nodesTls, never),
      'the Secret after the takeover',
    ) as SecretObject;
    expect(after.data?.['tls.crt']).toBe(before.data?.['tls.crt']);
    expect(nodePki.read(atob(after.data?.['ca.crt'] ?? ''))).toHaveLength(2);
    expect((await seen(scene)).reason).toBe('RotatingAuthority');
  });

  describe('if cert-manager sets owner references', () => {
    const controllers = async (scene: Scene) => {
      const secret = await scene.kubectl.get(resources.secret, nodesTls, never);
      return secret?.metadata.ownerReferences
        ?.map(({ kind, controller }) => `${kind} ${controller ?? false}`)
        .toSorted();
    };

    it("cert-manager takes over the operator's Secret, even if release 0.1 made the cluster its controller", async () => {
      const scene = new Scene();
      await scene.want({});
      await scene.settle();
      const { metadata } = await scene.cluster();
      const owner = { apiVersion: clusters.apiVersion, kind: clusters.kind, name: 'links', uid: metadata.uid ?? '' };
      const old = { ...nodesTls, ownerReferences: [{ ...owner, controller: true }] };
      const secret = { apiVersion: 'v1', kind: 'Secret', metadata: old };
      await scene.kubectl.apply(resources.secret, secret, { fieldManager: 'shortlink-operator', force: true }, never);
      await scene.want({ tls: byCertManager });
      await scene.double.run(5 * 60_000, 10_000);
      await rounds(scene, 30, owningCertManager);
      expect(await controllers(scene)).toEqual(['Certificate true', 'ShortLinkCluster false']);
      expect(await seen(scene)).toMatchObject({ reason: 'Issued', waitingFor: undefined });
    });

    it('the Secret and its trusted CA are preserved when the operator takes over', async () => {
      const scene = new Scene();
      await scene.want({ tls: byCertManager });
      await rounds(scene, 30, owningCertManager);
      const before = defined(
        await scene.kubectl.get(resources.secret, nodesTls, never),
        'the Secret before the takeover',
      ) as SecretObject;
      await scene.want({ tls: { mode: 'Managed' } });
      await rounds(scene, 30, owningCertManager);
      const after = defined(
        await scene.kubectl.get(resources.secret, nodesTls, never),
        'the Secret after the takeover',
      ) as SecretObject;
      expect(after.metadata.uid).toBe(before.metadata.uid);
      expect(nodePki.read(atob(after.data?.['ca.crt'] ?? ''))).toHaveLength(2);
      expect(await controllers(scene)).toEqual(['ShortLinkCluster false']);
    });
  });

  it('if cert-manager is not installed, the status reports CertManagerMissing and no pod starts', async () => {
    const scene = new Scene();
    const error = new KubeError('the server could not find the requested resource', {
      status: 404,
      reason: 'NotFound',
    });
    scene.operator.gateway.fail({ verb: 'get', plural: 'certificates', when: 'before', error, times: 1000 });
    await scene.want({ tls: byCertManager });
    for (let i = 0; i < 10; i++) await scene.round();
    expect(await seen(scene)).toMatchObject({
      reason: 'CertManagerMissing',
      isStarted: false,
      waitingFor: 'cert-manager to be installed: the API server does not serve cert-manager.io/v1',
    });
  });
});

describe('user-provided certificates', () => {
  const tls = { mode: 'Secret', secretRef: { name: 'mine' } };

  it('pods are created only after the Secret exists, and the operator never modifies the Secret', async () => {
    const scene = new Scene();
    await scene.want({ tls });
    for (let i = 0; i < 5; i++) await scene.round();
    const waitingFor = 'Secret mine, which spec.tls.secretRef refers to';
    expect(await seen(scene)).toEqual({ reason: 'SecretMissing', isStarted: false, waitingFor });
    const mine = await scene.kubectl.create(
      resources.secret,
      secretOf(scene, 'mine', ['*.links-nodes.default.svc']),
      never,
    );
    await scene.settle();
    expect(await seen(scene)).toEqual({ reason: 'Given', isStarted: true, waitingFor: undefined });
    expect(await scene.kubectl.get(resources.secret, { namespace, name: 'mine' }, never)).toEqual(mine);
    expect(await scene.kubectl.get(resources.secret, nodesTls, never)).toBeUndefined();
  });

  it('when a CA is added to the Secret, status.caBundle is updated', async () => {
    const scene = new Scene();
    const old = secretOf(scene, 'mine', ['*.links-nodes.default.svc']);
    await scene.kubectl.create(resources.secret, old, never);
    await scene.want({ tls });
    await scene.settle();
    const next = atob(secretOf(scene, 'mine', []).data?.['ca.crt'] ?? '');
    const data = { ...old.data, 'ca.crt': btoa(`${atob(old.data?.['ca.crt'] ?? '')}${next}`) };
    const both: SecretObject = { ...old, data };
    await scene.kubectl.apply(resources.secret, both, { fieldManager: 'kubectl', force: true }, never);
    for (let i = 0; i < 60; i++) await scene.round();
    const { status } = await scene.cluster();
    expect(nodePki.read(status?.caBundle ?? '')).toHaveLength(2);
  });

  it('no pod is replaced if the certificate does not name the pods', async () => {
    const scene = new Scene();
    await scene.kubectl.create(resources.secret, secretOf(scene, 'mine'), never);
    await scene.kubectl.create(resources.secret, secretOf(scene, 'other', ['shop.other.svc']), never);
    await shareAuthorities(scene, ['mine', 'other']);
    await scene.want({ tls });
    await scene.settle();
    const uids = scene.uids(pods);
    await scene.want({ tls: { ...tls, secretRef: { name: 'other' } } });
    await scene.rounds(15);
    expect(scene.uids(pods)).toEqual(uids);
    // An evicted pod must return with the certificate that works.
    expect(
      JSON.stringify(await scene.kubectl.get(resources.statefulSet, { namespace: 'default', name: 'links' }, never)),
    ).not.toContain('"secretName":"other"');
    expect((await scene.cluster()).status?.conditions?.find(({ type }) => type === 'Degraded')).toMatchObject({
      reason: 'Refused',
      message: expect.stringContaining('*.links-nodes.default.svc'),
    });
  });

  const keyResources = { namespaces: [{ name: 'web', roles: ['member'] }] };
  const podNames = '*.links-nodes.default.svc';
  const apiName = 'links-api.default.svc';

  it.each([
    [apiName, { keyResources }],
    ['*.eu.example.com', { region: { name: 'eu', peerHost: '{pod}.eu.example.com' } }],
  ])('no pod starts while the certificate lacks %s, which this spec needs: %j', async (name, spec) => {
    const scene = new Scene();
    await scene.kubectl.create(resources.secret, secretOf(scene, 'mine'), never);
    await scene.want({ tls, ...spec });
    await scene.rounds(10);
    expect(await seen(scene)).toMatchObject({ reason: 'NamesMissing', isStarted: false });
    expect((await scene.cluster()).status?.conditions?.find(({ type }) => type === 'Stalled')).toMatchObject({
      reason: 'Refused',
      message: expect.stringContaining(name),
    });
  });

  it('applications of release 0.10 keep plain text until the certificate names the Service, and never return to it', async () => {
    const scene = new Scene();
    const urlWith = async (...names: readonly string[]): Promise<string | undefined> => {
      const options = { fieldManager: 'kubectl', force: true };
      await scene.kubectl.apply(resources.secret, secretOf(scene, 'mine', names), options, never);
      await scene.rounds(70);
      return (await scene.cluster()).status?.apiURL;
    };
    await scene.want({ tls });
    await urlWith(podNames);
    await scene.want({ keyResources });
    await scene.forgetStatus('apiURL');
    expect(apiUrlOf(await scene.cluster())).toBe(`http://${apiName}`);
    expect(await urlWith(podNames)).toBe(`http://${apiName}`);
    expect(await urlWith(podNames, apiName)).toBe(`https://${apiName}`);
    expect(await urlWith(podNames)).toBe(`https://${apiName}`);
  });

  it.each([
    ['NamesMissing', (scene: Scene) => secretOf(scene, 'mine', ['example.com'])],
    ['SecretDamaged', (scene: Scene) => ({ ...secretOf(scene, 'mine', []), data: { 'tls.crt': btoa('?') } })],
  ])('an unusable certificate is reported with the reason %s', async (reason, make) => {
    const scene = new Scene();
    await scene.kubectl.create(resources.secret, make(scene), never);
    await scene.want({ tls });
    for (let i = 0; i < 5; i++) await scene.round();
    expect(await seen(scene)).toMatchObject({ reason });
  });
});
