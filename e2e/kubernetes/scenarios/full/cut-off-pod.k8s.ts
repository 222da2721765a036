// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { defined } from '@shortlink/common/assert.ts';
import { expect } from 'vitest';
import { connect } from '../../../../client/src/index.ts';
import { follow } from '../../../harness/links-api.ts';
import { eventually, staysTrueFor } from '../../../harness/wait.ts';
import { asTarget } from '../../contract/provider.ts';
import type { Exposed } from '../../contract/provider.ts';
import { Load } from '../../world/load.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { applyShortLink, untilReason } from '../../world/short-links.ts';
import { condition } from '../../world/tested-cluster.ts';
import type { Fields, TestedCluster } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const stepMs = 420_000;
const polling = { timeout: 120_000, interval: 1000 };
const url = 'https://example.com/';

scenario(
  'in a cluster of release 0.11, a pod that is cut off gets no visitors, backups do not end silently, and declared links return after a restore',
  { limitMs: 2_400_000, needs: ['release', 'partition', 'objectStore'], isExclusive: true },
  async (world) => {
    await using operator = await world.provider.installRelease('0.11.0');
    const { spec: objectStore } = await world.objectStoreSpec();
    const backup = { url: `${String(objectStore['url'])}-backups` };
    const cluster = await world.createWithoutWaiting({ objectStore, backup, shards: { initial: 1 } });
    await cluster.untilConverged(stepMs);
    await kubectl(world, 'shortlink', 'backup', 'create', 'early', '--wait');
    {
      const exposed = await world.expose(cluster);
      await using load = await Load.start(asTarget(exposed, await cluster.token()), { pauseMs: 1000 });
      const pods = await cluster.podUids();
      await operator.upgrade();
      await cutOffPod(world, cluster, exposed);
      await cluster.untilConverged(stepMs);
      expect(await cluster.podUids()).toEqual(pods);
      await load.waitForProgress();
      expect(await load.verdict()).toEqual([]);
      world.measure('load', load.summary);
    }
    await applyShortLink(world, 'docs', { url, cardTitle: 'Docs' });
    await untilReason(world, 'docs', 'Synced');

    // A reinstall that omits the backups.
    const spec = { objectStore, image: world.provider.images.node };
    await remove(cluster);
    const reinstalled = await world.createWithoutWaiting(spec);
    await reinstalled.until(
      'the report that backups have ended',
      (seen) => condition(seen, 'BackupsCurrent')?.reason === 'NoBackupUrl',
      stepMs,
    );
    await remove(reinstalled);
    await kubectl(world, 'delete', 'pvc', '--selector', cluster.selector);
    await restore(world, { ...spec, replicas: 1 }, backup.url);
  },
);

async function cutOffPod(world: World, cluster: TestedCluster, exposed: Exposed): Promise<void> {
  const { api } = connect({ nodes: [exposed.api], token: await cluster.token() });
  await api.createLink({ body: { url, code: 'phishing' } });
  const [pod, ...others] = await cluster.pods();
  {
    await using partition = new AsyncDisposableStack();
    for (const other of others) {
      const machine = defined(pod?.spec.nodeName, 'the machine of links-0');
      const address = defined(pod?.status?.podIP, 'the address of links-0');
      partition.use(
        await world.provider.machines.separate(machine, address, defined(other.status?.podIP, 'an address')),
      );
    }
    await world.timed('removal of the pod from both Services', async () =>
      expect.poll(async () => endpointsOf(world), polling).toEqual(['links-1', 'links-1', 'links-2', 'links-2']),
    );
    expect(await kubectl(world, 'shortlink', 'status')).toMatch(/links-0 .* no .*cut off/);
    const block = 'SHORTLINK_TOKEN=$(cat /etc/shortlink/tokens/token) shortlink link block phishing';
    const inMajority = ['exec', '-n', world.namespace, 'links-1', '-c', 'node', '--', 'sh', '-c', block];
    await expect.poll(async () => world.provider.kubectl(...inMajority), polling).toBeDefined();
    // A node of release 0.11 keeps its connections open, so each visitor has a new one.
    const visit = async (): Promise<boolean> => {
      const request = get(`${exposed.redirect}/phishing`, { agent: false });
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      return response.resume().statusCode === 404;
    };
    await eventually('the block to apply', visit);
    await staysTrueFor(10_000, 'no visitor is redirected', visit);
  }
  await expect.poll(async () => endpointsOf(world), polling).toHaveLength(6);
}

async function restore(world: World, spec: Fields, backupUrl: string): Promise<void> {
  const bootstrap = { fromObjectStore: { url: backupUrl, backup: 'early' } };
  const restored = await world.createWithoutWaiting({ ...spec, bootstrap });
  await restored.until(
    'the question about backups',
    ({ status }) => JSON.stringify(status?.conditions ?? []).includes('made backups'),
    stepMs,
  );
  await restored.apply({ backup: { url: '' } });
  await restored.until('a healthy cluster', ({ status }) => status?.summary === 'Healthy', stepMs);
  await expect.poll(async () => kubectl(world, 'get', 'events'), polling).toMatch(/Restored .*of cluster/);
  const service = asTarget(await world.expose(restored), await restored.token());
  await expect.poll(async () => (await follow(service, 'docs')).location, polling).toBe(url);
  await untilReason(world, 'docs', 'Synced');
}

async function remove(cluster: TestedCluster): Promise<void> {
  await cluster.delete();
  await eventually('the pods to terminate', async () => (await cluster.pods()).length === 0, stepMs);
}

/** Returns the ready pods of the redirect and API Services. */
async function endpointsOf({ objects, namespace }: World): Promise<readonly string[]> {
  const selector = 'kubernetes.io/service-name in (links-redirect,links-api)';
  const slices = await objects.list(kinds.endpointSlices, namespace, selector);
  const ready = slices.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions.ready);
  return ready.map(({ targetRef }) => targetRef.name).toSorted();
}

async function kubectl({ provider, namespace }: World, ...args: readonly string[]): Promise<string> {
  return provider.kubectl(...args, '-n', namespace);
}
