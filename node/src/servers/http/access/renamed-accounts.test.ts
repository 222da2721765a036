// SPDX-License-Identifier: Apache-2.0
// After SCIM has renamed an account, offboarding still covers what it left at its former addresses, but not its successors.
import { describe, expect, test } from 'vitest';
import { email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';

const options = { deadlineMs: Infinity };
const url = 'https://example.com/';
const lee = 'lee@example.com';
const bob = 'bob@example.com';

async function start() {
  const people = await startPeople();
  const { scimUsers } = people.api;
  /** Returns a function that changes the new account. */
  const createAccount = async (userName: string, externalId: string, more = {}) => {
    const { id } = await scimUsers.create({ userName, externalId, ...more }, options);
    return async (changes: object) => scimUsers.update(id, (old) => ({ ...old, ...changes }), options);
  };
  const addGrantsKey = async () =>
    people.using(
      await people.admin.createApiKey({ body: { name: 'A', creatorId: email, grants: ['read links=all'] } }),
    );
  return { ...people, createAccount, addGrantsKey };
}

describe.for(['deactivated', 'disabled'])('if a renamed person with single sign-on is %s', (ending) => {
  async function startWithKey() {
    const people = await start();
    const key = await people.addGrantsKey();
    const { userId: id = '' } = await (await people.singleSignOn()).getSession();
    const updateAnn = await people.createAccount(email, 'ann');
    await updateAnn({ userName: lee });
    const offboard = async () =>
      ending === 'disabled' ? people.admin.updateUser({ id, body: { disabled: true } }) : updateAnn({ active: false });
    return { ...people, key, offboard };
  }

  test.for(['nothing', 'a key for a successor', 'an invitation of a successor', 'the next sign-in'])(
    'a key with only grants at the former address is revoked after %s',
    async (event) => {
      const { key, offboard, addPerson, invite, singleSignOn } = await startWithKey();
      if (event === 'a key for a successor') await addPerson();
      if (event === 'an invitation of a successor') await invite();
      if (event === 'the next sign-in') await singleSignOn({ email: lee });
      await offboard();
      expect(await rolesOf(key)).toEqual([401]);
    },
  );

  test('the keys of a successor keep working', async () => {
    const { offboard, using, addPerson, addGrantsKey } = await startWithKey();
    const first = await addGrantsKey();
    await offboard();
    const second = using(await addPerson());
    await offboard();
    expect(await rolesOf(first, second)).toEqual(['viewer', 'member']);
  });

  test('a colleague who was renamed to the former address is not affected', async () => {
    const { admin, accept, using, offboard, createAccount } = await startWithKey();
    const session = await accept(await admin.inviteUser({ body: { email: bob, role: 'member' } }));
    const key = await admin.createApiKey({ body: { name: 'Bob', role: 'member', creatorId: `person:${bob}` } });
    const updateBob = await createAccount(bob, 'bob');
    await updateBob({ userName: email });
    await offboard();
    expect(await rolesOf(session, using(key))).toEqual(['member', 'member']);
  });
});

test('disabling a successor does not revoke the key with only grants of the renamed person', async () => {
  const { admin, invite, singleSignOn, createAccount, addGrantsKey } = await start();
  const key = await addGrantsKey();
  await singleSignOn();
  const updateAnn = await createAccount(email, 'ann');
  await updateAnn({ userName: lee });
  await admin.updateUser({ id: (await invite()).userId, body: { disabled: true } });
  expect(await rolesOf(key)).toEqual(['viewer']);
});

test('a deactivation names the service key that a revoked key at the former address created', async () => {
  const { api, using, addPerson, singleSignOn, createAccount } = await start();
  const key = await addPerson('admin');
  const spare = await using(key).createApiKey({ body: { name: 'spare', role: 'admin' } });
  await singleSignOn({ email_verified: undefined });
  await api.apiKeys.revoke(key.id, options);
  const updateAnn = await createAccount(email, 'ann');
  await updateAnn({ userName: lee });
  await addPerson();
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

test.for([
  { changes: [{ userName: lee }, { userName: 'kim' }, { userName: lee }, { externalId: 'new' }] },
  { changes: [{ userName: 'kim' }, { externalId: 'new' }, { userName: email }] },
  { changes: [{ userName: 'kim' }, { externalId: 'new', userName: email }] },
  { changes: [{ userName: 'kim' }, { externalId: 'new' }] },
])('a deactivation covers an invited person after the changes %j', async ({ changes }) => {
  const { invite, accept, createAccount } = await start();
  const ann = await accept(await invite());
  const updateAnn = await createAccount(email, 'ann');
  for (const change of changes) await updateAnn(change);
  await updateAnn({ active: false });
  expect(await rolesOf(ann)).toEqual([401]);
});

test('an invited person who was renamed gets a second entry, which is suggested for a merge', async () => {
  const { admin, invite, singleSignOn, createAccount, id } = await start();
  await invite();
  const updateAnn = await createAccount(email, 'ann');
  for (const userName of ['kim', lee]) await updateAnn({ userName });
  const ann = await singleSignOn({ email: lee });
  const { userId: from = '' } = await ann.getSession();
  expect(await admin.getUser({ id })).toMatchObject({ duplicateIds: [from] });
  await admin.mergeUser({ id, body: { from } });
  expect(await ann.getSession()).toMatchObject({ userId: id });
});

test('after a merge into the entry at the new address, another account at the former one cannot become the person', async () => {
  const { admin, invite, accept, singleSignOn, createAccount, id: from } = await start();
  await invite();
  const updateAnn = await createAccount(email, 'ann');
  await updateAnn({ userName: lee });
  const invitation = await admin.inviteUser({ body: { email: lee, role: 'member' } });
  const ann = await accept(invitation);
  await admin.mergeUser({ id: invitation.userId, body: { from } });
  const updateNext = await createAccount(email, 'next');
  await updateNext({ userName: 'next@example.com' });
  const successor = await singleSignOn({ email: 'next@example.com' }, 'next');
  expect((await successor.getSession()).userId).not.toBe(invitation.userId);
  await updateNext({ active: false });
  expect(await rolesOf(ann)).toEqual(['member']);
});

test('a successor does not become an invited person whose account is reactivated and then gets their externalId', async () => {
  const { invite, accept, createAccount, singleSignOn } = await start();
  const { code } = await (await accept(await invite())).createLink({ body: { url } });
  const update = await createAccount(email, 'ann');
  for (const change of [{ active: false }, { active: true }, { externalId: 'next' }]) await update(change);
  expect(await statusOf((await singleSignOn({}, 'next')).getLink({ code }))).toBe(404);
});

describe('if a renamed account has a key with only grants, but no person', () => {
  async function startRenamed() {
    const people = await start();
    const key = await people.addGrantsKey();
    const updateAnn = await people.createAccount(email, 'ann');
    await updateAnn({ userName: lee });
    return { ...people, key, updateAnn };
  }

  test('nobody is added to the people', async () => {
    const { admin } = await startRenamed();
    expect((await admin.listUsers()).users).toEqual([]);
  });

  test('a deactivation revokes the key, also after a successor was invited', async () => {
    const { invite, key, updateAnn } = await startRenamed();
    await invite();
    await updateAnn({ active: false });
    expect(await rolesOf(key)).toEqual([401]);
  });

  test('deleting the account revokes the key, also after a further rename', async () => {
    const { api, key, updateAnn } = await startRenamed();
    await api.scimUsers.delete(await updateAnn({ userName: 'kim' }), options);
    expect(await rolesOf(key)).toEqual([401]);
  });

  test('a deactivation that is rejected because of an unmatched user revokes the key', async () => {
    const { key, updateAnn, singleSignOn } = await startRenamed();
    await singleSignOn({ email: lee }, 'other');
    await expect(updateAnn({ active: false })).rejects.toThrow('still has access');
    expect(await rolesOf(key)).toEqual([401]);
  });

  test('the account stays active if its deactivation is interrupted before it revokes the key', async () => {
    const { api } = await startRenamed();
    await api.users.deactivations.set('ann', true, options);
    expect(await api.scimUsers.list(options)).toMatchObject([{ active: true }]);
  });

  test('disabling a person who was invited at the new address names the key', async () => {
    const { admin } = await startRenamed();
    const { userId: id } = await admin.inviteUser({ body: { email: lee, role: 'member' } });
    const { remainingAccess } = await admin.updateUser({ id, body: { disabled: true } });
    expect(remainingAccess).toMatchObject([{ kind: 'apiKey', message: expect.stringContaining(email) }]);
  });

  test('the key belongs to the person who signs in with the account', async () => {
    const { admin, key, singleSignOn } = await startRenamed();
    const { userId: id = '' } = await (await singleSignOn({ email: lee })).getSession();
    expect(await rolesOf(key)).toEqual(['viewer']);
    await admin.updateUser({ id, body: { disabled: true } });
    expect(await rolesOf(key)).toEqual([401]);
  });

  test("a deactivation spares the key once it is an application's", async () => {
    const { admin, key, updateAnn } = await startRenamed();
    const { apiKeys } = await admin.listApiKeys();
    for (const { id } of apiKeys) await admin.updateApiKey({ id, body: { application: true } });
    await updateAnn({ active: false });
    expect(await rolesOf(key)).toEqual(['viewer']);
  });
});

test('disabling a person covers their invited duplicate after the account was renamed and renamed back', async () => {
  const { admin, invite, accept, createAccount, singleSignOn } = await start();
  const invited = await accept(await invite());
  const updateAnn = await createAccount(email, 'ann');
  await updateAnn({ userName: lee });
  const { userId: id = '' } = await (await singleSignOn({ email: lee, email_verified: undefined })).getSession();
  await updateAnn({ userName: email });
  await admin.updateUser({ id, body: { disabled: true } });
  expect(await rolesOf(invited)).toEqual([401]);
});

describe('an account that loses an alias does not get the key at that address', () => {
  async function startWithAliases() {
    const people = await start();
    await people.singleSignOn({ email: bob }, 'bob');
    const updateBob = await people.createAccount(bob, 'bob', {
      emails: [{ value: email }, { value: 'b@example.com' }],
    });
    const key = await people.addGrantsKey();
    const dropAliasesAndLeave = async () => {
      for (const change of [{ emails: [{ value: email }] }, { emails: [] }, { active: false }]) await updateBob(change);
    };
    return { ...people, key, dropAliasesAndLeave };
  }

  test('if a person with single sign-on has the address', async () => {
    const { admin, key, singleSignOn, dropAliasesAndLeave } = await startWithAliases();
    const { userId: id = '' } = await (await singleSignOn({ email_verified: undefined })).getSession();
    await dropAliasesAndLeave();
    expect(await rolesOf(key)).toEqual(['viewer']);
    await admin.updateUser({ id, body: { disabled: true } });
    expect(await rolesOf(key)).toEqual([401]);
  });

  test('if the address is the name of an account that never signed in', async () => {
    const { key, createAccount, dropAliasesAndLeave } = await startWithAliases();
    const updateAnn = await createAccount(email, 'ann');
    await dropAliasesAndLeave();
    expect(await rolesOf(key)).toEqual(['viewer']);
    await updateAnn({ active: false });
    expect(await rolesOf(key)).toEqual([401]);
  });
});

test('the links of a key that was revoked before the rename go to the renamed account, not to a successor', async () => {
  const { api, admin, using, addPerson, createAccount, singleSignOn, id } = await start();
  const key = await addPerson();
  const { code } = await using(key).createLink({ body: { url } });
  const updateAnn = await createAccount(email, 'ann');
  await api.apiKeys.revoke(key.id, options);
  await updateAnn({ userName: lee });
  await createAccount(email, 'next');
  expect(await statusOf((await singleSignOn({}, 'next')).getLink({ code }))).toBe(404);
  const ann = await singleSignOn({ email: lee });
  await admin.mergeUser({ id, body: { from: (await ann.getSession()).userId ?? '' } });
  expect(await statusOf(ann.getLink({ code }))).toBe(200);
});

test('a leaver’s account stays inactive, and spares a successor at an address in its emails', async () => {
  const { api, invite, accept, addPerson, using, createAccount } = await start();
  const updateLeaver = await createAccount(email, 'gil', { emails: [{ value: email }] });
  const leaver = await updateLeaver({ userName: 'deleted-gil', active: false });
  await createAccount(email, 'next');
  const successor = [await accept(await invite()), using(await addPerson())];
  expect(await api.scimUsers.get(leaver.id, options)).toMatchObject({ active: false });
  await api.scimUsers.delete(leaver, options);
  expect(await rolesOf(...successor)).toEqual(['member', 'member']);
});

test('a leaver with single sign-on spares the key of a successor who has an account', async () => {
  const { api, singleSignOn, addPerson, using, createAccount } = await start();
  await singleSignOn({ email_verified: undefined }, 'gil');
  const updateLeaver = await createAccount(email, 'gil', { emails: [{ value: email }] });
  const leaver = await updateLeaver({ userName: 'deleted-gil', active: false });
  await createAccount(email, 'next');
  const key = using(await addPerson());
  await api.scimUsers.delete(leaver, options);
  expect(await rolesOf(key)).toEqual(['member']);
});
