// SPDX-License-Identifier: Apache-2.0
import { setTimeout } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { capture, expectAccessible, expectText, field, press, shorten, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true, nodes: 3 });
const url = 'https://example.com/';

test('the console warns admins when one node fails, and also warns members when the quorum is lost', async () => {
  await site.api.createLink({ body: { url, code: 'known' } });
  const member = await site.open();
  await signIn(member, (await site.api.createApiKey({ body: { name: 'ann', role: 'member' } })).token);
  const page = await site.open('/cluster');
  await signIn(page, adminToken);
  const expectVerdict = async (name: string, value: string) =>
    page.getByRole('region', { name }).getByText(value, { exact: true }).waitFor();
  await expectVerdict('Failures tolerated', '1 node');
  await expectText(page, 'No backups.');

  await site.cluster.node(2).kill();
  await page.locator('.notice.warn').getByText('Degraded').waitFor();
  await page.getByRole('navigation').getByText('Degraded').waitFor();
  await expectText(page, 'node0 cannot reach node2');
  await expectVerdict('Failures tolerated', 'None');
  await expectVerdict('Changes', 'Working');
  await shorten(member, url);
  expect(await member.getByRole('alert').count()).toBe(0);

  await site.cluster.node(1).kill();
  for (const one of [page, member])
    await one.getByRole('alert').getByText('Changes unavailable, redirects served from cache.').waitFor();
  await expectText(page, 'node0 cannot reach node1 and node2');
  await page.getByRole('row', { name: /^node0 Reachable/ }).waitFor();
  await page.getByRole('row', { name: /^node1 Unreachable/ }).waitFor();
  expect(await site.visit('known')).toBe(url);
  await field(member, 'Long URL').fill(url);
  await press(member, 'Shorten');
  await member.getByRole('form').getByText('unavailable while too few nodes are reachable').waitFor();
  await expectAccessible(page);

  site.cluster.node(1).start();
  await member.getByText('Changes unavailable').waitFor({ state: 'detached', timeout: 60_000 });

  // A slow response, as while a node fails, must not delay the next one.
  await page.route('**/api/v1/cluster', async (route) => setTimeout(1500).then(async () => route.continue()), {
    times: 1,
  });
  for (let i = 0; i < 2; i++) await page.waitForRequest('**/api/v1/cluster', { timeout: 15_000 });
  await site.cluster.node(0).kill();
  await page.getByRole('row', { name: /^node0 Unknown/ }).waitFor();
  await capture(page, 'cluster-unreachable', 'Could not refresh the cluster status');
});
