// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { createLink, follow } from '../../../harness/links-api.ts';
import type { LinksTarget } from '../../../harness/links-api.ts';
import { eventually } from '../../../harness/wait.ts';
import { asTarget } from '../../contract/provider.ts';
import { Manual } from '../../world/manual.ts';
import { scenario } from '../../world/scenario.ts';
import { TestedCluster } from '../../world/tested-cluster.ts';
import type { World } from '../../world/world.ts';

const url = 'https://example.com/';

scenario(
  'the documented backup and point-in-time restore steps work while the source cluster keeps uploading',
  { limitMs: 900_000, needs: ['objectStore'] },
  async (world) => {
    const { store, spec } = await world.objectStoreSpec();
    const prefix = String(spec['url']);
    const secretRef = JSON.stringify(spec['credentialsSecretRef']);
    using manual = new Manual(world, 'operations/backup.md', 'operations/restore.md');
    manual.values
      .set('s3://backups/links', `${prefix}-backups`)
      .set('s3://bucket/drill', `${prefix}-drill`)
      .set('s3://bucket/prefix', prefix)
      .set('region: eu-central-1', `region: ${store.region}\n    endpoint: ${store.endpoint}`)
      .set('{ name: backups }', secretRef)
      .set('{ name: bucket }', secretRef);
    const cluster = await world.cluster({ objectStore: spec, ...manual.yaml('Backups on Kubernetes').spec });
    const source = await reach(world, cluster);
    expect((await createLink(source, { url, code: 'before' })).status).toBe(201);

    // A backup takes a checkpoint of every shard, so the link is in the bucket once the documented commands have run.
    const [, created, verified, listed] = await manual.run('Backups on Kubernetes');
    expect([created, verified].join('')).toMatch(/before-import is complete.*before-import is intact/s);
    expect(listed).toContain('before-import');
    await cluster.until(
      'the status to report the verified backup',
      ({ status }) => status?.backup?.lastName === 'before-import' && status.backup.verifiedAt !== undefined,
      60_000,
    );

    const steps = 'Restore to a time on Kubernetes';
    const [earliest = ''] = await manual.run(steps, 0);
    const atMs = Math.max(Date.parse(earliest.trim()), Date.now() + 1000);
    await sleep(atMs + 1000 - Date.now());
    const deletion = { method: 'DELETE', headers: { ...source.headers } };
    expect((await fetch(`${source.api}/api/v1/links/before`, deletion)).status).toBe(204);
    expect((await createLink(source, { url, code: 'after' })).status).toBe(201);
    await world.provider.kubectl('shortlink', 'backup', 'create', '--wait', '-n', world.namespace);

    manual.values.set('2030-01-31T14:05:00Z', new Date(atMs).toISOString());
    manual.save('drill.yaml', manual.yaml(steps));
    const [, , log] = await world.timed('restore to a time', async () => manual.run(steps, 1));
    expect(log).toMatch(/stays withdrawn/);
    expect(log).toMatch(/AS OF\n1 .* \d{4}-\d\d-\d\dT/);
    const copy = await reach(
      world,
      new TestedCluster(world.objects, { namespace: world.namespace, name: 'drill' }, {}),
    );
    expect(await follow(copy, 'before')).toMatchObject({ status: 302, location: url });
    expect(await follow(copy, 'after')).toMatchObject({ status: 410 });

    expect(await follow(source, 'before')).toMatchObject({ status: 410 });
    await cluster.requestUpload();
    await cluster.untilUploaded(180_000);
  },
);

async function reach(world: World, cluster: TestedCluster): Promise<LinksTarget> {
  const service = asTarget(await world.expose(cluster), await cluster.token());
  await eventually(
    'the Service to respond',
    async () => (await follow(service, 'unknown').catch(() => {}))?.status === 404,
    60_000,
  );
  return service;
}
