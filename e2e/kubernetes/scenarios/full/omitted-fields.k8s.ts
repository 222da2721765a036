// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import { defined } from '@shortlink/common/assert.ts';
import { expect } from 'vitest';
import { apiKeys } from '../../../../operator/src/reconcile/kube/watched.ts';
import { eventually } from '../../../harness/wait.ts';
import { asTarget } from '../../contract/provider.ts';
import { Load } from '../../world/load.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { applyShortLink, untilReason } from '../../world/short-links.ts';
import { condition } from '../../world/tested-cluster.ts';
import type { Fields, TestedCluster } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const stepMs = 600_000;
const polling = { timeout: 180_000, interval: 2000 };
const url = 'https://example.com/';
const validity = { notBeforeMs: Date.now() - 3_600_000, notAfterMs: Date.now() + 90 * 86_400_000 };
const authority = nodePki.newAuthority('company CA', validity);

/** Sends a request to the HTTP API on a new connection. */
type Send = (token: string, method: string, path: string, body?: object) => Promise<Response>;

scenario(
  'a cluster of release 0.11 is upgraded under load, and no omitted field or replaced credential then costs data or a protection',
  { limitMs: 2_400_000, needs: ['release', 'objectStore', 'namespaces'], isExclusive: true },
  async (world) => {
    const { namespace, provider } = world;
    await using operator = await provider.installRelease('0.11.0');
    await using storageClass = await secondStorageClass(world);
    const { spec: objectStore } = await world.objectStoreSpec();
    const podNames = `*.links-nodes.${namespace}.svc`;
    const apiHost = `links-api.${namespace}.svc`;
    const cluster = await world.createWithoutWaiting({
      objectStore,
      storage: { storageClassName: storageClass.name },
      tls: await tlsFor(world, 'first', [podNames, apiHost]),
      keyResources: { namespaces: [{ name: namespace, roles: ['viewer'] }] },
    });
    await world.createWithoutWaiting({ suspend: true, services: { api: { type: 'NodePort' } } }, 'exposed');
    await cluster.untilConverged(stepMs);
    const exposed = await world.expose(cluster);
    const send: Send = async (token, method, path, body) =>
      fetch(`${exposed.api}/api/v1/${path}`, {
        method,
        headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json', connection: 'close' },
        ...(body && { body: JSON.stringify(body) }),
      });
    const untilRejected = async (token: string) =>
      expect.poll(async () => (await send(token, 'GET', 'links/none')).status, polling).toBe(401);
    const generated = await cluster.token();
    const created = await send(generated, 'POST', 'api-keys', { name: 'load', role: 'admin' });
    const { token: admin } = (await created.json()) as { token: string };
    await using load = await Load.start(asTarget(exposed, admin), { pauseMs: 1000 });
    await applyKey(world, 'shop');
    await expect.poll(async () => keyValue(world, 'shop', 'API'), polling).toBe(`https://${apiHost}`);
    await cluster.requestUpload();
    await cluster.untilUploaded(stepMs);
    const [pods, volumes, ports] = [await cluster.podUids(), await volumesOf(world), await portsOf(world, 'exposed')];

    // Neither the upgrade of the operator nor a certificate that cannot work changes what is running.
    await operator.upgrade();
    await cluster.apply({ tls: await tlsFor(world, 'foreign', ['shop.other.svc']) });
    await untilReported(cluster, 'Stalled', podNames);
    expect([await cluster.podUids(), await portsOf(world, 'exposed')]).toEqual([pods, ports]);
    expect(await keyValue(world, 'shop', 'API')).toBe(`https://${apiHost}`);

    const own = randomUUID();
    await writeSecret(world, 'own', { token: own });
    await world.timed('upgrade of the nodes', async () => {
      await cluster.apply({
        image: provider.images.node,
        replicas: undefined,
        storage: { storageClassName: undefined },
        tls: await tlsFor(world, 'second', [podNames, apiHost]),
        apiTokens: { secretRef: { name: 'own' } },
      });
      await cluster.untilConverged(stepMs);
    });
    await untilRejected(generated);
    expect(await callPeerAs(world, 'shop.other.svc')).toContain('tls.peer.allowedNames');
    const replaced = await keyValue(world, 'shop', 'TOKEN');
    expect((await send(replaced, 'GET', 'links/none')).status).toBe(404);
    await applyKey(world, 'renamed');
    await untilRejected(replaced);
    await checkDeclarations(world, cluster, async (...request) => send(admin, ...request));
    await load.stop();
    world.measure('load', load.summary);

    // A reinstall with the minimal manifest starts no pod until it has the object store again.
    await cluster.delete();
    await eventually('the pods to terminate', async () => (await cluster.pods()).length === 0, stepMs);
    const again = await world.createWithoutWaiting({ replicas: undefined, services: { api: { type: 'NodePort' } } });
    await untilReported(again, 'Stalled', String(objectStore['url']));
    expect(await again.pods()).toEqual([]);
    await again.apply({ objectStore });
    await again.untilConverged(stepMs);
    expect(await load.verdict()).toEqual([]);
    for (const token of [generated, own, replaced]) await untilRejected(token);
    expect([await volumesOf(world), await portsOf(world, 'links')]).toEqual([volumes, 'https tls-grpc tls-live']);
    await provider.kubectl('scale', 'slc/links', '--replicas=3', '-n', namespace);
    expect((await again.read())?.spec.replicas).toBe(3);
    expect(load.failures).toEqual([]);
  },
);

/** An adoption clears no setting, and only the operator can change what a resource declares. */
async function checkDeclarations(
  world: World,
  cluster: TestedCluster,
  send: (method: string, path: string, body?: object) => Promise<Response>,
): Promise<void> {
  const brand = { name: 'brand.example', aliases: ['www.brand.example'] };
  const putDomain = async () => send('PUT', `domains/${brand.name}`, { aliases: brand.aliases });
  expect((await putDomain()).ok).toBe(true);
  await cluster.apply({ domains: [{ name: brand.name }] });
  await untilReported(cluster, 'DomainsSynced', 'www.brand.example');
  await cluster.apply({ domains: [brand], caches: [] });
  await untilReported(cluster, 'DomainsSynced', 'Up to date');
  expect(await (await putDomain()).text()).toContain('spec.domains');
  // A node learns of spec.caches from a file, which the kubelet updates.
  await expect.poll(async () => (await send('DELETE', 'caches/none')).text(), polling).toContain('spec.caches');

  for (const disabled of [true, false]) {
    await applyShortLink(world, 'docs', { url, disabled });
    await untilReason(world, 'docs', 'Synced');
  }
  expect(await (await send('PATCH', 'links/docs', { disabled: true })).text()).toContain('link block');
}

async function untilReported(cluster: TestedCluster, type: string, text: string): Promise<void> {
  await cluster.until(
    `${type} to name ${text}`,
    (seen) => condition(seen, type)?.message.includes(text) === true,
    stepMs,
  );
}

async function secondStorageClass({ objects, namespace }: World): Promise<AsyncDisposable & { readonly name: string }> {
  const usual = defined((await objects.list(kinds.storageClasses))[0], 'a storage class');
  const name = `${namespace}-encrypted`;
  await objects.apply(kinds.storageClasses, {
    ...usual,
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name },
  });
  return {
    name,
    [Symbol.asyncDispose]: async () =>
      void (await objects.delete(kinds.storageClasses, { namespace: undefined, name })),
  };
}

async function writeSecret(
  { objects, namespace }: World,
  name: string,
  values: Readonly<Record<string, string>>,
): Promise<void> {
  const data = Object.fromEntries(Object.entries(values).map(([key, value]) => [key, btoa(value)]));
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, data };
  await objects.apply(kinds.secrets, secret);
}

/** Stores a certificate of the company's CA, and returns the `spec.tls` that uses it. */
async function tlsFor(world: World, name: string, dnsNames: readonly string[]): Promise<Fields> {
  const { certificate, key } = nodePki.issue(authority, name, dnsNames, validity);
  await writeSecret(world, name, { 'ca.crt': authority.certificate, 'tls.crt': certificate, 'tls.key': key });
  return { mode: 'Secret', secretRef: { name } };
}

/** Calls the peer port of one pod from another with a certificate of the same CA, and returns the gRPC message. */
async function callPeerAs({ provider, namespace }: World, dnsName: string): Promise<string> {
  const { certificate, key } = nodePki.issue(authority, 'other', [dnsName], validity);
  const tls = JSON.stringify({ ca: authority.certificate, cert: certificate, key });
  const script = `
    const report = (headers) => { console.log(headers['grpc-message']); process.exit(); };
    require('node:http2').connect('https://links-1.links-nodes.${namespace}.svc:8083', ${tls})
      .request({ ':method': 'POST', ':path': '/shortlink.peer.v1.Peer/Formation', 'content-type': 'application/grpc' })
      .on('response', report).end();`;
  return provider.kubectl('exec', '-n', namespace, 'links-0', '-c', 'node', '--', 'node', '-e', script);
}

async function applyKey({ objects, namespace }: World, secretName: string): Promise<void> {
  const { apiVersion, kind } = apiKeys;
  const spec = { clusterRef: { name: 'links' }, role: 'viewer', secretName };
  const key = { apiVersion, kind, metadata: { name: 'shop', namespace }, spec };
  await objects.apply(apiKeys, key);
}

async function keyValue({ objects, namespace }: World, name: string, key: 'API' | 'TOKEN'): Promise<string> {
  return atob((await objects.get(kinds.secrets, { namespace, name }))?.data?.[`SHORTLINK_${key}`] ?? '');
}

async function volumesOf({ objects, namespace }: World): Promise<readonly string[]> {
  return (await objects.list(kinds.claims, namespace)).map(
    ({ metadata, spec }) => `${metadata.uid} ${spec.storageClassName}`,
  );
}

async function portsOf({ provider, namespace }: World, cluster: string): Promise<string> {
  return provider.kubectl('get', `service/${cluster}-api`, '-n', namespace, '-o', 'jsonpath={.spec.ports[*].name}');
}
