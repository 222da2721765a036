// SPDX-License-Identifier: Apache-2.0
// After SCIM has renamed an account, offboarding still covers what it left at its former addresses, but not its successors.
import { expect, test } from 'vitest';
import { email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';

const options = { deadlineMs: Infinity };
const url = 'https://example.com/';
const lee = 'lee@example.com';

async function start() {
  const people = await startPeople();
  const { scimUsers } = people.api;
  /** Returns a function that changes the new account. */
  const createAccount = async (userName: string, externalId: string) => {
    const { id } = await scimUsers.create({ userName, externalId }, options);
    return async (changes: object) => scimUsers.update(id, (old) => ({ ...old, ...changes }), options);
  };
  return { ...people, createAccount };
}

test('a deactivation revokes a key with only grants at the former address, but not the key of a successor', async () => {
  const { admin, using, addPerson, singleSignOn, createAccount } = await start();
  const key = await admin.createApiKey({ body: { name: 'old', creatorId: email, grants: ['read links=all'] } });
  await singleSignOn();
  const updateAnn = await createAccount(email, 'ann');
  await updateAnn({ userName: lee });
  await updateAnn({ active: false });
  expect(await rolesOf(using(key))).toEqual([401]);
  const successor = using(await addPerson());
  await updateAnn({ active: false });
  expect(await rolesOf(successor)).toEqual(['member']);
});

test('a deactivation names the service key that a revoked key at the former address created', async () => {
  const { api, using, addPerson, singleSignOn, createAccount } = await start();
  const key = await addPerson('admin');
  const spare = await using(key).createApiKey({ body: { name: 'spare', role: 'admin' } });
  await singleSignOn({ email_verified: undefined });
  await api.apiKeys.revoke(key.id, options);
  const updateAnn = await createAccount(email, 'ann');
  await updateAnn({ userName: lee });
  expect(await updateAnn({ active: false })).toMatchObject({ remainingKeys: [spare.id] });
});

test('disabling a renamed account covers the entry that was renamed with it, and only names a successor', async () => {
  const { admin, invite, accept, singleSignOn, createAccount } = await start();
  const invited = await accept(await invite());
  const { userId: id = '' } = await (await singleSignOn({ email_verified: undefined })).getSession();
  const updateAnn = await createAccount(email, 'ann');
  await updateAnn({ userName: lee });
  const invitation = await invite();
  const successor = await accept(invitation);
  const { remainingAccess } = await admin.updateUser({ id, body: { disabled: true } });
  expect(await rolesOf(invited, successor)).toEqual([401, 'member']);
  expect(remainingAccess).toMatchObject([{ id: invitation.userId }]);
});

test.for(['single sign-on', 'an invitation'])(
  'a successor with %s does not get the links of a revoked key at an intermediate address',
  async (method) => {
    const { api, admin, invite, accept, using, singleSignOn, createAccount } = await start();
    await invite();
    const updateAnn = await createAccount(email, 'ann');
    await updateAnn({ userName: lee });
    const key = await admin.createApiKey({ body: { name: 'Ann', role: 'member', creatorId: lee } });
    const { code } = await using(key).createLink({ body: { url } });
    await api.apiKeys.revoke(key.id, options);
    await updateAnn({ userName: 'kim@example.com' });
    const successor = await (method === 'single sign-on'
      ? singleSignOn({ email: lee }, 'next')
      : accept(await admin.inviteUser({ body: { email: lee, role: 'member' } })));
    expect(await statusOf(successor.getLink({ code }))).toBe(404);
  },
);

test.for([
  { names: ['kim'], former: email },
  { names: [lee, 'kim'], former: email },
  { names: [lee, 'kim@example.com'], former: lee },
])('after renames to $names, another account at $former cannot become the person', async ({ names, former }) => {
  const { invite, accept, singleSignOn, createAccount, id } = await start();
  const ann = await accept(await invite());
  const updateAnn = await createAccount(email, 'ann');
  for (const userName of names) await updateAnn({ userName });
  const updateNext = await createAccount(former, 'next');
  await updateNext({ userName: 'next@example.com' });
  const successor = await singleSignOn({ email: 'next@example.com' }, 'next');
  expect((await successor.getSession()).userId).not.toBe(id);
  await updateNext({ active: false });
  expect(await rolesOf(ann)).toEqual(['member']);
  await updateAnn({ active: false });
  expect(await rolesOf(ann)).toEqual([401]);
});
