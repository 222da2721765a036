// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { engineAt, formedCluster } from '../testing/engine-client.ts';

it('a restarted node can wait for the domains that were added while it was stopped', async () => {
  const cluster = await formedCluster(3);
  await cluster.stop(2);
  await cluster.run(50);
  const domain = { name: 'brand.example', aliases: [] };
  engineAt(cluster, 0).admin({ type: 'changeDomains', command: { type: 'putDomain', domain } }, () => {});
  await cluster.until('the domain', () => engineAt(cluster, 0).volume.map?.domains?.length === 1);

  cluster.start(2);
  const events: string[] = [];
  engineAt(cluster, 2).onMap(({ domains = [] }) => events.push(`${domains.length} domains`));
  engineAt(cluster, 2).admin({ type: 'readMap', shouldAdopt: true }, ({ type }) => events.push(type));
  await cluster.until('the response', () => events.includes('map'));
  expect([...new Set(events)]).toEqual(['0 domains', '1 domains', 'map']);
});
