// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import type { ShortLink } from '../../../../operator/src/crd/shortlink.gen.ts';
import { shortLinks } from '../../../../operator/src/reconcile/kube/watched.ts';
import { visitWithRetry } from '../../../harness/links-api.ts';
import type { LinksTarget } from '../../../harness/links-api.ts';
import { eventually } from '../../../harness/wait.ts';
import { asTarget } from '../../contract/provider.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { applyShortLink, reasonOf, untilReason } from '../../world/short-links.ts';
import type { TestedCluster } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const count = 1000;
const batch = 25;
const url = 'https://example.com/docs';

scenario(
  'the operator syncs a ShortLink from another namespace, and syncs 1,000 ShortLinks during a rolling restart',
  { limitMs: 900_000, needs: ['namespaces'], isExclusive: true },
  async (world) => {
    const web = await world.sibling('web');
    const cluster = await world.cluster({ links: { publicUrl: 'https://go.example.com' } });
    const target = asTarget(await world.expose(cluster), await cluster.token());
    const clusterRef = { name: cluster.name, namespace: cluster.namespace };

    await applyShortLink(web, 'docs', { clusterRef, url });
    await untilReason(web, 'docs', 'NamespaceNotAllowed');
    await cluster.apply({ linkResources: { namespaces: [web.namespace] } });
    await untilReason(web, 'docs', 'Synced');
    const table = await world.provider.kubectl('get', 'shortlinks', '-n', web.namespace);
    expect(table).toMatch(/docs +https:\/\/go\.example\.com\/docs +True +Synced/);
    await checkAdmission(web, { clusterRef, url });

    await web.objects.delete(shortLinks, { namespace: web.namespace, name: 'docs' });
    await untilReason(web, 'docs', undefined);
    expect((await visitWithRetry(target, 'docs')).location).toBeNull();
    await applyShortLink(web, 'docs', { clusterRef, url, urlTemplate: `${url}?page={1}` });
    await untilReason(web, 'docs', 'Synced');
    expect((await visitWithRetry(target, 'docs')).location).toBe(url);

    await converge(world, cluster, target);

    // Once the cluster is deleted, a ShortLink's finalizer must not block the deletion of its namespace.
    await cluster.delete();
    const key = { namespace: undefined, name: web.namespace };
    await web.objects.delete(kinds.namespaces, key);
    const isGone = async () => (await web.objects.get(kinds.namespaces, key)) === undefined;
    await eventually('the namespace to be deleted', isGone, 240_000);
  },
);

/** Checks the CRD's validation rules and the aggregated roles. Only a real API server enforces them. */
async function checkAdmission(web: World, spec: { readonly clusterRef: object; readonly url: string }): Promise<void> {
  for (const change of [{ code: 'other' }, { domain: 'example.org' }])
    await expect(applyShortLink(web, 'docs', { ...spec, ...change })).rejects.toThrow('is immutable');
  await expect(applyShortLink(web, 'at', { ...spec, code: 'a@example.org' })).rejects.toThrow('set spec.domain');
  await expect(applyShortLink(web, 'n'.repeat(61), spec)).rejects.toThrow('60');
  const kubectl = async (...args: readonly string[]) => web.provider.kubectl(...args, '-n', web.namespace);
  await kubectl('create', 'rolebinding', 'editor', '--clusterrole=edit', '--user=editor');
  await kubectl('create', 'rolebinding', 'viewer', '--clusterrole=view', '--user=viewer');
  await kubectl('label', 'shortlink', 'docs', 'by=editor', '--as=editor');
  expect(await kubectl('get', 'shortlinks', '--as=viewer')).toContain('docs');
  await expect(kubectl('label', 'shortlink', 'docs', 'too=viewer', '--as=viewer')).rejects.toThrow('forbidden');
}

async function converge(world: World, cluster: TestedCluster, target: LinksTarget): Promise<void> {
  const countPending = async (): Promise<number> => {
    const links = await world.objects.list<ShortLink>(shortLinks, world.namespace);
    return count - links.filter((link) => reasonOf(link) === 'Synced').length;
  };
  world.measure('operator memory before', await operatorMemoryMib(world), 'MiB');
  // Keep the operator stopped while the test creates the ShortLinks and requests a rolling restart. The operator then
  // finds both tasks pending when it starts.
  const uids = new Set((await cluster.podUids()).values());
  await world.provider.operator.stop();
  try {
    await forEachName(async (name) => applyShortLink(world, name, { url: `${url}/${name}`, tags: ['Bulk'] }));
    await world.provider.kubectl('shortlink', 'restart', cluster.name, '-n', world.namespace);
  } finally {
    await world.provider.operator.start();
  }
  await world.timed(`convergence of ${count} resources`, async () => {
    const isReplacing = async () => [...(await cluster.podUids()).values()].some((uid) => !uids.has(uid));
    await world.timed('first new pod', async () => eventually('a new pod', isReplacing, 300_000));
    const pending = await countPending();
    world.measure('unsynced ShortLinks when the first pod is replaced', pending);
    expect(pending).toBeGreaterThan(0);
    while ((await countPending()) > 0) await sleep(5000);
  });
  world.measure('operator memory after', await operatorMemoryMib(world), 'MiB');
  await cluster.untilConverged(300_000);
  await forEachName(async (name) => expect((await visitWithRetry(target, name)).location).toBe(`${url}/${name}`));
}

async function forEachName(run: (name: string) => Promise<void>): Promise<void> {
  for (let start = 0; start < count; start += batch)
    await Promise.all(Array.from({ length: batch }, async (_, i) => run(`link-${start + i}`)));
}

/** Returns the peak resident memory of the operator's process. */
async function operatorMemoryMib({ provider }: World): Promise<number> {
  const where = ['-n', 'shortlink-system', 'deployment/shortlink-operator'];
  const status = await provider.kubectl(
    'exec',
    ...where,
    '--',
    'node',
    '-p',
    "fs.readFileSync('/proc/1/status', 'utf8')",
  );
  return Number(/^VmHWM:\s+(\d+) kB/m.exec(status)?.[1]) / 1024;
}
