// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { Client, credentials } from '@grpc/grpc-js';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { ManagedService, SyncDomainsRequestSchema } from '@shortlink/proto/managed.ts';
import { expect, onTestFinished, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { capture, expectAccessible, expectCodes, expectText, field, navigate, press } from './testing/steps.ts';

const site = useSite({ authentication: false, set: ['events.keepDays=1'] });

test('a ban shows its links first, and lifting it leaves individual blocks', async () => {
  const url = 'https://shop.example.com/uploads/phish';
  const links = Array.from({ length: 21 }, (_, i) => ({
    code: `item-${i}`,
    url: `https://shop.example.com/products/${i}`,
  }));
  // An imported block has no cause.
  const older = ['old-1', 'old-2'].map((code) => ({ code, url, blocked: true }));
  await site.api.importLinks({ body: { links: [...links, ...older, { code: 'phish', url }] } });
  await site.api.blockLink({ body: { code: 'phish' } });
  const page = await site.open();
  await navigate(page, 'Bans');
  await press(page, 'New ban');
  await field(page, 'Host').fill(url);
  await page.keyboard.press('Enter');
  await expectText(page, 'A ban covers the whole host');
  await capture(page, 'ban-review', 'Blocks 21 links to shop.example.com');
  expect([await site.api.listBans(), await site.visit('item-0')]).toEqual([{ bans: [] }, links[0]?.url]);
  const { events } = await site.api.listEvents({ type: ['admin.request'] });
  expect(events.filter(({ details }) => details?.['dryRun'] === true)).toHaveLength(1);
  await press(page, 'Ban and block 21 links');
  await expectText(page, 'Added the ban, and blocked 21 links');
  expect(await site.visit('item-0')).toBe(404);

  await press(page, 'Lift the ban of shop.example.com');
  await field(page, 'Links that this ban blocked').selectOption('Unblock them');
  await page.getByRole('checkbox', { name: '/old-2' }).check();
  await capture(page, 'ban-lift', '1 link blocked individually');
  await press(page, 'Lift and unblock 22 links');
  await expectText(page, 'unblocked 22 links');
  await expectText(page, 'No bans');
  const states = ['item-0', 'old-2', 'old-1', 'phish'].map(async (code) => (await site.api.getLink({ code })).blocked);
  expect(await Promise.all(states)).toEqual([undefined, undefined, true, true]);
});

test('an administrator restricts a domain', async () => {
  for (const name of ['marketing', 'sales']) await site.api.setTeam({ name, body: {} });
  const page = await site.open('/domains');
  await press(page, 'Edit default');
  for (const choice of ['Team marketing', 'Someone else…'])
    await field(page, 'Who can create links').selectOption({ label: choice });
  await field(page, 'Other owners').fill('Sales, ci bot');
  await field(page, 'Reserved codes').fill('Login admin');
  await press(page, 'Save');
  await capture(page, 'domain-restrictions', 'for the team, specify team:sales');
  await field(page, 'Other owners').fill('team:sales, ci bot');
  await press(page, 'Save');
  await expectText(page, /^Restricted$/);
  const restrictions = { creators: ['team:marketing', 'team:sales', 'ci bot'], reservedCodes: ['login', 'admin'] };
  expect(await site.api.listDomains()).toMatchObject({ domains: [restrictions] });
});

test('marks a domain that is declared in Kubernetes', async () => {
  const client = new Client(site.cluster.node(0).grpc, credentials.createInsecure());
  onTestFinished(() => client.close());
  const domains = [{ name: 'git.example' }];
  await serviceClient(ManagedService, client).syncDomains(create(SyncDomainsRequestSchema, { domains }));
  const page = await site.open('/domains');
  await expectText(page, 'git.example');
  expect(await page.getByText('Managed', { exact: true }).count()).toBe(1);
  await press(page, 'Edit git.example');
  await expectText(page, 'is managed by Kubernetes');
  await expectAccessible(page);
  await page.screenshot({ path: '.reports/console/domain-managed.png' });
});

test('an owner filter offers the team that was meant, and its transfer is previewed', async () => {
  await site.api.setTeam({ name: 'events', body: {} });
  await site.api.createLink({ body: { code: 'fair', url: 'https://example.com/', creatorId: 'team:events' } });
  const page = await site.open('/?creator=evnts');
  await capture(page, 'unknown-owner', '"evnts" matches no person');
  await page.goto('console/#/?creator=Events');
  await press(page, 'Use this owner');
  await expectCodes(page, ['fair']);
  await page.goto('console/#/teams');
  await press(page, 'Actions for events');
  await page.getByRole('menuitem', { name: 'Transfer' }).click();
  await capture(page, 'transfer-all', 'Transfers 1 link.');
});
