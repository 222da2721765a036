// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { join } from './testing/main-tasks.ts';
import { adminToken, useSite } from './testing/site.ts';
import { capture, choose, expectText, field, navigate, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });

test('an open console follows a new role and the removal from a team, and says so', async () => {
  const { api } = site;
  await api.setTeam({ name: 'growth', body: {} });
  const { userId, token } = await api.inviteUser({
    body: { name: 'Ann', email: 'ann@example.com', role: 'member', teams: ['growth'] },
  });
  const page = await join(site, `/join/${token}`);
  await page.getByRole('button', { name: 'Switch team: growth' }).waitFor();
  await field(page, 'Long URL').fill('https://example.com/draft');

  await api.setTeam({ name: 'growth', body: { members: [] } });
  await capture(page, 'removed-from-team', 'You are no longer a member of the team “growth”');
  expect(await field(page, 'Long URL').inputValue()).toBe('https://example.com/draft');
  await press(page, 'Got it');

  await api.updateUser({ id: userId, body: { role: 'admin' } });
  await expectText(page, 'Your role has changed from member to admin');
  await navigate(page, 'People');
  await api.updateUser({ id: userId, body: { role: 'viewer' } });
  await expectText(page, 'Your role has changed from admin to viewer');
  expect(await page.getByRole('link', { name: 'People' }).count()).toBe(0);
});

test('a person without access is marked as an owner, and a deletion offers to transfer their links', async () => {
  const { api } = site;
  const invite = async (name: string) =>
    (await api.inviteUser({ body: { name, email: `${name}@example.com`.toLowerCase(), role: 'member' } })).userId;
  const [bob, cy] = [await invite('Bob'), await invite('Cy')];
  await api.setTeam({ name: 'sales', body: { members: [`user:${cy}`] } });
  await api.createLink({ body: { code: 'offer', url: 'https://example.com/', creatorId: `user:${bob}` } });
  await api.updateUser({ id: cy, body: { disabled: true } });
  const page = await site.open('/teams');
  await signIn(page, adminToken);
  await expectText(page, 'Cy · no access');

  await navigate(page, 'People');
  await choose(page, 'Actions for Bob', 'Delete');
  await capture(page, 'delete-person', 'Give 1 link to another owner first');
  await press(page, 'Transfer links');
  await field(page, 'New owner').selectOption('Cy (cy@example.com) · no access');
  await capture(page, 'transfer-without-access', 'This person cannot sign in');
  await press(page, 'Transfer');
  await page.getByRole('dialog', { name: 'Delete Bob?' }).getByRole('button', { name: 'Delete' }).click();
  await page.getByRole('row', { name: /^Bob/ }).waitFor({ state: 'detached' });
  expect((await api.getLink({ code: 'offer' })).creatorId).toBe(`user:${cy}`);

  await api.putBan({ kind: 'owner', value: `user:${cy}` });
  await api.deleteUser({ id: cy });
  await page.reload();
  await navigate(page, 'Bans');
  await expectText(page, `Deleted person (${cy.slice(0, 8)})`);
  await navigate(page, 'Audit log');
  await expectText(page, 'Deleted the account of Bob');
  expect(await page.getByRole('main').innerText()).not.toMatch(/user:[0-9a-f]/);
});
