// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { join } from './testing/main-tasks.ts';
import { useSite } from './testing/site.ts';
import { capture, expectText, field, navigate, press } from './testing/steps.ts';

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
