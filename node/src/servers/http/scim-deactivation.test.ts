// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { adminToken, startApi } from '../testing/api-fixture.ts';
import type { ApiFixture } from '../testing/api-fixture.ts';
import { providerUser, storeRecorded } from '../testing/recorded-people.ts';
import { signedIn } from '../testing/signed-in.ts';
import type { SingleSignOn } from './access/sign-in-handlers.ts';

const admin = { token: adminToken };
const singleSignOn = { publicUrl: 'https://links.example.com' } as SingleSignOn;
let api: ApiFixture;
beforeEach(async () => {
  api = await startApi({ eventsKeepMs: 86_400_000, singleSignOn });
  api.shards.nowMs = Date.now();
});
afterEach(async () => api.server.close());

const signInAs = async (name: string) => signedIn(api, name, ['members']);

/** Creates the account of the person "ann", and returns a function that patches it. */
async function provision(userName: string) {
  const { body } = await api.request('POST', '/scim/v2/Users', { ...admin, body: { userName, externalId: 'ann' } });
  const path = `/scim/v2/Users/${(body as { id: string }).id}`;
  return async (value: object) =>
    api.request('PATCH', path, { ...admin, body: { Operations: [{ op: 'replace', value }] } });
}

async function events(type: string) {
  const { body } = await api.request('GET', `/api/v1/events?type=${type}`, admin);
  return (body as { events: readonly { details?: Readonly<Record<string, unknown>> }[] }).events;
}

test.each(['ann@example.com', 'alee'])(
  'a request that deactivates the account %s and changes its externalId deactivates both IDs',
  async (userName) => {
    const { session } = await signInAs('ann');
    const patch = await provision(userName);
    expect(await patch({ externalId: 'new', active: false })).toMatchObject({ status: 200, body: { active: false } });
    expect((await api.request('GET', '/api/v1/session', session)).status).toBe(401);
    await expect(signInAs('new')).rejects.toThrow('deactivated');
    expect((await events('admin.request')).at(-1)?.details).toMatchObject({ matchedUsers: 1 });
    await patch({ active: true });
    await signInAs('new');
    await expect(signInAs('ann')).rejects.toThrow('deactivated');
  },
);

test('a deactivation that fails after it took effect is audited once when it is repeated', async () => {
  await signInAs('ann');
  const patch = await provision('alee');
  vi.spyOn(api.users, 'withExternalId').mockRejectedValueOnce(new ServiceError('unavailable', 'no quorum'));
  expect((await patch({ active: false })).status).toBe(503);
  await expect(signInAs('ann')).rejects.toThrow('deactivated');
  for (let i = 0; i < 2; i++) expect((await patch({ active: false })).status).toBe(200);
  expect((await events('user.changed')).map(({ details }) => details?.['role'])).toEqual(['member', 'none']);
});

/** Invites Ann, and creates Bob's account with her address. Returns her ID, and a function that corrects that account. */
async function inviteWithMistakenAccount() {
  const email = 'ann@example.com';
  const options = { deadlineMs: Infinity, actor: { name: 'root' } };
  const terms = { issuerId: 'root', expiresAtMs: undefined };
  const { userId } = await api.invitations.invite({ email, role: 'admin' }, terms, options);
  const { id } = await api.scimUsers.create(
    { userName: 'bob', externalId: 'bob', emails: [{ value: email }] },
    options,
  );
  api.shards.nowMs += 1_000;
  return { userId, correct: async () => api.scimUsers.update(id, (old) => ({ ...old, emails: [] }), options) };
}

test('a deactivation names the person who followed another account, and revokes the key for her address', async () => {
  const body = { name: 'laptop', role: 'admin', creatorId: 'person:ann@example.com' };
  const key = (await api.request('POST', '/api/v1/api-keys', { ...admin, body })).body as { id: string };
  const { userId, correct } = await inviteWithMistakenAccount();
  await correct();
  const patch = await provision('ann@example.com');
  expect(await patch({ active: false })).toMatchObject({ status: 200, body: { active: false } });
  expect((await events('admin.request')).at(-1)?.details).toMatchObject({
    matchedUsers: 0,
    remainingUsers: [userId],
  });
  const found = await api.apiKeys.find(key.id, { deadlineMs: Infinity, consistency: 'linearizable' });
  expect(found?.revokedAtMs).toBeDefined();
});

test('a deactivation names a key with only grants that followed another account', async () => {
  const body = { name: 'reader', grants: ['read links=all'], creatorId: 'ann@example.com' };
  const key = (await api.request('POST', '/api/v1/api-keys', { ...admin, body })).body as { id: string };
  const { correct } = await inviteWithMistakenAccount();
  await correct();
  await (
    await provision('ann@example.com')
  )({ active: false });
  expect((await events('admin.request')).at(-1)?.details).toMatchObject({ remainingAddressKeys: [key.id] });
});

test('the audit event of a rename names the person who stays with an older account', async () => {
  const { userId } = await inviteWithMistakenAccount();
  const patch = await provision('ann@example.com');
  await patch({ userName: 'lee@example.com' });
  expect((await events('admin.request')).at(-1)?.details).toMatchObject({ remainingUsers: [userId] });
});

test('a rename and a deactivation that cover an invited person name nobody', async () => {
  await api.request('POST', '/api/v1/users', { ...admin, body: { email: 'ann@example.com', role: 'member' } });
  const patch = await provision('ann@example.com');
  await patch({ userName: 'lee@example.com' });
  await patch({ active: false });
  const all = await events('admin.request');
  expect(all.at(-1)?.details).toMatchObject({ matchedUsers: 1 });
  expect(JSON.stringify(all)).not.toMatch(/remainingUsers|remainingAddressKeys/);
});

test('a recorded deactivation that has only its time denies a sign-in', async () => {
  await storeRecorded(api.shards, providerUser.rows);
  await expect(signInAs('bob')).rejects.toThrow('deactivated');
});
