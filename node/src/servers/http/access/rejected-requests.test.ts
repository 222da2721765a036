// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { SignInError } from '../../../ports/identity-provider.ts';
import type { IdentityProvider } from '../../../ports/identity-provider.ts';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { userPolicy } from '../../testing/api-fixture.ts';
import { email, startPeople } from '../../testing/people-fixture.ts';

test('a signed token can neither list teams nor resolve owners', async () => {
  const { admin, using } = await startPeople();
  const page = using(await admin.issueToken({ body: { grants: ['read links=all'] } }));
  await expect(page.listTeams()).rejects.toThrow('a signed token cannot list teams');
  await expect(page.resolveOwners({ name: ['ann'] })).rejects.toThrow('a signed token cannot resolve owners');
});

test('roles and merges require authentication', async () => {
  const { admin, id, earlierId } = await startPeople({ authenticator: newAuthenticator(undefined) });
  await expect(admin.updateUser({ id, body: { role: 'admin' } })).rejects.toThrow('authentication');
  await expect(admin.mergeUser({ id, body: { from: earlierId } })).rejects.toThrow('authentication');
});

test('an invalid request changes nothing', async () => {
  const { admin, invite, id } = await startPeople();
  await invite();
  await expect(admin.createApiKey({ body: { name: `user:${id}`, role: 'viewer' } })).rejects.toThrow("a person's");
  await expect(admin.updateUser({ id, body: {} })).rejects.toThrow('nothing to change');
  await expect(admin.updateUser({ id, body: { role: 'admin', addTeams: ['sales'] } })).rejects.toThrow('team sales');
  expect(await admin.getUser({ id })).toMatchObject({ role: 'member' });
});

test('a person is disabled even if their integrations cannot be listed', async () => {
  const { api, admin, invite, id } = await startPeople();
  await invite();
  vi.spyOn(api.webhooks, 'list').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
  const user = await admin.updateUser({ id, body: { disabled: true } });
  expect([user.disabled, user.integrations]).toEqual([true, undefined]);
});

test('a sign-in shows a warning before it redirects, but never an unexpected error', async () => {
  const start = vi.fn<IdentityProvider['start']>();
  const singleSignOn = {
    ...userPolicy,
    groupsClaim: 'groups',
    displayName: 'Example',
    publicUrl: 'https://admin.example.com',
    redirectUri: 'https://admin.example.com/api/v1/session:callback',
    provider: async () => ({ start, finish: vi.fn<IdentityProvider['finish']>() }),
    onProviderFailure: () => {},
  };
  const { api } = await startPeople({ singleSignOn });
  const page = async () => (await fetch(`${api.origin}/api/v1/session:login`, { redirect: 'manual' })).text();
  start.mockResolvedValue({
    url: userPolicy.issuer,
    warning: new SignInError('provider', 'Unknown client', 'Add it.'),
  });
  expect(await page()).toContain('Unknown client');
  start.mockRejectedValue(new TypeError('internal detail'));
  expect(await page()).not.toContain('internal detail');
  expect(api.errors).toHaveLength(1);
});

test('responses omit what the caller did not request or may not see', async () => {
  const { admin, addPerson, using } = await startPeople();
  const member = using(await addPerson());
  expect((await admin.listUsers({})).users[0]).not.toHaveProperty('addressKeys');
  expect(await member.resolveOwners({ name: ['ann'], skipUnknown: true })).not.toHaveProperty('banScope');
  expect(await member.getSession()).not.toHaveProperty('method');
  await expect(using({ token: 'wrong' }).getSession()).rejects.not.toThrow('personal key');
});

test('a member who cannot list people still resolves their own address to themselves', async () => {
  const { invite, accept } = await startPeople();
  const ann = await accept(await invite('member'));
  const { owners } = await ann.resolveOwners({ name: [email] });
  expect(owners).toMatchObject([{ candidates: [{ kind: 'person', email }] }]);
});
