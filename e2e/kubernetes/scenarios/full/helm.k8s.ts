// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { createLink, visit, visitWithRetry } from '../../../harness/links-api.ts';
import { eventually } from '../../../harness/wait.ts';
import { asTarget } from '../../contract/provider.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { baseSpec, TestedCluster } from '../../world/tested-cluster.ts';
import { clusterName } from '../../world/world.ts';
import type { World } from '../../world/world.ts';

const convergenceTimeoutMs = 240_000;
const url = 'https://example.com/kept';

scenario(
  'a Helm-installed cluster passes helm test, and keeps its links across an upgrade to TLS and a reinstallation',
  { limitMs: 900_000 },
  async (world) => {
    const { provider, namespace } = world;
    const release = { namespace, name: clusterName };
    const chart = provider.clusterChart();
    const cluster = new TestedCluster(world.objects, release, {});

    await chart.install(release, baseSpec);
    await cluster.untilConverged(convergenceTimeoutMs);
    await world.timed('helm test', async () => chart.test(release));
    const target = asTarget(await world.expose(cluster), await cluster.token());
    expect((await createLink(target, { url, code: 'kept' }, { 'idempotency-key': 'kept' })).status).toBe(201);
    const plaintextStatus = async (): Promise<number | undefined> =>
      fetch(`${target.api}/api/v1/cluster`, { headers: { ...target.headers }, signal: AbortSignal.timeout(5000) }).then(
        ({ status }) => status,
        () => undefined,
      );
    expect(await plaintextStatus()).toBe(200);

    await chart.install(release, { ...baseSpec, redirect: { maxAgeSeconds: 7 }, tls: { api: 'Required' } });
    await cluster.untilConverged(convergenceTimeoutMs);
    expect(await plaintextStatus()).toBeUndefined();
    await world.timed('helm test over TLS', async () => chart.test(release));
    // The redirect port does not use TLS, so it keeps serving.
    expect(await visit(target, 'kept')).toEqual({ status: 302, location: url });

    const volumes = await claimsOf(world);
    await chart.uninstall(release);
    await eventually('the pods to terminate', async () => (await cluster.pods()).length === 0, convergenceTimeoutMs);
    expect(await claimsOf(world)).toEqual(volumes);

    await chart.install(release, baseSpec);
    await cluster.untilConverged(convergenceTimeoutMs);
    // The Service has no endpoints until kube-proxy learns of the new pods.
    expect(await visitWithRetry(target, 'kept')).toEqual({ status: 302, location: url });
    expect(await claimsOf(world)).toEqual(volumes);
  },
);

async function claimsOf({ objects, namespace }: World): Promise<readonly (string | undefined)[]> {
  const claims = await objects.list(kinds.claims, namespace);
  return claims.map(({ metadata }) => metadata.uid).toSorted();
}
