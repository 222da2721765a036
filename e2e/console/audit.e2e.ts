// SPDX-License-Identifier: Apache-2.0
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { eventually } from '../harness/wait.ts';
import { adminToken, useSite } from './testing/site.ts';
import { capture, expectAccessible, expectText, field, navigate, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true, set: ['events.keepDays=30'] });

test('shows, filters and exports the audit log', async () => {
  const { api } = site;
  await eventually('the audit log to be enabled', async () => (await api.getCluster()).audit.state === 'on');
  for (const code of ['docs', 'spam']) await api.createLink({ body: { code, url: `https://example.com/${code}` } });
  await api.updateLink({ code: 'docs', body: { url: `https://example.com/${'long/'.repeat(50)}`, title: 'Docs' } });
  await api.updateLink({ code: 'docs', body: { rules: [{ devices: ['ios'], url: 'https://apps.example/docs' }] } });
  await api.setTeam({ name: 'sales', body: { members: ['ann'] } });
  await api.transferLink({ body: { code: 'docs', creatorId: '<b>ann</b>' } });
  await api.putDomain({ domain: 'brand.example', body: {} });
  await api.createLink({ body: { code: 'hello', domain: 'brand.example', url: 'https://example.com/' } });
  await api.blockLink({ body: { code: 'spam' } });
  await expect(api.purgeLink({ body: { code: 'none' } })).rejects.toMatchObject({ status: 404 });
  const page = await site.open();
  await signIn(page, adminToken);
  await navigate(page, 'Audit log');
  for (const text of ['Signed in with a key', 'Tried to purge a link Not found', 'to <b>ann</b>', 'Destination, Title'])
    await expectText(page, text);
  for (const text of ['Rule: https://apps.example/docs', 'Added members: ann']) await expectText(page, text);
  await capture(page, 'audit', 'kept for 30 days');
  await expectText(page, 'Created brand.example/hello');
  expect(await page.getByRole('main').innerText()).not.toMatch(/api\/v1|session:|team:|@brand/);
  await page.getByRole('row', { name: 'Saved the team sales' }).getByRole('button', { name: 'Details' }).click();
  await capture(page, 'audit-details', 'PUT /api/v1/teams/sales');
  await press(page, 'Done');

  const rows = page.locator('tbody tr');
  await rows.getByRole('button').first().click();
  await field(page, 'Link').fill('brand.example/hello');
  await expect.poll(async () => rows.count()).toBe(1);
  await field(page, 'Link').fill(' /spam');
  await expect.poll(async () => rows.count()).toBe(2);
  await field(page, 'Event').selectOption('Blocked');
  await expect.poll(async () => rows.count()).toBe(1);
  await expectAccessible(page);
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'Export' }).click(),
  ]);
  expect(JSON.parse(await readFile(await download.path(), 'utf8'))).toMatchObject({
    type: 'link.blocked',
    subject: 'spam',
  });
  await field(page, 'Event').selectOption('Purged');
  await expectText(page, 'No matching events');
});

test('an auditor sees events, teams, keys, domains, bans and the cluster, but no control that changes them', async () => {
  const { token } = await site.api.createApiKey({ body: { name: 'audit', role: 'auditor' } });
  await site.api.setTeam({ name: 'ops', body: { members: ['bob'] } });
  await site.api.putBan({ kind: 'host', value: 'phish.example' });
  await site.api.putDomain({ domain: 'audited.example', body: {} });
  const page = await site.open();
  await signIn(page, token);
  for (const [screen, text] of [
    ['Audit log', 'Role: auditor'],
    ['Teams', 'bob'],
    ['Domains', 'audited.example'],
    ['Cluster', 'Failures tolerated'],
    ['Bans', 'phish.example'],
    ['API keys', 'Service keys'],
  ] as const) {
    await navigate(page, screen);
    await expectText(page, text);
    expect(await page.getByRole('button', { name: /^(Actions for|New|Lift|Add) / }).count()).toBe(0);
  }
  expect(await page.getByRole('link', { name: 'Webhooks' }).count()).toBe(0);
});
