// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { errors } from '../../../testing/gateway/faults.ts';
import { resources } from '../../desired/resources.ts';
import { secretText } from '../certificates/secret-states.ts';
import { apiKeys, clusters } from '../kube/watched.ts';
import { clusterKey } from '../resources/testing/resource-rig.ts';
import { call, startKeyRig } from './testing/key-rig.ts';
import type { KeyRig } from './testing/key-rig.ts';

const minuteMs = 60_000;
const allPods = ['10.0.0.0', '10.0.0.1', '10.0.0.2'];
const roles = ['viewer', 'member'];

let rig: KeyRig;
beforeEach(async () => void (rig = await startKeyRig()));
afterEach(async () => rig[Symbol.asyncDispose]());

/** Applies the resource, and returns its token. */
async function issue(spec: object = {}, name = 'shop'): Promise<string> {
  expect(await rig.apply(spec, name)).toMatchObject({ status: 'True', reason: 'Synced' });
  return rig.token(name);
}

const reason = () => rig.get()?.status?.conditions?.[0]?.reason;

describe('a ShortLinkAPIKey', () => {
  it('gets a key and an owned Secret, and further checks write nothing', async () => {
    const key = await rig.keyOf(await issue({ requestsPerMinute: 60 }));
    expect(key).toMatchObject({ role: 'member', creatorId: 'k8s-key:web/shop', requestsPerMinute: 60 });
    expect(rig.get()?.status).toMatchObject({ keyID: key?.id, secretName: 'shop' });
    expect(rig.secret()?.metadata.ownerReferences).toMatchObject([{ uid: rig.get()?.metadata.uid }]);
    expect(secretText(rig.secret(), 'SHORTLINK_API')).toBe('https://links-api.platform.svc');
    const effects = [...rig.operator().points.passed];
    await rig.settle(10 * minuteMs);
    expect(rig.operator().points.passed).toEqual(effects);
    expect(rig.events).toEqual([`shop Normal Issued: Stored the token of the new key ${key?.id} in the Secret shop.`]);
  });

  it('keeps its token when the role, the rate limit, the CA or the address changes', async () => {
    const token = await issue({ requestsPerMinute: 60 });
    expect(await issue({ role: 'viewer' })).toBe(token);
    expect((await rig.validKeys()).map((key) => [key.role, key.requestsPerMinute])).toEqual([['viewer', undefined]]);
    await rig.allow(roles, { services: { api: { type: 'NodePort' } } }, { caBundle: 'second CA' });
    expect(['TOKEN', 'CA', 'API'].map((name) => secretText(rig.secret(), `SHORTLINK_${name}`))).toEqual([
      token,
      'second CA',
      'http://links-api.platform.svc',
    ]);
  });

  it('gets no key unless the cluster lists its namespace and its role', async () => {
    expect(await rig.apply({ role: 'editor' })).toMatchObject({ reason: 'RoleNotAllowed' });
    await rig.allow([], { linkResources: { namespaces: ['*'] } });
    expect(await rig.apply()).toMatchObject({ reason: 'NamespaceNotAllowed' });
    expect(rig.get()?.status?.conditions?.[1]).toMatchObject({ type: 'Stalled', status: 'True' });
    expect([await rig.validKeys(), rig.secret()]).toEqual([[], undefined]);
  });

  it('keeps its key if it requests a role that is not allowed', async () => {
    const token = await issue();
    expect(await rig.apply({ role: 'editor' })).toMatchObject({ reason: 'RoleNotAllowed' });
    await rig.settle(10 * minuteMs);
    expect(await rig.keyOf(token)).toMatchObject({ role: 'member' });
  });
});

describe('the Secret', () => {
  const metadata = { namespace: 'web', name: 'shop' };

  it.each([
    [{ tls: { mode: 'Secret', secretRef: { name: 'own' } } }, { apiURL: 'https://links-api.platform.svc' }],
    [{ services: { api: { type: 'LoadBalancer' } } }, { apiURL: 'https://links-api.platform.svc' }],
  ])('has an HTTPS address if the cluster has the spec %j', async (spec, status) => {
    await rig.allow(roles, spec, status);
    await issue();
    expect(secretText(rig.secret(), 'SHORTLINK_API')).toBe('https://links-api.platform.svc');
  });

  it('is never taken over, and another name resolves the conflict', async () => {
    rig.client.create(resources.secret, { apiVersion: 'v1', kind: 'Secret', metadata });
    const before = rig.secret();
    expect(await rig.apply()).toMatchObject({ reason: 'SecretConflict' });
    expect(await rig.validKeys()).toEqual([]);
    expect(await rig.apply({ secretName: 'other' })).toMatchObject({ reason: 'Synced' });
    expect(await rig.apply({ secretName: 'other' }, 'second')).toMatchObject({ reason: 'SecretConflict' });
    await rig.remove();
    expect(rig.secret()).toEqual(before);
  });

  it('keeps its token if a restore tool has removed its owner reference', async () => {
    const token = await issue();
    const secret = rig.secret() ?? expect.unreachable();
    rig.client.update(resources.secret, { ...secret, metadata: { ...secret.metadata, ownerReferences: [] } });
    await rig.settle(minuteMs);
    expect([rig.token(), rig.secret()?.metadata.ownerReferences?.length]).toEqual([token, 1]);
  });

  it('gets, changes and loses declared labels and annotations, and keeps its token', async () => {
    const token = await issue({ secretMetadata: { labels: { team: 'web' }, annotations: { replicate: 'a' } } });
    expect(rig.secret()?.metadata).toMatchObject({ labels: { team: 'web' }, annotations: { replicate: 'a' } });
    expect(await issue({ secretMetadata: { annotations: { replicate: 'b', 'shortlink.dev/rotation': '7' } } })).toBe(
      token,
    );
    expect(rig.secret()?.metadata.labels).not.toHaveProperty('team');
    expect(rig.secret()?.metadata.annotations).toMatchObject({ replicate: 'b', 'shortlink.dev/rotation': '0' });
  });

  it('is recreated after its deletion, and the previous token stops working at once', async () => {
    const first = await issue();
    rig.deleteSecret();
    await rig.settle(minuteMs);
    expect(rig.token()).not.toBe(first);
    expect((await rig.keyOf(rig.token()))?.id).toBe(rig.get()?.status?.keyID);
    expect(await rig.keyOf(first)).toBeUndefined();
  });

  it('can be renamed, which revokes the previous token at once', async () => {
    const first = await issue();
    await rig.apply({ secretName: 'renamed' });
    expect(await rig.keyOf(first)).toBeUndefined();
    await rig.apply();
    expect([await rig.keyOf(first), (await rig.validKeys()).length]).toEqual([undefined, 1]);
  });

  it('can be renamed together with a rotation, so that running pods keep access for the overlap', async () => {
    const first = await issue();
    await rig.apply({ secretName: 'renamed', rotation: { counter: 1 } });
    expect((await rig.keyOf(first))?.expiresAtMs).toBe(rig.double.clock.nowMs() + 24 * 60 * minuteMs);
  });

  it('gets a new token after an administrator has revoked the key', async () => {
    await issue();
    await rig.node.apiKeys.revoke(rig.get()?.status?.keyID ?? '', call);
    await rig.settle(minuteMs);
    expect(await rig.keyOf(rig.token())).toBeDefined();
  });

  it('causes no key to be created while the API server rejects it', async () => {
    rig.operator().gateway.faults.add({ error: errors.forbidden(), verb: 'apply', plural: 'secrets', times: 2 });
    expect(await rig.apply()).toMatchObject({ reason: 'SecretRejected' });
    await rig.settle(minuteMs);
    expect(await rig.node.apiKeys.listService(call)).toEqual([]);
    await rig.settle(minuteMs);
    expect(reason()).toBe('Synced');
  });
});

describe('rotation', () => {
  it('keeps the old key for the overlap, with the current role, and then revokes it', async () => {
    const first = await issue();
    const second = await issue({ role: 'viewer', rotation: { counter: 1, overlap: '5m' } });
    await rig.settle(4 * minuteMs);
    expect(await rig.keyOf(first)).toMatchObject({ role: 'viewer' });
    await rig.settle(minuteMs);
    const all = await rig.node.apiKeys.listService(call);
    expect(all.map((key) => rig.node.apiKeys.statusOf(key)).toSorted()).toEqual(['active', 'revoked']);
    expect(await rig.keyOf(second)).toBeDefined();
  });

  it('revokes all earlier keys immediately with an overlap of 0s', async () => {
    await issue();
    await issue({ rotation: { counter: 1 } });
    const third = await issue({ rotation: { counter: 2, overlap: '0s' } });
    expect(await rig.validKeys()).toEqual([await rig.keyOf(third)]);
  });

  it('cannot be undone by writing the old token to the Secret', async () => {
    await issue();
    const { data } = rig.secret() ?? expect.unreachable();
    const first = rig.token();
    const second = await issue({ rotation: { counter: 1 } });
    rig.client.update(resources.secret, { ...(rig.secret() ?? expect.unreachable()), ...{ data } });
    await rig.settle(minuteMs);
    expect(rig.token()).not.toBe(first);
    expect((await rig.keyOf(first))?.expiresAtMs).toBeDefined();
    expect(await rig.keyOf(second)).toBeUndefined();
  });
});

describe('revocation', () => {
  it('follows the deletion of the resource, which waits for the cluster, and spares other keys', async () => {
    await issue();
    await issue({ rotation: { counter: 1 } });
    const manual = { name: 'k8s-key:web/shop', role: 'member', creatorId: 'k8s-key:web/shop' } as const;
    const { key } = await rig.node.apiKeys.create(manual, call);
    rig.faults.down = new Set(allPods);
    await rig.remove();
    expect(rig.get()?.status?.conditions?.[0]?.message).toContain('cannot revoke the key');
    rig.faults.down.clear();
    await rig.settle(10 * minuteMs);
    await rig.double.settle();
    expect([rig.get(), rig.secret(), await rig.validKeys()]).toEqual([undefined, undefined, [key]]);
  });

  it.each([
    ['namespace', [], 'NamespaceNotAllowed'],
    ['role', ['viewer'], 'RoleNotAllowed'],
  ])('follows the withdrawal of the %s, and is reported only once it has happened', async (_what, left, expected) => {
    const first = await issue();
    rig.faults.down = new Set(allPods);
    await rig.allow(left);
    expect(reason()).toBe('ClusterUnavailable');
    rig.faults.down.clear();
    await rig.settle(5000);
    expect([reason(), await rig.validKeys()]).toEqual([expected, []]);
    await rig.allow(roles);
    expect(rig.token()).not.toBe(first);
    expect(await rig.keyOf(rig.token())).toBeDefined();
  });

  it('covers a restore, which revives the keys of deleted resources and of earlier rotations', async () => {
    await issue({}, 'gone');
    await issue();
    const restore = await rig.backUp();
    await rig.remove('gone');
    await issue({ rotation: { counter: 1, overlap: '0s' } });
    await issue({ rotation: { counter: 1 } });
    await restore();
    expect(await rig.validKeys()).toHaveLength(2);
    await rig.allow(roles, {}, { clusterID: 'restored' });
    expect(await rig.validKeys()).toEqual([await rig.keyOf(rig.token())]);
    expect(rig.events.filter((text) => text.startsWith('links Normal KeyRevoked'))).toHaveLength(1);
  });

  it('covers a resource that was deleted while its cluster did not exist', async () => {
    await issue();
    rig.double.core.delete(clusters, clusterKey, {});
    await rig.remove();
    expect([rig.get(), (await rig.validKeys()).length]).toEqual([undefined, 1]);
    await rig.allow(roles);
    expect(await rig.validKeys()).toEqual([]);
  });

  it('covers a resource whose finalizer was removed, at the next sweep', async () => {
    await issue();
    await rig.remove('shop', { force: true });
    await rig.settle(10 * minuteMs);
    expect(await rig.validKeys()).toEqual([]);
  });

  it('spares a key whose resource is missing only from the cache, or cannot be read', async () => {
    const token = await issue();
    rig.discovery.isInstalled = false;
    await rig.restart();
    await rig.settle();
    rig.operator().gateway.faults.add({ error: errors.forbidden(), verb: 'list', plural: apiKeys.plural });
    await rig.settle(10 * minuteMs);
    expect(await rig.keyOf(token)).toBeDefined();
  });
});

describe('a key whose resource the operator no longer watches', () => {
  let token: string;
  beforeEach(async () => {
    token = await issue();
    rig.discovery.isInstalled = false;
    await rig.restart();
    await rig.settle();
  });

  it('is revoked if its role is withdrawn while the resource cannot be read', async () => {
    rig.operator().gateway.faults.add({ error: errors.forbidden(), verb: 'list', plural: apiKeys.plural });
    await rig.allow(['viewer']);
    expect(await rig.keyOf(token)).toBeUndefined();
  });

  it('loses a withdrawn role, even if the resource requests one that is allowed', async () => {
    await rig.apply({ role: 'viewer' });
    await rig.allow(['viewer']);
    expect(await rig.keyOf(token)).toMatchObject({ role: 'viewer' });
  });

  it('is revoked if the resource is being deleted', async () => {
    await rig.remove();
    await rig.settle(10 * minuteMs);
    expect([rig.get()?.metadata.finalizers?.length, await rig.keyOf(token)]).toEqual([1, undefined]);
  });
});
