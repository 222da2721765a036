// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { capture, expectText, field, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });

test('an email address is banned and unbanned in all of its spellings', async () => {
  const spellings = ['Eve@example.com', 'eve@example.com'];
  for (const [i, creatorId] of [...spellings, 'steve@example.com'].entries()) {
    await site.api.createApiKey({ body: { name: 'Laptop', role: 'member', creatorId, application: true } });
    await site.api.createLink({ body: { code: `owned-${i}`, url: 'https://example.com/', creatorId } });
  }
  const page = await site.open('/bans');
  await signIn(page, adminToken);
  await press(page, 'New ban');
  await field(page, 'Kind').selectOption('Owner');
  await field(page, 'Owner').selectOption({ label: 'Another creator ID…' });
  await page.getByRole('dialog').getByRole('textbox').fill('eve@example.com');
  await press(page, 'Review');
  await capture(page, 'ban-spellings', 'Blocks 2 links');
  await press(page, 'Ban and block 2 links');
  await expectText(page, 'Added the ban, and blocked 2 links');
  expect((await site.api.listBans()).bans.map(({ value }) => value).toSorted()).toEqual(spellings);
  const visits = async () => Promise.all([0, 1, 2].map(async (i) => site.visit(`owned-${i}`)));
  expect(await visits()).toEqual([404, 404, 'https://example.com/']);

  await site.api.putBan({ kind: 'owner', value: 'steve@example.com' });
  await page.reload();
  await page
    .getByRole('button', { name: /^Lift the ban of eve@/i })
    .first()
    .click();
  await field(page, 'Links that this ban blocked').selectOption('Unblock them');
  await expectText(page, 'This also lifts the ban of');
  await capture(page, 'lift-spellings', '2 links will be unblocked');
  await press(page, 'Lift and unblock 2 links');
  await expectText(page, 'Lifted the ban, and unblocked 2 links');
  expect((await site.api.listBans()).bans.map(({ value }) => value)).toEqual(['steve@example.com']);
  // The remaining ban stops its link without a scan.
  expect(await visits()).toEqual(['https://example.com/', 'https://example.com/', 404]);
});

test('the preview for a merged person counts each link once, in one scan', async () => {
  const ids: string[] = [];
  for (const name of ['old', 'new']) {
    const { userId } = await site.api.inviteUser({ body: { email: `${name}@example.com`, role: 'member' } });
    await site.api.createLink({ body: { code: `${name}-link`, url: 'https://example.com/', creatorId: userId } });
    ids.push(userId);
  }
  const [from = '', id = ''] = ids;
  await site.api.mergeUser({ id, body: { from } });
  const page = await site.open('/bans');
  await signIn(page, adminToken);
  const scans: unknown[] = [];
  page.on('request', (request) => {
    if (request.url().endsWith(':blockMatching')) scans.push(request.postDataJSON());
  });
  await press(page, 'New ban');
  await field(page, 'Kind').selectOption('Owner');
  await field(page, 'Owner').selectOption({ label: 'Another creator ID…' });
  await page.getByRole('dialog').getByRole('textbox').fill(`user:${from}`);
  await press(page, 'Review');
  await expectText(page, /^Blocks 2 links of new[^,]*, and rejects new ones/);
  expect(scans).toEqual([{ kind: 'owner', value: `user:${from}`, dryRun: true }]);
  await press(page, 'Ban and block 2 links');
  await expectText(page, 'Added the ban, and blocked 2 links');
});
