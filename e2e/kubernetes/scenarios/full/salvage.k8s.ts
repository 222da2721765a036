// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { parse } from 'yaml';
import { asTarget } from '../../contract/provider.ts';
import { Load } from '../../world/load.ts';
import { Manual } from '../../world/manual.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { baseSpec, condition } from '../../world/tested-cluster.ts';
import type { Fields, TestedCluster } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const steps = 'Salvage on Kubernetes';
const recreation = 'Re-create a ShortLinkCluster';
const limitMs = 240_000;

scenario(
  'the documented steps salvage a cluster from one surviving pod, first with kubectl and then with Helm',
  { limitMs: 1_500_000, needs: ['objectStore'] },
  async (world) => {
    const { namespace, provider, objects } = world;
    const { store, spec: bucket } = await world.objectStoreSpec();
    const cluster = await world.cluster();
    using manual = new Manual(world, 'operations/restore.md');
    manual.values
      .set('s3://bucket/prefix', String(bucket['url']))
      .set('eu-central-1', `${store.region} --endpoint ${store.endpoint}`)
      .set('secret bucket', `secret ${(bucket['credentialsSecretRef'] as { name: string }).name}`);
    const service = await world.expose(cluster);
    const chart = provider.clusterChart();
    const release = { namespace, name: 'links' };
    manual.helm = async () => chart.install(release, spec);
    let spec: Fields = baseSpec;

    for (const { survivor, block, usesHelm } of [
      { survivor: 2, block: 1, usesHelm: false },
      { survivor: 0, block: 0, usesHelm: true },
    ]) {
      if (usesHelm) await chart.install(release, spec, ['--take-ownership']);
      const oldToken = await cluster.token();
      const oldId = (await cluster.read())?.status?.clusterID ?? '';
      const claim = { namespace, name: `data-links-${survivor}` };
      const claimUid = (await objects.get(kinds.claims, claim))?.metadata.uid;
      await using load = await Load.start(asTarget(service, oldToken));
      await load.waitForProgress();
      await load.stop();
      const lost = await loseAllBut(world, cluster, survivor);

      manual.values.set('links-1,links-2', lost);
      const printed = (await manual.run(steps, block)).at(-1) ?? '';
      expect(printed).toMatch(new RegExp(`^1 +links-${survivor} .* later writes$`, 'm'));
      await untilDegraded(cluster, 'The cluster was salvaged');
      expect(printed).toContain(usesHelm ? 'helm upgrade links' : 'kubectl apply');
      spec = { ...spec, ...(parse(/in spec:\n(.*?)\n\n/s.exec(printed)?.[1] ?? '') as Fields) };
      // The first salvage produces a manifest. The second salvage must be able to use that manifest unchanged.
      expect(spec['bootstrap']).toEqual({ fromObjectStore: {} });
      const head = { apiVersion: 'shortlink.dev/v1alpha1', kind: 'ShortLinkCluster', metadata: { name: 'links' } };
      manual.save('links.yaml', { ...head, spec });
      await world.timed(`re-creation of the cluster from links-${survivor}`, async () =>
        manual.run(recreation, usesHelm ? 1 : 0),
      );
      await cluster.untilConverged(limitMs);

      expect((await cluster.read())?.status?.clusterID).not.toBe(oldId);
      expect((await objects.get(kinds.claims, claim))?.metadata.uid).toBe(claimUid);
      expect(await cluster.token()).not.toBe(oldToken);
      const exec = ['-n', namespace, 'exec', `links-${survivor}`, '-c', 'node', '--'];
      expect(await provider.kubectl(...exec, 'ls', `/data/salvaged-${oldId}`)).toContain('store');
      expect(await load.verdict()).toEqual([]);
    }
  },
);

/**
 * Deletes all pods and volumes except the survivor's. Returns the names of the deleted pods, formatted for the `--lost`
 * option.
 */
async function loseAllBut({ objects, namespace }: World, cluster: TestedCluster, survivor: number): Promise<string> {
  const ordinals = [0, 1, 2].filter((ordinal) => ordinal !== survivor);
  for (const ordinal of ordinals) await objects.delete(kinds.claims, { namespace, name: `data-links-${ordinal}` });
  await Promise.all(ordinals.map(async (ordinal) => cluster.deletePod(ordinal)));
  const lost = ordinals.map((ordinal) => `links-${ordinal}`).join(',');
  await untilDegraded(cluster, `Lost or empty volumes: data-${lost.replace(',', ', data-')}.`);
  await untilDegraded(cluster, `kubectl shortlink salvage --lost ${lost} --dry-run`);
  return lost;
}

async function untilDegraded(cluster: TestedCluster, text: string): Promise<void> {
  await cluster.until(text, (seen) => condition(seen, 'Degraded')?.message.includes(text) === true, limitMs);
}
