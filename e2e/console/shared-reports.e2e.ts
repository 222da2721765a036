// SPDX-License-Identifier: Apache-2.0
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { capture, choose, expectText, field, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });

async function addLink(code: string, creatorId: string, tag: string, count: number): Promise<void> {
  await site.api.createLink({ body: { code, creatorId, tags: [tag], url: 'https://example.com/' } });
  await site.api.importClicks({ body: { code, visits: [{ at: new Date().toISOString(), count }] } });
}

async function expectTotal(token: string, total: number): Promise<void> {
  const read = async () => (await site.api.readSharedReport({ body: { token } })).total;
  await expect.poll(read, { timeout: 30_000 }).toBe(total);
}

async function share(page: Page, title: string): Promise<string> {
  await press(page, 'Share');
  await expectText(page, 'Covers 1 link with 7 clicks');
  await field(page, 'Title').fill(title);
  await press(page, 'Create URL');
  const url = await page.getByRole('dialog').getByRole('status').getByRole('code').innerText();
  await press(page, 'Done');
  return url.slice(url.indexOf('slr_'), url.indexOf('?'));
}

test('a report follows the rename of its tag and its Undo, but by default not a merge of two tags', async () => {
  await addLink('poster', 'max', 'autumn', 3);
  await addLink('plans', 'max', 'internal', 50);
  const { token } = await site.api.createSharedReport({ body: { tag: 'autumn' } });
  const page = await site.open('/?tag=autumn');
  await signIn(page, adminToken);
  for (const name of ['Tag', 'Manage tags', 'Rename autumn']) await press(page, name);
  await field(page, 'New name').fill('Internal');
  await capture(page, 'rename-tag', 'Readers will also see');
  expect(await page.getByLabel('Move 1 shared report').isChecked()).toBe(false);
  await field(page, 'New name').fill('Fall');
  await press(page, 'Rename tag');
  await expectText(page, 'Renamed the tag of /poster');
  await expectTotal(token, 3);
  await press(page, 'Undo');
  await expectText(page, 'Restored /poster');
  await expectTotal(token, 3);
});

test('reports of all links of a team are taken over while and after their sender is disabled', async () => {
  await site.api.setTeam({ name: 'brand', body: {} });
  await addLink('leaflet', 'team:brand', 'print', 7);
  const { token } = await site.api.inviteUser({
    body: { name: 'Ann Lee', email: 'ann@example.com', role: 'contributor', teams: ['brand'] },
  });
  const ann = await site.open(`/join/${token}`);
  await press(ann, 'Sign in');
  await field(ann, 'Long URL').waitFor();
  await ann.goto('console/#/overview');
  const monthly = await share(ann, 'Monthly');
  const weekly = await share(ann, 'Weekly');

  const admin = await site.open('/people');
  await signIn(admin, adminToken);
  await choose(admin, 'Actions for Ann Lee', 'Disable');
  await admin.getByRole('listitem').filter({ hasText: 'Monthly' }).getByLabel('Keep its URL working').check();
  await capture(admin, 'keep-reports', 'You become its sender');
  await press(admin, 'Disable');
  await expectText(admin, /^Disabled$/);
  await expectText(await site.open(`/shared/${monthly}`), '/leaflet');

  await admin.goto('console/#/overview');
  await press(admin, 'Share');
  await capture(admin, 'suspended-report', 'Suspended.');
  admin.once('dialog', (dialog) => void dialog.accept());
  await press(admin, 'Take over');
  await expectTotal(weekly, 7);
});
