// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { expect, test } from 'vitest';
import { navigationOf, screenAt, screens } from './screens.ts';
import type { NavigationEntry } from './screens.ts';

const member: Api.Session = { authentication: true, name: 'Ann', role: 'member', userId: 'ann', method: 'invitation' };
const admin: Api.Session = { ...member, role: 'admin', scope: 'admin' };

function entriesAt(path: string, user: Api.Session): readonly NavigationEntry[] {
  return Object.values(navigationOf(user, screenAt(path, user))).flat();
}

test("an administrator's navigation has at most nine entries", () => {
  expect(entriesAt('/', admin).length).toBeLessThanOrEqual(9);
});

test.each([
  ['/', 'Links'],
  ['/overview', 'Analytics'],
  ['/transfer', 'Import and export'],
  ['/trash', 'Trash'],
  ['/personal-keys', 'Personal keys'],
  ['/devices', 'Devices'],
  ['/people', 'People'],
  ['/teams', 'Teams'],
  ['/api-keys', 'API keys'],
  ['/domains', 'Domains'],
  ['/bans', 'Bans'],
  ['/webhooks', 'Webhooks'],
  ['/audit', 'Audit log'],
  ['/cluster', 'Cluster'],
  ['/links/docs/api', 'Links'],
])('the released path %s opens %s', (path, label) => {
  expect(screenAt(path, admin)?.label).toBe(label);
});

test('System is the current entry on its tabs, and opens the first one', () => {
  const currentFor = (user: Api.Session) => entriesAt('/api-keys', user).filter(({ isCurrent }) => isCurrent);
  expect(currentFor(admin)).toMatchObject([{ label: 'System', path: '/cluster' }]);
});

test('an auditor has every screen of an administrator that the API lets them read', () => {
  const paths = (user: Api.Session) => screens.filter(({ isAllowed }) => isAllowed(user)).map(({ path }) => path);
  expect(paths({ ...member, role: 'auditor' })).toEqual(paths(admin).filter((path) => path !== '/webhooks'));
});

test('a member has no administration screens', () => {
  expect(navigationOf(member, undefined).administration).toEqual([]);
  expect(screenAt('/bans', member)).toBeUndefined();
});
