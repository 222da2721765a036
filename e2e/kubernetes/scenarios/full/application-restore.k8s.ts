// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { KubeObject } from '../../../../operator/src/ports/kube-api.ts';
import { apiKeys } from '../../../../operator/src/reconcile/kube/watched.ts';
import { root } from '../../../harness/program.ts';
import { Manual } from '../../world/manual.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { applyShortLink } from '../../world/short-links.ts';
import type { Fields } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const limitMs = 300_000;
const polling = { timeout: limitMs, interval: 2000 };
const docs = { code: 'docs', url: 'https://example.com/docs' };

type Example = readonly [
  cluster: { readonly spec: Fields },
  key: KubeObject,
  job: { readonly spec: { readonly template: { readonly spec: { readonly containers: readonly Fields[] } } } },
];

scenario(
  'the example application keeps working without a restart when its cluster is restored, and when its key moves to a copy',
  { limitMs: 1_500_000, needs: ['namespaces', 'objectStore'] },
  async (world) => {
    const { spec: objectStore } = await world.objectStoreSpec();
    const spec = { ...(await deployApplication(world)), objectStore, chunks: { checkpointInterval: '2s' } };
    const cluster = await world.cluster(spec);
    await applyShortLink(world, 'docs', { ...docs, clusterRef: { name: 'links' } });
    await kubectl(world, 'wait', 'pod/shop', 'shortlink/docs', '--for=condition=Ready', '--timeout=2m');
    await createLink(world, 'before');
    const secret = await secretOf(world);
    await cluster.requestUpload();
    await cluster.untilUploaded(limitMs);

    await cluster.delete();
    await kubectl(world, 'delete', 'pvc', '--selector', cluster.selector);
    const restored = await world.createWithoutWaiting(spec);
    await restored.until(
      'the advice to restore',
      ({ status }) => JSON.stringify(status ?? {}).includes('add bootstrap'),
      limitMs,
    );
    await world.timed('restore after adding bootstrap', async () => {
      await restored.apply({ bootstrap: { fromObjectStore: {} } });
      await restored.untilConverged(limitMs);
    });
    await createLink(world, 'after');
    expect(await inApplication(world, 'shortlink', 'link', 'get', 'before')).toContain('https://example.com/before');
    await expectRedirect(world, 'links-public');
    expect(await secretOf(world)).toEqual(secret);
    await expect(restored.apply({ bootstrap: undefined })).rejects.toThrow('once the cluster has formed');

    await restored.requestUpload();
    await restored.untilUploaded(limitMs);
    await moveToCopy(world, spec, objectStore);
    expect((await secretOf(world))['SHORTLINK_TOKEN']).toBe(secret['SHORTLINK_TOKEN']);
    expect(await kubectl(world, 'get', 'events')).not.toContain('Revoked');
    expect(await kubectl(world, 'get', 'pod/shop', '-o=jsonpath={.status.containerStatuses[0].restartCount}')).toBe(
      '0',
    );
  },
);

/**
 * Creates the example's key, its pod and the manual's load balancer, and returns the spec of its cluster. The pod keeps
 * running, so every command in it has the token, address and CA with which it started.
 */
async function deployApplication(world: World): Promise<Fields> {
  const { namespace, objects, provider } = world;
  const text = readFileSync(join(root, 'examples', 'application.yaml'), 'utf8').replace(
    'name: web,',
    `name: ${namespace},`,
  );
  const documents: readonly unknown[] = parseAllDocuments(text).map((one): unknown => one.toJS());
  const [cluster, key, job] = documents as Example;
  const metadata = { namespace, name: 'shop' };
  await objects.apply(apiKeys, { ...key, metadata });
  const { spec } = job.spec.template;
  const containers = [
    {
      ...spec.containers[0],
      image: provider.images.node,
      command: ['node'],
      args: ['-e', 'setInterval(() => {}, 60_000)'],
    },
  ];
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata,
    spec: { ...spec, containers, terminationGracePeriodSeconds: 1 },
  };
  await objects.apply(kinds.pods, pod);
  using manual = new Manual(world, 'operations/reverse-proxy.md');
  const service = { apiVersion: 'v1', kind: 'Service', ...manual.yaml('Keep the address of a load balancer') };
  await objects.apply(kinds.services, { ...service, metadata: { namespace, name: 'links-public' } });
  return cluster.spec;
}

async function moveToCopy(world: World, spec: Fields, source: Fields): Promise<void> {
  const url = String(source['url']);
  const bootstrap = { fromObjectStore: { url, copy: true } };
  const objectStore = { ...source, url: `${url}-copy` };
  const copy = await world.createWithoutWaiting({ ...spec, replicas: 1, objectStore, bootstrap }, 'restored');
  await copy.until(
    'the only node to be healthy',
    ({ status }) => status?.summary === 'Healthy' && (status.chunks?.total ?? 0) > 0,
    limitMs,
  );
  using manual = new Manual(world, 'operations/link-resources.md');
  await manual.run('Move to a restored cluster');
  await expect
    .poll(async () => atob((await secretOf(world))['SHORTLINK_API'] ?? ''), polling)
    .toContain('restored-api');
  for (const service of ['links-redirect', 'restored-redirect']) await expectRedirect(world, service);
  await createLink(world, 'moved');
  const variables = Object.entries(await secretOf(world)).map(([name, value]) => `${name}=${atob(value)}`);
  expect(await inApplication(world, 'env', ...variables, 'shortlink', 'link', 'get', 'after')).toContain(
    'https://example.com/after',
  );
}

/** Retries, because DNS caches the address of a Service that has been replaced. */
async function createLink(world: World, code: string): Promise<void> {
  const command = [
    'shortlink',
    'link',
    'create',
    `https://example.com/${code}`,
    `--code=${code}`,
    `--idempotency-key=${code}`,
  ];
  await expect.poll(async () => inApplication(world, ...command), polling).toContain(code);
}

async function expectRedirect(world: World, service: string): Promise<void> {
  const script = `fetch('http://${service}/docs', { redirect: 'manual' }).then((r) => console.log(r.headers.get('location')))`;
  expect(await inApplication(world, 'node', '-e', script)).toContain(docs.url);
}

async function secretOf({ objects, namespace }: World): Promise<Readonly<Record<string, string>>> {
  return (await objects.get(kinds.secrets, { namespace, name: 'shop' }))?.data ?? expect.unreachable();
}

async function inApplication(world: World, ...command: readonly string[]): Promise<string> {
  return kubectl(world, 'exec', 'shop', '--', ...command);
}

async function kubectl({ provider, namespace }: World, ...args: readonly string[]): Promise<string> {
  return provider.kubectl('-n', namespace, ...args);
}
