// SPDX-License-Identifier: Apache-2.0
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { follow } from '../harness/links-api.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const site = 'https://example.com';
const userAgent = 'Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:120.0) Gecko/20100101 Firefox/120.0';

it('redirects below a path keep their status, their query and the campaign of their rules', async () => {
  const set = ['links.publicUrl=https://example.org/go', 'redirect.status=301'];
  await using cluster = await TestCluster.start({ nodes: 1, set });
  const node = cluster.node(0);
  const file = join(cluster.data, '_redirects');
  const rules = [
    `/go/menu ${site}/menu 308`,
    `/go/sale ${site}/de 302 Language=de`,
    `/go/sale ${site}/?utm_campaign=spring 302`,
  ];
  writeFileSync(file, rules.join('\n'));
  expect((await cli(cluster, 'import', file, '--keep-status')).out).toContain('2 created');
  expect(await follow(node, 'menu?a=1')).toMatchObject({ status: 308, location: `${site}/menu?a=1` });
  await cli(cluster, 'link', 'update', 'menu', '--redirect-status', '');
  expect(await follow(node, 'menu?a=1')).toMatchObject({ status: 301, location: `${site}/menu?a=1` });

  const headers = { 'user-agent': userAgent, 'accept-language': 'de' };
  const visit = await fetch(`${node.redirect}/sale`, { headers, redirect: 'manual' });
  expect(visit.headers.get('location')).toBe(`${site}/de`);
  expect(await cli(cluster, 'link', 'update', 'sale', '--url', `${site}/?utm_campaign=summer`)).toMatchObject({
    exitCode: 0,
  });
  const stats = async (): Promise<unknown> => (await fetch(`${node.api}/api/v1/clicks?code=sale`)).json();
  await expect
    .poll(stats, { timeout: 60_000, interval: 500 })
    .toMatchObject({ utmCampaigns: [{ name: 'spring', clicks: 1 }] });
});
