// SPDX-License-Identifier: Apache-2.0
// A key for `person:ADDRESS` does not outlast its person's access unnoticed.
import { ServiceError } from '@shortlink/common/errors.ts';
import { describe, expect, test, vi } from 'vitest';
import { freshMs } from '../../../services/people/record-cache.ts';
import { dayMs, email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';

const options = { deadlineMs: Infinity };
const lee = 'lee@example.com';
const unverified = { email_verified: false };

async function start() {
  const people = await startPeople();
  const createKey = async (more = {}) =>
    people.admin.createApiKey({ body: { name: 'laptop', role: 'admin', creatorId: `person:${email}`, ...more } });
  const createAccount = async () => {
    const { id } = await people.api.scimUsers.create({ userName: email, externalId: 'ann' }, options);
    return async (changes: object) => people.api.scimUsers.update(id, (old) => ({ ...old, ...changes }), options);
  };
  return { ...people, createKey, createAccount };
}

describe('a key that matched nobody', () => {
  test.for(['the same', 'another'])('is named when its person is disabled with %s address', async (address) => {
    const { admin, using, singleSignOn, createKey } = await start();
    const { userId: id = '' } = await (await singleSignOn(unverified)).getSession();
    const key = await createKey({ creatorId: 'person:Ann@Example.com' });
    const spare = await using(key).createApiKey({ body: { name: 'spare', role: 'admin' } });
    expect(key.creatorId).toBe('person:Ann@Example.com');
    if (address === 'another') await singleSignOn({ ...unverified, email: lee });
    const { remainingAccess, integrations } = await admin.updateUser({ id, body: { disabled: true } });
    const [listed] = (await admin.listUsers({ addressKeys: true })).users;
    for (const named of [remainingAccess, integrations?.serviceKeys, listed?.remainingKeys])
      expect(named?.map((one) => one.id).toSorted()).toEqual([key.id, spare.id].toSorted());
  });

  test.for([
    { hasSignedIn: true, isRenamed: false },
    { hasSignedIn: true, isRenamed: true },
    { hasSignedIn: false, isRenamed: false },
    { hasSignedIn: false, isRenamed: true },
  ])('is revoked by a deactivation, unless it is an application’s: %j', async ({ hasSignedIn, isRenamed }) => {
    const { using, singleSignOn, createKey, createAccount } = await start();
    const keys = [
      await createKey(),
      await createKey({ application: true }),
      await createKey({ creatorId: 'person:bob@example.com' }),
    ];
    const update = await createAccount();
    if (hasSignedIn) await singleSignOn(unverified);
    if (isRenamed) await update({ userName: lee });
    await update({ active: false });
    expect(await rolesOf(...keys.map(using))).toEqual([401, 'admin', 'admin']);
  });

  test('is named for someone who was invited after their account was renamed, but not for a colleague', async () => {
    const { admin, using, createKey, createAccount } = await start();
    const key = await createKey();
    const spare = await using(key).createApiKey({ body: { name: 'spare', role: 'admin' } });
    const update = await createAccount();
    await update({ userName: lee });
    const inviteAndDisable = async (address: string) => {
      const { userId: id } = await admin.inviteUser({ body: { email: address, role: 'member' } });
      return admin.updateUser({ id, body: { disabled: true } });
    };
    const { remainingAccess, integrations } = await inviteAndDisable(lee);
    const [listed] = (await admin.listUsers({ addressKeys: true })).users;
    for (const named of [remainingAccess, integrations?.serviceKeys, listed?.remainingKeys])
      expect(named?.map((one) => one.id).toSorted()).toEqual([key.id, spare.id].toSorted());
    expect((await inviteAndDisable('bob@example.com')).remainingAccess).toBeUndefined();
  });

  test('still leads to the keys that it created, once the deactivation of a renamed account has revoked it', async () => {
    const { admin, using, createKey, createAccount } = await start();
    const spare = await using(await createKey()).createApiKey({ body: { name: 'spare', role: 'admin' } });
    const update = await createAccount();
    await update({ userName: lee });
    await admin.inviteUser({ body: { email: lee, role: 'member' } });
    expect(await update({ active: false })).toMatchObject({ remainingKeys: [spare.id] });
    const [listed] = (await admin.listUsers({ addressKeys: true })).users;
    expect(listed?.remainingKeys).toMatchObject([{ id: spare.id }]);
  });

  test('is reported as unknown if the accounts cannot be read', async () => {
    const { api, admin, invite, createKey } = await start();
    await createKey({ creatorId: `person:${lee}` });
    const { userId: id } = await invite();
    vi.spyOn(api.scimUsers, 'formerKeyIds').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
    const { remainingAccess } = await admin.updateUser({ id, body: { disabled: true } });
    expect(remainingAccess).toMatchObject([{ id, message: expect.stringContaining('could not be listed') }]);
  });

  test('does not act as a colleague whose account had the address by mistake, even after their merge', async () => {
    const { admin, using, singleSignOn, createKey, createAccount } = await start();
    const key = await createKey();
    const update = await createAccount();
    await update({ userName: lee });
    const { userId: id } = await admin.inviteUser({ body: { email: lee, role: 'member' } });
    const { userId: from = '' } = await (await singleSignOn({ ...unverified, email: lee })).getSession();
    await admin.mergeUser({ id, body: { from } });
    expect((await using(key).getSession()).creatorId).toBe(`person:${email}`);
  });
});

describe('the key of a person with single sign-on', () => {
  test.for([`person:${email}`, email])('for %s is suspended while they have no role', async (creatorId) => {
    const { api, using, singleSignOn, createKey } = await start();
    await singleSignOn();
    const [key, application] = [using(await createKey({ creatorId })), using(await createKey({ application: true }))];
    const page = using(await key.issueToken({ body: { grants: ['read links=all'] } }));
    await expect(singleSignOn({ groups: [] })).rejects.toThrow('no role');
    api.shards.nowMs += freshMs;
    expect(await rolesOf(key, page, application)).toEqual([401, 401, 'admin']);
    await singleSignOn();
    api.shards.nowMs += freshMs;
    expect(await rolesOf(key)).toEqual(['admin']);
    expect(await statusOf(page.getSession())).toBe(200);
  });

  test('has no grace period', async () => {
    const { api, using, singleSignOn, createKey } = await start();
    await singleSignOn();
    const key = using(await createKey());
    api.shards.nowMs += 31 * dayMs;
    expect(await rolesOf(key)).toEqual(['admin']);
  });
});

test('a key whose holder has no record reads it once a second, and survives a short outage', async () => {
  const { api, using, addPerson } = await start();
  const key = using(await addPerson());
  const find = vi.spyOn(api.users, 'find');
  for (let i = 0; i < 3; i++) await key.getSession();
  expect(find).toHaveBeenCalledTimes(1);
  find.mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
  api.shards.nowMs += freshMs;
  expect(await rolesOf(key)).toEqual(['member']);
});

test('a key for the address of a leaver says whose access it gives', async () => {
  const { admin, invite, createKey } = await start();
  const { userId: id } = await invite();
  await admin.updateUser({ id, body: { disabled: true } });
  expect((await createKey()).warnings).toEqual([expect.stringContaining(`(user:${id}), who has been offboarded`)]);
});
