// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import { assert, defined } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { resources } from '../../desired/resources.ts';
import type { SecretObject } from '../kube/kube-views.ts';
import { clusters } from '../kube/watched.ts';
import { Scene } from '../testing/scene.ts';
import { secretText, SecretStates } from './secret-states.ts';

const never = new AbortController().signal;
const namespace = 'default';
const hourMs = 3_600_000;

async function secretOf({ kubectl }: Scene, name: string): Promise<SecretObject | undefined> {
  return kubectl.get(resources.secret, { namespace, name }, never);
}

/** Returns the certificate state of the Secret that pods mount, including the CAs that it trusts. */
async function mounted(scene: Scene) {
  const secret = await secretOf(scene, 'links-nodes-tls');
  const state = new SecretStates(nodePki).certificate(secret, undefined);
  assert(state.kind === 'whole', JSON.stringify(state));
  return { ...state.content, certificate: secretText(secret, 'tls.crt'), ca: secretText(secret, 'ca.crt') };
}

async function validOf(scene: Scene) {
  const { status } = await scene.cluster();
  return status?.conditions?.find(({ type }) => type === 'CertificatesValid');
}

async function formed(spec: object = {}): Promise<Scene> {
  const scene = new Scene();
  await scene.want({ ...spec });
  await scene.settle();
  return scene;
}

describe('operator-managed certificates', () => {
  it("the Secrets are created before the StatefulSet, and the pods do not receive the CA's private key", async () => {
    const scene = await formed();
    const written = scene.operator.gateway.writes.map(({ resource, key }) => `${resource.kind} ${key.name}`);
    const order = ['Secret links-ca', 'Secret links-nodes-tls', 'StatefulSet links'].map((one) => written.indexOf(one));
    expect(order).toEqual(order.toSorted((a, b) => a - b));
    expect(order).not.toContain(-1);
    const { metadata } = await scene.cluster();
    const authority = defined(await secretOf(scene, 'links-ca'), 'links-ca');
    const nodes = defined(await secretOf(scene, 'links-nodes-tls'), 'links-nodes-tls');
    const owner = { kind: 'ShortLinkCluster', uid: metadata.uid };
    expect(authority.metadata.ownerReferences).toBeUndefined();
    // The cluster is not this Secret's controller, because cert-manager may need to take that role.
    expect(nodes.metadata.ownerReferences).toMatchObject([{ ...owner, controller: false }]);
    expect(Object.keys(nodes.data ?? {}).toSorted()).toEqual(['ca.crt', 'tls.crt', 'tls.key']);
    expect(nodes.data?.['ca.crt']).toBe(authority.data?.['tls.crt']);
    expect(nodes.data?.['tls.key']).not.toBe(authority.data?.['tls.key']);
    const set = JSON.stringify(await scene.kubectl.get(resources.statefulSet, { namespace, name: 'links' }, never));
    expect(set).toContain('links-nodes-tls');
    expect(set).not.toContain('links-ca');
    expect(await mounted(scene)).toMatchObject({
      dnsNames: [
        '*.links-nodes.default.svc',
        'links-nodes.default.svc',
        'links-api.default.svc',
        'links-redirect.default.svc',
      ],
    });
    expect(await validOf(scene)).toMatchObject({ status: 'True', reason: 'Issued' });
  });

  it.each([
    {},
    // A user-provided token.
    { apiTokens: { secretRef: { name: 'mine' } } },
  ])('the operator reads the Secrets with infrequent GET requests, and never lists or watches them', async (spec) => {
    const scene = new Scene();
    await scene.secret('mine');
    await scene.want(spec);
    await scene.settle();
    const { calls } = scene.operator.gateway;
    const before = calls.length;
    const minutes = 9;
    // An idle cluster is reconciled every 15 s.
    for (let i = 0; i < minutes * 4; i++) {
      await scene.round();
      await scene.double.run(14_000, 14_000);
    }
    const onSecrets = calls.filter(({ resource }) => resource === resources.secret);
    expect(new Set(onSecrets.map(({ verb }) => verb))).toEqual(new Set(['get', 'create', 'patch']));
    const since = calls.slice(before).filter(({ verb }) => verb !== 'watch');
    expect(new Set(since.map(({ resource }) => resource))).toEqual(new Set([resources.secret]));
    // The admin token, the CA and the certificate are each read every 45 s.
    expect(since.length / minutes).toBeLessThanOrEqual(4);
  });

  it('the same CA renews the node certificate before the certificate expires', { tags: ['slow'] }, async () => {
    const scene = await formed({ tls: { duration: '3h', renewBefore: '1h' } });
    const before = await mounted(scene);
    await scene.double.run(2 * hourMs, 60_000);
    await scene.settle();
    const after = await mounted(scene);
    expect(after.ca).toBe(before.ca);
    expect(after.certificate).not.toBe(before.certificate);
    expect(after.notAfterMs - before.notAfterMs).toBeGreaterThan(1.9 * hourMs);
    expect(await validOf(scene)).toMatchObject({ status: 'True', reason: 'Issued' });
  });
});

describe('a CA whose Secret is deleted', () => {
  const authority = { namespace, name: 'links-ca' };

  it(
    'is replaced, and nodes that are one rotation step apart always trust each other (K-I11)',
    { tags: ['slow'] },
    async () => {
      const scene = await formed();
      const states = [await mounted(scene)];
      await scene.kubectl.delete(resources.secret, authority, {}, never);
      const reasons = new Set<string | undefined>();
      // Allow twice the time that a change needs to reach all nodes, plus the operator's Secret refresh interval.
      for (let i = 0; i < 30 * 60; i += 10) {
        await scene.round();
        await scene.double.run(9000, 9000);
        const now = await mounted(scene);
        if (now.certificate !== states.at(-1)?.certificate || now.ca !== states.at(-1)?.ca) states.push(now);
        reasons.add((await validOf(scene))?.reason);
      }
      expect(states.map(({ trusted }) => trusted.length)).toEqual([1, 2, 2, 1]);
      expect(reasons).toEqual(new Set(['Issued', 'RotatingAuthority']));
      for (const [i, older] of states.slice(0, -1).entries()) {
        const newer = defined(states[i + 1], 'the next rotation step');
        expect(newer.trusted).toContain(older.issuer);
        expect(older.trusted).toContain(newer.issuer);
      }
      const [first, last] = [
        defined(states[0], 'the first rotation step'),
        defined(states.at(-1), 'the last rotation step'),
      ];
      expect(last.issuer).not.toBe(first.issuer);
      const writes = scene.operator.gateway.writes.length;
      for (let i = 0; i < 20; i++) await scene.round();
      expect(scene.operator.gateway.writes.slice(writes)).toEqual([]);
    },
  );
});

describe('a Secret that the operator did not create', () => {
  it.each(['links-ca', 'links-nodes-tls'])(
    'the Secret %s is not modified, and no pod is created until the Secret is deleted',
    async (name) => {
      const scene = new Scene();
      const metadata = { name, namespace };
      const secret = { apiVersion: 'v1', kind: 'Secret', metadata, type: 'Opaque', data: { 'tls.crt': btoa('mine') } };
      const made = await scene.kubectl.create(resources.secret, secret, never);
      await scene.want({});
      for (let i = 0; i < 30; i++) await scene.round();
      expect(await secretOf(scene, name)).toEqual(made);
      expect(await scene.kubectl.get(resources.statefulSet, { namespace, name: 'links' }, never)).toBeUndefined();
      expect(await validOf(scene)).toMatchObject({ status: 'False', reason: 'SecretNotOurs' });
      const { status } = await scene.cluster();
      expect(status?.plan?.waitingFor).toContain(`Secret ${name} to be deleted`);
      await scene.kubectl.delete(resources.secret, metadata, {}, never);
      await scene.double.run(5 * 60_000, 10_000);
      await scene.settle();
      expect(await validOf(scene)).toMatchObject({ status: 'True', reason: 'Issued' });
    },
  );
});

describe('a damaged operator-managed Secret', () => {
  it('gets a new certificate from the same CA', async () => {
    const scene = await formed();
    const before = await mounted(scene);
    const metadata = { name: 'links-nodes-tls', namespace };
    const broken = { apiVersion: 'v1', kind: 'Secret', metadata, data: { 'tls.crt': btoa('broken') } };
    await scene.kubectl.apply(resources.secret, broken, { fieldManager: 'kubectl', force: true }, never);
    await scene.double.run(5 * 60_000, 10_000);
    await scene.settle();
    const after = await mounted(scene);
    expect(after.ca).toBe(before.ca);
    expect(after.certificate).not.toBe(before.certificate);
  });
});

describe('concurrent changes to a Secret', () => {
  it(
    "after a write conflict, the operator retries the write and preserves the other client's change",
    { tags: ['slow'] },
    async () => {
      const scene = await formed();
      const metadata = { name: 'links-nodes-tls', namespace };
      const label = { apiVersion: 'v1', kind: 'Secret', metadata: { ...metadata, labels: { team: 'web' } } };
      await scene.kubectl.delete(resources.secret, { namespace, name: 'links-ca' }, {}, never);
      // At this point the operator's cache still holds the old node Secret.
      await scene.double.run(4 * 60_000, 10_000);
      await scene.kubectl.apply(resources.secret, label, { fieldManager: 'kubectl', force: true }, never);
      for (let i = 0; i < 100; i++) await scene.round();
      expect((await mounted(scene)).trusted).toHaveLength(2);
      expect((await secretOf(scene, 'links-nodes-tls'))?.metadata.labels).toMatchObject({ team: 'web' });
    },
  );
});

describe('a cluster that was deleted with orphan propagation', () => {
  it('adopts its Secrets when it is recreated, and keeps its certificates', async () => {
    const scene = await formed();
    const before = await mounted(scene);
    await scene.kubectl.delete(clusters, { namespace, name: 'links' }, { propagation: 'Orphan' }, never);
    await scene.double.settle();
    expect((await secretOf(scene, 'links-ca'))?.metadata.ownerReferences ?? []).toEqual([]);
    await scene.want({});
    await scene.settle();
    expect(await mounted(scene)).toEqual(before);
    expect(await validOf(scene)).toMatchObject({ status: 'True', reason: 'Issued' });
  });
});
