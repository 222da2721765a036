// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { createLink, follow } from '../../../harness/links-api.ts';
import { eventually, staysTrueFor } from '../../../harness/wait.ts';
import { asTarget } from '../../contract/provider.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { condition } from '../../world/tested-cluster.ts';

const url = 'https://example.com/';
/** Long enough for two failed readiness probes to remove a pod from its Service. */
const watchedMs = 20_000;

scenario(
  'if two of three volumes are lost, the survivor stays in both Services, and the status reports which volume to keep',
  { limitMs: 480_000 },
  async (world) => {
    const { namespace, objects } = world;
    const cluster = await world.cluster();
    const service = asTarget(await world.expose(cluster), await cluster.token());
    const visit = async () => follow(service, 'known').catch(() => undefined);
    await eventually('the Service to respond', async () => (await visit())?.status === 404);
    expect((await createLink(service, { url, code: 'known' })).status).toBe(201);
    await staysTrueFor(2000, 'the link redirects', async () => (await visit())?.location === url);

    for (const ordinal of [1, 2]) await objects.delete(kinds.claims, { namespace, name: `data-links-${ordinal}` });
    await Promise.all([1, 2].map(async (ordinal) => cluster.deletePod(ordinal)));
    const diagnosis = /Lost or empty volumes: data-links-1, data-links-2\. Keep [^:]*: data-links-0\./;
    const untilDiagnosed = async () =>
      cluster.until(
        'a list of lost volumes',
        (seen) => diagnosis.test(condition(seen, 'Degraded')?.message ?? ''),
        180_000,
      );
    await world.timed('detection of the lost volumes', untilDiagnosed);
    await eventually('a stale redirect', async () => (await visit())?.isStale === true);
    await staysTrueFor(watchedMs, 'the Service redirects', async () => (await visit())?.location === url);
    const readyIn = async (name: string): Promise<readonly string[]> => {
      const slices = await objects.list(kinds.endpointSlices, namespace, `kubernetes.io/service-name=${name}`);
      const ready = slices.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions.ready);
      return ready.map(({ targetRef }) => targetRef.name);
    };
    await expect.poll(async () => readyIn('links-api'), { timeout: 60_000, interval: 1000 }).toEqual(['links-0']);
    expect(await readyIn('links-redirect')).toEqual(['links-0']);

    await untilDiagnosed();
    expect(await cluster.condition('Ready')).toMatchObject({ status: 'False', reason: 'QuorumLost' });
    expect((await cluster.read())?.status?.nodes?.map(({ state }) => state)).toEqual(['UNKNOWN', 'UNKNOWN', 'UNKNOWN']);
    expect(await objects.get(kinds.budgets, { namespace, name: 'links' })).toMatchObject({
      spec: { maxUnavailable: 0 },
    });
    await expect(objects.evict({ namespace, name: 'links-0' })).rejects.toMatchObject({ status: 429 });
  },
);
