// SPDX-License-Identifier: Apache-2.0
// The requests that the access services reject, including those that only concurrent changes can cause.
import { describe, expect, test, vi } from 'vitest';
import { belongingsOf } from '../services/people/directory.ts';
import { detachKey } from '../services/people/held-keys.ts';
import { deletedIdsAt, requirePerson } from '../services/people/people.ts';
import { profileOf } from '../services/people/profiles.ts';
import { signIn } from '../services/people/provider-sign-in.ts';
import { enableUser } from '../services/people/user-lifecycle.ts';
import { indexKeysOf, tombstone } from '../services/people/user-record.ts';
import { principalOfApiKey } from './auth/roles.ts';
import { actingFor } from './auth/team-principals.ts';
import { fakeServices, userPolicy } from './testing/api-fixture.ts';

type Services = ReturnType<typeof fakeServices>;
type Request = (api: Services) => Promise<unknown>;

const dayMs = 86_400_000;
const options = { deadlineMs: Infinity, actor: { name: 'root' } };
const email = 'ann@example.com';
const key = { name: 'app', creatorId: 'app', role: 'member' } as const;
const terms = { issuerId: 'root', expiresAtMs: undefined };
const profile = { issuer: userPolicy.issuer, subject: 'ann', name: 'Ann', email, groups: ['members'] };
const parent = { id: 'app', token: 'secret', role: 'member' } as const;

const newUser = ({ users }: Services) => users.newInvited(users.idOfAddress(email), email, 'Ann', 'member');
const invite = async (api: Services): Promise<string> =>
  (await api.invitations.invite({ email, role: 'member' }, terms, options)).userId;
const inviteAgain = async (api: Services, id: string) =>
  api.invitations.inviteAgain({ id, role: undefined }, terms, options);
const putTeam = async (api: Services, members: readonly string[] = [], name = 'sales') =>
  api.teams.put({ name, groups: [], members }, { ...options, checkNew: async () => {} });
const inviteFromFormerProvider: Request = async (api) =>
  inviteAgain(api, (await api.users.record({ ...profile, issuer: 'https://old.example' }, options)).id);

test.each<[string, Request]>([
  ['nothing to change', async (api) => api.apiKeys.update('id', {}, options)],
  ['expir', async (api) => api.apiKeys.update('id', { expiresAtMs: Number.MAX_SAFE_INTEGER }, options)],
  [
    'the rate limit must be',
    async (api) => api.managedKeys.update('id', { ...key, requestsPerMinute: 0, expiresAtMs: undefined }, options),
  ],
  ['control character', async (api) => putTeam(api, ['a\n'])],
  ['specify their role', inviteFromFormerProvider],
  ['reactivate them there', async (api) => enableUser(api, { ...newUser(api), isDeactivated: true }, options)],
  ['has just been merged or deleted', async (api) => api.users.record(profile, options, 'deleted')],
  [
    'this session has been revoked',
    async (api) => api.invitations.addDevice(await invite(api), { sessionId: 'id', sessionEpoch: 'old' }, options),
  ],
])('a request is rejected with "%s"', async (message, request) => {
  await expect(request(fakeServices())).rejects.toThrow(message);
});

test('a personal key cannot become an application key', async () => {
  const api = fakeServices();
  const created = await api.apiKeys.create({ ...key, userId: 'ann' }, options);
  await expect(detachKey(api, created.key, options)).rejects.toThrow('is a personal key');
});

test('a session that was created under a clock far ahead is invalid once the clock is corrected', async () => {
  const { sessions, shards } = fakeServices();
  const { token } = await sessions.create(parent, options);
  await sessions.load(token);
  expect(sessions.verify(token)).toBeDefined();
  shards.nowMs -= 3650 * dayMs;
  expect(sessions.verify(token)).toBeUndefined();
});

describe('teams', () => {
  test('a full team accepts only its own members', async () => {
    const api = fakeServices();
    await putTeam(
      api,
      Array.from({ length: 500 }, (_, i) => `m${i}`),
    );
    await api.teams.addMember('sales', 'm0', options);
    await expect(api.teams.addMember('sales', 'ann', options)).rejects.toThrow('already has 500');
    await api.teams.removeMembers('sales', ['m0'], options);
    await api.teams.addMember('sales', 'ann', options);
  });

  test('acting for a team neither confines an editor nor lets a member write for other owners', async () => {
    const api = fakeServices();
    await putTeam(api, ['app']);
    const acting = (role: 'editor' | 'member') =>
      actingFor(api.teams, 'sales', principalOfApiKey({ ...key, id: 'id', role }));
    expect([acting('editor')?.creatorId, acting('editor')?.writeOwner]).toEqual(['team:sales', undefined]);
    const may = (value: string) => acting('member')?.may({ action: 'write', item: 'creatorId', value });
    expect(['team:sales', 'app', 'bob'].map(may)).toEqual([true, false, false]);
  });

  test('at the limit, a team can be replaced but not added', async () => {
    const api = fakeServices();
    const team = await putTeam(api);
    vi.spyOn(api.teams, 'list').mockResolvedValue(Array.from({ length: 1000 }, () => team));
    await putTeam(api, ['ann']);
    await expect(putTeam(api, [], 'other')).rejects.toThrow('at most 1000 teams');
  });
});

describe('invitations', () => {
  test('an unknown team leaves no user behind', async () => {
    const api = fakeServices();
    const request = api.invitations.invite({ email, role: 'member', teams: ['sales'] }, terms, options);
    await expect(request).rejects.toThrow('team sales does not exist');
    expect(await api.users.allWithTombstones(options)).toEqual([]);
  });

  test('an accepted invitation can be retried after its issuer is gone', async () => {
    const { invitations } = fakeServices();
    const { token, userId } = await invitations.invite({ email, role: 'member' }, terms, options);
    const attempt = { token, retryKey: 'retry', isAdmin: async () => true };
    await invitations.accept(attempt, undefined, options);
    expect(await invitations.preview({ ...attempt, isAdmin: async () => false }, options)).toMatchObject({
      id: userId,
    });
  });

  test('a sign-in without a role does not end an invitation', async () => {
    const api = fakeServices();
    const id = await invite(api);
    await api.users.modify(id, options, (user = newUser(api)) => ({ ...user, accountIds: [api.users.idOf(profile)] }));
    await expect(signIn(api, { ...profile, groups: [] }, Infinity)).rejects.toMatchObject({ kind: 'denied' });
    expect((await requirePerson(api, id, options)).invited).toBeDefined();
  });

  test('an invitation expires at the requested time', async () => {
    const api = fakeServices();
    const expiresAtMs = api.shards.nowMs + dayMs;
    const issued = await api.invitations.invite({ email, role: 'member' }, { ...terms, expiresAtMs }, options);
    expect(issued.expiresAtMs).toBe(expiresAtMs);
  });

  test('a deactivated person cannot be invited again', async () => {
    const api = fakeServices();
    const id = await invite(api);
    await api.scimUsers.create({ userName: email, externalId: 'ann', active: false }, options);
    await expect(inviteAgain(api, id)).rejects.toMatchObject({ kind: 'preconditionFailed' });
  });

  test('a disabled person cannot add a device', async () => {
    const api = fakeServices();
    const { id, invited } = await api.users.setDisabled(await invite(api), true, options);
    const session = { sessionId: 'id', sessionEpoch: String(invited?.sessionEpoch) };
    await expect(api.invitations.addDevice(id, session, options)).rejects.toMatchObject({ kind: 'preconditionFailed' });
  });

  test('an address that uses single sign-on gets neither a new invitation nor a new name', async () => {
    const api = fakeServices();
    const id = await invite(api);
    const user = await api.users.record({ ...profile, verifiedAddress: email }, options);
    await expect(inviteAgain(api, id)).rejects.toThrow(/sign/);
    await expect(api.invitations.assign(user, { name: 'A', role: undefined }, options)).rejects.toThrow(/sign/);
  });

  test('a user of a former provider can be invited without an address', async () => {
    const api = fakeServices();
    const { id } = await api.users.record({ ...profile, issuer: 'https://old.example', email: undefined }, options);
    expect(await api.invitations.inviteAgain({ id, role: 'viewer' }, terms, options)).toMatchObject({ userId: id });
    expect(await deletedIdsAt(api, undefined, options)).toEqual([]);
  });
});

describe('people', () => {
  test('enabling an active person keeps their personal keys', async () => {
    const api = fakeServices();
    const { user } = await signIn(api, profile, Infinity);
    await api.apiKeys.create({ ...key, userId: user.id }, options);
    await enableUser(api, user, options);
    expect(await api.apiKeys.listPersonal(user, options)).toHaveLength(1);
  });

  test('a sign-in does not change a disabled user', async () => {
    const { users } = fakeServices();
    const disabled = await users.setDisabled((await users.record(profile, options)).id, true, options);
    expect(await users.record({ ...profile, name: 'Other' }, options)).toEqual(disabled);
  });

  test('an unverified address gives an account no keys', async () => {
    const api = fakeServices();
    await api.apiKeys.create({ name: 'Ann', role: 'member', creatorId: email }, options);
    const user = await api.users.record({ ...profile, email, isEmailUnverified: true }, options);
    expect((await belongingsOf(api, user, options)).keysEver).toEqual([]);
  });

  test('many users are found with a few reads', async () => {
    const { users, shards } = fakeServices();
    const { id } = await users.record(profile, options);
    await users.record({ ...profile, subject: 'bob' }, options);
    const unknown = Array.from({ length: 100 }, (_, i) => users.idOfAddress(email, i));
    shards.calls.length = 0;
    expect(await users.findWithTombstones([id, ...unknown], options)).toMatchObject([{ id }]);
    expect(shards.calls.length).toBeLessThan(10);
  });

  test('a deleted user has no index entries', () => {
    expect(indexKeysOf(tombstone('id'))).toEqual([]);
  });

  test('only one of two concurrent SCIM requests creates the account', async () => {
    const { scimUsers } = fakeServices();
    const create = async () => scimUsers.create({ userName: email, externalId: 'ann' }, options);
    const results = await Promise.allSettled([create(), create()]);
    expect(results.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
  });

  test('UserInfo is requested only for missing claims, and its unexpected errors are not hidden', async () => {
    const userInfo = async () => Promise.reject(new TypeError('a bug'));
    const rules = { ...userPolicy, groupsClaim: 'groups' };
    const claims = { email, email_verified: true, groups: [] };
    const complete = { ...profile, claims: { ...claims, name: 'Ann' }, userInfo };
    expect(await profileOf(complete, rules)).toMatchObject({ name: 'Ann' });
    await expect(profileOf({ ...complete, claims }, rules)).rejects.toThrow('a bug');
  });
});

test('a SCIM account cannot take the name of another', async () => {
  const { scimUsers } = fakeServices();
  await scimUsers.create({ userName: 'ann', externalId: '1' }, options);
  const { id } = await scimUsers.create({ userName: 'bob', externalId: '2' }, options);
  await expect(scimUsers.update(id, (old) => ({ ...old, userName: 'Ann' }), options)).rejects.toThrow('userName');
});

test('SCIM reports the matched users and their remaining keys only for a deactivation', async () => {
  const api = fakeServices();
  await signIn(api, profile, Infinity);
  const { id } = await api.scimUsers.create({ userName: email, externalId: 'ann' }, options);
  const setActive = async (active: boolean) => api.scimUsers.update(id, (old) => ({ ...old, active }), options);
  expect(await setActive(false)).toMatchObject({ matchedUsers: 1, remainingKeys: [] });
  const { matchedUsers, remainingKeys } = await setActive(true);
  expect([matchedUsers, remainingKeys]).toEqual([undefined, undefined]);
});

test('an address that grants a role may be in any domain', async () => {
  const identity = { ...profile, claims: { email, email_verified: true }, userInfo: async () => ({}) };
  expect(await profileOf(identity, { ...userPolicy, groupsClaim: 'email' })).toMatchObject({ groups: [email] });
});
